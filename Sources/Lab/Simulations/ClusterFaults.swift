/// What may go wrong in a chapter's clusters, by the name that `simulate --faults` takes.
public struct ClusterFaults: Hashable, Sendable {
  public let name: String
  /// How many servers it takes.
  public let servers: ClosedRange<Int>

  public init(_ name: String, servers: ClosedRange<Int>) {
    self.name = name
    self.servers = servers
  }
}

/// What `simulate` shows of a chapter.
public struct ChapterSimulation: Hashable, Sendable {
  public enum Kind: Hashable, Sendable {
    /// Several parts one after the other, without seeds.
    case parts
    /// Servers that send each other messages, by seed.
    case servers
    /// Clients of one store, by seed.
    case clients
    /// Clusters of Raft's servers, by seed, and what may go wrong in them.
    case clusters([ClusterFaults])
  }

  public let kind: Kind
  /// What there is to see, for the command's help.
  public let summary: String

  public init(_ kind: Kind, _ summary: String) {
    self.kind = kind
    self.summary = summary
  }
}

extension Chapter {
  /// What may go wrong in its clusters; nothing where its servers form no cluster of Raft's.
  public var faults: [ClusterFaults] {
    if case .clusters(let faults) = simulation?.kind { faults } else { [] }
  }
}
