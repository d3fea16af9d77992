internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// Generates chapter 4's test cases by following short paths to each kind of state.
struct ReplicationExplorer<Server: ReplicationContract> {
  /// The values that distinguish one test case from another. The key ignores the sender's ID and
  /// keeps only the relative order of terms.
  private struct CaseKey: Hashable {
    let role: Role
    let log: Log
    let commitIndex: LogIndex
    let votedFor: ServerID?
    let progress: [[ServerID: LogIndex]]
    let serverCount: Int
    let call: AnyHashable

    init(_ call: any HandlerCall, prefix: ExecutionPrefix, step: Int) {
      let server = prefix.report
      (role, log, commitIndex) = (server.role, server.log, server.commitIndex)
      progress = step == 4 ? [] : [server.nextIndex, server.matchIndex]
      serverCount = step == 6 ? prefix.history.clusterSize : 0
      guard let request = call as? AppendEntries else {
        votedFor = server.votedFor
        self.call = AnyHashable(call)
        return
      }
      votedFor = nil
      let termDifference = request.term.number - server.currentTerm.number
      self.call = AppendEntries(
        term: Term(termDifference.signum() + 1), leaderID: 2, prevLogIndex: request.prevLogIndex,
        prevLogTerm: request.prevLogTerm, entries: request.entries,
        leaderCommit: request.leaderCommit)
    }
  }

  private(set) var cases: TestCaseGenerator<Server>
  private var seenCases: Set<CaseKey> = []

  init(_ cases: TestCaseGenerator<Server>) { self.cases = cases }

  private var step: Int { cases.step }

  /// Adds the cases reachable from `start`, the initial state at `index` in its group.
  mutating func explore(from start: InitialState, index: Int) {
    // A full search also varies volatile state, such as the role and `nextIndex`. It's slower, so
    // only some initial states get one.
    let isFullSearch = index % (step == 4 ? 16 : 4) == 0 || start.name != nil
    guard isFullSearch || step != 7 else { return }
    let root = ExecutionPrefix(start)
    if step <= 4 || step == 7 { recordAllCases(after: root) }
    guard isFullSearch else { return }
    for path in nonLeaderPaths(from: root) {
      if let end = follow(path, from: root) { recordAllCases(after: end) }
    }
    guard let leader = Situation.reached("S1 wins an election", with: winElection(from: root))
    else { return }
    for path in leaderPaths(from: leader) {
      if let end = follow(path, from: leader) { recordAllCases(after: end) }
    }
    for path in stepDownPaths(from: leader) {
      // A server that's reelected must reset `nextIndex` and `matchIndex`.
      if let end = follow(path, from: leader) { _ = winElection(from: end) }
    }
  }

  private func follow(_ events: [HandlerEvent], from start: ExecutionPrefix) -> ExecutionPrefix? {
    var prefix = start
    for event in events {
      guard let next = apply(event, to: prefix) else { return nil }
      prefix = next
    }
    return prefix
  }

  private func apply(_ event: HandlerEvent, to prefix: ExecutionPrefix) -> ExecutionPrefix? {
    guard var next = cases.apply(event, after: prefix) else { return nil }
    // Step 4.6 tests the commit rule in isolation, so undo anything that the reply committed.
    if step == 6, prefix.report.role == .leader {
      next.report.commitIndex = prefix.report.commitIndex
      next.report.lastApplied = prefix.report.lastApplied
    }
    return next
  }

  /// Tries up to three elections to make the server the leader.
  private mutating func winElection(from start: ExecutionPrefix) -> ExecutionPrefix? {
    var prefix = start
    for _ in 1...3 {
      if step == 3, prefix.history.peers.isEmpty { recordCase(.electionTimeout, after: prefix) }
      guard let candidate = apply(.electionTimeout, to: prefix) else { return nil }
      prefix = candidate
      let term = prefix.report.currentTerm
      for peer in prefix.history.peers.indices where prefix.report.role == .candidate {
        let vote = HandlerEvent.voteReply(peer, in: term, .granted)
        if step == 3 { recordCase(vote, after: prefix) }
        prefix = apply(vote, to: prefix) ?? prefix
      }
      if prefix.report.role == .leader { return prefix }
    }
    return nil
  }

  private mutating func recordAllCases(after prefix: ExecutionPrefix) {
    for event in events(after: prefix) { recordCase(event, after: prefix) }
  }

  /// Adds `event` as a test case, unless an equivalent case exists.
  private mutating func recordCase(_ event: HandlerEvent, after prefix: ExecutionPrefix) {
    guard let call = prefix.call(for: event),
      seenCases.insert(CaseKey(call, prefix: prefix, step: step)).inserted
    else { return }
    cases.addCase(event, after: prefix)
  }

  /// Returns the events that test this step's handlers in the given state.
  private func events(after prefix: ExecutionPrefix) -> [HandlerEvent] {
    let isLeader = prefix.report.role == .leader
    switch step {
    case 1: return electionEvents(after: prefix)
    case 2: return [.propose(), .propose(again: true)]
    case 3:
      return isLeader
        ? prefix.history.peers.indices.prefix(2).map { .send($0, isDelivered: false) } : []
    case 4: return requests(after: prefix)
    case 5: return replies(after: prefix)
    case 6: return (isLeader ? [.advanceCommit, .propose()] : []) + replies(after: prefix)
    default:
      let replies = prefix.history.peers.indices.map { HandlerEvent.appendReply($0) }
      return requests(after: prefix, committing: true) + replies + (isLeader ? [.propose()] : [])
    }
  }
}

extension ReplicationExplorer {
  private func electionEvents(after prefix: ExecutionPrefix) -> [HandlerEvent] {
    let term = prefix.report.currentTerm
    let (peers, cluster) = (prefix.history.peers, prefix.history.cluster)
    var events: [HandlerEvent] = peers.isEmpty ? [] : [.electionTimeout]
    for peer in peers.indices {
      events.append(.compareLog(peer, in: term.next))
      for requestTerm in [term, term.next] { events.append(.requestVote(peer, in: requestTerm)) }
    }
    for request in cluster.voteRequests.sorted(by: { $0.term < $1.term }) where request.term < term
    {
      if let peer = peers.firstIndex(of: request.candidateID) {
        events.append(.requestVote(peer, in: request.term))
      }
    }
    return events
  }

  /// Returns requests from every past, current, or potential leader, with varying contents.
  ///
  /// - Parameter committing: If true, each request carries the leader's entire log and the highest
  ///   possible `leaderCommit`.
  private func requests(after prefix: ExecutionPrefix, committing: Bool = false) -> [HandlerEvent] {
    let term = prefix.report.currentTerm
    let (peers, cluster) = (prefix.history.peers, prefix.history.cluster)
    var leaders = cluster.leaderTerms.sorted { $0.key < $1.key }.compactMap { term, leadership in
      peers.firstIndex(of: leadership.leader).map { (term: term, leader: $0) }
    }
    for peer in peers.indices.prefix(2) {
      leaders.append((max(term.next, prefix.path.start.minLeaderTerm), peer))
      if cluster.leaderTerms[term] == nil { leaders.append((term, peer)) }
    }
    return leaders.flatMap { term, leader in
      (0...1).flatMap { newCommands -> [HandlerEvent] in
        var model = cluster
        guard model.elect(peers[leader], term: term, voters: peers),
          model.propose(count: newCommands, term: term), let log = model.leaderTerms[term]?.log
        else { return [] }
        func request(
          _ previous: LogIndex, _ count: Int, _ commit: HandlerEvent.LeaderCommit
        ) -> HandlerEvent {
          .appendEntries(
            leader: leader, term: term, newCommands: newCommands, previous: previous, count: count,
            commit: commit)
        }
        if committing { return [request(0, log.lastIndex.number, .all)] }
        // Try `.known` only when the leader has no new commands.
        let commits: [HandlerEvent.LeaderCommit] =
          newCommands == 0 ? [.nothing, .known, .all] : [.nothing, .all]
        return slices(of: log).flatMap { previous, count in
          commits.map { request(previous, count, $0) }
        }
      }
    }
  }

  private func slices(of log: Log) -> [(previous: LogIndex, count: Int)] {
    let lastIndex = log.lastIndex.number
    return (0...lastIndex).flatMap { previous in
      Set([0, 1, 2, lastIndex - previous]).sorted().filter { $0 <= lastIndex - previous }
        .map { (LogIndex(previous), $0) }
    }
  }

  private func replies(after prefix: ExecutionPrefix) -> [HandlerEvent] {
    prefix.history.peers.indices.flatMap { peer in
      (0...2).flatMap { requestsAgo in
        [HandlerEvent.ReplyVariant.plain, .withConflictHint, .higherTerm].map {
          .appendReply(peer, requestsAgo: requestsAgo, $0)
        }
      }
    }
  }
}
