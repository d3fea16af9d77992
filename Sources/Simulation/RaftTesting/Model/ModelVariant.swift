public import Contracts
public import Raft

/// A deviation from the model server, either correct or buggy.
///
/// A variant implements only the handlers that it changes. For example, `VariantNode<VotesTwice>`
/// is correct except that it votes twice.
public protocol ModelVariant: Sendable {
  associatedtype Store: StateMachine = KeyValue.Store

  init()

  func start(_ setup: ServerSetup) -> ModelServer

  // MARK: Handlers

  func observe(_ term: Term, on server: inout ModelServer)
  func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply
  func receive(_ request: InstallSnapshot, on server: inout ModelServer) -> InstallSnapshot.Reply
  func becomeCandidate(on server: inout ModelServer) -> RequestVote
  /// This is `mutating` so that a variant can keep its own count of votes.
  mutating func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote,
    on server: inout ModelServer)
  func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries,
    on server: inout ModelServer)
  func propose(_ command: Command, on server: inout ModelServer) -> ProposalResult
  func entries(for peer: ServerID, on server: ModelServer) -> AppendEntries

  // MARK: Hooks

  /// Runs after every handler. `before` is the server's state before that handler.
  func afterHandler(on server: inout ModelServer, stateBefore before: ServerReport)
  /// Returns the commits to publish for newly applied entries.
  func publish(
    _ commits: [CommittedEntry], on server: ModelServer, stateBefore before: ServerReport
  )
    -> [CommittedEntry]
  func sendsHeartbeats(_ server: ModelServer) -> Bool
  func shouldTakeSnapshot(_ server: ModelServer) -> Bool
}

/// The model with no deviations.
public struct StandardModel: ModelVariant {
  public init() {}
}

extension ModelVariant {
  public func start(_ setup: ServerSetup) -> ModelServer {
    ModelServer(setup.id, peers: setup.peers, saved: setup.persistedState)
  }
  public func observe(_ term: Term, on server: inout ModelServer) { server.observe(term) }
  public func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    server.receive(request)
  }
  public func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply
  {
    server.receive(request)
  }
  public func receive(_ request: InstallSnapshot, on server: inout ModelServer)
    -> InstallSnapshot.Reply
  {
    server.receive(request)
  }
  public func becomeCandidate(on server: inout ModelServer) -> RequestVote {
    server.becomeCandidate()
  }
  public func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote,
    on server: inout ModelServer
  ) {
    server.receive(reply, from: peer, to: request)
  }
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries,
    on server: inout ModelServer
  ) {
    server.receive(reply, from: peer, to: request)
  }
  public func propose(_ command: Command, on server: inout ModelServer) -> ProposalResult {
    server.propose(command)
  }
  public func entries(for peer: ServerID, on server: ModelServer) -> AppendEntries {
    server.entries(for: peer)
  }
  public func afterHandler(on server: inout ModelServer, stateBefore before: ServerReport) {}
  public func publish(
    _ commits: [CommittedEntry], on server: ModelServer, stateBefore before: ServerReport
  )
    -> [CommittedEntry]
  {
    commits
  }
  public func sendsHeartbeats(_ server: ModelServer) -> Bool { server.report.role == .leader }
  public func shouldTakeSnapshot(_ server: ModelServer) -> Bool { false }
}
