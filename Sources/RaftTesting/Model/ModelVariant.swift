public import Contracts
public import Raft

/// What a server does in its own way, rightly or wrongly: `VariantNode<VotesTwice>` is a right server
/// but for that.
///
/// A habit writes only the rules in which it differs. The others are the model's.
public protocol ModelVariant: Sendable {
  /// What the commands are for.
  associatedtype Store: StateMachine = KeyValue.Store

  init()

  func start(_ setup: ServerSetup) -> ModelServer

  // Rules.
  func observe(_ term: Term, on server: inout ModelServer)
  func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply
  func receive(
    _ request: InstallSnapshot, on server: inout ModelServer
  ) -> InstallSnapshot.Reply
  func becomeCandidate(on server: inout ModelServer) -> RequestVote
  /// It may count votes in its own way, and so remember something.
  mutating func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote,
    on server: inout ModelServer)
  func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries,
    on server: inout ModelServer)
  func propose(_ command: Command, on server: inout ModelServer) -> Proposal
  func entries(for peer: ServerID, of server: ModelServer) -> AppendEntries

  // What goes with them.

  /// Comes after every rule, whichever it was; `before` is the server before that rule.
  func afterHandler(on server: inout ModelServer, since before: ServerReport)
  /// What a server tells its consumer when it has applied these.
  func publish(
    _ commits: [Commit], of server: ModelServer, since before: ServerReport
  ) -> [Commit]
  func sendsHeartbeats(_ server: ModelServer) -> Bool
  /// Whether the server, which has just applied something, takes a snapshot of it.
  func takesSnapshot(_ server: ModelServer) -> Bool
}

public struct StandardModel: ModelVariant {
  public init() {}
}

extension ModelVariant {
  public func start(_ setup: ServerSetup) -> ModelServer {
    ModelServer(setup.id, peers: setup.peers, saved: setup.saved)
  }
  public func observe(_ term: Term, on server: inout ModelServer) { server.observe(term) }
  public func receive(
    _ request: RequestVote, on server: inout ModelServer
  ) -> RequestVote.Reply {
    server.receive(request)
  }
  public func receive(
    _ request: AppendEntries, on server: inout ModelServer
  ) -> AppendEntries.Reply {
    server.receive(request)
  }
  public func receive(
    _ request: InstallSnapshot, on server: inout ModelServer
  ) -> InstallSnapshot.Reply {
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
  public func propose(_ command: Command, on server: inout ModelServer) -> Proposal {
    server.propose(command)
  }
  public func entries(for peer: ServerID, of server: ModelServer) -> AppendEntries {
    server.entries(for: peer)
  }
  public func afterHandler(on server: inout ModelServer, since before: ServerReport) {}
  public func publish(
    _ commits: [Commit], of server: ModelServer, since before: ServerReport
  ) -> [Commit] {
    commits
  }
  public func sendsHeartbeats(_ server: ModelServer) -> Bool { server.report.role == .leader }
  public func takesSnapshot(_ server: ModelServer) -> Bool { false }
}
