internal import Contracts

/// A command that clients of Redis may send to a node.
struct RedisCommand: Sendable {
  /// One client's, with its words.
  struct Call: Sendable {
    var arguments: [[UInt8]]
    let client: RedisClient
    var respond: RedisClient.ResponseHandler
    /// Puts the numbers behind ONCE beside an operation; nil where the client has given none.
    var attachSession: (@Sendable (KeyValue.Operation) -> NumberedCommand)?

    /// A word as it names a command or an option, in capitals.
    func keyword(at index: Int) -> String {
      String(decoding: arguments[index].prefix(64), as: UTF8.self).uppercased()
    }
  }

  /// How it is written: its name, and what stands behind it.
  let usage: String
  let name: String
  /// How many words it has; at least so many where more may follow.
  let arity: Int
  let isVariadic: Bool
  /// The place of its key among its words, 0 where it has none; and whether more keys may follow.
  let keyIndex: Int
  let acceptsMultipleKeys: Bool
  let flags: [String]
  /// Answers the call now or later, or throws the error that is the answer.
  let run: @Sendable (RaftNode, Call) throws(RedisValue) -> Void

  /// - Parameter usage: its name, what must follow, and in brackets what may.
  init(
    _ usage: String, _ flags: String...,
    run: @escaping @Sendable (RaftNode, Call) throws(RedisValue) -> Void
  ) {
    self.usage = usage
    self.flags = flags
    self.run = run
    let words = usage.split(separator: " ")
    let needed = words.prefix { !$0.hasPrefix("[") }
    name = String(words[0])
    self.arity = needed.count
    isVariadic = needed.count < words.count
    keyIndex = needed.firstIndex(of: "key") ?? 0
    acceptsMultipleKeys = words.contains("[key")
  }

  /// Whether it can have so many words.
  func accepts(argumentCount count: Int) -> Bool { count == arity || (isVariadic && count > arity) }

  func checkArity(_ call: Call) throws(RedisValue) {
    guard accepts(argumentCount: call.arguments.count) else {
      throw .error(
        "ERR wrong number of arguments for '\(name.lowercased())' command: it is \(usage)")
    }
  }

  static let all: [RedisCommand] = groups.flatMap(\.commands)

  /// Whether a client means this command by `word`. On bytes, since every command comes by here.
  func isNamed(_ word: [UInt8]) -> Bool {
    let name = name.utf8
    // A letter's sixth bit says whether it is a small one.
    return word.count == name.count && zip(word, name).allSatisfy { $0 & 0xDF == $1 }
  }

  static func named(_ word: [UInt8]) -> RedisCommand? { all.first { $0.isNamed(word) } }
}

extension RaftNode {
  /// Carries out a command of a client that speaks the protocol of Redis.
  func execute(
    _ words: [[UInt8]], for client: RedisClient, then answer: @escaping RedisClient.ResponseHandler
  ) {
    let call = RedisCommand.Call(arguments: words, client: client, respond: answer)
    do throws(RedisValue) {
      guard let command = RedisCommand.named(words[0]) else {
        let known = RedisCommand.all.map(\.name).joined(separator: ", ")
        throw .error("ERR unknown command '\(call.keyword(at: 0))': this server knows \(known)")
      }
      try command.checkArity(call)
      try command.run(self, call)
    } catch {
      answer(error)
    }
  }
}

// MARK: - About the connection

extension RedisCommand {
  /// What clients send when they connect, answered as a server of a cluster does.
  static let connection = [
    RedisCommand("PING [text]", "fast") { _, call in
      call.respond(call.arguments.count > 1 ? .bytes(call.arguments[1]) : .simpleString("PONG"))
    },
    RedisCommand("ECHO text", "fast") { _, call in call.respond(.bytes(call.arguments[1])) },
    RedisCommand("QUIT", "fast") { _, call in
      call.client.closeWhenDrained()
      call.respond(.ok)
    },
    RedisCommand("SELECT number", "fast") { _, call throws(RedisValue) in
      guard call.arguments[1] == [UInt8(ascii: "0")] else {
        throw .error("ERR SELECT is not allowed in cluster mode: there is only database 0")
      }
      call.respond(.ok)
    },
    // What a server does with reads depends on its chapter, and not on these.
    RedisCommand("READONLY", "fast") { _, call in call.respond(.ok) },
    RedisCommand("READWRITE", "fast") { _, call in call.respond(.ok) },
    RedisCommand("CLIENT word [words]", "noscript") { _, call throws(RedisValue) in
      switch call.keyword(at: 1) {
      case "ID": call.respond(.integer(call.client.id))
      case "SETINFO", "SETNAME": call.respond(.ok)
      default: throw unknownSubcommand(of: call)
      }
    },
    RedisCommand("CONFIG GET [names]", "admin") { _, call throws(RedisValue) in
      guard call.keyword(at: 1) == "GET" else { throw unknownSubcommand(of: call) }
      let settings = ["SAVE": "", "APPENDONLY": "yes", "APPENDFSYNC": "always"]
      call.respond(
        .map(
          (2..<call.arguments.count).flatMap { index in
            settings[call.keyword(at: index)].map { [.bytes(call.arguments[index]), .text($0)] }
              ?? []
          }))
    },
  ]

  static func unknownSubcommand(of call: Call) -> RedisValue {
    .error("ERR unknown subcommand '\(call.keyword(at: 1))' of \(call.keyword(at: 0))")
  }
}
