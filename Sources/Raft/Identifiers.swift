/// The identifier of a server in a cluster, printed as S1, S2, and so on.
///
/// It's a distinct type so that the compiler catches a server ID used as a term or a log index.
public struct ServerID: Hashable, Comparable, Codable, Sendable {
  /// The ID as an integer, such as 2 for S2.
  public let number: Int

  /// Creates an ID from an integer.
  public init(_ number: Int) { self.number = number }

  public static func < (left: ServerID, right: ServerID) -> Bool { left.number < right.number }

  public init(from decoder: any Decoder) throws {
    number = try decoder.singleValueContainer().decode(Int.self)
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(number)
  }
}

extension ServerID: ExpressibleByIntegerLiteral, CustomStringConvertible {
  public init(integerLiteral number: Int) { self.init(number) }
  public var description: String { "S\(number)" }
}

/// A numbered period of time with at most one leader (Raft, §5.1).
///
/// Terms act as Raft's logical clock. A server's term only increases, so servers can detect stale
/// information without relying on wall clocks.
public struct Term: Hashable, Comparable, Codable, Sendable {
  /// The term as an integer.
  public let number: Int

  /// Creates a term from an integer.
  public init(_ number: Int) { self.number = number }

  /// The following term, which a candidate enters when it starts an election (§5.2).
  public var next: Term { Term(number + 1) }

  public static func < (left: Term, right: Term) -> Bool { left.number < right.number }

  public init(from decoder: any Decoder) throws {
    number = try decoder.singleValueContainer().decode(Int.self)
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(number)
  }
}

extension Term: ExpressibleByIntegerLiteral, CustomStringConvertible {
  public init(integerLiteral number: Int) { self.init(number) }
  public var description: String { "\(number)" }
}

/// A position in the log.
///
/// The first entry has index 1, and index 0 means "before the first entry" (Raft, Figure 2).
public struct LogIndex: Hashable, Comparable, Codable, Sendable {
  /// The index as an integer.
  public let number: Int

  /// Creates an index from an integer.
  public init(_ number: Int) { self.number = number }

  /// The index after this one.
  public var next: LogIndex { LogIndex(number + 1) }

  /// The preceding index. Don't use this on index 0.
  public var previous: LogIndex { LogIndex(number - 1) }

  public static func < (left: LogIndex, right: LogIndex) -> Bool { left.number < right.number }

  public init(from decoder: any Decoder) throws {
    number = try decoder.singleValueContainer().decode(Int.self)
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(number)
  }
}

extension LogIndex: ExpressibleByIntegerLiteral, CustomStringConvertible {
  public init(integerLiteral number: Int) { self.init(number) }
  public var description: String { "\(number)" }
}

/// A server's current role (Raft, §5.1, Figure 4).
public enum Role: String, Codable, Sendable, CaseIterable {
  /// A server that only responds to leaders and candidates. Every server starts as one.
  case follower
  /// A server that's asking for votes in order to lead its current term.
  case candidate
  /// The server that won its current term's election, and that handles clients' commands.
  case leader
}
