import Raft
import Testing

@testable import Server

/// Tests inline commands and the commands that Redis clients send when they connect.
@Suite(.concurrent) struct ClientHandshakeTests {
  private func singleServerCluster() async throws -> TestCluster {
    let cluster = try TestCluster.replication(1)
    try cluster.start()
    try await cluster.put("x", "1")
    return cluster
  }

  private static let commands: [(String, RedisValue)] = [
    ("PING", .simpleString("PONG")), ("ping hello", .text("hello")), ("ECHO a", .text("a")),
    ("SELECT 0", .ok), ("READONLY", .ok), ("READWRITE", .ok), ("CLIENT SETINFO LIB-NAME x", .ok),
    ("CLIENT SETNAME x", .ok), ("CONFIG GET save", .array([.text("save"), .text("")])),
    ("CONFIG GET x appendonly", .array([.text("appendonly"), .text("yes")])),
    ("SELECT 1", .error("ERR SELECT is not allowed in cluster mode: there is only database 0")),
    ("CLIENT KILL x", .error("ERR unknown subcommand 'KILL' for CLIENT")),
    ("CONFIG SET a b", .error("ERR unknown subcommand 'SET' for CONFIG")),
    ("COMMAND LIST", .error("ERR unknown subcommand 'LIST' for COMMAND")),
    ("COMMAND GETKEYS SET a b", .array([.text("a")])),
    ("COMMAND GETKEYS DEL a", .array([.text("a")])),
    ("COMMAND GETKEYS ONCE 1 2 3 GET a", .array([.text("a")])),
    ("COMMAND GETKEYS SET a", .error("ERR Invalid number of arguments specified for command")),
    ("COMMAND GETKEYS INCR a", .error("ERR Invalid command specified")),
    ("COMMAND GETKEYS PING", .error("ERR The command has no key arguments")),
    ("COMMAND INFO INCR", .array([.null])),
    ("HELLO x", .error("ERR Protocol version is not an integer or out of range")),
    ("HELLO 3 SETNAME", .error("ERR Syntax error in HELLO option 'SETNAME'")),
    (
      "HELLO 3 AUTH me x",
      .error("WRONGPASS invalid username-password pair or user is disabled.")
    ),
    ("CLUSTER FAILOVER", .error("ERR unknown subcommand 'FAILOVER' for CLUSTER")),
    ("HELLO 4", .error("NOPROTO unsupported protocol version")),
    ("COMMAND COUNT", .integer(RedisCommand.all.count)),
  ]

  @Test func `connection commands get the expected responses`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    for (line, response) in Self.commands {
      client.send(line + "\r\n")
      #expect(try await client.nextValue() == response, "\(line)")
    }
  }

  @Test func `inline commands work, but a web page can't send them`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    client.send("\r\nset x 'a b'\r\n\r\nGET x\n")
    #expect(try await client.nextValue() == .ok)
    #expect(try await client.nextValue() == .text("a b"))
    client.send(RedisValue.command([Array("ECHO".utf8), [49]]).bytes)
    #expect(try await client.nextValue() == .text("1"))
    client.send("get \"x")
    client.send("\nGET x\n")
    let output = String(decoding: await client.readToEnd(), as: UTF8.self)
    #expect(output == "-ERR Protocol error: unbalanced quotes in request\r\n")
    // A page can choose any method, and a form's body can contain line breaks.
    for method in ["POST", "SET"] {
      let page = try await RawClient(cluster.address(1))
      page.send("\(method) /x HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\nSET x 2\r\n")
      #expect(try await page.nextResponse().status == 404)
    }
    #expect(try await cluster.get("x") == "a b")
  }

  /// Client libraries parse these responses when they connect. Some fail if a field is missing.
  @Test func `HELLO and COMMAND return the same fields as Redis 7`() async throws {
    let cluster = try await singleServerCluster()
    let client = try await RawClient(cluster.address(1))
    guard case .array(let helloFields) = try await client.execute("HELLO", "2", "SETNAME", "me")
    else {
      throw TestFailure(description: "HELLO didn't return an array")
    }
    let names = ["server", "version", "proto", "id", "mode", "role", "modules"]
    #expect(stride(from: 0, to: helloFields.count, by: 2).map { helloFields[$0].text } == names)
    #expect(try await client.execute("CLIENT", "ID") == helloFields[7])
    #expect(helloFields[11] == .text("master"))
    #expect(
      try await client.execute("COMMAND", "INFO", "del")
        == .array([
          .array([
            .text("del"), .integer(2), .array([.simpleString("write")]), .integer(1), .integer(1),
            .integer(1),
            .array([.simpleString("@write"), .simpleString("@slow")]), .array([]),
            .array([
              .array([
                .text("flags"), .array([.simpleString("RW")]),
                .text("begin_search"),
                .array([
                  .text("type"), .text("index"), .text("spec"),
                  .array([.text("index"), .integer(1)]),
                ]),
                .text("find_keys"),
                .array([
                  .text("type"), .text("range"), .text("spec"),
                  .array([
                    .text("lastkey"), .integer(0), .text("keystep"), .integer(1), .text("limit"),
                    .integer(0),
                  ]),
                ]),
              ])
            ]), .array([]),
          ])
        ]))
    guard case .array(let docs) = try await client.execute("COMMAND", "DOCS") else {
      throw TestFailure(description: "COMMAND DOCS didn't return an array")
    }
    #expect(docs.count == 2 * RedisCommand.all.count)
  }
}
