public import Contracts
public import Raft

/// A value-type implementation of Figure 2 of the Raft paper.
///
/// A model server can be copied, compared and put into any state, so graders use it to generate
/// test cases and to simulate peers. They never require the learner's results to match the model's.
public struct ModelServer: Hashable, Sendable {
  public let id: ServerID
  public var peers: [ServerID]
  /// Whether the server is in the configuration. False before it joins and after it's removed.
  public var isMember = true
  public var report: ServerReport
  /// The last call that a handler made on each timer since `clearTimerEffects()`.
  public var electionTimer: RecordedTimer.Effect?
  public var heartbeatTimer: RecordedTimer.Effect?

  public init(_ id: ServerID, peers: [ServerID], saved: PersistentState = PersistentState()) {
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

  /// Discards all volatile state.
  public mutating func restart() { self = Self(id, peers: peers, saved: report.persistent) }
}

// MARK: - Elections

extension ModelServer {
  /// Steps down and adopts `term` if it's higher than the current term (§5.1).
  public mutating func observe(_ term: Term) {
    guard term > self.term else { return }
    // A leader's election timer is stopped, so restart it on stepping down.
    if report.role == .leader { electionTimer = .restarted }
    report.persistent.currentTerm = term
    report.persistent.votedFor = nil
    report.role = .follower
    report.leader = nil
  }

  /// Returns whether the candidate's log is at least as up to date as this server's (§5.4.1).
  public func isUpToDate(_ request: RequestVote) -> Bool {
    (request.lastLogTerm, request.lastLogIndex) >= (log.lastTerm, log.lastIndex)
  }

  public mutating func receive(_ request: RequestVote) -> RequestVote.Reply {
    observe(request.term)
    let canVote = [nil, request.candidateID].contains(report.votedFor)
    let isGranted = request.term == term && canVote && isUpToDate(request)
    if isGranted {
      report.persistent.votedFor = request.candidateID
      electionTimer = .restarted
    }
    return RequestVote.Reply(term: term, voteGranted: isGranted)
  }

  /// Starts an election in the next term, or in `minTerm` if that's higher.
  public mutating func becomeCandidate(minTerm: Term? = nil) -> RequestVote {
    report.persistent.currentTerm = max(term.next, minTerm ?? 0)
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

  /// Becomes leader of the current term (§5.2, Figure 2).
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
  public mutating func propose(_ command: Command) -> ProposalResult {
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

  /// Recognizes the request's sender as leader, or returns false if its term is stale.
  private mutating func follow(_ request: some RaftRequest) -> Bool {
    observe(request.term)
    guard request.term == term else { return false }
    report.role = .follower
    report.leader = request.sender
    electionTimer = .restarted
    return true
  }

  /// Handles AppendEntries. A rejection includes the optional conflict hint from §5.3.
  public mutating func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    guard follow(request) else { return AppendEntries.Reply(term: term, success: false) }
    guard log.hasEntry(request.prevLogIndex, term: request.prevLogTerm) else {
      return AppendEntries.Reply(
        term: term, success: false, conflict: log.conflictHint(at: request.prevLogIndex))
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

  /// Returns the snapshot to send if the peer needs compacted entries, or nil if it doesn't.
  public func snapshot(for peer: ServerID) -> InstallSnapshot? {
    guard let snapshot = report.persistent.snapshot,
      report.nextIndex[peer] ?? 1 <= snapshot.lastIncludedIndex, log.baseIndex > 0
    else { return nil }
    return InstallSnapshot(term: term, leaderID: id, snapshot: snapshot)
  }

  /// Installs the leader's snapshot, keeping any local entries that follow the snapshot (§7).
  public mutating func receive(_ request: InstallSnapshot) -> InstallSnapshot.Reply {
    guard follow(request) else { return InstallSnapshot.Reply(term: term) }
    let snapshot = request.snapshot
    if snapshot.lastIncludedIndex > report.commitIndex {
      let (index, term) = (snapshot.lastIncludedIndex, snapshot.lastIncludedTerm)
      let isPrefix = log.term(at: index) == term
      report.persistent.snapshot = snapshot
      log = Log(isPrefix ? log.suffix(from: index.next) : [], baseIndex: index, baseTerm: term)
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

  /// Compacts the applied entries into a snapshot.
  public mutating func takeSnapshot(contents: [UInt8]) {
    let index = report.lastApplied
    guard index > log.baseIndex, let term = log.term(at: index) else { return }
    report.persistent.snapshot = Snapshot(
      lastIncludedIndex: index, lastIncludedTerm: term, configuration: ([id] + peers).sorted(),
      data: contents)
    log = Log(log.suffix(from: index.next), baseIndex: index, baseTerm: term)
  }

  private mutating func recordMatch(_ index: LogIndex, for peer: ServerID) {
    let match = max(report.matchIndex[peer] ?? 0, index)
    report.matchIndex[peer] = match
    report.nextIndex[peer] = max(report.nextIndex[peer] ?? 1, match.next)
    advanceCommitIndex()
  }

  /// Commits the highest entry on a quorum, if that entry is from the current term (§5.3, §5.4.2).
  public mutating func advanceCommitIndex() {
    guard report.role == .leader else { return }
    let replicated = highestIndex(replicatedOn: quorum.size)
    if log.term(at: replicated) == term { commit(replicated) }
  }

  /// Returns the highest index known to be stored on `count` servers, including the leader.
  public func highestIndex(replicatedOn count: Int) -> LogIndex {
    let lastIndices = peers.map { report.matchIndex[$0] ?? 0 } + (isMember ? [log.lastIndex] : [])
    return lastIndices.sorted(by: >)[count - 1]
  }

  public mutating func commit(_ index: LogIndex) {
    report.commitIndex = max(report.commitIndex, index)
    report.lastApplied = report.commitIndex
  }

  /// Returns the entries after `previous`, through `last`.
  public func commits(after previous: LogIndex, upTo last: LogIndex) -> [CommittedEntry] {
    stride(from: previous.number + 1, through: last.number, by: 1).compactMap { number in
      let index = LogIndex(number)
      return log[index].map { CommittedEntry(index: index, term: $0.term, command: $0.command) }
    }
  }
}

extension AppendEntries {
  /// The index of the request's last entry, or `prevLogIndex` if it has no entries.
  public var lastIndex: LogIndex { LogIndex(prevLogIndex.number + entries.count) }
}

extension Log {
  /// Appends the missing entries, truncating the log at the first conflict (§5.3).
  public mutating func merge(_ entries: [LogEntry], after index: LogIndex) {
    var last = index
    for entry in entries {
      last = last.next
      if hasEntry(last, term: entry.term) { continue }
      truncate(after: last.previous)
      append(entry)
    }
  }

  /// Returns the conflict hint for a mismatch at `index` (end of §5.3).
  fileprivate func conflictHint(at index: LogIndex) -> AppendEntries.ConflictHint {
    guard let term = term(at: index) else {
      return AppendEntries.ConflictHint(term: nil, firstIndex: lastIndex.next)
    }
    var first = index
    while first > 1, self.term(at: first.previous) == term { first = first.previous }
    return AppendEntries.ConflictHint(term: term, firstIndex: first)
  }
}
