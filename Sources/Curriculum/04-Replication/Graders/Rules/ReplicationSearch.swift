internal import Contracts
internal import Raft
internal import RaftLab

/// Finds what can happen to a server of chapter 4, by short ways into each kind of situation.
struct ReplicationSearch<Server: ReplicationChapter> {
  /// What makes two calls the same for a check: it does not matter which server leads or asks, and
  /// of terms only which is later.
  private struct Tried: Hashable {
    let role: Role
    let log: Log
    let commitIndex: LogIndex
    let votedFor: ServerID?
    let progress: [[ServerID: LogIndex]]
    let servers: Int
    let call: AnyHashable

    init(_ call: any Call, at place: Played, for step: Int) {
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

  private(set) var situations: Situations<Server>
  private var tried: Set<Tried> = []

  init(_ situations: Situations<Server>) { self.situations = situations }

  private var step: Int { situations.step }

  /// - Parameter place: the number of this start: not all are searched as far.
  mutating func go(from start: Start, at place: Int) {
    // A full search also tries what the server remembers. That takes longer, so it is done for
    // fewer starts.
    let isFull = place % (step == 4 ? 16 : 4) == 0 || start.name != nil
    guard isFull || step != 7 else { return }
    let beginning = Played(start)
    if step <= 4 || step == 7 { judgeAll(at: beginning) }
    guard isFull else { return }
    for way in ways(from: beginning) {
      if let there = follow(way, from: beginning) { judgeAll(at: there) }
    }
    guard let leader = lead(from: beginning) else { return }
    for way in leadersWays(at: leader) {
      if let there = follow(way, from: leader) { judgeAll(at: there) }
    }
    for way in waysOutOfOffice(at: leader) {
      // When a server wins again, it must forget what it noted when it won before.
      let there = follow(way, from: leader)
      _ = there.flatMap { lead(from: $0) }
    }
  }

  private func follow(_ events: [Event], from start: Played) -> Played? {
    var place = start
    for event in events {
      guard let next = next(event, from: place) else { return nil }
      place = next
    }
    return place
  }

  private func next(_ event: Event, from place: Played) -> Played? {
    guard var next = situations.go(event, from: place) else { return nil }
    // Step 4.6 judges the commit rule by itself, so the reply before it must not have committed
    // anything.
    if step == 6, place.report.role == .leader {
      next.report.commitIndex = place.report.commitIndex
      next.report.lastApplied = place.report.lastApplied
    }
    return next
  }

  /// Lets the server win an election, if it can, standing up to three times.
  private mutating func lead(from start: Played) -> Played? {
    var place = start
    for _ in 1...3 {
      if step == 3, place.history.peers.isEmpty { judge(.stand, at: place) }
      guard let standing = next(.stand, from: place) else { return nil }
      place = standing
      let term = place.report.currentTerm
      for peer in place.history.peers.indices where place.report.role == .candidate {
        let vote = Event.poll(peer, in: term, .granted)
        if step == 3 { judge(vote, at: place) }
        place = next(vote, from: place) ?? place
      }
      if place.report.role == .leader { return place }
    }
    return nil
  }

  private mutating func judgeAll(at place: Played) {
    for event in events(at: place) { judge(event, at: place) }
  }

  /// Notes `event` as a case, unless the same has been tried.
  private mutating func judge(_ event: Event, at place: Played) {
    guard let call = place.call(for: event),
      tried.insert(Tried(call, at: place, for: step)).inserted
    else { return }
    situations.judge(event, at: place)
  }

  /// What is tried in a situation, for the rules of this step.
  private func events(at place: Played) -> [Event] {
    let isLeader = place.report.role == .leader
    switch step {
    case 1: return comparisons(at: place)
    case 2: return [.propose(), .propose(again: true)]
    case 3:
      return isLeader ? place.history.peers.indices.prefix(2).map { .send($0, arrives: false) } : []
    case 4: return messages(at: place)
    case 5: return replies(at: place)
    case 6: return (isLeader ? [.advance, .propose()] : []) + replies(at: place)
    default:
      let replies = place.history.peers.indices.map { Event.reply($0) }
      return messages(at: place, committing: true) + replies + (isLeader ? [.propose()] : [])
    }
  }
}

// MARK: - The events that are tried

extension ReplicationSearch {
  private func comparisons(at place: Played) -> [Event] {
    let term = place.report.currentTerm
    let (peers, cluster) = (place.history.peers, place.history.cluster)
    var events: [Event] = peers.isEmpty ? [] : [.stand]
    for peer in peers.indices {
      events.append(.compare(peer, in: term.next))
      for asked in [term, term.next] { events.append(.ask(peer, in: asked)) }
    }
    for request in cluster.requests.sorted(by: { $0.term < $1.term }) where request.term < term {
      if let peer = peers.firstIndex(of: request.candidateID) {
        events.append(.ask(peer, in: request.term))
      }
    }
    return events
  }

  /// The messages of every present or possible leader: each part of its log, old commits and new.
  ///
  /// - Parameter committing: only whole logs, with which everything is committed that can be.
  private func messages(at place: Played, committing: Bool = false) -> [Event] {
    let term = place.report.currentTerm
    let (peers, cluster) = (place.history.peers, place.history.cluster)
    var leaders = cluster.reigns.sorted { $0.key < $1.key }.compactMap { term, reign in
      peers.firstIndex(of: reign.leader).map { (term: term, leader: $0) }
    }
    for peer in peers.indices.prefix(2) {
      leaders.append((max(term.next, place.path.start.nextTerm), peer))
      if cluster.reigns[term] == nil { leaders.append((term, peer)) }
    }
    return leaders.flatMap { term, leader in
      (0...1).flatMap { fresh -> [Event] in
        var with = cluster
        guard with.elect(peers[leader], in: term, asking: peers), with.propose(fresh, in: term),
          let log = with.reigns[term]?.log
        else { return [] }
        func message(_ previous: LogIndex, _ count: Int, _ commit: Event.Commit) -> Event {
          .message(
            leader: leader, term: term, fresh: fresh, previous: previous, count: count,
            commit: commit)
        }
        if committing { return [message(0, log.lastIndex.number, .all)] }
        // Commits that were known before are tried only in messages without new commands.
        let commits: [Event.Commit] =
          fresh == 0 ? [.nothing, .known, .all] : [.nothing, .all]
        return parts(of: log).flatMap { previous, count in
          commits.map { message(previous, count, $0) }
        }
      }
    }
  }

  private func parts(of log: Log) -> [(previous: LogIndex, count: Int)] {
    let last = log.lastIndex.number
    return (0...last).flatMap { previous in
      Set([0, 1, 2, last - previous]).sorted().filter { $0 <= last - previous }
        .map { (LogIndex(previous), $0) }
    }
  }

  private func replies(at place: Played) -> [Event] {
    place.history.peers.indices.flatMap { peer in
      (0...2).flatMap { back in
        [Event.Manner.plain, .hinted, .ofLaterTerm].map { .reply(peer, back: back, $0) }
      }
    }
  }
}
