package import Raft

/// Something that can happen to the server under test.
///
/// An event describes what happens in the cluster, not an exact call. The same event therefore
/// works for a correct server that differs from the model, such as one that appends a no-op when
/// elected or sends smaller batches. Peers are identified by zero-based index.
package enum HandlerEvent: Hashable, Codable, Sendable {
  case observe(Term)
  case electionTimeout
  /// A peer starts an election in the given term and requests the server's vote.
  case requestVote(Int, in: Term)
  /// A candidate's log is compared with the server's.
  case compareLog(Int, in: Term)
  /// A peer replies to the server's RequestVote from the given term.
  case voteReply(Int, in: Term, ReplyKind)
  /// A peer replies to a heartbeat from the given term. Used in chapters without a log.
  case heartbeatReply(Int, in: Term, ReplyKind)
  /// A client sends a new command, or repeats the previous command.
  case propose(again: Bool = false)
  /// The server builds a request for a peer, which receives it either immediately or later.
  case send(Int, isDelivered: Bool = true)
  /// A leader appends `newCommands` entries and then sends `count` entries after index `previous`.
  case appendEntries(
    leader: Int, term: Term, newCommands: Int = 0, previous: LogIndex = 0, count: Int = 0,
    commit: LeaderCommit = .known)
  /// A peer replies to one of the server's requests. `requestsAgo` is 0 for the latest request.
  case appendReply(Int, requestsAgo: Int = 0, ReplyVariant = .plain)
  case advanceCommit

  package enum ReplyKind: Hashable, Codable, Sendable {
    case granted
    /// A rejection that carries the given term.
    case rejected(Term)
  }

  /// How much of its log the leader claims is committed.
  package enum LeaderCommit: Hashable, Codable, Sendable { case nothing, known, all }

  package enum ReplyVariant: Hashable, Codable, Sendable {
    case plain, withConflictHint, higherTerm
  }
}

/// What the calls so far imply about the cluster, which determines the events that can come next.
package struct ClusterHistory: Sendable {
  /// A request that the server sent as leader, and its reply.
  struct Exchange: Hashable, Sendable {
    let request: AppendEntries
    var reply: AppendEntries.Reply?
  }

  package struct Election: Hashable, Sendable {
    let request: RequestVote
    package var replies: [ServerID: RequestVote.Reply] = [:]
  }

  package var cluster: ModelCluster
  package var elections: [Term: Election] = [:]
  var exchangesByPeer: [ServerID: [Exchange]] = [:]
  /// For each term, the highest index at which the log is known to match the leader's log.
  package var matchedIndices: [Term: LogIndex] = [:]
  package var highestLeaderCommit: LogIndex = 0
  /// The leaders that the server has heard from.
  package var leaders: [Term: ServerID] = [:]
  package var termsLed: Set<Term> = []
  /// Initially true, because the host starts the election timer when it starts the server.
  package var isElectionTimerRunning = true
  var commandCount = 0

  var serverID: ServerID { cluster.serverID }
  package var peers: [ServerID] { cluster.peers }
  package var clusterSize: Int { peers.count + 1 }
}

extension ClusterHistory {
  /// Applies `event` and returns the resulting call, or nil if a real cluster couldn't produce it.
  mutating func call(for event: HandlerEvent, serverState server: ServerReport) -> (
    any HandlerCall
  )? {
    switch event {
    case .observe(let term): return ObserveCall(term: term)
    case .electionTimeout:
      guard server.role != .leader else { return nil }
      isElectionTimerRunning = false
      return BecomeCandidateCall()
    case .requestVote(let index, let term):
      return peer(index).flatMap { cluster.startElection($0, term: term) }
    case .compareLog(let index, let term):
      return peer(index).flatMap { cluster.startElection($0, term: term) }.map(IsUpToDateCall.init)
    case .voteReply(let index, let term, let kind):
      return peer(index).flatMap { voteReply(from: $0, term: term, kind) }
    case .heartbeatReply(let index, let term, let kind):
      return peer(index).flatMap { heartbeatReply(from: $0, term: term, kind) }
    case .propose(let again):
      let count = again ? commandCount : commandCount + 1
      return count > 0 ? Command("c\(count)") : nil
    case .send(let index, let isDelivered):
      return server.role == .leader
        ? peer(index).map { EntriesCall(peer: $0, isDelivered: isDelivered) } : nil
    case .appendEntries(let index, let term, let newCommands, let previous, let count, let commit):
      guard let leader = peer(index), cluster.elect(leader, term: term, voters: peers),
        cluster.propose(count: newCommands, term: term)
      else { return nil }
      return makeRequest(term: term, prevLogIndex: previous, count: count, commit)
    case .appendReply(let index, let requestsAgo, let variant):
      return peer(index).flatMap {
        appendReply(from: $0, requestsAgo, variant, serverState: server)
      }
    case .advanceCommit: return server.role == .leader ? AdvanceCommitCall() : nil
    }
  }

  private func peer(_ index: Int) -> ServerID? {
    peers.indices.contains(index) ? peers[index] : nil
  }

  /// Moves a peer to `term` by having it start an election, in which it votes for itself.
  private mutating func advance(_ peer: ServerID, to term: Term) {
    if cluster[peer].term < term { _ = cluster.startElection(peer, term: term) }
  }

  private mutating func voteReply(
    from peer: ServerID, term: Term, _ kind: HandlerEvent.ReplyKind
  ) -> VoteReplyCall? {
    guard let election = elections[term] else { return nil }
    if election.replies[peer] == nil, case .rejected(let replyTerm) = kind {
      advance(peer, to: replyTerm)
    }
    let reply = election.replies[peer] ?? cluster[peer].receive(election.request)
    elections[term]?.replies[peer] = reply
    guard kind == (reply.voteGranted ? .granted : .rejected(reply.term)) else { return nil }
    return VoteReplyCall(reply: reply, peer: peer, request: election.request)
  }

  private mutating func heartbeatReply(
    from peer: ServerID, term: Term, _ kind: HandlerEvent.ReplyKind
  ) -> AppendReplyCall? {
    guard termsLed.contains(term) else { return nil }
    if case .rejected(let replyTerm) = kind { advance(peer, to: replyTerm) }
    let request = AppendEntries(term: term, leaderID: serverID)
    let reply = cluster[peer].receive(request)
    guard kind == (reply.success ? .granted : .rejected(reply.term)) else { return nil }
    return AppendReplyCall(reply: reply, peer: peer, request: request)
  }

  private mutating func makeRequest(
    term: Term, prevLogIndex previous: LogIndex, count: Int, _ commit: HandlerEvent.LeaderCommit
  ) -> AppendEntries? {
    if commit == .all { cluster.commitAll(term: term) }
    guard let leaderTerm = cluster.leaderTerms[term],
      let previousTerm = leaderTerm.log.term(at: previous),
      previous.number + count <= leaderTerm.log.lastIndex.number
    else { return nil }
    return AppendEntries(
      term: term, leaderID: leaderTerm.leader, prevLogIndex: previous, prevLogTerm: previousTerm,
      entries: Array(leaderTerm.log.suffix(from: previous.next).prefix(count)),
      leaderCommit: commit == .nothing ? 0 : leaderTerm.commitIndices.last ?? 0)
  }

  private mutating func appendReply(
    from peer: ServerID, _ requestsAgo: Int, _ variant: HandlerEvent.ReplyVariant,
    serverState server: ServerReport
  ) -> AppendReplyCall? {
    guard let exchanges = exchangesByPeer[peer], exchanges.count > requestsAgo else { return nil }
    let offset = exchanges.count - 1 - requestsAgo
    let request = exchanges[offset].request
    if exchanges[offset].reply == nil, variant == .higherTerm {
      advance(peer, to: max(request.term, server.currentTerm).next)
    }
    let reply = exchanges[offset].reply ?? cluster[peer].receive(request)
    exchangesByPeer[peer]?[offset].reply = reply
    guard (reply.term > request.term) == (variant == .higherTerm),
      variant != .withConflictHint || reply.conflict != nil
    else { return nil }
    let hint = variant == .withConflictHint ? reply.conflict : nil
    return AppendReplyCall(
      reply: .init(term: reply.term, success: reply.success, conflict: hint), peer: peer,
      request: request)
  }
}

/// An initial state and the sequence of events that follows it.
package struct EventPath: Hashable, Sendable {
  package var start: InitialState
  var events: [HandlerEvent] = []

  /// Returns the same path with a different member of the cluster as the server under test.
  func withServerID(_ serverID: ServerID) -> Self {
    var path = self
    path.start.serverID = serverID
    return path
  }
}

/// A path that the model or the learner's server has run, and the resulting state.
package struct ExecutionPrefix: Sendable {
  package private(set) var path: EventPath
  package private(set) var history: ClusterHistory
  let saved: PersistentState
  /// The server's state after the last call.
  package var report: ServerReport
  private(set) var transitions: [AnyTransition] = []

  package init(_ start: InitialState) {
    path = EventPath(start: start)
    history = ClusterHistory(cluster: start.cluster)
    report = history.cluster[start.serverID].report
    saved = report.persistent
  }

  /// Returns the call that `event` would produce, or nil if the event is impossible.
  package func call(for event: HandlerEvent) -> (any HandlerCall)? {
    var history = history
    return history.call(for: event, serverState: report)
  }

  /// Adds `event` to the path and returns its call, if possible. Make that call, then `record` it.
  mutating func begin(_ event: HandlerEvent) -> (any HandlerCall)? {
    var next = history
    guard let call = next.call(for: event, serverState: report) else { return nil }
    history = next
    path.events.append(event)
    return call
  }

  mutating func record<Server, Call>(
    _ call: Call, handler: Specification<Server>.Handler<Call>, output: Call.Output,
    after: ServerReport, election: RecordedTimer.Effect?, heartbeat: RecordedTimer.Effect?
  ) {
    let transition = Transition(
      before: report, call: call, output: output, after: after, electionTimer: election,
      heartbeatTimer: heartbeat, history: history)
    transitions.append(AnyTransition(transition, handler: handler))
    report = after
    history.cluster[transition.serverID].report = after
    call.record(output, serverState: after, in: &history)
    if after.role == .leader { history.termsLed.insert(after.currentTerm) }
    history.isElectionTimerRunning = transition.isElectionTimerRunning
  }
}
