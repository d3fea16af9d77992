import Contracts
import Raft

/// A server for chapter 4 that sends each RPC from an unstructured task (Raft, §5.3 and §5.4).
///
/// `ArrayLog`, `Leadership`, and `Ballots` make the decisions. The actor's handlers supply their
/// inputs and act on the results.
public actor State: ReplicationContract {
  let id: ServerID
  let peers: [ServerID]
  let network: any Network
  let electionTimer, heartbeatTimer: any RestartableTimer

  struct HardState {
    let term: Term
    var votedFor: ServerID?
  }

  enum Phase {
    case following(leader: ServerID?)
    case campaigning(Ballots)
    case leading(Leadership)
  }

  // Persistent state.
  var hardState: HardState
  var log: ArrayLog

  // Volatile state.
  var phase = Phase.following(leader: nil)
  var commitIndex: LogIndex = 0
  var lastApplied: LogIndex = 0
  public var store = KeyValueStore()
  var clients: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  public nonisolated let commits: AsyncStream<CommittedEntry>
  let commitContinuation: AsyncStream<CommittedEntry>.Continuation

  public init(_ setup: ServerSetup) {
    let saved = setup.persistedState
    id = setup.id
    peers = setup.peers
    network = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
    hardState = HardState(term: saved.currentTerm, votedFor: saved.votedFor)
    log = ArrayLog(saved.log)
    (commits, commitContinuation) = AsyncStream.makeStream()
  }

  public var report: ServerReport {
    var role = Role.follower
    var votes: Set<ServerID> = []
    var leader: ServerID?
    var progress: [ServerID: Leadership.Progress] = [:]
    switch phase {
    case .following(let known): leader = known
    case .campaigning(let ballots): (role, votes) = (.candidate, ballots.voters)
    case .leading(let leadership): (role, leader, progress) = (.leader, id, leadership.progress)
    }
    return ServerReport(
      persistent: PersistentState(
        currentTerm: hardState.term, votedFor: hardState.votedFor, log: log.published),
      role: role, votes: votes, leader: leader, commitIndex: commitIndex,
      lastApplied: lastApplied, nextIndex: progress.mapValues(\.next),
      matchIndex: progress.mapValues(\.match))
  }

  var servers: Int { peers.count + 1 }
  public func propose(_ command: Command) -> ProposalResult {
    switch phase {
    case .following(let leader): return .refused(leader: leader)
    case .campaigning: return .refused(leader: nil)
    case .leading:
      let entry = LogEntry(term: hardState.term, command: command)
      log.append(entry)
      let receipt = ProposalResult.accepted(index: log.last, term: entry.term)
      for peer in peers { push(to: peer) }
      advanceCommitIndex()
      return receipt
    }
  }

  public func makeAppendEntries(for peer: ServerID) -> AppendEntries {
    var next = log.last.next
    if case .leading(let leadership) = phase { next = leadership.progress[peer]?.next ?? next }
    return AppendEntries(
      term: hardState.term, leaderID: id, prevLogIndex: next.previous,
      prevLogTerm: log.term(at: next.previous) ?? 0, entries: log.batch(from: next),
      leaderCommit: commitIndex)
  }

  public func heartbeatIntervalElapsed() async {
    guard case .leading = phase else { return }
    heartbeatTimer.restart()
    for peer in peers { push(to: peer) }
  }

  func push(to peer: ServerID) {
    let request = makeAppendEntries(for: peer)
    Task {
      guard let reply = try? await network.send(request, to: peer) else { return }
      receive(reply, from: peer, to: request)
    }
  }

  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    observe(reply.term)
    guard request.term == hardState.term, case .leading(var leadership) = phase else { return }
    let known = leadership.progress[peer]
    leadership.update(reply, from: peer, to: request, log: log)
    phase = .leading(leadership)
    advanceCommitIndex()
    // If the reply made progress and the peer is still behind, send again before the next
    // heartbeat.
    let now = leadership.progress[peer]
    if let now, now != known, now.match < log.last { push(to: peer) }
  }

  public func advanceCommitIndex() {
    guard case .leading(let leadership) = phase else { return }
    let committed = leadership.committed(after: commitIndex, in: log, term: hardState.term)
    guard let committed else { return }
    commitIndex = committed
    applyCommitted()
  }
  public func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    observe(request.term)
    guard request.term == hardState.term else {
      return AppendEntries.Reply(term: hardState.term, success: false)
    }
    follow(request.leaderID)
    electionTimer.restart()
    if let conflict = log.conflict(with: request) {
      return AppendEntries.Reply(term: hardState.term, success: false, conflict: conflict)
    }
    log.merge(request)
    let lastVerified = LogIndex(request.prevLogIndex.number + request.entries.count)
    let safe = min(request.leaderCommit, lastVerified)
    if safe > commitIndex {
      commitIndex = safe
      applyCommitted()
    }
    return AppendEntries.Reply(term: hardState.term, success: true)
  }
  func applyCommitted() {
    for number in lastApplied.number..<commitIndex.number {
      let index = LogIndex(number + 1)
      let entry = log[index]
      lastApplied = index
      commitContinuation.yield(
        CommittedEntry(index: index, term: entry.term, command: entry.command))
      let answer = store.apply(entry.command)
      clients.removeValue(forKey: index)?.resume(returning: .applied(answer))
    }
  }

  public func submit(_ command: Command) async -> Outcome {
    guard case .leading = phase else {
      guard case .refused(let leader) = propose(command) else { return .unknown }
      return .refused(leader: leader)
    }
    return await withCheckedContinuation { client in
      clients[log.last.next] = client
      _ = propose(command)
    }
  }
}

/// A leader's view of its peers' logs.
struct Leadership {
  struct Progress: Equatable {
    var next: LogIndex
    var match: LogIndex
  }

  var progress: [ServerID: Progress]

  init(of peers: [ServerID], lastIndex: LogIndex) {
    let start = Progress(next: lastIndex.next, match: 0)
    progress = Dictionary(uniqueKeysWithValues: peers.map { ($0, start) })
  }

  mutating func update(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries, log: ArrayLog
  ) {
    guard let known = progress[peer] else { return }
    if reply.success {
      let end = LogIndex(request.prevLogIndex.number + request.entries.count)
      let match = max(known.match, end)
      progress[peer] = Progress(next: match.next, match: match)
    } else if request.prevLogIndex == known.next.previous, known.next > known.match.next {
      let common = log.lastCommon(before: request.prevLogIndex, with: reply.conflict)
      progress[peer]?.next = max(common.next, known.match.next)
    }
  }

  func committed(after commitIndex: LogIndex, in log: ArrayLog, term: Term) -> LogIndex? {
    var index = log.last
    while index > commitIndex, log.term(at: index) == term {
      let replicas = 1 + progress.values.count { $0.match >= index }
      if 2 * replicas > progress.count + 1 { return index }
      index = index.previous
    }
    return nil
  }
}

/// The replicated key-value store.
public struct KeyValueStore: StateMachine {
  var values: [String: String] = [:]
  public init() {}

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response {
    switch operation {
    case .put(let key, let value):
      values.updateValue(value, forKey: key)
      return .done
    case .delete(let key):
      defer { values[key] = nil }
      return .deleted(values.keys.contains(key))
    case .get(let key):
      return .value(values[key])
    case .compareAndSet(let key, let expected, let value):
      let isAsExpected = values[key] == expected
      if isAsExpected { values[key] = value }
      return .swapped(isAsExpected)
    }
  }
}

extension State {
  public static func anyLogPuzzle() -> [PuzzleMove] {
    [
      .elect(1, asking: 2), .write(to: 1), .replicate(from: 1, to: 2),
      .replicate(from: 1, to: 3), .write(to: 1), .replicate(from: 1, to: 2),
      .elect(3, asking: 1), .write(to: 3), .replicate(from: 3, to: 2),
    ]
  }

  public static func longerLogPuzzle() -> [PuzzleMove] {
    [
      .elect(1, asking: 2), .write(to: 1), .replicate(from: 1, to: 3),
      .write(to: 1), .write(to: 1), .elect(3, asking: 2),
      .write(to: 3), .replicate(from: 3, to: 2), .elect(1, asking: 2),
      .replicate(from: 1, to: 2),
    ]
  }

  public static func oldTermPuzzle() -> [PuzzleMove] {
    [
      .elect(1, asking: 2), .write(to: 1), .replicate(from: 1, to: 2),
      .replicate(from: 1, to: 3), .write(to: 1), .elect(3, asking: 2),
      .write(to: 3), .elect(1, asking: 2), .replicate(from: 1, to: 2),
      .elect(3, asking: 2), .replicate(from: 3, to: 2),
    ]
  }
}
