public import Raft

extension Trace {
  /// A message as a trace keeps it: of many entries, the first ten; of a snapshot, no contents.
  ///
  /// In a file it has a kind, and its parts under the paper's names.
  public struct Message: Hashable, Sendable {
    private let message: AnyMessage
    /// How many entries it brings; nil where it is nothing that brings entries.
    public let count: Int?

    public init(_ message: any RaftMessage) {
      guard let request = message as? AppendEntries else {
        let short = (message as? InstallSnapshot)?.withoutContents
        (self.message, count) = (AnyMessage(short ?? message), nil)
        return
      }
      count = request.entries.count
      guard !request.entries.isEmpty else {
        self.message = AnyMessage(message)
        return
      }
      self.message = AnyMessage(
        AppendEntries(
          term: request.term, leaderID: request.leaderID, prevLogIndex: request.prevLogIndex,
          prevLogTerm: request.prevLogTerm,
          entries: request.entries.prefix(10).map(Trace.short), leaderCommit: request.leaderCommit))
    }

    public var base: any RaftMessage { message.base }
    public var term: Term { message.term }
    public var kind: AnyMessage.Kind { message.kind }

    /// Whether it is an AppendEntries without entries.
    public var isHeartbeat: Bool { count == 0 }
  }
}

extension InstallSnapshot {
  fileprivate var withoutContents: InstallSnapshot {
    InstallSnapshot(
      term: term, leaderID: leaderID,
      snapshot: Snapshot(
        lastIncludedIndex: snapshot.lastIncludedIndex, lastIncludedTerm: snapshot.lastIncludedTerm,
        servers: snapshot.servers, contents: []))
  }
}

extension Trace.Message: Codable {
  private enum CodingKeys: CodingKey { case count }

  public init(from decoder: any Decoder) throws {
    message = try AnyMessage(from: decoder)
    count = try decoder.container(keyedBy: CodingKeys.self).decodeIfPresent(
      Int.self, forKey: .count)
  }

  public func encode(to encoder: any Encoder) throws {
    try message.encode(to: encoder)
    var parts = encoder.container(keyedBy: CodingKeys.self)
    try parts.encodeIfPresent(count, forKey: .count)
  }
}
