public import Raft

/// The interface between a Raft server and its host. Chapters 3 and later refine it.
///
/// The host calls handlers inside `visit`, and persists `report.persistent` before it sends a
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

  /// Passes a request to its handler. `Hosting.swift` provides defaults for all the dispatch
  /// methods. A chapter that adds RPCs replaces the defaults in its own protocol extension.
  func deliver(_ request: AnyMessage) -> AnyMessage?
  /// Handles a request whose reply may take time. By default, this calls `deliver`.
  func handleRequest(_ request: AnyMessage) async throws -> AnyMessage?
  /// The host's entry point for a request. By default, this calls `answer`. Chapter 10 overrides
  /// it, because the `answer` inherited from chapter 5 doesn't handle reads.
  func route(_ request: AnyMessage) async throws -> AnyMessage?
  /// Passes a reply to its handler, along with the original request.
  func deliver(_ reply: AnyMessage, from peer: ServerID, to request: AnyMessage)
}
