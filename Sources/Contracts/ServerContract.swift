public import Raft

/// The interface between a Raft server and its host. Chapters 3 and later refine it.
///
/// The host runs each handler atomically, and persists `report.persistent` before it sends the
/// handler's reply. It runs each `async` method in a separate task and keeps delivering events
/// without waiting for that task to finish.
public protocol ServerContract: Actor {
  /// Creates a follower, restoring any state that was persisted before a restart.
  init(_ setup: ServerSetup)

  /// The server's current Raft state. Reading this must take O(1) time.
  var report: ServerReport { get }

  // MARK: Handlers

  /// Adopts a higher term and steps down to follower (§5.1).
  func observe(_ term: Term)
  /// Decides whether to grant a candidate this server's vote (§5.2).
  func receive(_ request: RequestVote) -> RequestVote.Reply
  /// Handles a leader's heartbeat or new entries (§5.3).
  func receive(_ request: AppendEntries) -> AppendEntries.Reply
  /// Starts an election in the next term, and returns the request to send to each peer.
  func becomeCandidate() -> RequestVote
  /// Counts a peer's vote. `request` might be from an earlier election.
  func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote)
  /// Handles a peer's reply to a heartbeat or to new entries.
  func receive(_ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries)

  // MARK: Timer callbacks

  /// Called when the election timer fires.
  func electionTimeoutElapsed() async
  /// Called when the heartbeat timer fires.
  func heartbeatIntervalElapsed() async

  // MARK: Message dispatch

  /// Passes a request to its handler.
  ///
  /// All the dispatch methods have defaults, which a contract that adds RPCs replaces.
  func deliver(_ request: AnyMessage) -> AnyMessage?
  /// Handles a request whose reply may take time. By default, this calls `deliver`.
  func handleRequest(_ request: AnyMessage) async throws -> AnyMessage?
  /// The host's entry point for a request.
  ///
  /// By default, this calls `handleRequest`. Chapter 10 replaces it, because the `handleRequest`
  /// from chapter 5 doesn't handle reads.
  func route(_ request: AnyMessage) async throws -> AnyMessage?
  /// Passes a reply to its handler, along with the original request.
  func deliver(_ reply: AnyMessage, from peer: ServerID, to request: AnyMessage)
}

extension ServerContract {
  /// Passes a request to its handler and returns the reply, or nil if there's no handler for it.
  public func deliver(_ request: AnyMessage) -> AnyMessage? { dispatchCoreRPC(request) }

  public func handleRequest(_ request: AnyMessage) async throws -> AnyMessage? { deliver(request) }

  public func route(_ request: AnyMessage) async throws -> AnyMessage? {
    try await handleRequest(request)
  }

  /// Passes a reply to its handler, along with the original request.
  public func deliver(_ reply: AnyMessage, from peer: ServerID, to request: AnyMessage) {
    dispatchCoreRPC(reply, from: peer, to: request)
  }

  /// Dispatches the requests defined in Figure 2 of the paper.
  @_documentation(visibility: internal)
  public func dispatchCoreRPC(_ request: AnyMessage) -> AnyMessage? {
    switch request.base {
    case let request as RequestVote: AnyMessage(receive(request))
    case let request as AppendEntries: AnyMessage(receive(request))
    default: nil
    }
  }

  /// Dispatches the replies defined in Figure 2 of the paper.
  @_documentation(visibility: internal)
  public func dispatchCoreRPC(_ reply: AnyMessage, from peer: ServerID, to request: AnyMessage) {
    switch (reply.base, request.base) {
    case (let reply as RequestVote.Reply, let request as RequestVote):
      receive(reply, from: peer, to: request)
    case (let reply as AppendEntries.Reply, let request as AppendEntries):
      receive(reply, from: peer, to: request)
    default: break
    }
  }
}
