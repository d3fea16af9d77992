package import Contracts
package import Raft

/// A call to one of a server's handlers, with its arguments.
///
/// To test a new handler, add a conforming type and a `HandlerEvent` that produces it.
package protocol HandlerCall: Hashable, Sendable, Describable {
  associatedtype Output: Sendable

  func perform(on server: inout ModelServer) -> Output

  /// Updates the history with what the call and its result reveal about the cluster.
  func record(_ output: Output, serverState server: ServerReport, in history: inout ClusterHistory)

  /// The clause that follows "when" in a failure summary, such as "it started an election".
  var narration: String { get }
}

extension HandlerCall {
  package func record(_: Output, serverState _: ServerReport, in _: inout ClusterHistory) {}
}

package struct ObserveCall: HandlerCall {
  package let term: Term

  package func perform(on server: inout ModelServer) { server.observe(term) }
  package var narration: String { "it saw term \(term)" }
  package var shortDescription: String { "observe(\(term))" }
}

package struct BecomeCandidateCall: HandlerCall {
  package func perform(on server: inout ModelServer) -> RequestVote { server.becomeCandidate() }

  package func record(
    _ output: RequestVote, serverState _: ServerReport, in history: inout ClusterHistory
  ) {
    history.elections[output.term] = ClusterHistory.Election(request: output)
  }

  package var narration: String { "it started an election" }
  package var shortDescription: String { "becomeCandidate()" }
}

extension RequestVote: HandlerCall {
  package func perform(on server: inout ModelServer) -> Reply { server.receive(self) }

  package var narration: String { "\(candidateID) asked for its vote in term \(term)" }
}

package struct VoteReplyCall: HandlerCall {
  package let reply: RequestVote.Reply
  package let peer: ServerID
  package let request: RequestVote

  package func perform(on server: inout ModelServer) {
    server.receive(reply, from: peer, to: request)
  }

  package var narration: String {
    "\(peer) \(reply.voteGranted ? "granted" : "rejected") its RequestVote for term \(request.term)"
  }

  package var shortDescription: String {
    "\(peer)'s reply to \(request.shortDescription): \(reply.shortDescription)"
  }
}

extension AppendEntries: HandlerCall {
  package func perform(on server: inout ModelServer) -> Reply { server.receive(self) }

  package func record(
    _ output: Reply, serverState server: ServerReport, in history: inout ClusterHistory
  ) {
    history.highestLeaderCommit = max(history.highestLeaderCommit, leaderCommit)
    guard term == server.currentTerm else { return }
    history.leaders[term] = leaderID
    guard output.success else { return }
    history.matchedIndices[term] = max(history.matchedIndices[term] ?? 0, lastIndex)
    history.cluster.acknowledge(term: term, upTo: lastIndex)
  }

  package var narration: String { "it received AppendEntries from \(leaderID) for term \(term)" }
}

package struct AppendReplyCall: HandlerCall {
  package let reply: AppendEntries.Reply
  package let peer: ServerID
  package let request: AppendEntries

  package func perform(on server: inout ModelServer) {
    server.receive(reply, from: peer, to: request)
  }

  package var narration: String {
    "\(peer) \(reply.success ? "accepted" : "rejected") its AppendEntries for term \(request.term)"
  }

  package var shortDescription: String {
    "\(peer)'s reply to \(request.shortDescription): \(reply.shortDescription)"
  }
}

/// A comparison of a candidate's log with the server's own.
package struct IsUpToDateCall: HandlerCall {
  package let request: RequestVote

  package func perform(on server: inout ModelServer) -> Bool { server.isUpToDate(request) }

  package var narration: String { "it compared \(request.candidateID)'s log with its own" }

  package var shortDescription: String { "isUpToDate(\(request.shortDescription))" }
}

/// A call to `propose`.
extension Command: HandlerCall {
  package func perform(on server: inout ModelServer) -> ProposalResult { server.propose(self) }

  package func record(
    _: ProposalResult, serverState _: ServerReport, in history: inout ClusterHistory
  ) {
    history.commandCount += 1
  }

  package var narration: String { "a client sent it a command" }
  package var shortDescription: String { "propose(\"\(self)\")" }
}

/// A call to `makeAppendEntries(for:)`, which builds the AppendEntries request for a peer.
package struct EntriesCall: HandlerCall {
  package let peer: ServerID
  /// Whether the peer receives the request immediately. Otherwise it's delayed or lost.
  let isDelivered: Bool

  package func perform(on server: inout ModelServer) -> AppendEntries { server.entries(for: peer) }

  package func record(
    _ output: AppendEntries, serverState _: ServerReport, in history: inout ClusterHistory
  ) {
    let reply = isDelivered ? history.cluster[peer].receive(output) : nil
    history.exchangesByPeer[peer, default: []].append(
      ClusterHistory.Exchange(request: output, reply: reply))
  }

  package var narration: String { "it built an AppendEntries request for \(peer)" }
  package var shortDescription: String { "makeAppendEntries(for: \(peer))" }
}

package struct AdvanceCommitCall: HandlerCall {
  package func perform(on server: inout ModelServer) { server.advanceCommitIndex() }
  package var narration: String { "it checked which entries it could commit" }
  package var shortDescription: String { "advanceCommitIndex()" }
}
