import Contracts
import Raft

/// Chapter 4: a server that replicates a log (Raft, §5.3 and §5.4).
///
/// Data that belongs to one role is stored in `roleState`, so it can't outlive that role. Leader
/// election is in Elections.swift.
public actor State: ReplicationContract {
  /// This server's ID, peers, network, and timers.
  let setup: ServerSetup
  /// The term, vote, and log, which the host persists before sending any message.
  var persistent: PersistentState
  /// This server's role in the current term, along with that role's data.
  var roleState = RoleState.follower(leader: nil)
  /// The state machine and the clients that are waiting for it.
  var applier: Applier

  /// The stream of committed entries.
  public nonisolated let commits: AsyncStream<CommittedEntry>

  public init(_ setup: ServerSetup) {
    let (stream, continuation) = AsyncStream.makeStream(of: CommittedEntry.self)
    self.setup = setup
    persistent = setup.persistedState
    applier = Applier(output: continuation)
    commits = stream
  }

  /// The state machine.
  public var store: KeyValueStore { applier.store }

  /// This server's state, for the host and the grader to inspect.
  public var report: ServerReport {
    var report = ServerReport(
      persistent: persistent, leader: knownLeader, commitIndex: applier.commitIndex,
      lastApplied: applier.lastApplied)
    switch roleState {
    case .follower:
      report.role = .follower
    case .candidate(let election):
      report.role = .candidate
      report.votes = election.voters
    case .leader(let leadership):
      report.role = .leader
      report.nextIndex = leadership.progress.mapValues(\.nextIndex)
      report.matchIndex = leadership.progress.mapValues(\.matchIndex)
    }
    return report
  }

  /// The highest term this server has seen.
  var term: Term { persistent.currentTerm }

  /// The leader of the current term, or `nil` if this server doesn't know of one.
  var knownLeader: ServerID? {
    switch roleState {
    case .follower(let leader): leader
    case .candidate: nil
    case .leader: setup.id
    }
  }

  // MARK: - Log replication

  /// Whether the candidate's log is at least as up to date as this server's (§5.4.1).
  public func isUpToDate(_ request: RequestVote) -> Bool {
    let candidateEnd = LogPosition(index: request.lastLogIndex, term: request.lastLogTerm)
    return !candidateEnd.isBehind(persistent.log.lastPosition)
  }

  /// Appends a client's command to the log if this server is the leader (§5.3).
  public func propose(_ command: Command) -> ProposalResult {
    guard roleState.isLeader else { return .refused(leader: knownLeader) }
    persistent.log.append(LogEntry(term: term, command: command))
    // A server with no peers is a quorum by itself.
    advanceCommitIndex()
    return .accepted(index: persistent.log.lastIndex, term: term)
  }

  /// Returns a request with the entries `peer` is missing and the position just before them (§5.3).
  public func makeAppendEntries(for peer: ServerID) -> AppendEntries {
    let log = persistent.log
    let next = roleState.leadership?.progress[peer]?.nextIndex ?? log.lastIndex.next
    return AppendEntries(
      term: term, leaderID: setup.id,
      prevLogIndex: next.previous, prevLogTerm: log.term(at: next.previous) ?? 0,
      entries: log.batch(from: next), leaderCommit: applier.commitIndex)
  }

  /// Runs the consistency check and, if it passes, stores and commits the leader's entries (§5.3).
  func accept(_ request: AppendEntries) -> AppendEntries.Reply {
    guard persistent.log.term(at: request.prevLogIndex) == request.prevLogTerm else {
      let hint = conflictHint(at: request.prevLogIndex)
      return AppendEntries.Reply(term: term, success: false, conflict: hint)
    }
    persistent.log.merge(request.entries, after: request.prevLogIndex)
    applier.commit(through: min(request.leaderCommit, request.lastEntryIndex), in: persistent.log)
    return AppendEntries.Reply(term: term, success: true)
  }

  /// Updates `peer`'s progress from its reply to `request` (§5.3).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    observe(reply.term)
    guard var leadership = roleState.leadership, request.term == term else { return }
    if reply.success {
      leadership.progress[peer]?.acknowledge(through: request.lastEntryIndex)
    } else {
      let index = nextIndex(afterRejectionAt: request.prevLogIndex, hint: reply.conflict)
      leadership.progress[peer]?.backUp(to: index, afterRejectionAt: request.prevLogIndex)
    }
    roleState = .leader(leadership)
    advanceCommitIndex()
  }

  /// Commits up to the last entry stored on a quorum, if it's from the current term (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    guard let leadership = roleState.leadership else { return }
    let index = leadership.quorumIndex(leaderLastIndex: persistent.log.lastIndex)
    guard persistent.log.term(at: index) == term else { return }
    applier.commit(through: index, in: persistent.log)
  }

  /// Proposes a client's command and waits for its outcome (§8).
  public func submit(_ command: Command) async -> Outcome {
    guard roleState.isLeader else { return .refused(leader: knownLeader) }
    return await withCheckedContinuation { client in
      // With no peers, `propose` applies the command, so the client must already be waiting.
      applier.addClient(client, at: persistent.log.lastIndex.next)
      _ = propose(command)
    }
  }

  // MARK: - Optional: fast log backtracking

  /// Returns the hint for a leader whose consistency check failed at `index` (end of §5.3).
  func conflictHint(at index: LogIndex) -> AppendEntries.ConflictHint? {
    nil
  }

  /// Returns the new `nextIndex` for a follower that failed the consistency check at `index`.
  func nextIndex(afterRejectionAt index: LogIndex, hint: AppendEntries.ConflictHint?) -> LogIndex {
    max(1, index)
  }
}

// MARK: - The leader's state

/// What a leader knows about its followers.
struct Leadership {
  /// The progress of each peer.
  var progress: [ServerID: PeerProgress] = [:]

  /// Creates the state of a new leader, which guesses that every peer has its whole log.
  init(peers: [ServerID], lastIndex: LogIndex) {
    for peer in peers { progress[peer] = PeerProgress(nextIndex: lastIndex.next) }
  }

  /// Returns the highest index that a quorum has stored, counting the leader's own log.
  func quorumIndex(leaderLastIndex: LogIndex) -> LogIndex {
    let indexes = progress.values.map(\.matchIndex) + [leaderLastIndex]
    return indexes.sorted()[(indexes.count - 1) / 2]
  }
}

/// How much of the leader's log one follower has.
struct PeerProgress {
  /// The index of the next entry to send.
  var nextIndex: LogIndex
  /// The index of the last entry known to match the leader's log.
  var matchIndex: LogIndex = 0

  /// Records that the follower's log matches through `index`.
  mutating func acknowledge(through index: LogIndex) {
    matchIndex = max(matchIndex, index)
    nextIndex = matchIndex.next
  }

  /// Moves `nextIndex` back to `index`, unless it has changed since the rejected request was sent.
  mutating func backUp(to index: LogIndex, afterRejectionAt rejectedIndex: LogIndex) {
    guard rejectedIndex == nextIndex.previous else { return }
    nextIndex = index
  }
}

// MARK: - The log

/// The index and term that identify an entry.
struct LogPosition {
  let index: LogIndex
  let term: Term

  /// Returns whether a log that ends here is less up to date than one that ends at `other`.
  func isBehind(_ other: LogPosition) -> Bool {
    (term, index) < (other.term, other.index)
  }
}

extension Log {
  /// The position of the last entry.
  var lastPosition: LogPosition { LogPosition(index: lastIndex, term: lastTerm) }

  /// Stores `newEntries` after `previous`, truncating the log only if an entry conflicts.
  mutating func merge(_ newEntries: [LogEntry], after previous: LogIndex) {
    var index = previous
    for entry in newEntries {
      index = index.next
      if term(at: index) == entry.term { continue }
      truncate(after: index.previous)
      append(entry)
    }
  }
}

extension AppendEntries {
  /// The index of the last entry in this request, or `prevLogIndex` for a heartbeat.
  var lastEntryIndex: LogIndex {
    prevLogIndex + entries.count
  }
}

// MARK: - The state machine

/// Applies committed entries to the state machine and responds to their clients.
struct Applier {
  /// The state machine.
  private(set) var store = KeyValueStore()
  /// The index of the last entry known to be committed.
  private(set) var commitIndex: LogIndex = 0
  /// The index of the last entry applied to the state machine.
  private(set) var lastApplied: LogIndex = 0
  /// The clients that are waiting for a result, keyed by their entry's index.
  private var clients: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]
  /// The continuation that receives each applied entry.
  private let output: AsyncStream<CommittedEntry>.Continuation

  init(output: AsyncStream<CommittedEntry>.Continuation) {
    self.output = output
  }

  /// Raises `commitIndex` to `index`, and applies the newly committed entries in order.
  mutating func commit(through index: LogIndex, in log: Log) {
    commitIndex = max(commitIndex, index)
    while lastApplied < commitIndex, let entry = log[lastApplied.next] {
      applyNext(entry)
    }
  }

  /// Keeps `client` waiting until the entry at `index` is applied.
  mutating func addClient(_ client: CheckedContinuation<Outcome, Never>, at index: LogIndex) {
    clients[index] = client
  }

  /// Responds `.unknown` to every waiting client.
  mutating func abandonClients() {
    for index in clients.keys.sorted() {
      clients.removeValue(forKey: index)?.resume(returning: .unknown)
    }
  }

  /// Applies the entry after `lastApplied`, and responds to its client if one is waiting.
  private mutating func applyNext(_ entry: LogEntry) {
    lastApplied = lastApplied.next
    output.yield(CommittedEntry(index: lastApplied, term: entry.term, command: entry.command))
    let response = store.apply(entry.command)
    clients.removeValue(forKey: lastApplied)?.resume(returning: .applied(response))
  }
}

/// The replicated key-value store.
public struct KeyValueStore: StateMachine {
  /// The current value of each key.
  private var contents: [String: String] = [:]

  public init() {}

  /// Applies an operation and returns the response.
  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response {
    switch operation {
    case .put(let key, let value):
      contents[key] = value
      return .done
    case .get(let key):
      return .value(contents[key])
    case .delete(let key):
      return .deleted(contents.removeValue(forKey: key) != nil)
    case .compareAndSet(let key, let expected, let value):
      let isMatch = contents[key] == expected
      if isMatch { contents[key] = value }
      return .swapped(isMatch)
    }
  }
}

extension State {
  public static func anyLogPuzzle() -> [PuzzleMove] {
    [
      .elect(2, asking: 3), .write(to: 2), .elect(1, asking: 3),
      .write(to: 1), .replicate(from: 1, to: 3), .elect(2, asking: 3),
      .replicate(from: 2, to: 3),
    ]
  }

  public static func longerLogPuzzle() -> [PuzzleMove] {
    [
      .elect(2, asking: 3), .write(to: 2), .elect(1, asking: 3),
      .write(to: 1), .replicate(from: 1, to: 3), .elect(2, asking: 3),
      .replicate(from: 2, to: 3),
    ]
  }

  public static func oldTermPuzzle() -> [PuzzleMove] {
    [
      .elect(2, asking: 3), .write(to: 2), .elect(1, asking: 3),
      .write(to: 1), .elect(2, asking: 3), .replicate(from: 2, to: 3),
      .elect(1, asking: 3), .replicate(from: 1, to: 3),
    ]
  }
}
