import Foundation
import Networking
import Raft
import Testing

@testable import Server

/// Tests that a misbehaving client gets an error or is disconnected without affecting other
/// clients.
@Suite(.concurrent) struct BadClientTests {
  private func singleServerCluster(_ limits: NodeLimits = .relaxed) async throws -> TestCluster {
    let cluster = try TestCluster.replication(1, limits)
    try cluster.start()
    try await cluster.put("x", "1")
    return cluster
  }

  private static let invalidRequests: [(String, Int, String)] = [
    ("GET /", 404, "Not found. Try /status, or use redis-cli to access the store."),
    ("PUT /kv/x", 404, "Not found. Try /status, or use redis-cli to access the store."),
    ("PATCH /status", 405, "/status supports only GET and HEAD."),
    ("GET /status?entries=x", 400, "entries must be a number from 0 to 1000."),
    ("GET /status?entries=1001", 400, "entries must be a number from 0 to 1000."),
    (
      "GET /status?size=1", 400,
      "/status accepts only the parameters entries, from, since, and truncate."
    ),
    (
      "GET /status\r\nOrigin: https://example.org", 403,
      "Cross-origin requests aren't allowed."
    ),
  ]

  @Test func `an invalid request gets an error and the connection stays open`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    for (head, status, message) in Self.invalidRequests {
      let response = try await client.request(head)
      #expect(response.status == status && response.error == message, "\(head.prefix(60))")
    }
    #expect(try await client.request("GET /status\r\nOrigin: http://127.0.0.1:9000").status == 200)
  }

  @Test(arguments: [false, true])
  func `the status is served only under the server's own names`(_ isOpen: Bool) async throws {
    let cluster = try TestCluster.replication(1)
    let own: NodeSettings = try #require(cluster.settings[1])
    var addresses: NodeSettings.Addresses = try #require(own.servers[1])
    addresses.client = SocketAddress("node1:8100")
    cluster.settings[1] = NodeSettings(
      id: 1, servers: [1: addresses], client: own.clientListenAddress, folder: own.folder)
    cluster.settings[1]?.allowsRemoteAccess = isOpen
    try cluster.start()
    let hosts: [String: Bool] = [
      "127.0.0.1:80": true, "LOCALHOST": true, "[::1]:1": true, "Node1:8100": true,
      "192.0.2.1:8100": isOpen, "site.example": false, "127.0.0.1.site.example:80": false,
      "localhost.site.example": false, "node1.site.example": false, "node1@site.example": false,
    ]
    for (host, isAllowed) in hosts {
      let client = try await RawClient(cluster.address(1))
      client.send("GET /status HTTP/1.1\r\nHost: \(host)\r\n\r\n")
      #expect(try await client.nextResponse().status == (isAllowed ? 200 : 403), "\(host)")
    }
  }

  private static let malformedRequests: [(String, Int)] = [
    ("NONSENSE HTTP/1.1\r\n\r\n", 400), ("GET /status HTTP/2.0\r\nHost: a\r\n\r\n", 505),
    ("GET /status HTTP/1.1\r\n\r\n", 400), ("GET /%zz HTTP/1.1\r\nHost: a\r\n\r\n", 400),
    ("PUT /status HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n", 411),
    ("PUT /status HTTP/1.1\r\nHost: a\r\nContent-Length: 1048577\r\n\r\n", 413),
    ("GET /" + String(repeating: "x", count: 20_000) + " HTTP/1.1\r\n", 414),
    ("GET / HTTP/1.1\r\n" + String(repeating: "X: y\r\n", count: 4_000), 431),
    ("\u{0}\u{1}\u{2}\u{3}\r\n\r\n", 400),
  ]

  @Test func `a malformed request gets an error and the connection closes`() async throws {
    let cluster = try await singleServerCluster()
    for (text, status) in Self.malformedRequests {
      let client = try await RawClient(cluster.address(1))
      client.send(text)
      let response = try await client.nextResponse()
      #expect(response.status == status && response.error != nil, "\(text.prefix(40))")
      #expect(await client.readToEnd().isEmpty)
    }
    #expect(try await cluster.get("x") == "1")
  }

  @Test func `pipelined requests are answered in order`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    let requests = ["/status?entries=0", "/nothing"].map {
      "GET \($0) HTTP/1.1\r\nHost: localhost\r\n\r\n"
    }
    client.send(String(repeating: requests.joined(), count: 200))
    for _ in 1...200 {
      #expect(try await client.nextResponse().status == 200)
      #expect(try await client.nextResponse().status == 404)
    }
  }

  @Test func `a request that asks to close the connection still gets a response`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    client.send("GET /status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
    #expect(try await client.nextResponse().jsonObject["lastIndex"] as? Int == 1)
    #expect(await client.readToEnd().isEmpty)
  }

  @Test func `HEAD returns only headers, and OPTIONS is rejected`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    client.send("HEAD /status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
    let head = String(decoding: await client.readToEnd(), as: UTF8.self)
    #expect(head.hasPrefix("HTTP/1.1 200 ") && head.hasSuffix("\r\n\r\n"))
    #expect(head.contains("\r\nContent-Length: ") && !head.contains("\r\nContent-Length: 0\r\n"))
    let optionsClient = try await RawClient(cluster.address(1))
    optionsClient.send("OPTIONS /status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
    let response = String(decoding: await optionsClient.readToEnd(), as: UTF8.self)
    #expect(response.hasPrefix("HTTP/1.1 405 ") && response.contains("\r\nAllow: GET, HEAD\r\n"))
  }

  @Test func `an incomplete request times out`() async throws {
    var limits = NodeLimits.relaxed
    limits.requestTimeout = 300_000_000
    let cluster = try await singleServerCluster(limits)
    let slowClient = try await RawClient(cluster.address(1))
    slowClient.send("PUT /status HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100\r\n\r\nabc")
    #expect(try await slowClient.nextResponse().status == 408)
    #expect(await slowClient.readToEnd().isEmpty)
    #expect(try await cluster.get("x") == "1")
  }

  @Test func `an idle connection is closed`() async throws {
    var limits = NodeLimits.relaxed
    // If this interrupts the write or the read of "x", they're retried.
    limits.idleTimeout = 500_000_000
    let cluster = try await singleServerCluster(limits)
    let idleClient = try await RawClient(cluster.address(1))
    #expect(await idleClient.readToEnd().isEmpty)
    #expect(try await cluster.get("x") == "1")
  }

  @Test func `a client that doesn't read its responses is disconnected`() async throws {
    var limits = NodeLimits.relaxed
    limits.stallTimeout = 500_000_000
    let cluster = try await singleServerCluster(limits)
    try await cluster.put("large", String(repeating: "x", count: 1 << 20))
    let client = try await RawClient(cluster.address(1))
    client.stopReading()
    let request = RedisValue.command([Array("GET".utf8), Array("large".utf8)]).bytes
    client.send((1...1_000).flatMap { _ in request })
    try await eventually("the connection to close") {
      try await cluster.status(1)["clients"] as? Int == 1 ? true : nil
    }
    // Backpressure kept the server from executing all 1,000 commands.
    #expect(try await cluster.status(1)["lastApplied"] as? Int ?? .max < 900)
  }

  @Test func `a hundred idle clients don't block other clients`() async throws {
    let cluster = try await singleServerCluster()
    var idleClients: [RawClient] = []
    // Stay well below 1,350 open descriptors. Both ends of each connection are in this process, and
    // beyond that number, Foundation in Swift 6.3 overreads a buffer and may crash when another
    // test spawns a child (swift-corelibs-foundation pull request 5472).
    for _ in 0..<100 { idleClients.append(try await RawClient(cluster.address(1))) }
    try await cluster.put("y", "2")
    #expect(try await cluster.get("y") == "2")
    #expect(try await idleClients[99].execute("GET", "y").text == "2")
    for client in idleClients { client.close() }
  }

  @Test func `clients beyond the limit are rejected`() async throws {
    var limits = NodeLimits.relaxed
    limits.maxClients = 2
    let cluster = try await singleServerCluster(limits)
    // Earlier connections may take a moment to close.
    func client() async throws -> RawClient {
      try await eventually("a free client slot") {
        let client = try await RawClient(cluster.address(1))
        return try await client.execute("PING") == .simpleString("PONG") ? client : nil
      }
    }
    let first = try await client()
    let second = try await client()
    let third = try await RawClient(cluster.address(1))
    #expect(
      try await third.nextValue()
        == .error(
          "ERR max number of clients reached: 2 clients are already connected. Try again later."))
    first.close()
    _ = try await client()
    second.close()
  }
}
