internal import CLI
internal import Contracts
internal import Grading
internal import Platform

/// A command that is typed to a running cluster.
enum ClusterCommand: Hashable {
  /// The servers that a command is about: by their numbers, or the leader at that moment.
  enum Target: Hashable {
    case servers([Int])
    case leader
  }

  case kill(Target)
  case restart(Target)
  case pause(Target)
  case resume(Target)
  case partition([Target])
  case slow(Target, milliseconds: Int)
  case elect(Target)
  case heal
  case add
  case remove(Target)
  case store(KeyValue.Operation)
  case log(Target)
  case status
  case waitForLeader
  case help
  case quit

  /// Whether it does something to the servers, or to the network between them.
  var changesCluster: Bool {
    switch self {
    case .kill, .restart, .pause, .resume, .partition, .slow, .elect, .heal, .add, .remove: true
    case .store, .log, .status, .waitForLeader, .help, .quit: false
    }
  }

  /// Every command as it is written, and what it does.
  static let helpLines: [Subcommand.HelpEntry] = [
    .init("kill 3", "ends a server as `kill -9` does; `kill 3,4` and `kill leader` work as well"),
    .init("restart 3", "starts it again on what it had saved"),
    .init("pause 3", "stops it where it stands; it does not notice that time passes"),
    .init("resume 3", "lets it go on"),
    .init("cut 1,2 | 3,4,5", "parts the network; `cut leader` parts one from all the others"),
    .init("slow 3 200", "what it sends arrives 200 ms later than else; 0 ends it"),
    .init("elect 3", "its election timer runs out now"),
    .init("heal", "joins the network again, and no server is slow; what is down stays down"),
    .init("add", "starts a new server with an empty disk, which joins the cluster (chapter 10)"),
    .init("remove 2", "has the cluster go on without it, and ends it (chapter 10)"),
    .init("put colour dark blue", "writes a value; the rest of the line is the value"),
    .init("get colour", "reads it, through the log: never an old value"),
    .init("delete colour", "removes it"),
    .init("log 3", "the last entries of a server's log"),
    .init("status", "the table of all servers"),
    .init("wait leader", "until there is one that a majority knows; 10 s at most"),
    .init("help", "this list"),
    .init("quit", "ends every server and leaves"),
  ]

  private static let names = helpLines.map { String($0.term.prefix { $0 != " " }) }

  /// Reads a line; nil where there is nothing on it but a comment.
  ///
  /// - Throws: `WorkbookError`, with the sentence that helps.
  init?(_ line: String, servers: ClosedRange<Int>) throws {
    let parts = line.split(whereSeparator: \.isWhitespace).map(String.init)
    guard let word = parts.first, !word.hasPrefix("#") else { return nil }
    let rest = Array(parts.dropFirst())
    switch word {
    case "kill": self = .kill(try Self.parseTarget(rest, after: word, servers))
    case "restart": self = .restart(try Self.parseServers(rest, after: word, servers))
    case "pause": self = .pause(try Self.parseTarget(rest, after: word, servers))
    case "resume": self = .resume(try Self.parseServers(rest, after: word, servers))
    case "log": self = .log(try Self.parseTarget(rest, after: word, servers))
    case "cut": self = .partition(try Self.parseGroups(rest, servers))
    case "slow": self = try Self.parseSlow(rest, servers)
    case "elect": self = .elect(try Self.parseServers(rest, after: word, servers))
    case "remove": self = .remove(try Self.parseTarget(rest, after: word, servers))
    case "put", "get", "delete": self = .store(try Self.parseOperation(word, line))
    case "wait":
      guard rest == ["leader"] else {
        throw WorkbookError("`wait` waits for one thing: `wait leader`.")
      }
      self = .waitForLeader
    case "heal", "status", "help", "quit", "add":
      guard rest.isEmpty else { throw WorkbookError("`\(word)` stands alone on its line.") }
      let alone: [String: Self] = ["heal": .heal, "status": .status, "help": .help, "add": .add]
      self = alone[word] ?? .quit
    default:
      let hint =
        word.closestMatch(among: Self.names)
        .map { " Did you mean `\($0)`?" } ?? " `help` lists what there is."
      throw WorkbookError("There is no command `\(word)`.\(hint)")
    }
  }

  private static func parseTarget(
    _ words: [String], after command: String, _ servers: ClosedRange<Int>
  ) throws -> Target {
    words == ["leader"] ? .leader : try Self.parseServers(words, after: command, servers)
  }

  /// "3", "3,4" and "3 4".
  private static func parseServers(
    _ words: [String], after command: String, _ servers: ClosedRange<Int>
  ) throws -> Target {
    let names = words.flatMap { $0.split(separator: ",") }
    guard !names.isEmpty else {
      throw WorkbookError(
        "`\(command)` needs a server, such as `\(command) \(servers.upperBound)`.")
    }
    var numbers: [Int] = []
    for name in names {
      let digits = name.drop { $0 == "S" || $0 == "s" }
      guard let number = Int(digits), servers.contains(number) else {
        throw WorkbookError(
          "'\(name)' is no server. They are numbered from 1 to \(servers.upperBound).")
      }
      if !numbers.contains(number) { numbers.append(number) }
    }
    return .servers(numbers)
  }

  /// "3 200", "3,4 200" and "leader 200".
  private static func parseSlow(_ words: [String], _ servers: ClosedRange<Int>) throws -> Self {
    let example = "`slow \(servers.upperBound) 200`"
    guard words.count > 1, let last = words.last else {
      throw WorkbookError("`slow` needs a server and milliseconds: \(example).")
    }
    guard let milliseconds = Int(last), (0...10_000).contains(milliseconds) else {
      throw WorkbookError("'\(last)' is no number of milliseconds from 0 to 10000: \(example).")
    }
    let whom = try parseTarget(words.dropLast(), after: "slow", servers)
    return .slow(whom, milliseconds: milliseconds)
  }

  private static func parseGroups(_ words: [String], _ servers: ClosedRange<Int>) throws -> [Target]
  {
    let groups = try words.joined(separator: " ")
      .split(separator: "|", omittingEmptySubsequences: false)
      .map { try parseTarget($0.split(separator: " ").map(String.init), after: "cut", servers) }
    let named = groups.flatMap {
      if case .servers(let numbers) = $0 { numbers } else { [] as [Int] }
    }
    guard Set(named).count == named.count else {
      throw WorkbookError("A server stands on one side of a cut: `cut 1,2 | 3,4,5`.")
    }
    return groups
  }

  private static func parseOperation(_ word: String, _ line: String) throws -> KeyValue.Operation {
    let parts = line.split(
      maxSplits: word == "put" ? 2 : 1, whereSeparator: \.isWhitespace)
    func text(_ index: Int) -> String {
      String(parts[index].reversed().drop(while: \.isWhitespace).reversed())
    }
    switch (word, parts.count) {
    case ("put", 3): return .put(key: text(1), value: text(2))
    case ("get", 2): return .get(key: text(1))
    case ("delete", 2): return .delete(key: text(1))
    case ("put", _): throw WorkbookError("`put` needs a key and a value: `put colour blue`.")
    default: throw WorkbookError("`\(word)` needs a key: `\(word) colour`.")
    }
  }
}
