import Foundation
import Networking
import Platform
import Raft
import Testing

@testable import Server

/// Tests that servers respond to clients as Redis Cluster nodes would.
@Suite(.concurrent) struct RedisPortTests {
  private func singleServerCluster(_ limits: NodeLimits = .relaxed) async throws -> TestCluster {
    let cluster = try TestCluster.replication(1, limits)
    try cluster.start()
    try await cluster.put("x", "1")
    return cluster
  }

  private static let longKey = String(repeating: "k", count: 4_097)
  private static let longValue: String = String(repeating: "v", count: 1 << 20 + 1)
  private static let noTransactions: String =
    "This store has no transactions, so nothing after MULTI is run. Send the commands without it."

  /// Commands to run in order, starting from a store in which "x" is "1".
  private static let storeCommands: [(String, RedisValue)] = [
    ("GET x", .text("1")), ("get y", .null), ("EXISTS x", .integer(1)), ("EXISTS y", .integer(0)),
    ("SET x 2", .ok), ("SET x 3 NX", .null), ("SET y 3 nx", .ok), ("GET x", .text("2")),
    ("SET x 4 IFEQ 1", .null), ("SET x 4 IFEQ 2", .ok), ("GET x", .text("4")),
    ("SET z 1 IFEQ 1", .null), ("DEL x", .integer(1)), ("DEL x", .integer(0)), ("GET x", .null),
    ("SET x 5 EX 10", .error("ERR syntax error: expected SET key value [NX | IFEQ value]")),
    ("SET x 5 XX", .error("ERR syntax error: expected SET key value [NX | IFEQ value]")),
    ("SET x", arityError("set", "SET key value [NX | IFEQ value]")),
    ("GET", arityError("get", "GET key")), ("DEL", arityError("del", "DEL key")),
    ("DEL y x", severalKeysError("del")), ("EXISTS y x", severalKeysError("exists")),
    ("DEL \(longKey)", .error("ERR A key can't exceed 4096 bytes.")), ("GET y", .text("3")),
    ("SET y \(longValue)", .error("ERR A value can't exceed 1048576 bytes.")),
    ("MULTI", .ok), ("DEL y", .error("ERR \(noTransactions)")), ("discard", .ok),
    ("multi", .ok), ("MULTI", .error("ERR \(noTransactions)")),
    ("SET y \(longValue)", .error("ERR A value can't exceed 1048576 bytes.")),
    ("SET y 4", .error("ERR \(noTransactions)")), ("EXEC", .error("EXECABORT \(noTransactions)")),
    ("EXEC", .error("ERR EXEC without MULTI")), ("GET y", .text("3")),
    ("GET \(longKey)", .error("ERR A key can't exceed 4096 bytes.")), ("GET x", .null),
  ]

  private static func arityError(_ name: String, _ usage: String) -> RedisValue {
    .error("ERR wrong number of arguments for '\(name)' command: expected \(usage)")
  }

  private static func severalKeysError(_ name: String) -> RedisValue {
    arityError(
      name,
      "\(name.uppercased()) key. A command with several keys can't be atomic here, so send one for "
        + "each key.")
  }

  @Test func `pipelined store commands get the expected responses`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    client.send(Self.storeCommands.flatMap { RedisValue.command(words: $0.0) })
    for (line, response) in Self.storeCommands {
      #expect(try await client.nextValue() == response, "\(line.prefix(40))")
    }
    let rejection = try await client.execute("INCR", "x")
    guard case .error(let text) = rejection else { return #expect(rejection.errorCode != nil) }
    #expect(text.hasPrefix("ERR unknown command 'INCR': this server supports GET, SET, DEL, "))
  }

  private static let expiredError = RedisValue.error(
    "EXPIRED The session or command number has expired. This request had no effect.")

  /// Commands to run in order against a chapter 7 server.
  private static let sessionCommands: [(String, RedisValue)] = [
    ("REGISTER", .integer(1)), ("ONCE 1 1 1 SET x 1", .ok), ("GET x", .text("1")),
    ("SET x 2", .ok), ("once 1 1 1 set x 1", .ok), ("GET x", .text("2")),
    ("ONCE 1 2 1 SET x 3 IFEQ 2", .ok), ("ONCE 1 2 1 SET x 3 IFEQ 2", .ok),
    ("SET x 3 IFEQ 2", .null), ("ONCE 1 3 3 EXISTS x", .integer(1)),
    ("ONCE 1 4 4 GET x", .text("3")), ("ONCE 1 2 2 SET x 4", expiredError),
    ("ONCE 9 1 1 DEL x", expiredError), ("ONCE 1 5 5 DEL x", .integer(1)),
    ("ONCE 1 5 5 DEL x", .integer(1)), ("DEL x", .integer(0)), ("REGISTER", .integer(3)),
    (
      "ONCE 1 x 1 SET x 1",
      .error(
        "ERR ONCE requires three positive numbers: the client ID, the command number, and the "
          + "lowest command number still awaiting a response.")
    ),
    ("ONCE 1 6 6 PING x", .error("ERR ONCE supports only GET, SET, DEL, EXISTS")),
    ("ONCE 1 6 6 DEL x x", severalKeysError("del")),
    ("ONCE 1 6 6 SET x", arityError("set", "SET key value [NX | IFEQ value]")),
    ("ONCE 1 6 6 GET", arityError("once", "ONCE client seq first-awaited command key [arg ...]")),
  ]

  @Test func `a command in a session is applied only once`() async throws {
    let cluster = try TestCluster.replication(1)
    let node = NodeProcess(cluster.arguments(for: 1, chapter: 7))
    try await node.waitUntilReady()
    _ = try await cluster.leader()
    let client = try await RawClient(cluster.address(1))
    client.send(Self.sessionCommands.flatMap { RedisValue.command(words: $0.0) })
    for (line, response) in Self.sessionCommands {
      #expect(try await client.nextValue() == response, "\(line)")
    }
    try await node.kill()
  }

  @Test func `a server without sessions refers the client to chapter 7`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    let response = RedisValue.error(
      "ERR This store doesn't support the command. REGISTER and ONCE need chapter 7, 9 or 10.")
    #expect(try await client.execute("REGISTER") == response)
    #expect(try await client.execute("ONCE", "1", "1", "1", "SET", "x", "5") == response)
    #expect(try await client.execute("GET", "x") == .text("1"))
  }

  @Test func `pipelined commands enter the log in order`() async throws {
    let cluster = try await TestCluster.withStableLeader(3)
    let client = try await RawClient(cluster.address(1))
    client.send(
      (1...2_000).flatMap {
        RedisValue.command(words: "SET n \($0)") + RedisValue.command(words: "GET n")
      })
    for number in 1...2_000 {
      #expect(try await client.nextValue() == .ok)
      #expect(try await client.nextValue() == .text("\(number)"))
    }
  }

  @Test func `clients wait their turn when too many commands are in flight`() async throws {
    var limits = NodeLimits.relaxed
    limits.maxCommandsInFlight = 2
    let cluster = try await singleServerCluster(limits)
    let address = cluster.address(1)
    try await withThrowingTaskGroup(of: Void.self) { group in
      for key in 1...20 {
        group.addTask {
          let client = try await RawClient(address)
          client.send(
            (1...300).flatMap {
              RedisValue.command(words: "SET \(key) \($0)")
                + RedisValue.command(words: "GET \(key)")
            })
          // When a client disconnects, the limiter must release the capacity that the client held.
          if key % 4 == 0 { return client.close() }
          for number in 1...300 {
            #expect(try await client.nextValue() == .ok)
            #expect(try await client.nextValue() == .text("\(number)"))
          }
        }
      }
      try await group.waitForAll()
    }
    #expect(try await cluster.get("1") == "300")
  }

  @Test func `a read that bypasses the log stays in pipeline order`()
    async throws
  {
    let cluster = try TestCluster.replication(1)
    let node = NodeProcess(cluster.arguments(for: 1, chapter: 8))
    try await node.waitUntilReady()
    try await cluster.put("n", "0")
    let client = try await RawClient(cluster.address(1))
    client.send(
      (1...500).flatMap {
        RedisValue.command(words: "GET n") + RedisValue.command(words: "SET n \($0)")
      })
    for number in 1...500 {
      #expect(try await client.nextValue() == .text("\(number - 1)"))
      #expect(try await client.nextValue() == .ok)
    }
    try await node.kill()
  }

  @Test func `in chapter 8, every server serves reads and no read is stale`() async throws {
    let cluster = try TestCluster.replication(3)
    let nodes = cluster.ids.map { NodeProcess(cluster.arguments(for: $0, chapter: 8)) }
    for node in nodes { try await node.waitUntilReady() }
    try await cluster.put("n", "0")
    for id in cluster.ids {
      // A server can't serve reads until it has heard from a leader.
      try await eventually("a response from \(id)") {
        try await cluster.execute(id, "GET", "n") == .text("0") ? true : nil
      }
    }
    for number in 1...100 {
      try await cluster.put("n", "\(number)")
      for id in cluster.ids {
        // A busy machine may trigger an election in the meantime.
        let response = try await eventually("a response from \(id)") {
          let response = try await cluster.execute(id, "GET", "n")
          return response.errorCode == nil ? response : nil
        }
        #expect(response == .text("\(number)"))
      }
    }
    for node in nodes { try await node.kill() }
  }

  @Test func `binary keys and values survive a round trip and stay distinct`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    let keys: [[UInt8]] = [
      [255], [254], Array("\u{E9}".utf8), Array("e\u{301}".utf8), [0, 13, 10],
    ]
    for key in keys + keys {
      client.send(RedisValue.command([Array("SET".utf8), key, key + [37, 0]]).bytes)
      #expect(try await client.nextValue() == .ok)
    }
    // The encoded keys and values must survive a server restart.
    try await cluster.restart(1)
    #expect(try await cluster.get("x") == "1")
    let newClient = try await RawClient(cluster.address(1))
    for key in keys {
      newClient.send(RedisValue.command([Array("GET".utf8), key]).bytes)
      #expect(try await newClient.nextValue() == .bytes(key + [37, 0]))
    }
  }

  @Test func `a 1 MB value is stored regardless of its contents`() async throws {
    let cluster = try await TestCluster.withStableLeader(3)
    let client = try await RawClient(cluster.address(1))
    // In a log entry, each space takes three bytes and each non-UTF-8 byte takes four.
    for byte in [32, 255] as [UInt8] {
      let value = [UInt8](repeating: byte, count: 1 << 20)
      for condition in [[], [Array("IFEQ".utf8), value]] {
        client.send(RedisValue.command([Array("SET".utf8), [1], value] + condition).bytes)
        #expect(try await client.nextValue() == .ok)
      }
      #expect(try await client.execute("GET", "\u{1}") == .bytes(value))
    }
  }

  @Test func `a protocol error is sent after earlier responses, and the connection closes`()
    async throws
  {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    client.send(
      RedisValue.command(words: "GET x") + Array("*1\r\n:5\r\n".utf8)
        + RedisValue.command(words: "GET x"))
    let output = String(decoding: await client.readToEnd(), as: UTF8.self)
    #expect(output == "$1\r\n1\r\n-ERR Protocol error: expected '$', got ':'\r\n")
  }

  @Test func `QUIT closes the connection after earlier responses are sent`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    client.send(
      RedisValue.command(words: "GET x") + RedisValue.command(words: "QUIT")
        + RedisValue.command(words: "GET x"))
    #expect(String(decoding: await client.readToEnd(), as: UTF8.self) == "$1\r\n1\r\n+OK\r\n")
  }

  @Test func `followers redirect to the leader, and every server names the same leader`()
    async throws
  {
    let cluster = try await TestCluster.withStableLeader(3)
    let leader = cluster.address(1)
    for id in cluster.ids.dropFirst() {
      #expect(
        try await cluster.execute(id, "SET", "colour", "red") == .error("MOVED 9502 \(leader)"))
    }
    for id in cluster.ids {
      guard case .array(let ranges) = try await cluster.execute(id, "CLUSTER", "SLOTS"),
        case .array(let range) = try #require(ranges.first), case .array(let master) = range[2]
      else { throw TestFailure(description: "no slot range") }
      #expect(ranges.count == 1 && range.count == 5)
      #expect(Array(range[..<2]) == [.integer(0), .integer(16_383)])
      #expect(Array(master[..<2]) == [.text("127.0.0.1"), .integer(leader.port)])
      let nodes = try #require(try await cluster.execute(id, "CLUSTER", "NODES").text)
      let masters = nodes.split(separator: "\n").filter { $0.contains("master") }
      #expect(masters.count == 1 && masters[0].contains("\(leader)@"))
      #expect(masters[0].hasSuffix(" connected 0-16383"))
      let info = try #require(try await cluster.execute(id, "INFO").text)
      #expect(info.contains("\r\nrole:\(id == 1 ? "master" : "slave")\r\n"))
    }
  }

  @Test func `without a leader, clients are told to retry`() async throws {
    let cluster = try TestCluster.replication(3)
    try cluster.start([1])
    #expect(
      try await cluster.execute(1, "SET", "x", "1")
        == .error("CLUSTERDOWN There is no known leader. Try again soon."))
    let info = try #require(try await cluster.execute(1, "CLUSTER", "INFO").text)
    #expect(info.hasPrefix("cluster_state:fail\r\n"))
    let status = try await cluster.status(1)
    #expect(status["lastIndex"] as? Int == 0)
    #expect(status["peers"] as? [String: String] == ["2": "connecting", "3": "connecting"])
  }
}
