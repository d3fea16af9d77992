package import Contracts
package import Raft

/// A call of one of a server's rules, with what it is given.
///
/// A chapter that has a new rule adds a type for it, and an `HandlerEvent` that leads to it.
package protocol HandlerCall: Hashable, Sendable, Describable {
  /// What the rule returns.
  associatedtype Output: Sendable

  /// Makes the call on a right server.
  func perform(on server: inout ModelServer) -> Output

  /// Notes what is known of the cluster once `server` has said this.
  func record(_ said: Output, of server: ServerReport, in history: inout ClusterHistory)

  /// What happened, as the beginning of a sentence: "S2 asked for S1's vote in term 2".
  func narration(for server: ServerID) -> String
}

extension HandlerCall {
  package func record(_ said: Output, of server: ServerReport, in history: inout ClusterHistory) {}
}

// MARK: - Chapter 3's rules

/// A term is seen.
package struct ObserveCall: HandlerCall {
  package let term: Term

  package func perform(on server: inout ModelServer) { server.observe(term) }
  package func narration(for server: ServerID) -> String { "\(server) saw term \(term)" }
  package var shortDescription: String { "observe(\(term))" }
}

/// The election timer has elapsed.
package struct BecomeCandidateCall: HandlerCall {
  package func perform(on server: inout ModelServer) -> RequestVote { server.becomeCandidate() }

  package func record(
    _ said: RequestVote, of server: ServerReport, in history: inout ClusterHistory
  ) {
    history.elections[said.term] = ClusterHistory.Election(request: said)
  }

  package func narration(for server: ServerID) -> String { "\(server) stood for election" }
  package var shortDescription: String { "becomeCandidate()" }
}

extension RequestVote: HandlerCall {
  package func perform(on server: inout ModelServer) -> Reply { server.receive(self) }

  package func narration(for server: ServerID) -> String {
    "\(candidateID) asked for \(server)'s vote in term \(term)"
  }
}

/// A peer's reply to a request for its vote arrives.
package struct VoteReplyCall: HandlerCall {
  package let reply: RequestVote.Reply
  package let peer: ServerID
  package let request: RequestVote

  package func perform(on server: inout ModelServer) {
    server.receive(reply, from: peer, to: request)
  }

  package func narration(for server: ServerID) -> String {
    "\(peer) \(reply.voteGranted ? "gave" : "refused") \(server) its vote in term \(request.term)"
  }

  package var shortDescription: String {
    "\(peer)'s reply to \(request.shortDescription): \(reply.shortDescription)"
  }
}

extension AppendEntries: HandlerCall {
  package func perform(on server: inout ModelServer) -> Reply { server.receive(self) }

  package func record(_ said: Reply, of server: ServerReport, in history: inout ClusterHistory) {
    history.highestLeaderCommit = max(history.highestLeaderCommit, leaderCommit)
    guard term == server.currentTerm else { return }
    history.leaders[term] = leaderID
    guard said.success else { return }
    history.matchedIndices[term] = max(history.matchedIndices[term] ?? 0, lastIndex)
    history.cluster.acknowledge(term, lastIndex)
  }

  package func narration(for server: ServerID) -> String {
    "\(server) heard from \(leaderID), leader of term \(term)"
  }
}

/// A peer's reply to a leader's message arrives.
package struct AppendReplyCall: HandlerCall {
  package let reply: AppendEntries.Reply
  package let peer: ServerID
  package let request: AppendEntries

  package func perform(on server: inout ModelServer) {
    server.receive(reply, from: peer, to: request)
  }

  package func narration(for server: ServerID) -> String {
    "\(peer) \(reply.success ? "took" : "refused") what \(server) sent in term \(request.term)"
  }

  package var shortDescription: String {
    "\(peer)'s reply to \(request.shortDescription): \(reply.shortDescription)"
  }
}

// MARK: - Chapter 4's rules

/// A candidate's log is compared with the server's own.
package struct IsUpToDateCall: HandlerCall {
  package let request: RequestVote

  package func perform(on server: inout ModelServer) -> Bool { server.isUpToDate(request) }

  package func narration(for server: ServerID) -> String {
    "\(server) compared \(request.candidateID)'s log with its own"
  }

  package var shortDescription: String { "isUpToDate(\(request.shortDescription))" }
}

/// A client's command arrives.
extension Command: HandlerCall {
  package func perform(on server: inout ModelServer) -> Proposal { server.propose(self) }

  package func record(_ said: Proposal, of server: ServerReport, in history: inout ClusterHistory) {
    history.commandCount += 1
  }

  package func narration(for server: ServerID) -> String { "A client's command reached \(server)" }
  package var shortDescription: String { "propose(\"\(self)\")" }
}

/// The message for a peer is written.
package struct EntriesCall: HandlerCall {
  package let peer: ServerID
  /// Whether the peer gets it at once, or perhaps later.
  let isDelivered: Bool

  package func perform(on server: inout ModelServer) -> AppendEntries { server.entries(for: peer) }

  package func record(
    _ said: AppendEntries, of server: ServerReport, in history: inout ClusterHistory
  ) {
    history.sent[peer, default: []].append(
      ClusterHistory.Exchange(
        request: said, reply: isDelivered ? history.cluster[peer].receive(said) : nil))
  }

  package func narration(for server: ServerID) -> String { "\(server) wrote a message for \(peer)" }
  package var shortDescription: String { "entries(for: \(peer))" }
}

/// The leader is asked to commit what it can.
package struct AdvanceCommitCall: HandlerCall {
  package func perform(on server: inout ModelServer) { server.advanceCommitIndex() }
  package func narration(for server: ServerID) -> String { "\(server) knows what its peers hold" }
  package var shortDescription: String { "advanceCommitIndex()" }
}
