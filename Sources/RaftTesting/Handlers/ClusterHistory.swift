package import Raft

/// Something that can happen to a server.
///
/// It is described by what happens in the cluster, and not as a finished call. So it also fits a
/// server that rightly differs from most: one that appends an entry of its own when it wins, or
/// that sends smaller messages. A peer has the number of its place among the others, from 0.
package enum HandlerEvent: Hashable, Codable, Sendable {
  case observe(Term)
  /// The election timer elapses.
  case electionTimeout
  /// A peer asks for the server's vote, in a term that it stands in.
  case requestVote(Int, in: Term)
  /// A peer's log is compared, as when it asks for a vote.
  case compareLog(Int, in: Term)
  /// A peer's reply to the server's election of this term arrives.
  case voteReply(Int, in: Term, ReplyKind)
  /// A peer's reply to a heartbeat of that term arrives, in a chapter without logs.
  case heartbeatReply(Int, in: Term, ReplyKind)
  /// A client's command arrives, or the last one once more.
  case propose(again: Bool = false)
  /// The server writes the message for a peer, which gets it at once, or perhaps later.
  case send(Int, arrives: Bool = true)
  /// A message of a term's leader arrives: a part of its log, when it had so many new commands.
  case appendEntries(
    leader: Int, term: Term, fresh: Int = 0, previous: LogIndex = 0, count: Int = 0,
    commit: LeaderCommit = .known)
  /// A peer's reply to a message of the server arrives: to the latest, or one that many before it.
  case appendReply(Int, back: Int = 0, ReplyVariant = .plain)
  /// The leader is asked to commit what it can.
  case advanceCommit

  package enum ReplyKind: Hashable, Codable, Sendable {
    case granted
    /// Refused, in this term.
    case rejected(Term)
  }

  /// What the leader takes for committed as it sends.
  package enum LeaderCommit: Hashable, Codable, Sendable { case nothing, known, all }

  package enum ReplyVariant: Hashable, Codable, Sendable {
    case plain, withConflictHint, higherTerm
  }
}

/// What is known of a cluster from the calls that the learner's server has had, and so what can
/// still happen to it.
package struct ClusterHistory: Sendable {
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
  package var matchedIndices: [Term: LogIndex] = [:]
  /// How far any leader has said that it has committed.
  package var highestLeaderCommit: LogIndex = 0
  /// The leaders that it has heard of.
  package var leaders: [Term: ServerID] = [:]
  /// The terms that it has led.
  package var termsLed: Set<Term> = []
  /// Whether its election timer runs. The host starts it together with the server.
  package var isElectionTimerRunning = true
  /// How many commands have come to it.
  var commandCount = 0

  var serverID: ServerID { cluster.serverID }
  package var peers: [ServerID] { cluster.peers }
  /// How many servers there are, this one included.
  package var servers: Int { peers.count + 1 }
}

extension ClusterHistory {
  /// Lets `event` happen in the cluster.
  ///
  /// - Returns: the call that it comes to at `server`; nil where no cluster could lead to it.
  mutating func call(for event: HandlerEvent, at server: ServerReport) -> (any HandlerCall)? {
    switch event {
    case .observe(let term): return ObserveCall(term: term)
    case .electionTimeout:
      guard server.role != .leader else { return nil }
      isElectionTimerRunning = false
      return BecomeCandidateCall()
    case .requestVote(let number, let term):
      return peer(number).flatMap { cluster.startElection($0, in: term) }
    case .compareLog(let number, let term):
      return peer(number).flatMap { cluster.startElection($0, in: term) }.map(IsUpToDateCall.init)
    case .voteReply(let number, let term, let ballot):
      return peer(number).flatMap { voteReply(of: $0, in: term, ballot) }
    case .heartbeatReply(let number, let term, let ballot):
      return peer(number).flatMap { heartbeatReply(of: $0, in: term, ballot) }
    case .propose(let again):
      let number = again ? commandCount : commandCount + 1
      return number > 0 ? Command("c\(number)") : nil
    case .send(let number, let arrives):
      return server.role == .leader
        ? peer(number).map { EntriesCall(peer: $0, isDelivered: arrives) } : nil
    case .appendEntries(let number, let term, let fresh, let previous, let count, let commit):
      guard let leader = peer(number), cluster.elect(leader, in: term, asking: peers),
        cluster.propose(fresh, in: term)
      else { return nil }
      return message(in: term, after: previous, count: count, commit)
    case .appendReply(let number, let back, let manner):
      return peer(number).flatMap { reply(of: $0, back: back, manner, to: server) }
    case .advanceCommit: return server.role == .leader ? AdvanceCommitCall() : nil
    }
  }

  private func peer(_ number: Int) -> ServerID? {
    peers.indices.contains(number) ? peers[number] : nil
  }

  /// Brings a peer into a term in which it is to refuse: it stands, and so has its own vote.
  private mutating func advance(_ peer: ServerID, to term: Term) {
    if cluster[peer].term < term { _ = cluster.startElection(peer, in: term) }
  }

  private mutating func voteReply(
    of peer: ServerID, in term: Term, _ ballot: HandlerEvent.ReplyKind
  ) -> VoteReplyCall? {
    guard let election = elections[term] else { return nil }
    if election.replies[peer] == nil, case .rejected(let later) = ballot {
      advance(peer, to: later)
    }
    let reply = election.replies[peer] ?? cluster[peer].receive(election.request)
    elections[term]?.replies[peer] = reply
    guard ballot == (reply.voteGranted ? .granted : .rejected(reply.term)) else { return nil }
    return VoteReplyCall(reply: reply, peer: peer, request: election.request)
  }

  private mutating func heartbeatReply(
    of peer: ServerID, in term: Term, _ ballot: HandlerEvent.ReplyKind
  ) -> AppendReplyCall? {
    guard termsLed.contains(term) else { return nil }
    if case .rejected(let later) = ballot { advance(peer, to: later) }
    let request = AppendEntries(term: term, leaderID: serverID)
    let reply = cluster[peer].receive(request)
    guard ballot == (reply.success ? .granted : .rejected(reply.term)) else { return nil }
    return AppendReplyCall(reply: reply, peer: peer, request: request)
  }

  private mutating func message(
    in term: Term, after previous: LogIndex, count: Int, _ commit: HandlerEvent.LeaderCommit
  ) -> AppendEntries? {
    if commit == .all { cluster.commitAll(term) }
    guard let reign = cluster.leaderTerms[term], let previousTerm = reign.log.term(at: previous),
      previous.number + count <= reign.log.lastIndex.number
    else { return nil }
    return AppendEntries(
      term: term, leaderID: reign.leader, prevLogIndex: previous, prevLogTerm: previousTerm,
      entries: Array(reign.log.suffix(from: previous.next).prefix(count)),
      leaderCommit: commit == .nothing ? 0 : reign.commitIndexes.last ?? 0)
  }

  private mutating func reply(
    of peer: ServerID, back: Int, _ manner: HandlerEvent.ReplyVariant, to server: ServerReport
  ) -> AppendReplyCall? {
    guard let exchanges = sent[peer], exchanges.count > back else { return nil }
    let offset = exchanges.count - 1 - back
    let request = exchanges[offset].request
    if exchanges[offset].reply == nil, manner == .higherTerm {
      advance(peer, to: max(request.term, server.currentTerm).next)
    }
    let reply = exchanges[offset].reply ?? cluster[peer].receive(request)
    sent[peer]?[offset].reply = reply
    guard (reply.term > request.term) == (manner == .higherTerm),
      manner != .withConflictHint || reply.conflict != nil
    else { return nil }
    let hint = manner == .withConflictHint ? reply.conflict : nil
    return AppendReplyCall(
      reply: .init(term: reply.term, success: reply.success, conflict: hint), peer: peer,
      request: request)
  }
}

/// Events one after the other, from a server's start on.
package struct EventPath: Hashable, Sendable {
  package var start: InitialState
  var events: [HandlerEvent] = []

  /// The same path of another server of the cluster.
  func relocated(to me: ServerID) -> Self {
    var path = self
    path.start.serverID = me
    return path
  }
}

/// A path that a server has gone, the model or the learner's, and the situation at its end.
package struct ExecutionPrefix: Sendable {
  package private(set) var path: EventPath
  package private(set) var history: ClusterHistory
  /// What the server had on its disk when it started.
  let saved: PersistentState
  /// Where the last call left the server.
  package var report: ServerReport
  private(set) var transitions: [AnyTransition] = []

  package init(_ start: InitialState) {
    path = EventPath(start: start)
    history = ClusterHistory(cluster: start.cluster)
    report = history.cluster[start.serverID].report
    saved = report.persistent
  }

  /// The call that `event` would come to; nil where no cluster could lead to it.
  package func call(for event: HandlerEvent) -> (any HandlerCall)? {
    var history = history
    return history.call(for: event, at: report)
  }

  /// Lets `event` happen, if it can. The caller makes the call, and notes what came of it.
  mutating func begin(_ event: HandlerEvent) -> (any HandlerCall)? {
    var next = history
    guard let call = next.call(for: event, at: report) else { return nil }
    history = next
    path.events.append(event)
    return call
  }

  mutating func record<Server, Got>(
    _ got: Got, of part: Specification<Server>.Handler<Got>, output: Got.Output,
    after has: ServerReport,
    election: RecordedTimer.Effect?, heartbeat: RecordedTimer.Effect?
  ) {
    let turn = Transition(
      before: report, call: got, output: output, after: has, electionTimer: election,
      heartbeatTimer: heartbeat, history: history)
    transitions.append(AnyTransition(turn, of: part))
    report = has
    history.cluster[turn.serverID].report = has
    got.record(output, of: has, in: &history)
    if has.role == .leader { history.termsLed.insert(has.currentTerm) }
    history.isElectionTimerRunning = turn.isElectionTimerRunning
  }
}
