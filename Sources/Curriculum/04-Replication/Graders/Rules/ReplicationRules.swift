package import Contracts
internal import Curriculum03
package import Raft
package import RaftLab
package import Simulator

/// The rules of chapter 4: 4.1 to 4.7.
package enum ReplicationRules<Server: ReplicationChapter>: RuleChapter {
  package static var specification: Specification<Server> {
    // The commit rule is judged by itself, before other rules are judged by what they commit.
    Specification(of: 4)
      .with(ReplicationClauses.advancing, step: 6) { _, server in server.advanceCommitIndex() }
      .with(ReplicationClauses.comparing, step: 1) { $1.isUpToDate($0.request) }
      .with(ReplicationClauses.voting, step: 1) { $1.receive($0) }
      .with(
        ReplicationClauses.standing, step: { $0.isAlone ? 3 : 1 },
        in: ["requestForVotes", "leadershipWon"]
      ) { $1.becomeCandidate() }
      .with(ReplicationClauses.proposing, step: 2) { $1.propose($0) }
      // Counting votes is chapter 3's step. Winning is not.
      .with(ReplicationClauses.counting, step: { $0.wins ? 3 : 0 }, in: ["leadershipWon"]) {
        $1.receive($0.reply, from: $0.peer, to: $0.request)
        return Nothing()
      }
      .with(ReplicationClauses.sending, step: 3) { $1.entries(for: $0.peer) }
      .with(ReplicationClauses.following, step: 4) { $1.receive($0) }
      .with(ReplicationClauses.learning, step: 5) {
        $1.receive($0.reply, from: $0.peer, to: $0.request)
      }
  }

  package static var lastStep: Int { 7 }

  package static var beginnings: [Start] {
    Start.withLogs.flatMap { starts in (0..<3).map { starts[starts.count * $0 / 3] } }
  }

  package static func search(_ situations: inout Situations<Server>) {
    var search = ReplicationSearch(situations)
    for starts in Start.withLogs {
      for (offset, start) in starts.enumerated() { search.go(from: start, at: offset) }
    }
    situations = search.situations
  }

  package static func draw(
    at server: ServerReport, in history: History, upTo step: Int,
    from generator: inout SeededGenerator
  ) -> (any Event)? {
    let drawn = Int.random(in: 0...step, using: &generator)
    return event(for: drawn, of: step, at: server, in: history, from: &generator)
  }

  /// First a rule is drawn, then an event, since there are far more messages than anything else.
  private static func event(
    for step: Int, of last: Int, at server: ServerReport, in history: History,
    from generator: inout SeededGenerator
  ) -> (any Event)? {
    let term = server.currentTerm
    guard let peer = history.peers.indices.randomElement(using: &generator) else {
      // Without peers, a server that stands leads.
      let alone: [(step: Int, event: any Event)] = [(3, Stand()), (2, Propose()), (6, Advance())]
      return alone.filter { $0.step <= last }.randomElement(using: &generator)?.event
    }
    switch step {
    case 0:
      // Votes can make the server a leader, and its rule for that is written in the third step.
      guard last >= 3, let election = history.elections.keys.max() else { return nil }
      let ballots: [Poll.Ballot] = [
        .granted, .granted, .granted, .refused(election), .refused(max(election, term).next),
      ]
      return Poll(peer, in: election, ballots.randomElement(using: &generator) ?? .granted)
    case 1:
      if server.role == .follower, Bool.random(using: &generator) { return Stand() }
      return Ask(peer, in: Bool.random(using: &generator) ? term : term.next)
    case 2: return Propose()
    case 3: return Send(peer, arrives: Int.random(in: 0..<4, using: &generator) > 0)
    case 4: return message(from: peer, in: term, history, drawn: &generator)
    case 5:
      let manners: [Reply.Manner] = [.plain, .plain, .plain, .hinted, .ofLaterTerm]
      return Reply(
        peer, back: Int.random(in: 0...2, using: &generator),
        manners.randomElement(using: &generator) ?? .plain)
    default: return Advance()
    }
  }

  /// A message of a present leader, or of one that could be elected now or in the next term.
  private static func message(
    from peer: Int, in term: Term, _ history: History, drawn generator: inout SeededGenerator
  ) -> LeaderSends? {
    var term = Bool.random(using: &generator) ? term : term.next
    var with = history.cluster
    if let past = with.reigns.keys.sorted().randomElement(using: &generator),
      Bool.random(using: &generator)
    {
      term = past
    }
    let leader = with.reigns[term].map { history.peers.firstIndex(of: $0.leader) } ?? peer
    let fresh = Int.random(in: 0...2, using: &generator)
    guard let leader, with.elect(history.peers[leader], in: term, asking: history.peers),
      with.propose(fresh, in: term), let last = with.reigns[term]?.log.lastIndex.number
    else { return nil }
    let previous = Int.random(in: 0...last, using: &generator)
    let commits: [LeaderSends.Commit] = [.nothing, .known, .all]
    return LeaderSends(
      leader: leader, term: term, fresh: fresh, previous: LogIndex(previous),
      count: Int.random(in: 0...last - previous, using: &generator),
      commit: commits.randomElement(using: &generator) ?? .known)
  }
}
