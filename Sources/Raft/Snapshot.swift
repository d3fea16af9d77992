/// A copy of the state machine that replaces a prefix of the log (Raft, §7).
public struct Snapshot: Hashable, Codable, Sendable {
  /// The index of the last entry that the snapshot replaces.
  public let lastIncludedIndex: LogIndex
  public let lastIncludedTerm: Term
  /// The cluster configuration as of that entry.
  public let configuration: [ServerID]
  /// The serialized state machine, after applying that entry.
  public let data: [UInt8]

  private enum CodingKeys: String, CodingKey {
    case lastIncludedIndex
    case lastIncludedTerm
    case configuration = "servers"
    case data = "contents"
  }

  public init(
    lastIncludedIndex: LogIndex, lastIncludedTerm: Term, configuration: [ServerID], data: [UInt8]
  ) {
    self.lastIncludedIndex = lastIncludedIndex
    self.lastIncludedTerm = lastIncludedTerm
    self.configuration = configuration
    self.data = data
  }
}

/// The cluster configuration is stored in the log as a command such as "servers 1 2 3". Each server
/// uses the latest configuration in its log, committed or not (Ongaro's dissertation, §4.1).
extension Command {
  public init(configuration: [ServerID]) {
    self.init((["servers"] + configuration.map { "\($0.number)" }).joined(separator: " "))
  }

  /// The configuration in this command, or nil if it isn't a configuration command.
  public var configuration: [ServerID]? {
    guard text.hasPrefix("servers ") else { return nil }
    let numbers = text.split(separator: " ").dropFirst().map { Int($0) }
    return numbers.contains(nil) ? nil : numbers.compactMap { $0.map { ServerID($0) } }
  }
}
