import Contracts
import Raft

/// Raft as a pure state machine, with one method per event.
struct Machine {
  private enum Phase {
    case follower(of: ServerID?)
    case candidate(votes: Set<ServerID>)
    case leader(votes: Set<ServerID>, followers: [ServerID: Progress])
  }

  private struct Progress {
    var next: LogIndex
    var match: LogIndex
  }

  private let id: ServerID
  let peers: [ServerID]
  private let quorum: Quorum

  private var term: Term
  private var vote: ServerID?
  private var log: RunLengthLog

  private var phase = Phase.follower(of: nil)
  private var committed: LogIndex = 0
  private var applied: LogIndex = 0

  init(id: ServerID, peers: [ServerID], restoring saved: PersistentState) {
    self.id = id
    self.peers = peers
    quorum = Quorum(of: peers.count + 1)
    term = saved.currentTerm
    vote = saved.votedFor
    log = RunLengthLog(saved.log)
  }

  var isLeader: Bool { if case .leader = phase { true } else { false } }

  private var leader: ServerID? {
    switch phase {
    case .follower(let leader): leader
    case .candidate: nil
    case .leader: id
    }
  }

  var report: ServerReport {
    var role = Role.follower
    var votes: Set<ServerID> = []
    var followers: [ServerID: Progress] = [:]
    switch phase {
    case .follower: break
    case .candidate(let counted): (role, votes) = (.candidate, counted)
    case .leader(let counted, let known): (role, votes, followers) = (.leader, counted, known)
    }
    return ServerReport(
      persistent: PersistentState(currentTerm: term, votedFor: vote, log: log.saved),
      role: role, votes: votes, leader: leader, commitIndex: committed, lastApplied: applied,
      nextIndex: followers.mapValues(\.next), matchIndex: followers.mapValues(\.match))
  }
}
extension Machine {
  mutating func observe(_ newTerm: Term) -> [Effect] {
    guard newTerm > term else { return [] }
    term = newTerm
    vote = nil
    return transition(into: .follower(of: nil))
  }

  private mutating func transition(into next: Phase) -> [Effect] {
    defer { phase = next }
    return switch phase {
    case .follower: []
    case .candidate: [.endElection]
    case .leader: [.endLeading, .restartElectionTimer]
    }
  }

  func isUpToDate(_ request: RequestVote) -> Bool {
    request.lastLogTerm > log.lastTerm
      || request.lastLogTerm == log.lastTerm && request.lastLogIndex >= log.lastIndex
  }

  mutating func receive(_ request: RequestVote) -> (RequestVote.Reply, [Effect]) {
    var effects = observe(request.term)
    let rejection = RequestVote.Reply(term: term, voteGranted: false)
    guard request.term == term, isUpToDate(request) else { return (rejection, effects) }
    switch vote {
    case nil:
      vote = request.candidateID
      if !effects.contains(.restartElectionTimer) { effects.append(.restartElectionTimer) }
    case request.candidateID: break
    default: return (rejection, effects)
    }
    return (RequestVote.Reply(term: term, voteGranted: true), effects)
  }

  mutating func becomeCandidate() -> (RequestVote, [Effect]) {
    term = term.next
    vote = id
    var effects = transition(into: .candidate(votes: [id]))
    if quorum.isReached(by: 1) {
      effects += lead(by: [id])
    } else {
      effects.append(.restartElectionTimer)
    }
    let request = RequestVote(
      term: term, candidateID: id, lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm)
    return (request, effects)
  }

  mutating func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote
  ) -> [Effect] {
    let effects = observe(reply.term)
    guard case .candidate(var votes) = phase, request.term == term, reply.voteGranted else {
      return effects
    }
    votes.insert(peer)
    if quorum.isReached(by: votes) { return lead(by: votes) }
    phase = .candidate(votes: votes)
    return effects
  }

  private mutating func lead(by votes: Set<ServerID>) -> [Effect] {
    let start = Progress(next: log.lastIndex.next, match: 0)
    let followers = Dictionary(uniqueKeysWithValues: peers.map { ($0, start) })
    let effects = transition(into: .leader(votes: votes, followers: followers))
    log.append(LogEntry(term: term, command: "no-op"))
    return effects + [.beginLeading, .stopElectionTimer, .fireHeartbeatTimer]
      + advanceCommitIndex()
  }
}
extension Machine {
  mutating func propose(_ command: Command) -> (ProposalResult, [Effect]) {
    guard isLeader else { return (.refused(leader: leader), []) }
    // Only one round is in flight at a time. New commands wait for the next round.
    let isIdle = committed == log.lastIndex
    log.append(LogEntry(term: term, command: command))
    let accepted = ProposalResult.accepted(index: log.lastIndex, term: term)
    var effects = advanceCommitIndex()
    if isIdle, committed < log.lastIndex { effects += sendAll() }
    return (accepted, effects)
  }

  func makeAppendEntries(for peer: ServerID) -> AppendEntries {
    var next = log.lastIndex.next
    if case .leader(_, let followers) = phase, let known = followers[peer] { next = known.next }
    return AppendEntries(
      term: term, leaderID: id, prevLogIndex: next.previous,
      prevLogTerm: log.term(at: next.previous) ?? 0, entries: log.entries(from: next),
      leaderCommit: committed)
  }

  private func sendAll() -> [Effect] { peers.map { .send(makeAppendEntries(for: $0), to: $0) } }

  mutating func heartbeatIntervalElapsed() -> [Effect] {
    guard isLeader else { return [] }
    return [.restartHeartbeatTimer] + peers.map { .send(makeAppendEntries(for: $0), to: $0) }
  }

  mutating func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) -> [Effect] {
    let effects = observe(reply.term)
    guard case .leader(let votes, var followers) = phase, request.term == term,
      var known = followers[peer]
    else { return effects }
    let before = known.next
    let matched = known.match
    if reply.success {
      let last = LogIndex(request.prevLogIndex.number + request.entries.count)
      known.match = max(known.match, last)
      known.next = max(known.next, known.match.next)
    } else if known.next == request.prevLogIndex.next {
      let position = log.nextIndex(from: reply.conflict, before: request.prevLogIndex)
      known.next = max(position, known.match.next)
    }
    followers[peer] = known
    phase = .leader(votes: votes, followers: followers)
    let commitEffects = advanceCommitIndex()
    let shouldResend = known.next < before || known.match > matched && known.next <= log.lastIndex
    let resend: [Effect] =
      shouldResend && commitEffects.isEmpty ? [.send(makeAppendEntries(for: peer), to: peer)] : []
    return effects + commitEffects + resend
  }

  mutating func advanceCommitIndex() -> [Effect] {
    guard case .leader(_, let followers) = phase, let first = log.firstIndex(of: term) else {
      return []
    }
    var reached = committed
    var candidate = max(first, committed.next)
    while candidate <= log.lastIndex,
      quorum.isReached(by: 1 + followers.values.count { $0.match >= candidate })
    {
      reached = candidate
      candidate = candidate.next
    }
    let hasBacklog = reached > committed && reached < log.lastIndex
    return commit(reached) + (hasBacklog ? sendAll() : [])
  }
}
extension Machine {
  mutating func receive(_ request: AppendEntries) -> (AppendEntries.Reply, [Effect]) {
    var effects = observe(request.term)
    guard request.term == term else {
      return (AppendEntries.Reply(term: term, success: false), effects)
    }
    effects += transition(into: .follower(of: request.leaderID))
    if !effects.contains(.restartElectionTimer) { effects.append(.restartElectionTimer) }
    guard log.term(at: request.prevLogIndex) == request.prevLogTerm else {
      let hint = log.hint(at: request.prevLogIndex)
      return (AppendEntries.Reply(term: term, success: false, conflict: hint), effects)
    }
    let start = request.prevLogIndex.number
    let matchCount = request.entries.enumerated().prefix { offset, entry in
      log.term(at: LogIndex(start + 1 + offset)) == entry.term
    }.count
    if matchCount < request.entries.count {
      log.truncate(after: LogIndex(start + matchCount))
      for entry in request.entries[matchCount...] { log.append(entry) }
    }
    let lastVerified = LogIndex(start + request.entries.count)
    effects += commit(min(request.leaderCommit, lastVerified))
    return (AppendEntries.Reply(term: term, success: true), effects)
  }

  private mutating func commit(_ index: LogIndex) -> [Effect] {
    committed = max(committed, index)
    guard applied < committed else { return [] }
    let new = log.entries(from: applied.next, through: committed)
    defer { applied = committed }
    return new.enumerated().map { offset, entry in
      .apply(
        CommittedEntry(
          index: LogIndex(applied.number + 1 + offset), term: entry.term, command: entry.command))
    }
  }
}
public struct KeyValueStore: StateMachine {
  private var values: [String: String] = [:]

  public init() {}

  public mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response {
    switch operation {
    case .put(let key, let value):
      values[key] = value
    case .delete(let key):
      let old = values.removeValue(forKey: key)
      return .deleted(old != nil)
    case .get(let key):
      return .value(values[key])
    case .compareAndSet(let key, let expected, let value):
      let isExpected = values[key] == expected
      if isExpected { values[key] = value }
      return .swapped(isExpected)
    }
    return .done
  }
}
