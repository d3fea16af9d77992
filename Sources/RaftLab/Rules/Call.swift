package import Contracts
package import Raft

/// A call of one of a server's rules, with what it is given.
///
/// A chapter that has a new rule adds a type for it, and an `Event` that leads to it.
package protocol Call: Hashable, Sendable, Describable {
  /// What the rule returns.
  associatedtype Said: Sendable

  /// Makes the call on a right server.
  func make(on server: inout ModelServer) -> Said

  /// Notes what is known of the cluster once `server` has said this.
  func note(_ said: Said, of server: ServerReport, in history: inout History)

  /// What happened, as the beginning of a sentence: "S2 asked for S1's vote in term 2".
  func happened(to server: ServerID) -> String
}

extension Call {
  package func note(_ said: Said, of server: ServerReport, in history: inout History) {}
}

// MARK: - Chapter 3's rules

/// A term is seen.
package struct Observe: Call {
  package let term: Term

  package func make(on server: inout ModelServer) { server.observe(term) }
  package func happened(to server: ServerID) -> String { "\(server) saw term \(term)" }
  package var told: String { "observe(\(term))" }
}

/// The election timer has elapsed.
package struct Stand: Call {
  package func make(on server: inout ModelServer) -> RequestVote { server.becomeCandidate() }

  package func note(_ said: RequestVote, of server: ServerReport, in history: inout History) {
    history.elections[said.term] = History.Election(request: said)
  }

  package func happened(to server: ServerID) -> String { "\(server) stood for election" }
  package var told: String { "becomeCandidate()" }
}

extension RequestVote: Call {
  package func make(on server: inout ModelServer) -> Reply { server.receive(self) }

  package func happened(to server: ServerID) -> String {
    "\(candidateID) asked for \(server)'s vote in term \(term)"
  }
}

/// A peer's reply to a request for its vote arrives.
package struct VoteAnswer: Call {
  package let reply: RequestVote.Reply
  package let peer: ServerID
  package let request: RequestVote

  package func make(on server: inout ModelServer) { server.receive(reply, from: peer, to: request) }

  package func happened(to server: ServerID) -> String {
    "\(peer) \(reply.voteGranted ? "gave" : "refused") \(server) its vote in term \(request.term)"
  }

  package var told: String { "\(peer)'s reply to \(request.told): \(reply.told)" }
}

extension AppendEntries: Call {
  package func make(on server: inout ModelServer) -> Reply { server.receive(self) }

  package func note(_ said: Reply, of server: ServerReport, in history: inout History) {
    history.committed = max(history.committed, leaderCommit)
    guard term == server.currentTerm else { return }
    history.leaders[term] = leaderID
    guard said.success else { return }
    history.agreed[term] = max(history.agreed[term] ?? 0, lastIndex)
    history.cluster.acknowledge(term, lastIndex)
  }

  package func happened(to server: ServerID) -> String {
    "\(server) heard from \(leaderID), leader of term \(term)"
  }
}

/// A peer's reply to a leader's message arrives.
package struct AppendAnswer: Call {
  package let reply: AppendEntries.Reply
  package let peer: ServerID
  package let request: AppendEntries

  package func make(on server: inout ModelServer) { server.receive(reply, from: peer, to: request) }

  package func happened(to server: ServerID) -> String {
    "\(peer) \(reply.success ? "took" : "refused") what \(server) sent in term \(request.term)"
  }

  package var told: String { "\(peer)'s reply to \(request.told): \(reply.told)" }
}

// MARK: - Chapter 4's rules

/// A candidate's log is compared with the server's own.
package struct Comparison: Call {
  package let request: RequestVote

  package func make(on server: inout ModelServer) -> Bool { server.isUpToDate(request) }

  package func happened(to server: ServerID) -> String {
    "\(server) compared \(request.candidateID)'s log with its own"
  }

  package var told: String { "isUpToDate(\(request.told))" }
}

/// A client's command arrives.
extension Command: Call {
  package func make(on server: inout ModelServer) -> Proposal { server.propose(self) }

  package func note(_ said: Proposal, of server: ServerReport, in history: inout History) {
    history.commands += 1
  }

  package func happened(to server: ServerID) -> String { "A client's command reached \(server)" }
  package var told: String { "propose(\"\(self)\")" }
}

/// The message for a peer is written.
package struct Write: Call {
  package let peer: ServerID
  /// Whether the peer gets it at once, or perhaps later.
  let arrives: Bool

  package func make(on server: inout ModelServer) -> AppendEntries { server.entries(for: peer) }

  package func note(_ said: AppendEntries, of server: ServerReport, in history: inout History) {
    history.sent[peer, default: []].append(
      History.Exchange(
        request: said, reply: arrives ? history.cluster[peer].receive(said) : nil))
  }

  package func happened(to server: ServerID) -> String { "\(server) wrote a message for \(peer)" }
  package var told: String { "entries(for: \(peer))" }
}

/// The leader is asked to commit what it can.
package struct Advance: Call {
  package func make(on server: inout ModelServer) { server.advanceCommitIndex() }
  package func happened(to server: ServerID) -> String { "\(server) knows what its peers hold" }
  package var told: String { "advanceCommitIndex()" }
}
