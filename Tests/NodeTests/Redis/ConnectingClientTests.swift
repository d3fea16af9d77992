import Raft
import Testing

@testable import Live

/// What clients of Redis ask when they connect, and what people type.
@Suite(.concurrent) struct ConnectingClientTests {
  private func alone() async throws -> TestCluster {
    let cluster = try TestCluster.replication(1)
    try cluster.start()
    try await cluster.put("x", "1")
    return cluster
  }

  private static let commands: [(String, RedisValue)] = [
    ("PING", .word("PONG")), ("ping hello", .text("hello")), ("ECHO a", .text("a")),
    ("SELECT 0", .ok), ("READONLY", .ok), ("READWRITE", .ok), ("CLIENT SETINFO LIB-NAME x", .ok),
    ("CLIENT SETNAME x", .ok), ("CONFIG GET save", .list([.text("save"), .text("")])),
    ("CONFIG GET x appendonly", .list([.text("appendonly"), .text("yes")])),
    ("SELECT 1", .error("ERR SELECT is not allowed in cluster mode: there is only database 0")),
    ("CLIENT KILL x", .error("ERR unknown subcommand 'KILL' of CLIENT")),
    ("CONFIG SET a b", .error("ERR unknown subcommand 'SET' of CONFIG")),
    ("COMMAND LIST", .error("ERR unknown subcommand 'LIST' of COMMAND")),
    ("COMMAND GETKEYS SET a b", .list([.text("a")])),
    ("COMMAND GETKEYS DEL a b c", .list([.text("a"), .text("b"), .text("c")])),
    ("COMMAND GETKEYS ONCE 1 2 3 GET a", .list([.text("a")])),
    ("COMMAND GETKEYS SET a", .error("ERR Invalid number of arguments specified for command")),
    ("COMMAND GETKEYS INCR a", .error("ERR Invalid command specified")),
    ("COMMAND GETKEYS PING", .error("ERR The command has no key arguments")),
    ("COMMAND INFO INCR", .list([.null])),
    ("HELLO x", .error("ERR Protocol version is not an integer or out of range")),
    ("HELLO 3 SETNAME", .error("ERR Syntax error in HELLO option 'SETNAME'")),
    (
      "HELLO 3 AUTH me x",
      .error("WRONGPASS invalid username-password pair or user is disabled.")
    ),
    ("CLUSTER FAILOVER", .error("ERR unknown subcommand 'FAILOVER' of CLUSTER")),
    ("HELLO 4", .error("NOPROTO unsupported protocol version")),
    ("COMMAND COUNT", .number(RedisCommand.all.count)),
  ]

  @Test func `what is asked about the connection has its answer`() async throws {
    let cluster = try await alone()
    let client = try await RawClient(cluster.address(1))
    for (line, answer) in Self.commands {
      client.send(line + "\r\n")
      #expect(try await client.value() == answer, "\(line)")
    }
  }

  @Test func `a person may type commands, and a page in a browser may not send them`() async throws
  {
    let cluster = try await alone()
    let client = try await RawClient(cluster.address(1))
    client.send("\r\nset x 'a b'\r\n\r\nGET x\n")
    #expect(try await client.value() == .ok)
    #expect(try await client.value() == .text("a b"))
    client.send(RedisValue.command([Array("ECHO".utf8), [49]]).bytes)
    #expect(try await client.value() == .text("1"))
    client.send("get \"x")
    client.send("\nGET x\n")
    let said = String(decoding: await client.everything(), as: UTF8.self)
    #expect(said == "-ERR Protocol error: unbalanced quotes in request\r\n")
    // A method is any word, and the body of a form may have lines.
    for method in ["POST", "SET"] {
      let page = try await RawClient(cluster.address(1))
      page.send("\(method) /x HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nSET x 2\r\n")
      #expect(try await page.answer().status == 404)
    }
    #expect(try await cluster.get("x") == "a b")
  }

  /// What libraries read when they connect: a part that is missing ends some of them.
  @Test func `a greeting and the list of commands have the parts of Redis 7`() async throws {
    let cluster = try await alone()
    let client = try await RawClient(cluster.address(1))
    guard case .list(let greeting) = try await client.type("HELLO", "2", "SETNAME", "me") else {
      throw TooLate(description: "no greeting")
    }
    let names = ["server", "version", "proto", "id", "mode", "role", "modules"]
    #expect(stride(from: 0, to: greeting.count, by: 2).map { greeting[$0].text } == names)
    #expect(try await client.type("CLIENT", "ID") == greeting[7])
    #expect(greeting[11] == .text("master"))
    #expect(
      try await client.type("COMMAND", "INFO", "del")
        == .list([
          .list([
            .text("del"), .number(-2), .list([.word("write")]), .number(1), .number(-1), .number(1),
            .list([.word("@write"), .word("@slow")]), .list([]),
            .list([
              .list([
                .text("flags"), .list([.word("RW")]),
                .text("begin_search"),
                .list([
                  .text("type"), .text("index"), .text("spec"),
                  .list([.text("index"), .number(1)]),
                ]),
                .text("find_keys"),
                .list([
                  .text("type"), .text("range"), .text("spec"),
                  .list([
                    .text("lastkey"), .number(-1), .text("keystep"), .number(1), .text("limit"),
                    .number(0),
                  ]),
                ]),
              ])
            ]), .list([]),
          ])
        ]))
    guard case .list(let all) = try await client.type("COMMAND", "DOCS") else {
      throw TooLate(description: "no descriptions")
    }
    #expect(all.count == 2 * RedisCommand.all.count)
  }
}
