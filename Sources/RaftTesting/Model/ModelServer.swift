public import Contracts
public import Raft

/// A server that keeps Raft's rules, as a value: what Figure 2 says, and nothing else.
///
/// It can be copied, compared and put into any situation. So graders find with it what can happen
/// to a learner's server, and let it play that server's peers. It judges nothing.
public struct ModelServer: Hashable, Sendable {
  public let id: ServerID
  /// The other servers of the cluster.
  public var peers: [ServerID]
  /// Whether this server is one of the cluster's: it may be there to join it, or have left it.
  public var isMember = true
  public var report: ServerReport
  /// What a rule did to the timers since `forgetTimers()`.
  public var electionTimer: RecordedTimer.Effect?
  public var heartbeatTimer: RecordedTimer.Effect?

  public init(
    _ id: ServerID, peers: [ServerID], saved: PersistentState = PersistentState()
  ) {
    self.id = id
    self.peers = peers
    report = ServerReport(persistent: saved)
    commit(saved.snapshot?.lastIncludedIndex ?? 0)
  }

  public var term: Term { report.currentTerm }
  public var log: Log {
    get { report.log }
    set { report.persistent.log = newValue }
  }

  public var quorum: Quorum { Quorum(of: peers.count + (isMember ? 1 : 0)) }

  public mutating func clearTimerEffects() { (electionTimer, heartbeatTimer) = (nil, nil) }

  /// Begins again from what is on its disk.
  public mutating func restart() { self = Self(id, peers: peers, saved: report.persistent) }
}

// MARK: - Elections

extension ModelServer {
  /// Follows a later term the moment it is seen (§5.1).
  public mutating func observe(_ term: Term) {
    guard term > self.term else { return }
    // A leader's election timer does not run. As a follower it needs it again.
    if report.role == .leader { electionTimer = .restarted }
    report.persistent.currentTerm = term
    report.persistent.votedFor = nil
    report.role = .follower
    report.leader = nil
  }

  /// Whether the candidate's log is at least as up to date as this server's own (§5.4.1).
  public func isUpToDate(_ request: RequestVote) -> Bool {
    (request.lastLogTerm, request.lastLogIndex) >= (log.lastTerm, log.lastIndex)
  }

  public mutating func receive(_ request: RequestVote) -> RequestVote.Reply {
    observe(request.term)
    let isFree = [nil, request.candidateID].contains(report.votedFor)
    let isGranted = request.term == term && isFree && isUpToDate(request)
    if isGranted {
      report.persistent.votedFor = request.candidateID
      electionTimer = .restarted
    }
    return RequestVote.Reply(term: term, voteGranted: isGranted)
  }

  /// Stands for election in the next term, or in a later one that it has not seen yet.
  public mutating func becomeCandidate(in later: Term? = nil) -> RequestVote {
    report.persistent.currentTerm = max(term.next, later ?? 0)
    report.persistent.votedFor = id
    report.role = .candidate
    report.leader = nil
    report.votes = [id]
    electionTimer = .restarted
    if quorum.isReached(by: report.votes) { becomeLeader() }
    return RequestVote(
      term: term, candidateID: id, lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm)
  }

  public mutating func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote
  ) {
    observe(reply.term)
    guard report.role == .candidate, request.term == term, reply.voteGranted else { return }
    report.votes.insert(peer)
    if quorum.isReached(by: report.votes) { becomeLeader() }
  }

  /// Begins to lead its term (§5.2, Figure 2).
  public mutating func becomeLeader() {
    report.role = .leader
    report.leader = id
    for peer in peers {
      report.nextIndex[peer] = log.lastIndex.next
      report.matchIndex[peer] = 0
    }
    electionTimer = .stopped
    heartbeatTimer = .fired
  }
}

// MARK: - Replication

extension ModelServer {
  public mutating func propose(_ command: Command) -> Proposal {
    guard report.role == .leader else { return .refused(leader: report.leader) }
    log.append(LogEntry(term: term, command: command))
    advanceCommitIndex()
    return .accepted(index: log.lastIndex, term: term)
  }

  public func entries(for peer: ServerID) -> AppendEntries {
    let next = report.nextIndex[peer] ?? log.lastIndex.next
    return AppendEntries(
      term: term, leaderID: id, prevLogIndex: next.previous,
      prevLogTerm: log.term(at: next.previous) ?? 0, entries: log.batch(from: next),
      leaderCommit: report.commitIndex)
  }

  /// Its refusals carry the hint of §5.3, which a caller may leave out.
  public mutating func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    observe(request.term)
    guard request.term == term else { return AppendEntries.Reply(term: term, success: false) }
    report.role = .follower
    report.leader = request.leaderID
    electionTimer = .restarted
    guard log.hasEntry(request.prevLogIndex, term: request.prevLogTerm) else {
      return AppendEntries.Reply(
        term: term, success: false, conflict: log.conflict(at: request.prevLogIndex))
    }
    log.merge(request.entries, after: request.prevLogIndex)
    commit(min(request.leaderCommit, request.lastIndex))
    return AppendEntries.Reply(term: term, success: true)
  }

  public mutating func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    observe(reply.term)
    guard report.role == .leader, request.term == term else { return }
    if reply.success {
      recordMatch(request.lastIndex, for: peer)
    } else if report.nextIndex[peer] == request.prevLogIndex.next {
      report.nextIndex[peer] = max(1, request.prevLogIndex)
    }
  }

  /// What the peer gets instead of entries that are in a snapshot; nil where it needs none of them.
  public func snapshot(for peer: ServerID) -> InstallSnapshot? {
    guard let snapshot = report.persistent.snapshot,
      report.nextIndex[peer] ?? 1 <= snapshot.lastIncludedIndex, log.baseIndex > 0
    else { return nil }
    return InstallSnapshot(term: term, leaderID: id, snapshot: snapshot)
  }

  /// Takes what the leader's log has no longer. Entries that follow it in the own log stay (§7).
  public mutating func receive(_ request: InstallSnapshot) -> InstallSnapshot.Reply {
    observe(request.term)
    guard request.term == term else { return InstallSnapshot.Reply(term: term) }
    report.role = .follower
    report.leader = request.leaderID
    electionTimer = .restarted
    let snapshot = request.snapshot
    if snapshot.lastIncludedIndex > report.commitIndex {
      let (index, term) = (snapshot.lastIncludedIndex, snapshot.lastIncludedTerm)
      let isPart = log.term(at: index) == term
      report.persistent.snapshot = snapshot
      log = Log(isPart ? log.suffix(from: index.next) : [], after: index, of: term)
      commit(index)
    }
    return InstallSnapshot.Reply(term: term)
  }

  public mutating func receive(
    _ reply: InstallSnapshot.Reply, from peer: ServerID, to request: InstallSnapshot
  ) {
    observe(reply.term)
    guard report.role == .leader, request.term == term else { return }
    recordMatch(request.snapshot.lastIncludedIndex, for: peer)
  }

  /// Puts what is applied into a snapshot, and takes it out of the log.
  public mutating func takeSnapshot(of contents: [UInt8]) {
    let index = report.lastApplied
    guard index > log.baseIndex, let term = log.term(at: index) else { return }
    report.persistent.snapshot = Snapshot(
      lastIncludedIndex: index, lastIncludedTerm: term, servers: ([id] + peers).sorted(),
      contents: contents)
    log = Log(log.suffix(from: index.next), after: index, of: term)
  }

  /// Notes that a peer is known to hold this leader's log up to an index.
  private mutating func recordMatch(_ index: LogIndex, for peer: ServerID) {
    let match = max(report.matchIndex[peer] ?? 0, index)
    report.matchIndex[peer] = match
    report.nextIndex[peer] = max(report.nextIndex[peer] ?? 1, match.next)
    advanceCommitIndex()
  }

  /// Commits what a majority holds, if it ends with an entry of this term (§5.3, §5.4.2).
  public mutating func advanceCommitIndex() {
    guard report.role == .leader else { return }
    let majority = highestIndex(replicatedOn: quorum.size)
    if log.term(at: majority) == term { commit(majority) }
  }

  /// Up to which index so many servers are known to hold this leader's log, the leader included.
  public func highestIndex(replicatedOn count: Int) -> LogIndex {
    let ends = peers.map { report.matchIndex[$0] ?? 0 } + (isMember ? [log.lastIndex] : [])
    return ends.sorted(by: >)[count - 1]
  }

  public mutating func commit(_ index: LogIndex) {
    report.commitIndex = max(report.commitIndex, index)
    report.lastApplied = report.commitIndex
  }

  /// The entries after `first`, up to `last`.
  public func commits(after first: LogIndex, upTo last: LogIndex) -> [Commit] {
    stride(from: first.number + 1, through: last.number, by: 1).compactMap { number in
      let index = LogIndex(number)
      return log[index].map { Commit(index: index, term: $0.term, command: $0.command) }
    }
  }
}

extension Quorum {
  /// Up to which index a majority holds a log, where each server holds it up to one of these.
  func quorumIndex(of indices: [LogIndex]) -> LogIndex { indices.sorted(by: >)[size - 1] }
}

extension AppendEntries {
  /// The index of the last entry that the message speaks of.
  public var lastIndex: LogIndex { LogIndex(prevLogIndex.number + entries.count) }
}

extension Log {
  /// Appends what is missing of `entries`; from the first that differs on, they replace what is
  /// here (§5.3).
  public mutating func merge(_ entries: [LogEntry], after index: LogIndex) {
    var last = index
    for entry in entries {
      last = last.next
      if hasEntry(last, term: entry.term) { continue }
      truncate(after: last.previous)
      append(entry)
    }
  }

  /// The hint of a follower that has no entry like the leader's at `index` (end of §5.3).
  fileprivate func conflict(at index: LogIndex) -> AppendEntries.Conflict {
    guard let term = term(at: index) else {
      return AppendEntries.Conflict(term: nil, firstIndex: lastIndex.next)
    }
    var first = index
    while first > 1, self.term(at: first.previous) == term { first = first.previous }
    return AppendEntries.Conflict(term: term, firstIndex: first)
  }
}
