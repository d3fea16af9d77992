public import Raft

/// A server of a Raft cluster, as its host sees it. Chapters 3 and 4 refine it.
///
/// The host calls rules inside a `visit` and saves `report.persistent` before anything that the
/// rule returned leaves the server. It starts a conversation in a task of its own and never waits
/// for one before it delivers the next event.
public protocol RaftServer: Actor {
  /// Starts a follower, with what was saved of its past.
  init(_ setup: ServerSetup)

  /// Everything that the rules touch, at O(1).
  var report: ServerReport { get }

  // Rules.
  func observe(_ term: Term)
  func receive(_ request: RequestVote) -> RequestVote.Reply
  func receive(_ request: AppendEntries) -> AppendEntries.Reply
  func becomeCandidate() -> RequestVote
  func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote)
  func receive(_ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries)

  // Conversations.
  func electionTimeoutElapsed() async
  func heartbeatIntervalElapsed() async

  // What a host calls with every message: `Hosting.swift` has it. A chapter whose servers have more
  // messages than Figure 2 writes it anew, in an extension of its own protocol.
  func deliver(_ request: AnyMessage) -> AnyMessage?
  /// Hands on a request whose reply may take time. For most servers it is `deliver`.
  func answer(_ request: AnyMessage) async throws -> AnyMessage?
  /// The host's entry point for a request. It's `answer`, except in chapter 10, whose `answer`
  /// comes from chapter 5 and doesn't know about reads.
  func route(_ request: AnyMessage) async throws -> AnyMessage?
  func deliver(_ reply: AnyMessage, from peer: ServerID, to request: AnyMessage)
}
