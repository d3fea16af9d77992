internal import Raft

/// Something that a cluster can waste. The raw value is how a note refers to it.
///
/// Causes come before their effects, because a note lists only the first few.
package enum Resource: String, CaseIterable, Codable, Sendable {
  case elections
  case clientRequests = "client requests"
  case logGrowth = "entries appended"
  case snapshotsSent = "snapshots sent"
  case snapshotsTaken = "snapshots taken"
  case messages
  case entriesSent = "entries sent"
  case fsyncs
  case bytesWritten = "bytes written"
  case bytesRead = "bytes read from disk"
  case entriesRead = "entries read from the log"
  case retainedValues = "values left in memory"
  case jobs = "task resumptions"

  /// Returns the most that an answer can use without a note.
  ///
  /// The margins cover random variation, and designs that do a little more for each command.
  package func limit(reference: Int, commands: Int) -> Int {
    let margin =
      switch self {
      case .elections, .snapshotsTaken: 3
      case .clientRequests, .logGrowth, .snapshotsSent: 10
      // Batching is optional, so each command may have its own round.
      case .messages: 4 * commands
      case .entriesSent, .jobs: 50 + 20 * commands
      // Group commit is optional, so each command may have its own fsync.
      case .fsyncs: 20 + commands
      case .bytesWritten, .bytesRead: 2_000 + 100 * commands
      case .entriesRead: 5_000 + 20 * commands
      case .retainedValues: 50 + commands / 4
      }
    // A leak keeps growing, so it matters even if it's still small.
    let factor = self == .retainedValues ? 2 : 3
    return factor * max(reference, 0) + margin
  }
}

/// How much of each resource a cluster has used.
package struct Cost: Codable, Sendable {
  private var counts: [Resource: Int] = [:]
  /// The property that gained the most values.
  package var growingProperty: String?

  package init() {}

  package subscript(resource: Resource) -> Int {
    get { counts[resource] ?? 0 }
    set { counts[resource] = newValue }
  }

  mutating func record(_ message: AnyMessage) {
    self[.messages] += 1
    if let request = message.base as? AppendEntries { self[.entriesSent] += request.entries.count }
    if message.base is InstallSnapshot { self[.snapshotsSent] += 1 }
  }

  mutating func recordChange(from before: ServerState, to after: ServerState) {
    if after.currentTerm > before.currentTerm, after.role != .follower { self[.elections] += 1 }
    if after.role == .leader {
      self[.logGrowth] += after.log.lastIndex.number - before.log.lastIndex.number
    }
    if after.log.baseIndex > before.log.baseIndex { self[.snapshotsTaken] += 1 }
  }
}
