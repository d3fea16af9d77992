/// What a server says of its commands. Clients ask when they connect, to learn where the keys
/// stand; and `redis-cli` shows it to people.
///
/// See redis.io/docs/latest/commands/command.
extension RedisCommand {
  /// Commands that belong together, and a sentence on them.
  struct Group {
    let name: String
    let summary: String
    let commands: [RedisCommand]
  }

  static let groups: [Group] = [
    Group(
      name: "store",
      summary: "What is done to a key is one entry of the log. Several keys come one by one.",
      commands: store),
    Group(
      name: "sessions", summary: "For clients that ask again: see chapter 7.", commands: sessions),
    Group(
      name: "servers", summary: "Which servers the cluster has: see chapter 10.",
      commands: servers),
    Group(name: "connection", summary: "About this connection.", commands: connection),
    Group(name: "cluster", summary: "Where the leader is.", commands: cluster),
    Group(name: "server", summary: "What this server knows.", commands: [command]),
  ]

  private static let command = RedisCommand("COMMAND [word [words]]", "loading") {
    _, call throws(RedisValue) in
    guard call.arguments.count > 1 else { return call.respond(.array(all.map(\.commandInfo))) }
    let names = Array(call.arguments[2...])
    switch call.keyword(at: 1) {
    case "COUNT": call.respond(.integer(all.count))
    case "INFO":
      let wanted = names.map { named($0)?.commandInfo ?? .null }
      call.respond(.array(names.isEmpty ? all.map(\.commandInfo) : wanted))
    case "DOCS":
      let all = groups.flatMap { group in
        group.commands.filter { names.isEmpty || names.contains(where: $0.isNamed) }
          .flatMap { [.text($0.name.lowercased()), $0.documentation(in: group)] }
      }
      call.respond(.map(all))
    case "GETKEYS": call.respond(.array(try keys(in: names).map(RedisValue.bytes)))
    default: throw unknownSubcommand(of: call)
    }
  }

  /// The keys among the words of a command.
  private static func keys(in words: [[UInt8]]) throws(RedisValue) -> ArraySlice<[UInt8]> {
    guard let command = words.first.flatMap(named) else {
      throw .error("ERR Invalid command specified")
    }
    guard command.accepts(argumentCount: words.count) else {
      throw .error("ERR Invalid number of arguments specified for command")
    }
    guard command.keyIndex > 0 else { throw .error("ERR The command has no key arguments") }
    return words[
      command.keyIndex...(command.acceptsMultipleKeys ? words.count - 1 : command.keyIndex)]
  }

  /// The ten parts of Redis 7.
  private var commandInfo: RedisValue {
    let isFast = flags.contains("fast")
    let kinds = flags.compactMap {
      ["readonly": "@read", "write": "@write", "admin": "@admin"][$0]
    }
    return .array([
      .text(name.lowercased()), .integer(isVariadic ? -arity : arity),
      .array(flags.map(RedisValue.simpleString)),
      // The first key, the last one, counted from the end if that is below 0, and the step from
      // each to the next.
      .integer(keyIndex), .integer(acceptsMultipleKeys ? -1 : keyIndex), .integer(min(keyIndex, 1)),
      .array((kinds + [isFast ? "@fast" : "@slow"]).map(RedisValue.simpleString)),
      // Tips, where the keys are, and commands of two words.
      .array([]), .array(keyIndex > 0 ? [keySpecification] : []), .array([]),
    ])
  }

  private var keySpecification: RedisValue {
    func search(_ kind: String, _ numbers: [(String, Int)]) -> RedisValue {
      .map([
        .text("type"), .text(kind), .text("spec"),
        .map(numbers.flatMap { [.text($0), .integer($1)] }),
      ])
    }
    return .map([
      .text("flags"), .array([.simpleString(flags.contains("write") ? "RW" : "RO")]),
      .text("begin_search"), search("index", [("index", keyIndex)]),
      .text("find_keys"),
      search("range", [("lastkey", acceptsMultipleKeys ? -1 : 0), ("keystep", 1), ("limit", 0)]),
    ])
  }

  private func documentation(in group: Group) -> RedisValue {
    // What may follow is one argument, whatever it has: so it is shown as it stands in `usage`.
    let parts = usage.split(separator: " [", maxSplits: 1)
    let needed = parts[0].split(separator: " ").dropFirst().map { word -> RedisValue in
      let isFixed = word == word.uppercased()
      return .map(
        [
          .text("name"), .text(word.lowercased()), .text("type"),
          .text(isFixed ? "pure-token" : "string"),
        ] + (isFixed ? [.text("token"), .text(String(word))] : []))
    }
    let optional = parts.dropFirst().map { rest -> RedisValue in
      .map([
        .text("name"), .text(String(rest.dropLast())), .text("type"), .text("string"),
        .text("flags"), .array([.simpleString("optional")]),
      ])
    }
    return .map([
      .text("summary"), .text(group.summary), .text("group"), .text(group.name),
      .text("arguments"), .array(needed + optional),
    ])
  }
}
