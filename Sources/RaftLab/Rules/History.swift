package import Raft

/// Something that can happen to a server.
///
/// It is described by what happens in the cluster, and not as a finished call. So it also fits a
/// server that rightly differs from most: one that appends an entry of its own when it wins, or
/// that sends smaller messages. A peer has the number of its place among the others, from 0.
package enum Event: Hashable, Codable, Sendable {
  case observe(Term)
  /// The election timer elapses.
  case stand
  /// A peer asks for the server's vote, in a term that it stands in.
  case ask(Int, in: Term)
  /// A peer's log is compared, as when it asks for a vote.
  case compare(Int, in: Term)
  /// A peer's reply to the server's election of this term arrives.
  case poll(Int, in: Term, Ballot)
  /// A peer's reply to a heartbeat of that term arrives, in a chapter without logs.
  case acknowledge(Int, in: Term, Ballot)
  /// A client's command arrives, or the last one once more.
  case propose(again: Bool = false)
  /// The server writes the message for a peer, which gets it at once, or perhaps later.
  case send(Int, arrives: Bool = true)
  /// A message of a term's leader arrives: a part of its log, when it had so many new commands.
  case message(
    leader: Int, term: Term, fresh: Int = 0, previous: LogIndex = 0, count: Int = 0,
    commit: Commit = .known)
  /// A peer's reply to a message of the server arrives: to the latest, or one that many before it.
  case reply(Int, back: Int = 0, Manner = .plain)
  /// The leader is asked to commit what it can.
  case advance

  package enum Ballot: Hashable, Codable, Sendable {
    case granted
    /// Refused, in this term.
    case refused(Term)
  }

  /// What the leader takes for committed as it sends.
  package enum Commit: Hashable, Codable, Sendable { case nothing, known, all }

  package enum Manner: Hashable, Codable, Sendable { case plain, hinted, ofLaterTerm }
}

/// What is known of a cluster from the calls that the learner's server has had, and so what can
/// still happen to it.
package struct History: Sendable {
  /// A message that this server sent as a leader, and what came back.
  struct Exchange: Hashable, Sendable {
    let request: AppendEntries
    var reply: AppendEntries.Reply?
  }

  /// This server's election in a term: what it asked, and what its peers answered.
  package struct Election: Hashable, Sendable {
    let request: RequestVote
    package var replies: [ServerID: RequestVote.Reply] = [:]
  }

  package var cluster: ModelCluster
  package var elections: [Term: Election] = [:]
  var sent: [ServerID: [Exchange]] = [:]
  /// How much of its log agrees with the leader's of a term, as far as it knows.
  package var agreed: [Term: LogIndex] = [:]
  /// How far any leader has said that it has committed.
  package var committed: LogIndex = 0
  /// The leaders that it has heard of.
  package var leaders: [Term: ServerID] = [:]
  /// The terms that it has led.
  package var led: Set<Term> = []
  /// Whether its election timer runs. The host starts it together with the server.
  package var isTimerRunning = true
  /// How many commands have come to it.
  var commands = 0

  var me: ServerID { cluster.me }
  package var peers: [ServerID] { cluster.peers }
  /// How many servers there are, this one included.
  package var servers: Int { peers.count + 1 }
}

extension History {
  /// Lets `event` happen in the cluster.
  ///
  /// - Returns: the call that it comes to at `server`; nil where no cluster could lead to it.
  mutating func call(for event: Event, at server: ServerReport) -> (any Call)? {
    switch event {
    case .observe(let term): return Observe(term: term)
    case .stand:
      guard server.role != .leader else { return nil }
      isTimerRunning = false
      return Stand()
    case .ask(let number, let term): return peer(number).flatMap { cluster.stand($0, in: term) }
    case .compare(let number, let term):
      return peer(number).flatMap { cluster.stand($0, in: term) }.map(Comparison.init)
    case .poll(let number, let term, let ballot):
      return peer(number).flatMap { vote(of: $0, in: term, ballot) }
    case .acknowledge(let number, let term, let ballot):
      return peer(number).flatMap { heartbeatReply(of: $0, in: term, ballot) }
    case .propose(let again):
      let number = again ? commands : commands + 1
      return number > 0 ? Command("c\(number)") : nil
    case .send(let number, let arrives):
      return server.role == .leader ? peer(number).map { Write(peer: $0, arrives: arrives) } : nil
    case .message(let number, let term, let fresh, let previous, let count, let commit):
      guard let leader = peer(number), cluster.elect(leader, in: term, asking: peers),
        cluster.propose(fresh, in: term)
      else { return nil }
      return message(in: term, after: previous, count: count, commit)
    case .reply(let number, let back, let manner):
      return peer(number).flatMap { reply(of: $0, back: back, manner, to: server) }
    case .advance: return server.role == .leader ? Advance() : nil
    }
  }

  private func peer(_ number: Int) -> ServerID? {
    peers.indices.contains(number) ? peers[number] : nil
  }

  /// Brings a peer into a term in which it is to refuse: it stands, and so has its own vote.
  private mutating func bring(_ peer: ServerID, into term: Term) {
    if cluster[peer].term < term { _ = cluster.stand(peer, in: term) }
  }

  private mutating func vote(
    of peer: ServerID, in term: Term, _ ballot: Event.Ballot
  ) -> VoteAnswer? {
    guard let election = elections[term] else { return nil }
    if election.replies[peer] == nil, case .refused(let later) = ballot { bring(peer, into: later) }
    let reply = election.replies[peer] ?? cluster[peer].receive(election.request)
    elections[term]?.replies[peer] = reply
    guard ballot == (reply.voteGranted ? .granted : .refused(reply.term)) else { return nil }
    return VoteAnswer(reply: reply, peer: peer, request: election.request)
  }

  private mutating func heartbeatReply(
    of peer: ServerID, in term: Term, _ ballot: Event.Ballot
  ) -> AppendAnswer? {
    guard led.contains(term) else { return nil }
    if case .refused(let later) = ballot { bring(peer, into: later) }
    let request = AppendEntries(term: term, leaderID: me)
    let reply = cluster[peer].receive(request)
    guard ballot == (reply.success ? .granted : .refused(reply.term)) else { return nil }
    return AppendAnswer(reply: reply, peer: peer, request: request)
  }

  private mutating func message(
    in term: Term, after previous: LogIndex, count: Int, _ commit: Event.Commit
  ) -> AppendEntries? {
    if commit == .all { cluster.commitAll(term) }
    guard let reign = cluster.reigns[term], let previousTerm = reign.log.term(at: previous),
      previous.number + count <= reign.log.lastIndex.number
    else { return nil }
    return AppendEntries(
      term: term, leaderID: reign.leader, prevLogIndex: previous, prevLogTerm: previousTerm,
      entries: Array(reign.log.suffix(from: previous.next).prefix(count)),
      leaderCommit: commit == .nothing ? 0 : reign.commitIndexes.last ?? 0)
  }

  private mutating func reply(
    of peer: ServerID, back: Int, _ manner: Event.Manner, to server: ServerReport
  ) -> AppendAnswer? {
    guard let exchanges = sent[peer], exchanges.count > back else { return nil }
    let offset = exchanges.count - 1 - back
    let request = exchanges[offset].request
    if exchanges[offset].reply == nil, manner == .ofLaterTerm {
      bring(peer, into: max(request.term, server.currentTerm).next)
    }
    let reply = exchanges[offset].reply ?? cluster[peer].receive(request)
    sent[peer]?[offset].reply = reply
    guard (reply.term > request.term) == (manner == .ofLaterTerm),
      manner != .hinted || reply.conflict != nil
    else { return nil }
    let hint = manner == .hinted ? reply.conflict : nil
    return AppendAnswer(
      reply: .init(term: reply.term, success: reply.success, conflict: hint), peer: peer,
      request: request)
  }
}

/// Events one after the other, from a server's start on.
package struct Path: Hashable, Sendable {
  package var start: Start
  var events: [Event] = []

  /// The same path of another server of the cluster.
  func around(_ me: ServerID) -> Self {
    var path = self
    path.start.me = me
    return path
  }
}

/// A path that a server has gone, the model or the learner's, and the situation at its end.
package struct Played: Sendable {
  package private(set) var path: Path
  package private(set) var history: History
  /// What the server had on its disk when it started.
  let saved: PersistentState
  /// Where the last call left the server.
  package var report: ServerReport
  private(set) var turns: [JudgedTurn] = []

  package init(_ start: Start) {
    path = Path(start: start)
    history = History(cluster: start.cluster)
    report = history.cluster[start.me].report
    saved = report.persistent
  }

  /// The call that `event` would come to; nil where no cluster could lead to it.
  package func call(for event: Event) -> (any Call)? {
    var history = history
    return history.call(for: event, at: report)
  }

  /// Lets `event` happen, if it can. The caller makes the call, and notes what came of it.
  mutating func happen(_ event: Event) -> (any Call)? {
    var next = history
    guard let call = next.call(for: event, at: report) else { return nil }
    history = next
    path.events.append(event)
    return call
  }

  mutating func note<Server, Got>(
    _ got: Got, of part: Specification<Server>.Part<Got>, said: Got.Said, has: ServerReport,
    election: RecordedTimer.Effect?, heartbeat: RecordedTimer.Effect?
  ) {
    let turn = Turn(
      had: report, got: got, said: said, has: has, electionTimer: election,
      heartbeatTimer: heartbeat, known: history)
    turns.append(JudgedTurn(turn, of: part))
    report = has
    history.cluster[turn.me].report = has
    got.note(said, of: has, in: &history)
    if has.role == .leader { history.led.insert(has.currentTerm) }
    history.isTimerRunning = turn.isTimerRunning
  }
}
