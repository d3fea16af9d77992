internal import Foundation
internal import Networking
internal import Platform

/// A pool of blocking connections to local ports. Every call has a timeout. Not thread-safe.
final class ConnectionPool {
  private var connections: [Int: LoopbackConnection] = [:]

  /// Sends a request to the server at `port`, and waits for the response.
  ///
  /// - Parameter parse: Receives each chunk of bytes, and returns the response once it's complete.
  /// - Throws: `.refused` if the request definitely didn't arrive, or `.lost` if it might have.
  func send<Response>(
    _ request: [UInt8], port: Int, timeout: Duration, parse: ([UInt8]) throws -> Response?
  ) throws(LoopbackConnection.Failure) -> Response {
    let deadline = MonotonicClock.nanoseconds + Int64(timeout / .nanoseconds(1))
    let connection = try connection(to: port, until: deadline)
    do {
      try connection.send(request, until: deadline)
      while true {
        let chunk = try connection.receive(atMost: 64 << 10, until: deadline)
        guard !chunk.isEmpty else { throw LoopbackConnection.Failure.lost }
        if let response = try parse(chunk) { return response }
      }
    } catch {
      connections[port] = nil
      throw .lost
    }
  }

  private static let maxResponseSize = 32 << 20

  /// Sends an HTTP request, and returns nil if the server doesn't respond in time.
  func request(
    _ method: String, _ target: String, body: String = "", headers: [String] = [], port: Int,
    timeout: Duration
  ) -> ServerResponse? {
    var request = "\(method) \(target) HTTP/1.1\r\nHost: 127.0.0.1:\(port)\r\n"
    for header in headers { request += header + "\r\n" }
    request += "Content-Length: \(body.utf8.count)\r\n\r\n" + body
    var bytes: [UInt8] = []
    let response: ServerResponse? = try? send(Array(request.utf8), port: port, timeout: timeout) {
      bytes += $0
      if let response = ServerResponse(bytes) { return response }
      guard bytes.count <= Self.maxResponseSize else { throw LoopbackConnection.Failure.lost }
      return nil
    }
    if response?.isKeepAlive != true { connections[port] = nil }
    return response
  }

  private func connection(
    to port: Int, until deadline: Int64
  ) throws(LoopbackConnection.Failure) -> LoopbackConnection {
    if let connection = connections[port], connection.isIdle { return connection }
    connections[port] = nil
    let connection = try LoopbackConnection(port: port, deadline: deadline)
    connections[port] = connection
    return connection
  }
}

/// The parts of a server's HTTP response that the cluster tools need.
struct ServerResponse {
  /// The status code, or 0 if the status line is malformed.
  let status: Int
  let isKeepAlive: Bool
  let body: Data

  /// Parses a response, or returns nil if it's incomplete.
  init?(_ bytes: [UInt8]) {
    guard let separator = bytes.firstRange(of: [13, 10, 13, 10]) else { return nil }
    let lines = String(decoding: bytes[..<separator.lowerBound], as: UTF8.self)
      .components(separatedBy: "\r\n")
    var headers: [String: String] = [:]
    for line in lines.dropFirst() {
      let parts = line.split(separator: ":", maxSplits: 1)
      if parts.count == 2 { headers[parts[0].lowercased()] = parts[1].trimmed }
    }
    let length = max(0, headers["content-length"].flatMap(Int.init) ?? 0)
    guard bytes.count - separator.upperBound >= length else { return nil }
    status = lines[0].split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 0
    isKeepAlive = headers["connection"]?.lowercased() != "close"
    body = Data(bytes[separator.upperBound...].prefix(length))
  }
}
