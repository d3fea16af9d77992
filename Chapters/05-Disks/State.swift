import Contracts
import Raft

/// Chapter 5: one server that saves by itself, and forgets nothing that it has promised.
///
/// What chapters 3 and 4 had to say is in Elections.swift and Replication.swift, solved; `carry 5`
/// puts your own there.
public actor State: DisksChapter {
  let id: ServerID
  let peers: [ServerID]
  let electionTimer, heartbeatTimer: any RestartableTimer
  /// The way to the peers, and in front of it the door that you write: `network` leads through it.
  let wire: any Network
  nonisolated var network: Door { Door(server: self) }

  /// The server's folder, its file there, and the name of a new one that is not whole yet.
  let folder: any DataFolder
  let file = "log", draft = "log.new"
  /// What the disk has, as far as this server knows.
  var saved = PersistentState()
  /// The save that began last.
  var saving: Task<Void, any Error>?

  // Persistent state: what `save` is for (Figure 2).
  /// A new term has no leader yet.
  var currentTerm: Term = 0 { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  var log = Log()
  var persistent: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log)
  }

  // Volatile state, as in chapter 4: gone after a crash.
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
  public var store = KeyValueStore()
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

  // MARK: - A file of records

  /// A change as it stands in the file, so that `records` can read it.
  public func record(of change: Change) -> [UInt8] {
    todo("5.1 Encoding a record")
  }

  /// The changes whose records stand in a file, and how long the file is without a torn end.
  public func records(in bytes: [UInt8]) throws -> (changes: [Change], length: Int) {
    todo("5.2 Torn writes")
  }

  /// What leads from one state to the next: nothing where nothing has changed.
  public func changes(from earlier: PersistentState, to later: PersistentState) -> [Change] {
    todo("5.3 Computing changes")
  }

  /// What the changes lead to, from a new server on.
  public func replay(_ changes: [Change]) throws -> PersistentState {
    todo("5.4 Replaying the log")
  }

  // MARK: - Writing and reading

  /// Returns once the disk has everything that the server knows at the call.
  public func save() async throws {
    todo("5.5 Persisting state")
  }

  /// Goes on from what the files say. A server without files is a new one.
  public func open() async throws {
    todo("5.6 Crash recovery")
  }

  /// Hands a request to its rule, and returns the reply once the disk covers it.
  public func answer(_ request: AnyMessage) async throws -> AnyMessage? {
    todo("5.7 Persisting before sending")
  }

  // MARK: - The leader's own disk

  /// Commits what a majority of disks holds, if it ends with an entry of this term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    todo("5.8 The leader's own disk")
  }

  /// Hands a client's command to the cluster, and waits for what becomes of it (§8).
  public func submit(_ command: Command) async -> Outcome {
    todo("5.8 The leader's own disk")
  }

  /// Writes the file anew, with the present state and nothing else.
  public func rewrite() async throws {
    todo("5.9 Rewriting the log file")
  }
}

/// The way to the peers. A request goes through it as a reply goes through `answer`.
struct Door: Network {
  let server: State

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    todo("5.7 Persisting before sending")
  }
}

/// The store of chapter 4, solved.
public struct KeyValueStore: StateMachine {
  var values: [String: String] = [:]
  public init() {}

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Answer {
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
