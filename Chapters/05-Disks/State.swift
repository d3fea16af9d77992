// If your code doesn't compile, run `swift run workbook check 5`, which explains the error.

import Contracts
import Raft

/// Chapter 5: a server that persists its own state in a write-ahead log and recovers after a crash.
///
/// Elections.swift and Replication.swift have the code from chapters 3 and 4: the solution's, until
/// `carry 5` replaces it with yours.
public actor State: DisksContract {
  /// This server's ID.
  let id: ServerID
  /// The other servers in the cluster.
  let peers: [ServerID]
  /// The underlying network, which sends a request without persisting anything.
  let transport: any Network
  /// The network for sending RPCs to peers. It persists state first when necessary.
  nonisolated var network: PersistingNetwork { PersistingNetwork(server: self) }
  /// The timer that calls `electionTimeoutElapsed` when it fires.
  let electionTimer: any RestartableTimer
  /// The timer that calls `heartbeatIntervalElapsed` when it fires.
  let heartbeatTimer: any RestartableTimer

  // Storage.

  /// The directory that holds this server's files.
  let directory: any DataDirectory
  /// The name of the write-ahead log (WAL).
  let walFile = "log"
  /// The name under which a replacement for the WAL is written (5.9).
  let temporaryFile = "log.new"
  /// The latest state known to be durable.
  var durableState = PersistentState()
  /// The task of the most recent call to `persist`.
  var lastPersist: Task<Void, any Error>?

  // Persistent state: `persist` writes it to disk (Figure 2).

  /// The highest term this server has seen. Changing it clears `leader`.
  var currentTerm: Term = 0 {
    didSet { if currentTerm != oldValue { leader = nil } }
  }
  /// The candidate this server voted for in `currentTerm`, or `nil` if it hasn't voted.
  var votedFor: ServerID?
  /// The log, whose first entry has index 1.
  var log = Log()
  /// The persistent state as it is in memory, which may be ahead of `durableState`.
  var persistentState: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log)
  }

  // Volatile state: lost in a crash.

  /// This server's role in `currentTerm`.
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader { didBecomeLeader() }
      if role != .leader, !pendingClients.isEmpty { didStepDown() }
    }
  }
  /// The servers that voted for this one in its latest election, including itself.
  var votes: Set<ServerID> = []
  /// The leader of `currentTerm`, or `nil` until this server hears from it.
  var leader: ServerID?
  /// The index of the last entry known to be committed.
  var commitIndex: LogIndex = 0
  /// The index of the last entry applied to the state machine.
  var lastApplied: LogIndex = 0
  /// On a leader, the index of the next entry to send to each peer.
  var nextIndex: [ServerID: LogIndex] = [:]
  /// On a leader, the index of the last entry known to be replicated on each peer.
  var matchIndex: [ServerID: LogIndex] = [:]

  // The state machine and its clients.

  /// The stream of committed entries.
  public nonisolated let commits: AsyncStream<CommittedEntry>
  /// The continuation that feeds `commits`.
  let commitContinuation: AsyncStream<CommittedEntry>.Continuation
  /// The state machine.
  public var store = KeyValueStore()
  /// The clients that are waiting for a result, keyed by their entry's index.
  var pendingClients: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  public init(_ setup: ServerSetup) {
    id = setup.id
    peers = setup.peers
    transport = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
    directory = setup.directory
    (commits, commitContinuation) = AsyncStream.makeStream()
  }

  /// This server's state, for the host and the grader to inspect.
  public var report: ServerReport {
    ServerReport(
      persistent: persistentState, role: role, votes: votes, leader: role == .leader ? id : leader,
      commitIndex: commitIndex, lastApplied: lastApplied, nextIndex: nextIndex,
      matchIndex: matchIndex)
  }

  // MARK: - The write-ahead log

  /// Encodes a change as a record that `decodeRecords` can read back and verify.
  public func encodeRecord(_ change: WALChange) -> [UInt8] {
    // TODO: 5.1 Frame the change, so that a reader can find its end and detect corruption.
    todo("5.1 Encoding a record")
  }

  /// Returns a file's changes and its valid length, which excludes any torn write.
  public func decodeRecords(_ bytes: [UInt8]) throws -> (changes: [WALChange], validLength: Int) {
    // TODO: 5.2 Decode the complete records. Ignore a torn write, but throw on corruption.
    todo("5.2 Torn writes")
  }

  /// Returns the changes that turn `earlier` into `later`, or none if the states are equal.
  public func changes(from earlier: PersistentState, to later: PersistentState) -> [WALChange] {
    // TODO: 5.3 Describe how the term, the vote and the log differ between the two states.
    todo("5.3 Computing changes")
  }

  /// Rebuilds the persistent state by applying `changes` in order, starting from an empty state.
  public func replay(_ changes: [WALChange]) throws -> PersistentState {
    // TODO: 5.4 Rebuild the state from its changes, and throw if the log has a gap.
    todo("5.4 Replaying the write-ahead log")
  }

  // MARK: - Persistence and recovery

  /// Persists the current state, and returns once the state at the time of the call is durable.
  public func persist() async throws {
    // TODO: 5.5 Make the current state durable, even if calls overlap. Never retry after a failure.
    // TODO: 5.8 Come back and commit whatever your own write has brought to a quorum.
    // TODO: 5.11 Optional: come back and let the calls that queue up share one fsync.
    todo("5.5 Persisting state")
  }

  /// Recovers the persistent state from disk. A server with no WAL starts out empty.
  public func recover() async throws {
    // TODO: 5.6 Restore the state from the WAL, and leave the file durable and ready for new
    // records.
    // TODO: 5.9 Optional: come back and rewrite the WAL, in case an earlier fsync failed.
    todo("5.6 Crash recovery")
  }

  /// Passes a request to its handler, and replies once the state it depends on is durable.
  public func handleRequest(_ request: AnyMessage) async throws -> AnyMessage? {
    // TODO: 5.7 Handle the request, but hold the reply until what it promises is durable.
    todo("5.7 Persisting before sending")
  }

  // MARK: - The leader's own disk

  /// Commits the last entry that's durable on a quorum, if it's from this term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    // TODO: 5.8 Apply the commit rule, counting your own copy only once it's durable.
    //
    // To start from the solution to step 4.7, uncomment it:
    //
    // guard role == .leader else { return }
    // let matchIndexes = (peers.map { matchIndex[$0] ?? 0 } + [log.lastIndex]).sorted(by: >)
    // let quorumIndex = matchIndexes[matchIndexes.count / 2]
    // guard quorumIndex > commitIndex, log.term(at: quorumIndex) == currentTerm else { return }
    // commitIndex = quorumIndex
    // applyCommitted()
  }

  /// Submits a client's command to the cluster and waits for the outcome (§8).
  public func submit(_ command: Command) async -> Outcome {
    // TODO: 5.8 Submit the command as in step 4.9, and make sure that it reaches your own disk.
    //
    // To start from the solution to step 4.9, uncomment it:
    //
    // guard role == .leader else { return .refused(leader: leader) }
    // return await withCheckedContinuation { client in
    //   pendingClients[log.lastIndex.next] = client
    //   _ = propose(command)
    // }
    todo("5.8 The leader's own disk")
  }

  /// Atomically replaces the WAL with a new file that contains only the current state.
  public func compactWAL() async throws {
    // TODO: 5.9 Replace the WAL with a minimal one. A power failure at any point must lose nothing.
    todo("5.9 Rewriting the log file")
  }
}

/// A network that persists state before a request goes out, as `handleRequest` does for replies.
struct PersistingNetwork: Network {
  /// The server whose requests this network sends.
  let server: State

  /// Sends a request once the state it depends on is durable, and returns the reply.
  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    // TODO: 5.7 Hold the request until what it promises is durable.
    // TODO: 5.8 Optional: come back and let a leader send entries while it's still writing them.
    todo("5.7 Persisting before sending")
  }
}

/// The key-value store from chapter 4, already implemented.
public struct KeyValueStore: StateMachine {
  /// The current value of each key.
  var values: [String: String] = [:]

  public init() {}

  /// Applies an operation and returns the response.
  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response {
    switch operation {
    case .put(let key, let value):
      values[key] = value
      return .done
    case .get(let key):
      return .value(values[key])
    case .delete(let key):
      return .deleted(values.removeValue(forKey: key) != nil)
    case .compareAndSet(let key, let expected, let value):
      guard values[key] == expected else { return .swapped(false) }
      values[key] = value
      return .swapped(true)
    }
  }
}
