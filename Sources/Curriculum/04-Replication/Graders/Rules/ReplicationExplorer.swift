internal import Contracts
internal import Raft
internal import RaftTesting

/// Finds what can happen to a server of chapter 4, by short ways into each kind of situation.
struct ReplicationExplorer<Server: ReplicationChapter> {
  /// What makes two calls the same for a check: it does not matter which server leads or asks, and
  /// of terms only which is later.
  private struct CaseKey: Hashable {
    let role: Role
    let log: Log
    let commitIndex: LogIndex
    let votedFor: ServerID?
    let progress: [[ServerID: LogIndex]]
    let servers: Int
    let call: AnyHashable

    init(_ call: any HandlerCall, at place: ExecutionPrefix, for step: Int) {
      let server = place.report
      (role, log, commitIndex) = (server.role, server.log, server.commitIndex)
      progress = step == 4 ? [] : [server.nextIndex, server.matchIndex]
      servers = step == 6 ? place.history.servers : 0
      guard let request = call as? AppendEntries else {
        votedFor = server.votedFor
        self.call = AnyHashable(call)
        return
      }
      votedFor = nil
      let later = request.term.number - server.currentTerm.number
      self.call = AppendEntries(
        term: Term(later.signum() + 1), leaderID: 2, prevLogIndex: request.prevLogIndex,
        prevLogTerm: request.prevLogTerm, entries: request.entries,
        leaderCommit: request.leaderCommit)
    }
  }

  private(set) var stateSpace: TestCaseGenerator<Server>
  private var seenCases: Set<CaseKey> = []

  init(_ situations: TestCaseGenerator<Server>) { self.stateSpace = situations }

  private var step: Int { stateSpace.step }

  /// - Parameter place: the number of this start: not all are searched as far.
  mutating func explore(from start: InitialState, at place: Int) {
    // A full search also tries what the server remembers. That takes longer, so it is done for
    // fewer starts.
    let isFull = place % (step == 4 ? 16 : 4) == 0 || start.name != nil
    guard isFull || step != 7 else { return }
    let beginning = ExecutionPrefix(start)
    if step <= 4 || step == 7 { recordAllCases(at: beginning) }
    guard isFull else { return }
    for way in nonLeaderPaths(from: beginning) {
      if let there = follow(way, from: beginning) { recordAllCases(at: there) }
    }
    guard let leader = winElection(from: beginning) else { return }
    for way in leaderPaths(from: leader) {
      if let there = follow(way, from: leader) { recordAllCases(at: there) }
    }
    for way in stepDownPaths(from: leader) {
      // When a server wins again, it must forget what it noted when it won before.
      let there = follow(way, from: leader)
      _ = there.flatMap { winElection(from: $0) }
    }
  }

  private func follow(_ events: [HandlerEvent], from start: ExecutionPrefix) -> ExecutionPrefix? {
    var place = start
    for event in events {
      guard let next = apply(event, to: place) else { return nil }
      place = next
    }
    return place
  }

  private func apply(_ event: HandlerEvent, to place: ExecutionPrefix) -> ExecutionPrefix? {
    guard var next = stateSpace.apply(event, after: place) else { return nil }
    // Step 4.6 judges the commit rule by itself, so the reply before it must not have committed
    // anything.
    if step == 6, place.report.role == .leader {
      next.report.commitIndex = place.report.commitIndex
      next.report.lastApplied = place.report.lastApplied
    }
    return next
  }

  /// Lets the server win an election, if it can, standing up to three times.
  private mutating func winElection(from start: ExecutionPrefix) -> ExecutionPrefix? {
    var place = start
    for _ in 1...3 {
      if step == 3, place.history.peers.isEmpty { recordCase(.electionTimeout, at: place) }
      guard let standing = apply(.electionTimeout, to: place) else { return nil }
      place = standing
      let term = place.report.currentTerm
      for peer in place.history.peers.indices where place.report.role == .candidate {
        let vote = HandlerEvent.voteReply(peer, in: term, .granted)
        if step == 3 { recordCase(vote, at: place) }
        place = apply(vote, to: place) ?? place
      }
      if place.report.role == .leader { return place }
    }
    return nil
  }

  private mutating func recordAllCases(at place: ExecutionPrefix) {
    for event in events(at: place) { recordCase(event, at: place) }
  }

  /// Notes `event` as a case, unless the same has been tried.
  private mutating func recordCase(_ event: HandlerEvent, at place: ExecutionPrefix) {
    guard let call = place.call(for: event),
      seenCases.insert(CaseKey(call, at: place, for: step)).inserted
    else { return }
    stateSpace.addCase(event, after: place)
  }

  /// What is tried in a situation, for the rules of this step.
  private func events(at place: ExecutionPrefix) -> [HandlerEvent] {
    let isLeader = place.report.role == .leader
    switch step {
    case 1: return comparisons(at: place)
    case 2: return [.propose(), .propose(again: true)]
    case 3:
      return isLeader ? place.history.peers.indices.prefix(2).map { .send($0, arrives: false) } : []
    case 4: return messages(at: place)
    case 5: return replies(at: place)
    case 6: return (isLeader ? [.advanceCommit, .propose()] : []) + replies(at: place)
    default:
      let replies = place.history.peers.indices.map { HandlerEvent.appendReply($0) }
      return messages(at: place, committing: true) + replies + (isLeader ? [.propose()] : [])
    }
  }
}

// MARK: - The events that are tried

extension ReplicationExplorer {
  private func comparisons(at place: ExecutionPrefix) -> [HandlerEvent] {
    let term = place.report.currentTerm
    let (peers, cluster) = (place.history.peers, place.history.cluster)
    var events: [HandlerEvent] = peers.isEmpty ? [] : [.electionTimeout]
    for peer in peers.indices {
      events.append(.compareLog(peer, in: term.next))
      for asked in [term, term.next] { events.append(.requestVote(peer, in: asked)) }
    }
    for request in cluster.voteRequests.sorted(by: { $0.term < $1.term }) where request.term < term
    {
      if let peer = peers.firstIndex(of: request.candidateID) {
        events.append(.requestVote(peer, in: request.term))
      }
    }
    return events
  }

  /// The messages of every present or possible leader: each part of its log, old commits and new.
  ///
  /// - Parameter committing: only whole logs, with which everything is committed that can be.
  private func messages(at place: ExecutionPrefix, committing: Bool = false) -> [HandlerEvent] {
    let term = place.report.currentTerm
    let (peers, cluster) = (place.history.peers, place.history.cluster)
    var leaders = cluster.leaderTerms.sorted { $0.key < $1.key }.compactMap { term, reign in
      peers.firstIndex(of: reign.leader).map { (term: term, leader: $0) }
    }
    for peer in peers.indices.prefix(2) {
      leaders.append((max(term.next, place.path.start.nextTerm), peer))
      if cluster.leaderTerms[term] == nil { leaders.append((term, peer)) }
    }
    return leaders.flatMap { term, leader in
      (0...1).flatMap { fresh -> [HandlerEvent] in
        var with = cluster
        guard with.elect(peers[leader], in: term, asking: peers), with.propose(fresh, in: term),
          let log = with.leaderTerms[term]?.log
        else { return [] }
        func message(_ previous: LogIndex, _ count: Int, _ commit: HandlerEvent.LeaderCommit)
          -> HandlerEvent
        {
          .appendEntries(
            leader: leader, term: term, fresh: fresh, previous: previous, count: count,
            commit: commit)
        }
        if committing { return [message(0, log.lastIndex.number, .all)] }
        // Commits that were known before are tried only in messages without new commands.
        let commits: [HandlerEvent.LeaderCommit] =
          fresh == 0 ? [.nothing, .known, .all] : [.nothing, .all]
        return slices(of: log).flatMap { previous, count in
          commits.map { message(previous, count, $0) }
        }
      }
    }
  }

  private func slices(of log: Log) -> [(previous: LogIndex, count: Int)] {
    let last = log.lastIndex.number
    return (0...last).flatMap { previous in
      Set([0, 1, 2, last - previous]).sorted().filter { $0 <= last - previous }
        .map { (LogIndex(previous), $0) }
    }
  }

  private func replies(at place: ExecutionPrefix) -> [HandlerEvent] {
    place.history.peers.indices.flatMap { peer in
      (0...2).flatMap { back in
        [HandlerEvent.ReplyVariant.plain, .withConflictHint, .higherTerm].map {
          .appendReply(peer, back: back, $0)
        }
      }
    }
  }
}
