import Foundation
import Networking
import Platform
import Simulator
import Testing

@testable import ClusterTools
@testable import Dashboard

/// Tests the dashboard's HTTP server and its access control.
@Suite(.concurrent) struct LivePageTests {
  private func withPage(
    _ mode: LivePageMode = .cluster, _ body: (LivePage, Int) async throws -> Void
  ) async throws {
    // Other tests can keep the thread pool busy for a long time, so use a generous timeout.
    let page = try LivePage(
      mode, port: 0, rng: SeededGenerator(seed: 7), script: "", commandTimeout: 3_600
    ) { line in
      LivePage.CommandResult(succeeded: line != "bad", lines: ["did \(line)"])
    }
    defer { page.stop() }
    let port = try #require(URL(string: page.address)?.port)
    #expect(page.address == "http://127.0.0.1:\(port)/")
    try await body(page, port)
  }

  /// Sends a request and returns everything received until the connection closes. The blocking I/O
  /// runs on a separate thread, because the command handler needs the cooperative pool.
  private func request(
    _ requestLine: String, _ headers: [String] = [], host: String? = nil, body: String = "",
    length: Int? = nil, port: Int
  ) async throws -> String {
    let head =
      ["\(requestLine) HTTP/1.1", "Host: \(host ?? "127.0.0.1:\(port)")", "Connection: close"]
      + headers
      + ["Content-Length: \(length ?? body.utf8.count)"]
    let text = head.joined(separator: "\r\n") + "\r\n\r\n" + body
    return try await withCheckedThrowingContinuation { continuation in
      Thread { continuation.resume(with: Result { try Self.response(to: text, port: port) }) }
        .start()
    }
  }

  private static func response(to text: String, port: Int) throws -> String {
    let connection = try LoopbackConnection(port: port, deadline: deadline)
    try connection.send(Array(text.utf8), until: deadline)
    var bytes: [UInt8] = []
    while case let chunk = try connection.receive(atMost: 64 << 10, until: deadline), !chunk.isEmpty
    {
      bytes += chunk
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  private static var deadline: Int64 { MonotonicClock.nanoseconds + 600_000_000_000 }

  private func token(port: Int) async throws -> String {
    let page = try await request("GET /", port: port)
    let rest = try #require(page.components(separatedBy: "name=\"workbook-token\" content=\"").last)
    return String(rest.prefix { $0 != "\"" })
  }

  @Test(arguments: [LivePageMode.cluster, .simulation, .puzzles])
  func `the page runs only its own script and can't be framed`(
    _ mode: LivePageMode
  ) async throws {
    try await withPage(mode) { _, port in
      let page = try await request("GET /", port: port)
      #expect(page.hasPrefix("HTTP/1.1 200 OK\r\n"))
      let afterNonceAttribute = try #require(page.components(separatedBy: "<script nonce=\"").last)
      let nonce = String(afterNonceAttribute.prefix { $0 != "\"" })
      #expect(nonce.count == 32)
      #expect(
        page.contains(
          "Content-Security-Policy: default-src 'none'; script-src 'nonce-\(nonce)'; "
            + "style-src 'nonce-\(nonce)'; connect-src 'self'; base-uri 'none'; "
            + "form-action 'none'; frame-ancestors 'none'\r\n"))
      #expect(!page.contains(/\{\{\w+\}\}/) && page.hasSuffix("</html>\n"))
      for word in ["https:", "src=", "href=", "@import", "url(\"", "eval(", "innerHTML", " style="]
      {
        #expect(!page.contains(word), "\(word)")
      }
      // Each response gets a new nonce, but the token stays the same.
      #expect(try await !request("GET /", port: port).contains(nonce))
      #expect(try await token(port: port) == token(port: port))
    }
  }

  @Test func `a foreign host or origin is rejected`() async throws {
    try await withPage { _, port in
      for target in ["GET /", "GET /events", "GET /trace", "POST /command"] {
        for host in ["evil.example:\(port)", "127.0.0.1", "127.0.0.1:1", "localhost.evil:\(port)"] {
          let response = try await request(target, host: host, port: port)
          #expect(response.hasPrefix("HTTP/1.1 403 Forbidden\r\n"), "\(target) \(host)")
          #expect(response.contains("The dashboard is available only at"))
        }
        for origin in [
          "http://evil.example", "null", "https://127.0.0.1:\(port)", "http://127.0.0.1",
        ] {
          let response = try await request(target, ["Origin: \(origin)"], port: port)
          #expect(response.hasPrefix("HTTP/1.1 403 Forbidden\r\n"), "\(target) \(origin)")
          #expect(response.contains("Cross-origin requests aren't allowed."))
        }
      }
      let sameOrigin = try await request(
        "GET /", ["Origin: http://localhost:\(port)"], host: "localhost:\(port)", port: port)
      #expect(sameOrigin.hasPrefix("HTTP/1.1 200 OK\r\n"))
    }
  }

  @Test func `a command requires the token, POST, and a body within the limit`() async throws {
    try await withPage { _, port in
      let tokenHeader = try await "X-Workbook-Token: " + token(port: port)
      let body = #"{"line":"kill 3"}"#
      func send(_ requestLine: String, _ headers: [String], _ body: String) async throws -> String {
        try await request(requestLine, headers, body: body, port: port)
      }
      #expect(
        try await send("POST /command", [tokenHeader], body).hasSuffix(
          #"{"ok":true,"said":["did kill 3"]}"# + "\n"))
      #expect(
        try await send("POST /command", [tokenHeader], #"{"line":"bad"}"#).hasSuffix(
          #"{"ok":false,"said":["did bad"]}"# + "\n"))
      for invalidHeaders in [[], ["X-Workbook-Token: \(String(repeating: "0", count: 32))"]] {
        let response = try await send("POST /command", invalidHeaders, body)
        #expect(response.hasPrefix("HTTP/1.1 403 Forbidden\r\n"))
        #expect(response.contains("Reload the page"))
      }
      let getResponse = try await send("GET /command", [tokenHeader], body)
      #expect(getResponse.hasPrefix("HTTP/1.1 405 Method Not Allowed\r\n"))
      #expect(getResponse.contains("Allow: POST\r\n"))
      #expect(try await send("POST /", [tokenHeader], body).contains("Allow: GET\r\n"))
      #expect(
        try await send("POST /command", [tokenHeader], "kill 3").hasPrefix(
          "HTTP/1.1 400 Bad Request\r\n")
      )
      #expect(try await send("GET /else", [], "").hasPrefix("HTTP/1.1 404 Not Found\r\n"))
      let oversizedResponse = try await request(
        "POST /command", [tokenHeader], length: (64 << 10) + 1, port: port)
      #expect(oversizedResponse.contains("The body is longer than 65536 bytes."))
    }
  }

  /// Reads the next server-sent event.
  private func nextEvent(_ connection: LoopbackConnection, _ buffer: inout String) throws -> String
  {
    while true {
      if let end = buffer.firstRange(of: "\n\n") {
        let event = String(buffer[..<end.lowerBound])
        buffer = String(buffer[end.upperBound...])
        return String(event.components(separatedBy: "data: ").last ?? "")
      }
      let chunk = try connection.receive(atMost: 64 << 10, until: Self.deadline)
      guard !chunk.isEmpty else { return "(the end)" }
      buffer += String(decoding: chunk, as: UTF8.self)
    }
  }

  @Test func `a trace is served once it's published`() async throws {
    try await withPage { page, port in
      #expect(try await request("GET /trace", port: port).hasPrefix("HTTP/1.1 404 Not Found\r\n"))
      page.publish(trace: Data("{\"seed\":1}\n".utf8))
      let response = try await request("GET /trace", port: port)
      #expect(response.hasPrefix("HTTP/1.1 200 OK\r\n"))
      #expect(response.contains("Cross-Origin-Resource-Policy: same-origin\r\n"))
      #expect(response.hasSuffix("\r\n\r\n{\"seed\":1}\n"))
      #expect(try await request("POST /trace", port: port).contains("Allow: GET\r\n"))
    }
  }

  @Test func `the state is sent when a page connects and after every change`() async throws {
    try await withPage { page, port in
      page.show(#"{"a":1}"#)
      let connection = try LoopbackConnection(port: port, deadline: Self.deadline)
      let request = "GET /events HTTP/1.1\r\nHost: 127.0.0.1:\(port)\r\n\r\n"
      try connection.send(Array(request.utf8), until: Self.deadline)
      var buffer = ""
      #expect(try nextEvent(connection, &buffer) == #"{"a":1}"#)
      #expect(page.hasViewers)
      page.show(#"{"a":1}"#)
      page.show(#"{"a":2}"#)
      #expect(try nextEvent(connection, &buffer) == #"{"a":2}"#)
      page.stop()
      #expect(try nextEvent(connection, &buffer) == "(the end)")
    }
  }

  @Test func `at most 16 pages can listen at a time`() async throws {
    try await withPage { page, port in
      func listen() throws -> (LoopbackConnection, String) {
        let connection = try LoopbackConnection(port: port, deadline: Self.deadline)
        let request = "GET /events HTTP/1.1\r\nHost: 127.0.0.1:\(port)\r\n\r\n"
        try connection.send(Array(request.utf8), until: Self.deadline)
        let firstChunk = try connection.receive(atMost: 64 << 10, until: Self.deadline)
        return (connection, String(decoding: firstChunk, as: UTF8.self))
      }
      var viewers = try (0..<16).map { _ in try listen() }
      #expect(viewers.allSatisfy { $0.1.hasPrefix("HTTP/1.1 200 OK\r\n") })
      #expect(try listen().1.contains("16 pages are already open. Close one and retry."))
      viewers.removeAll()
      try await waitUntil { !page.hasViewers }
      #expect(try listen().1.hasPrefix("HTTP/1.1 200 OK\r\n"))
    }
  }
}
