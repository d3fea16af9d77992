import Contracts
import Raft

/// Chapter 9: a Raft server that compacts its log by taking snapshots.
///
/// Given.swift contains the new code that's provided for you. The other files contain the solutions
/// to chapters 3, 4, 5 and 7, until `carry 9` replaces them with your own code.
public actor State: SnapshotsChapter {
  let id: ServerID
  let peers: [ServerID]
  let electionTimer, heartbeatTimer: any RestartableTimer
  /// The underlying network. Send through `network`, which persists state first when necessary.
  let wire: any Network
  nonisolated var network: Door { Door(server: self) }

  /// The server's data directory, which holds the log file and the snapshot file.
  let folder: any DataFolder
  let file = "log", snapshotFile = "snapshot"
  /// The state that's known to be on disk.
  var saved = PersistentState()
  /// The most recently started save.
  var saving: Task<Void, any Error>?

  // Persistent state, which `save` writes to disk.
  /// The latest term this server has seen. Entering a new term clears `leader`.
  var currentTerm: Term = 0 { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  /// The entries after the snapshot.
  var log = Log()
  /// The snapshot that replaces the compacted entries, or nil if the log still starts at index 1.
  var snapshot: Snapshot?
  var persistent: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log, snapshot: snapshot)
  }

  // Volatile state, as in chapter 5. It's lost in a crash.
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

  /// Takes a snapshot of the applied state and removes the entries it covers from the log.
  public func takeSnapshot() {
    todo("9.2 Taking a snapshot")
  }

  /// Returns whether the log has grown long enough to be worth compacting.
  public func isSnapshotDue() -> Bool {
    todo("9.3 When to compact")
  }

  /// Returns a copy of `request` without the entries that this server's snapshot already covers.
  /// It's called only for a request that starts before the beginning of the log.
  public func withoutCompacted(_ request: AppendEntries) -> AppendEntries {
    todo("9.4 Appending after compaction")
  }

  // MARK: - Persistence and recovery

  /// Returns once all the state that the server had at the time of the call is durable.
  public func save() async throws {
    todo("9.5 Persisting a snapshot")
  }

  /// Recovers the server's state from its files. If there are none, it starts as a new server.
  public func open() async throws {
    todo("9.6 Recovering from a snapshot")
  }

  /// Returns the state that results from replaying the log file's changes on top of the snapshot.
  public func replay(_ changes: [Change]) throws -> PersistentState {
    todo("9.6 Recovering from a snapshot")
  }

  // MARK: - InstallSnapshot

  /// Returns the request for a peer that needs compacted entries, or nil if the log is enough.
  public func snapshot(for peer: ServerID) -> InstallSnapshot? {
    todo("9.7 Sending a snapshot")
  }

  /// As the leader, sends every peer its entries or the snapshot, and schedules the next heartbeat.
  public func heartbeatIntervalElapsed() async {
    todo("9.7 Sending a snapshot")
  }

  /// Installs the leader's snapshot, if it covers entries that this server hasn't committed.
  public func receive(_ request: InstallSnapshot) throws -> InstallSnapshot.Reply {
    todo("9.8 Installing a snapshot")
  }

  /// Handles a peer's acknowledgment of the snapshot in `request`.
  public func receive(
    _ reply: InstallSnapshot.Reply, from peer: ServerID, to request: InstallSnapshot
  ) {
    todo("9.9 Handling the snapshot reply")
  }
}

/// Snapshot support for the state machine. Given.swift defines how it applies commands.
extension SessionStore: SnapshotMachine {
  /// Serializes everything that a future response could depend on. It provides `contents`.
  func makeContents() -> [UInt8] {
    todo("9.1 Serializing the store")
  }

  /// Restores a store from its serialized contents.
  public init(contents: [UInt8]) throws {
    todo("9.1 Serializing the store")
  }
}
