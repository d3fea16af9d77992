internal import Contracts

/// A Redis command that a server supports.
struct RedisCommand: Sendable {
  /// One invocation of a command. The first argument is the command's name.
  struct Call: Sendable {
    var arguments: [[UInt8]]
    let client: RedisClient
    /// The command's position in its client's pipeline.
    let sequence: Int
    let respond: RedisClient.ResponseHandler
    /// Adds the session numbers from `ONCE` to an operation. Nil outside of `ONCE`.
    var attachSession: (@Sendable (KeyValue.Operation) -> SessionCommand)?

    func keyword(at index: Int) -> String { RedisCommand.keyword(arguments[index]) }
  }

  /// Returns an argument in uppercase, for matching against command and option names.
  static func keyword(_ argument: [UInt8]) -> String {
    String(decoding: argument.prefix(64), as: UTF8.self).uppercased()
  }

  /// The command's syntax, such as "GET key".
  let usage: String
  let name: String
  private let nameBytes: [UInt8]
  /// The number of required arguments, including the name.
  let arity: Int
  let isVariadic: Bool
  /// The index of the first key among the arguments, or 0 if the command takes no key.
  let keyIndex: Int
  let flags: [String]
  /// Responds to a call, immediately or later, or throws an error response.
  let run: @Sendable (RaftNode, Call) throws(RedisValue) -> Void

  /// - Parameter usage: The name, the required arguments, and any optional arguments in brackets.
  init(
    _ usage: String, _ flags: String...,
    run: @escaping @Sendable (RaftNode, Call) throws(RedisValue) -> Void
  ) {
    self.usage = usage
    self.flags = flags
    self.run = run
    let words = usage.split(separator: " ")
    let required = words.prefix { !$0.hasPrefix("[") }
    name = String(words[0])
    nameBytes = Array(name.utf8)
    arity = required.count
    isVariadic = required.count < words.count
    keyIndex = required.firstIndex(of: "key") ?? 0
  }

  func accepts(argumentCount count: Int) -> Bool { count == arity || (isVariadic && count > arity) }

  func checkArity(_ call: Call) throws(RedisValue) {
    guard !accepts(argumentCount: call.arguments.count) else { return }
    var message: String =
      "ERR wrong number of arguments for '\(name.lowercased())' command: expected \(usage)"
    if keyIndex > 0, call.arguments.count > arity {
      message += ". A command with several keys can't be atomic here, so send one for each key."
    }
    throw .error(message)
  }

  static let all: [RedisCommand] = groups.flatMap(\.commands)

  /// Matches the command's name case-insensitively.
  ///
  /// This is a hot path, and in a debug build, a plain loop is many times faster than `zip`.
  func isNamed(_ candidate: [UInt8]) -> Bool {
    guard candidate.count == nameBytes.count else { return false }
    var index: Int = 0
    // Clearing bit 0x20 converts an ASCII letter to uppercase.
    while index < candidate.count, candidate[index] & 0xDF == nameBytes[index] { index += 1 }
    return index == candidate.count
  }

  static func named(_ candidate: [UInt8]) -> RedisCommand? { all.first { $0.isNamed(candidate) } }
}

extension RaftNode {
  func execute(
    _ arguments: [[UInt8]], for client: RedisClient,
    then respond: @escaping RedisClient.ResponseHandler
  ) {
    let call = RedisCommand.Call(
      arguments: arguments, client: client, sequence: client.pipeline.endIndex - 1, respond: respond
    )
    do throws(RedisValue) {
      guard let command = RedisCommand.named(arguments[0]) else {
        let supportedNames = RedisCommand.all.map(\.name).joined(separator: ", ")
        throw .error(
          "ERR unknown command '\(call.keyword(at: 0))': this server supports \(supportedNames)")
      }
      try command.checkArity(call)
      try command.run(self, call)
    } catch {
      respond(error)
    }
  }
}

extension RedisCommand {
  /// The commands that clients send when they connect. The responses imitate a Redis Cluster node.
  static let connectionCommands = [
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
    // These two commands have no effect, because the chapter determines how reads are handled.
    RedisCommand("READONLY", "fast") { _, call in call.respond(.ok) },
    RedisCommand("READWRITE", "fast") { _, call in call.respond(.ok) },
    RedisCommand("CLIENT subcommand [arg ...]", "noscript") { _, call throws(RedisValue) in
      switch call.keyword(at: 1) {
      case "ID": call.respond(.integer(call.client.id))
      case "SETINFO", "SETNAME": call.respond(.ok)
      default: throw unknownSubcommandError(for: call)
      }
    },
    RedisCommand("CONFIG GET [names]", "admin") { _, call throws(RedisValue) in
      guard call.keyword(at: 1) == "GET" else { throw unknownSubcommandError(for: call) }
      let settings = ["SAVE": "", "APPENDONLY": "yes", "APPENDFSYNC": "always"]
      let pairs = (2..<call.arguments.count).flatMap { index -> [RedisValue] in
        settings[call.keyword(at: index)].map { [.bytes(call.arguments[index]), .text($0)] } ?? []
      }
      call.respond(.map(pairs))
    },
  ]

  static func unknownSubcommandError(for call: Call) -> RedisValue {
    .error("ERR unknown subcommand '\(call.keyword(at: 1))' for \(call.keyword(at: 0))")
  }
}
