import Contracts
import Raft

/// A thin shell around `Machine`, which makes every decision and has no side effects.
///
/// Each handler passes an event to the machine and performs the resulting effects in order, without
/// suspending. Every RPC runs in its own task. The task is canceled when its election or leadership
/// ends, because the reply no longer matters.
public actor State: ElectionsContract {
  private var machine: Machine
  private let network: any Network
  private let electionTimer: any RestartableTimer
  private let heartbeatTimer: any RestartableTimer

  private var inFlight: [Int: Task<Void, Never>] = [:]
  private var lastTaskID = 0

  public init(_ setup: ServerSetup) {
    let saved = setup.persistedState
    machine = Machine(
      id: setup.id, peers: setup.peers, term: saved.currentTerm, vote: saved.votedFor)
    network = setup.network
    electionTimer = setup.electionTimer
    heartbeatTimer = setup.heartbeatTimer
  }

  public var report: ServerReport { machine.report }
  public func observe(_ term: Term) { perform(machine.observe(term)) }

  public func receive(_ request: RequestVote) -> RequestVote.Reply {
    perform(machine.receive(request))
  }

  public func receive(_ request: AppendEntries) -> AppendEntries.Reply {
    perform(machine.receive(request))
  }

  public func becomeCandidate() -> RequestVote { perform(machine.becomeCandidate()) }

  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    perform(machine.receive(reply, from: peer, to: request))
  }

  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    perform(machine.observe(reply.term))
  }
  public func electionTimeoutElapsed() async { perform(machine.electionTimeoutElapsed()) }

  public func heartbeatIntervalElapsed() async { perform(machine.heartbeatIntervalElapsed()) }
  private func perform<Reply>(_ outcome: (Reply, [Effect])) -> Reply {
    perform(outcome.1)
    return outcome.0
  }

  private func perform(_ effects: [Effect]) {
    for effect in effects {
      switch effect {
      case .restartElectionTimer: electionTimer.restart()
      case .stopElectionTimer: electionTimer.stop()
      case .restartHeartbeatTimer: heartbeatTimer.restart()
      case .fireHeartbeatTimer: heartbeatTimer.fire()
      case .requestVotes(let request):
        broadcast(request) { state, reply, peer in
          state.receive(reply, from: peer, to: request)
        }
      case .sendHeartbeats(let request):
        broadcast(request) { state, reply, peer in
          state.receive(reply, from: peer, to: request)
        }
      case .cancelRPCs:
        for task in inFlight.values { task.cancel() }
        inFlight = [:]
      }
    }
  }

  private func broadcast<Message: Request>(
    _ request: Message,
    handler: @escaping @Sendable (isolated State, Message.Reply, ServerID) -> Void
  ) {
    for peer in machine.peers {
      lastTaskID += 1
      let taskID = lastTaskID
      inFlight[taskID] = Task {
        let reply = try? await network.send(request, to: peer)
        inFlight[taskID] = nil
        if let reply { handler(self, reply, peer) }
      }
    }
  }
}

/// An action that the actor must perform, in order, before the next event.
enum Effect: Equatable {
  case restartElectionTimer, stopElectionTimer, restartHeartbeatTimer, fireHeartbeatTimer
  case requestVotes(RequestVote)
  case sendHeartbeats(AppendEntries)
  case cancelRPCs
}

/// Raft leader election as a pure state machine, with one method per event.
struct Machine {
  private enum Phase {
    case follower
    case candidate(votes: Set<ServerID>)
    case leader
  }

  private let id: ServerID
  let peers: [ServerID]
  private var term: Term
  private var vote: ServerID?
  private var phase = Phase.follower

  init(id: ServerID, peers: [ServerID], term: Term, vote: ServerID?) {
    (self.id, self.peers, self.term, self.vote) = (id, peers, term, vote)
  }

  var report: ServerReport {
    var role = Role.follower
    var votes: Set<ServerID> = []
    switch phase {
    case .follower: break
    case .candidate(let counted): (role, votes) = (.candidate, counted)
    case .leader: role = .leader
    }
    return ServerReport(
      persistent: PersistentState(currentTerm: term, votedFor: vote),
      role: role, votes: votes)
  }
  mutating func observe(_ newTerm: Term) -> [Effect] {
    guard newTerm > term else { return [] }
    term = newTerm
    vote = nil
    return follow()
  }

  private mutating func follow() -> [Effect] {
    defer { phase = .follower }
    return switch phase {
    case .follower: []
    case .candidate: [.cancelRPCs]
    case .leader: [.cancelRPCs, .restartElectionTimer]
    }
  }
  mutating func receive(_ request: RequestVote) -> (RequestVote.Reply, [Effect]) {
    var effects = observe(request.term)
    guard request.term == term else {
      return (RequestVote.Reply(term: term, voteGranted: false), effects)
    }
    if vote == nil {
      vote = request.candidateID
      effects.restartElectionTimerOnce()
    }
    let isGranted = vote == request.candidateID
    return (RequestVote.Reply(term: term, voteGranted: isGranted), effects)
  }

  mutating func receive(_ request: AppendEntries) -> (AppendEntries.Reply, [Effect]) {
    var effects = observe(request.term)
    let isCurrent = request.term == term
    if isCurrent {
      effects += follow()
      effects.restartElectionTimerOnce()
    }
    return (AppendEntries.Reply(term: term, success: isCurrent), effects)
  }

  mutating func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote
  ) -> [Effect] {
    let effects = observe(reply.term)
    guard case .candidate(let votes) = phase, request.term == term, reply.voteGranted else {
      return effects
    }
    return count(votes.union([peer]))
  }
  mutating func becomeCandidate() -> (RequestVote, [Effect]) {
    let cancellations = follow().filter { $0 == .cancelRPCs }
    term = term.next
    vote = id
    let victoryEffects = count([id])
    let effects =
      cancellations + (victoryEffects.isEmpty ? [.restartElectionTimer] : victoryEffects)
    return (RequestVote(term: term, candidateID: id), effects)
  }

  private mutating func count(_ votes: Set<ServerID>) -> [Effect] {
    guard votes.count * 2 > peers.count + 1 else {
      phase = .candidate(votes: votes)
      return []
    }
    phase = .leader
    return [.cancelRPCs, .stopElectionTimer, .fireHeartbeatTimer]
  }

  mutating func electionTimeoutElapsed() -> [Effect] {
    if case .leader = phase { return [] }
    let (request, effects) = becomeCandidate()
    return effects + [.requestVotes(request)]
  }

  mutating func heartbeatIntervalElapsed() -> [Effect] {
    guard case .leader = phase else { return [] }
    return [.restartHeartbeatTimer, .sendHeartbeats(AppendEntries(term: term, leaderID: id))]
  }
}

extension [Effect] {
  mutating func restartElectionTimerOnce() {
    if !contains(.restartElectionTimer) { append(.restartElectionTimer) }
  }
}
