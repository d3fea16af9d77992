/// Command metadata. Client libraries use it to locate keys, and `redis-cli` shows it as help.
///
/// See redis.io/docs/latest/commands/command.
extension RedisCommand {
  /// A set of related commands and their help text.
  struct Group {
    let name: String
    let summary: String
    let commands: [RedisCommand]
  }

  static let groups: [Group] = [
    Group(
      name: "store", summary: "Reads and writes keys. Each command takes one key, and is atomic.",
      commands: storeCommands),
    Group(
      name: "sessions", summary: "Makes retries safe. See chapter 7.", commands: sessionCommands),
    Group(
      name: "servers", summary: "Shows or changes the configuration. See chapter 10.",
      commands: membershipCommands),
    Group(name: "connection", summary: "Manages this connection.", commands: connectionCommands),
    Group(name: "cluster", summary: "Locates the leader.", commands: clusterCommands),
    Group(name: "server", summary: "Describes the supported commands.", commands: [introspection]),
  ]

  private static let introspection = RedisCommand("COMMAND [subcommand [arg ...]]", "loading") {
    _, call throws(RedisValue) in
    guard call.arguments.count > 1 else { return call.respond(.array(all.map(\.commandInfo))) }
    let names = Array(call.arguments[2...])
    switch call.keyword(at: 1) {
    case "COUNT": call.respond(.integer(all.count))
    case "INFO":
      let requestedInfo = names.map { named($0)?.commandInfo ?? .null }
      call.respond(.array(names.isEmpty ? all.map(\.commandInfo) : requestedInfo))
    case "DOCS":
      let docs = groups.flatMap { group in
        group.commands.filter { names.isEmpty || names.contains(where: $0.isNamed) }
          .flatMap { [.text($0.name.lowercased()), $0.documentation(group: group)] }
      }
      call.respond(.map(docs))
    case "GETKEYS": call.respond(.array(try keys(in: names).map(RedisValue.bytes)))
    default: throw unknownSubcommandError(for: call)
    }
  }

  private static func keys(in arguments: [[UInt8]]) throws(RedisValue) -> ArraySlice<[UInt8]> {
    guard let command = arguments.first.flatMap(named) else {
      throw .error("ERR Invalid command specified")
    }
    guard command.accepts(argumentCount: arguments.count) else {
      throw .error("ERR Invalid number of arguments specified for command")
    }
    guard command.keyIndex > 0 else { throw .error("ERR The command has no key arguments") }
    return arguments[command.keyIndex...].prefix(1)
  }

  /// The ten-element description that Redis 7 returns from `COMMAND INFO`.
  private var commandInfo: RedisValue {
    let isFast = flags.contains("fast")
    let categories = flags.compactMap {
      ["readonly": "@read", "write": "@write", "admin": "@admin"][$0]
    }
    return .array([
      .text(name.lowercased()), .integer(isVariadic ? -arity : arity),
      .array(flags.map(RedisValue.simpleString)),
      // The first key, the last key, and the step between keys.
      .integer(keyIndex), .integer(keyIndex), .integer(min(keyIndex, 1)),
      .array((categories + [isFast ? "@fast" : "@slow"]).map(RedisValue.simpleString)),
      // Tips, key specifications, and subcommands.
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
      search("range", [("lastkey", 0), ("keystep", 1), ("limit", 0)]),
    ])
  }

  private func documentation(group: Group) -> RedisValue {
    // Report the optional arguments as a single argument, so they appear exactly as in `usage`.
    let parts = usage.split(separator: " [", maxSplits: 1)
    let required = parts[0].split(separator: " ").dropFirst().map { word -> RedisValue in
      let isKeyword = word == word.uppercased()
      let type = isKeyword ? "pure-token" : "string"
      let token = isKeyword ? ["token", String(word)] : []
      return .map((["name", word.lowercased(), "type", type] + token).map(RedisValue.text))
    }
    let optional = parts.dropFirst().map { rest -> RedisValue in
      .map([
        .text("name"), .text(String(rest.dropLast())), .text("type"), .text("string"),
        .text("flags"), .array([.simpleString("optional")]),
      ])
    }
    return .map([
      .text("summary"), .text(group.summary), .text("group"), .text(group.name),
      .text("arguments"), .array(required + optional),
    ])
  }
}
