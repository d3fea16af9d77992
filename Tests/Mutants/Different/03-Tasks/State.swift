import Contracts
import Raft

/// A server for chapter 3 that sends each RPC from an unstructured task (Raft, §5.1 and §5.2).
public actor State: ElectionsContract {
  let id: ServerID
  let peers: [ServerID]
  let network: any Network
  let electionTimer: any RestartableTimer
  let heartbeatTimer: any RestartableTimer

  struct HardState {
    let term: Term
    var votedFor: ServerID?
  }

  enum Phase {
    case following
    case campaigning(ballots: [ServerID: RequestVote.Reply])
    case leading
  }

  var hardState: HardState
  var phase = Phase.following

  public init(_ setup: ServerSetup) {
    let saved = setup.persistedState
    id = setup.id
    peers = setup.peers
    network = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
    hardState = HardState(term: saved.currentTerm, votedFor: saved.votedFor)
  }

  public var report: ServerReport {
    let role: Role
    var votes: Set<ServerID> = []
    switch phase {
    case .following: role = .follower
    case .campaigning(let ballots):
      role = .candidate
      votes = Set(ballots.filter(\.value.voteGranted).keys)
    case .leading: role = .leader
    }
    return ServerReport(
      persistent: PersistentState(currentTerm: hardState.term, votedFor: hardState.votedFor),
      role: role, votes: votes)
  }
  public func observe(_ term: Term) {
    guard term > hardState.term else { return }
    hardState = HardState(term: term)
    phase = .following
    heartbeatTimer.stop()
    electionTimer.restart()
  }

  public func receive(_ request: RequestVote) -> RequestVote.Reply {
    observe(request.term)
    guard request.term == hardState.term else {
      return RequestVote.Reply(term: hardState.term, voteGranted: false)
    }
    let chosen = hardState.votedFor ?? request.candidateID
    if hardState.votedFor == nil { electionTimer.restart() }
    hardState.votedFor = chosen
    return RequestVote.Reply(term: hardState.term, voteGranted: chosen == request.candidateID)
  }

  public func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    observe(request.term)
    let isCurrent = request.term == hardState.term
    if isCurrent {
      phase = .following
      electionTimer.restart()
    }
    return AppendEntries.Reply(term: hardState.term, success: isCurrent)
  }

  public func becomeCandidate() -> RequestVote {
    let term = hardState.term.next
    hardState = HardState(term: term, votedFor: id)
    phase = .campaigning(ballots: [id: RequestVote.Reply(term: term, voteGranted: true)])
    electionTimer.restart()
    leadIfElected()
    return RequestVote(term: term, candidateID: id)
  }

  func leadIfElected() {
    guard case .campaigning(let ballots) = phase else { return }
    let voteCount = ballots.values.count(where: \.voteGranted)
    guard 2 * voteCount > peers.count + 1 else { return }
    phase = .leading
    electionTimer.stop()
    heartbeatTimer.fire()
  }

  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    observe(reply.term)
    guard request.term == hardState.term, case .campaigning(var ballots) = phase else { return }
    ballots[peer] = reply
    phase = .campaigning(ballots: ballots)
    leadIfElected()
  }

  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    observe(reply.term)
  }
  public func electionTimeoutElapsed() async {
    if case .leading = phase { return }
    broadcast(becomeCandidate()) { server, reply, peer, request in
      server.receive(reply, from: peer, to: request)
    }
  }

  public func heartbeatIntervalElapsed() async {
    guard case .leading = phase else { return }
    heartbeatTimer.restart()
    broadcast(AppendEntries(term: hardState.term, leaderID: id)) { server, reply, peer, request in
      server.receive(reply, from: peer, to: request)
    }
  }

  func broadcast<R: Request>(
    _ request: R, handler: @escaping @Sendable (isolated State, R.Reply, ServerID, R) -> Void
  ) {
    for peer in peers {
      Task {
        guard let reply = try? await network.send(request, to: peer) else { return }
        handler(self, reply, peer, request)
      }
    }
  }
}
