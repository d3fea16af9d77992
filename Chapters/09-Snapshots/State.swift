import Contracts
import Raft

/// Chapter 9: one server whose log does not grow for ever.
///
/// Given.swift has the new code that's provided for you. The other files have the solutions to
/// chapters 3, 4, 5 and 7, until `carry 9` puts your own code there.
public actor State: SnapshotsChapter {
  let id: ServerID
  let peers: [ServerID]
  let electionTimer, heartbeatTimer: any RestartableTimer
  /// The way to the peers, and in front of it the door that saves before anything leaves.
  let wire: any Network
  nonisolated var network: Door { Door(server: self) }

  /// The server's folder, and its two files there.
  let folder: any DataFolder
  let file = "log", snapshotFile = "snapshot"
  /// What the disk has, as far as this server knows.
  var saved = PersistentState()
  /// The save that began last.
  var saving: Task<Void, any Error>?

  // Persistent state: what `save` is for.
  /// A new term has no leader yet.
  var currentTerm: Term = 0 { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  /// The entries after the snapshot.
  var log = Log()
  /// What the entries before the log have led to; nil where the log begins with the first of all.
  var snapshot: Snapshot?
  var persistent: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log, snapshot: snapshot)
  }

  // Volatile state, as in chapter 5: gone after a crash.
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader { leadershipWon() }
      if role != .leader, !waiting.isEmpty { leadershipLost() }
    }
  }
  var votes: Set<ServerID> = []
  var leader: ServerID?
  var commitIndex: LogIndex = 0, lastApplied: LogIndex = 0
  var nextIndex: [ServerID: LogIndex] = [:], matchIndex: [ServerID: LogIndex] = [:]
  public nonisolated let commits: AsyncStream<Commit>
  let committed: AsyncStream<Commit>.Continuation
  public var store = SessionStore()
  var waiting: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  public init(_ setup: ServerSetup) {
    (id, peers, wire, folder) = (setup.id, setup.peers, setup.network, setup.folder)
    (electionTimer, heartbeatTimer) = (setup.electionTimer, setup.heartbeatTimer)
    (commits, committed) = AsyncStream.makeStream()
  }

  public var report: ServerReport {
    ServerReport(
      persistent: persistent, role: role, votes: votes, leader: role == .leader ? id : leader,
      commitIndex: commitIndex, lastApplied: lastApplied, nextIndex: nextIndex,
      matchIndex: matchIndex)
  }

  // MARK: - Taking a snapshot

  /// Puts everything that is applied into a snapshot, and takes these entries out of the log.
  public func takeSnapshot() {
    todo("9.2 Taking a snapshot")
  }

  /// Whether the log is so long by now that a snapshot is worth the work.
  public func isSnapshotDue() -> Bool {
    todo("9.3 When to compact")
  }

  /// The same message, without the entries that are in this server's snapshot already. It begins
  /// before the log does.
  public func withoutCompacted(_ request: AppendEntries) -> AppendEntries {
    todo("9.4 Appending after compaction")
  }

  // MARK: - Two files

  /// Returns once the disk has everything that the server knows at the call.
  public func save() async throws {
    todo("9.5 Persisting a snapshot")
  }

  /// Goes on from what the files say. A server without files is a new one.
  public func open() async throws {
    todo("9.6 Recovering from a snapshot")
  }

  /// What the changes in the file of the log lead to, with the snapshot in place of what it has.
  public func replay(_ changes: [Change]) throws -> PersistentState {
    todo("9.6 Recovering from a snapshot")
  }

  // MARK: - A peer that lacks more than the log has

  /// The snapshot for a peer that lacks entries which this log has no longer.
  public func snapshot(for peer: ServerID) -> InstallSnapshot? {
    todo("9.7 Sending a snapshot")
  }

  /// Tells every peer at once that this server leads, if it does, and again an interval later.
  public func heartbeatIntervalElapsed() async {
    todo("9.7 Sending a snapshot")
  }

  /// Takes the leader's snapshot in place of all that this server lacks.
  public func receive(_ request: InstallSnapshot) throws -> InstallSnapshot.Reply {
    todo("9.8 Installing a snapshot")
  }

  /// Learns from the reply of `peer` to `request` that it has the snapshot.
  public func receive(
    _ reply: InstallSnapshot.Reply, from peer: ServerID, to request: InstallSnapshot
  ) {
    todo("9.9 Handling the snapshot reply")
  }
}

/// The store of the servers: Given.swift has what it does with commands.
extension SessionStore: SnapshotMachine {
  /// Everything that a later answer may depend on: the store's `contents`.
  func makeContents() -> [UInt8] {
    todo("9.1 Serializing the store")
  }

  /// The store that had these contents.
  public init(contents: [UInt8]) throws {
    todo("9.1 Serializing the store")
  }
}
