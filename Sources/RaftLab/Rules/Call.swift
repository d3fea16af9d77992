package import Contracts
package import Raft

/// A call of one of a server's rules, with what it is given.
///
/// A chapter that has a new rule adds a type for it; nothing else needs to know.
package protocol Call: Hashable, Sendable, Describable {
  /// What the rule returns.
  associatedtype Said: Hashable, Sendable, Describable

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

/// A message that servers send each other: what a right server does with the reply.
///
/// That it arrives is one call, and that its reply arrives another: `Answer`.
package protocol PeerRequest: Request, Call where Said == Reply, Reply: Describable {
  var term: Term { get }
  static func receive(_ answer: Answer<Self>, on server: inout ModelServer)
  /// What became of it, as the beginning of a sentence.
  static func happened(_ answer: Answer<Self>, to server: ServerID) -> String
}

/// A reply that arrives, with the question that it answers.
package struct Answer<Question: PeerRequest>: Call {
  package let reply: Question.Reply
  package let peer: ServerID
  package let request: Question

  package init(reply: Question.Reply, peer: ServerID, request: Question) {
    self.reply = reply
    self.peer = peer
    self.request = request
  }

  package func make(on server: inout ModelServer) -> Nothing {
    Question.receive(self, on: &server)
    return Nothing()
  }

  package func happened(to server: ServerID) -> String { Question.happened(self, to: server) }

  package var told: String { "\(peer)'s reply to \(request.told): \(reply.told)" }
}

/// What a rule returns that returns nothing.
package struct Nothing: Hashable, Sendable, Describable {
  package init() {}

  package var told: String { "nothing" }
}

// MARK: - Chapter 3's rules

/// A term is seen.
package struct Observe: Call {
  package let term: Term

  package init(term: Term) { self.term = term }

  package func make(on server: inout ModelServer) -> Nothing {
    server.observe(term)
    return Nothing()
  }

  package func happened(to server: ServerID) -> String { "\(server) saw term \(term)" }
  package var told: String { "observe(\(term))" }
}

/// The election timer has elapsed.
package struct Stand: Call {
  package init() {}

  package func make(on server: inout ModelServer) -> RequestVote { server.becomeCandidate() }

  package func note(_ said: RequestVote, of server: ServerReport, in history: inout History) {
    history.elections[said.term] = History.Election(request: said)
  }

  package func happened(to server: ServerID) -> String { "\(server) stood for election" }
  package var told: String { "becomeCandidate()" }
}

extension RequestVote: PeerRequest {
  package func make(on server: inout ModelServer) -> Reply { server.receive(self) }

  package static func receive(_ answer: Answer<Self>, on server: inout ModelServer) {
    server.receive(answer.reply, from: answer.peer, to: answer.request)
  }

  package func happened(to server: ServerID) -> String {
    "\(candidateID) asked for \(server)'s vote in term \(term)"
  }

  package static func happened(_ answer: Answer<Self>, to server: ServerID) -> String {
    let (peer, term) = (answer.peer, answer.request.term)
    return "\(peer) \(answer.reply.voteGranted ? "gave" : "refused") \(server) its vote in term "
      + "\(term)"
  }
}

extension AppendEntries: PeerRequest {
  package func make(on server: inout ModelServer) -> Reply { server.receive(self) }

  package func note(_ said: Reply, of server: ServerReport, in history: inout History) {
    history.committed = max(history.committed, leaderCommit)
    guard term == server.currentTerm else { return }
    history.leaders[term] = leaderID
    guard said.success else { return }
    history.agreed[term] = max(history.agreed[term] ?? 0, lastIndex)
    history.cluster.acknowledge(term, lastIndex)
  }

  package static func receive(_ answer: Answer<Self>, on server: inout ModelServer) {
    server.receive(answer.reply, from: answer.peer, to: answer.request)
  }

  package func happened(to server: ServerID) -> String {
    "\(server) heard from \(leaderID), leader of term \(term)"
  }

  package static func happened(_ answer: Answer<Self>, to server: ServerID) -> String {
    let (peer, term) = (answer.peer, answer.request.term)
    return
      "\(peer) \(answer.reply.success ? "took" : "refused") what \(server) sent in term \(term)"
  }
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
  package init() {}

  package func make(on server: inout ModelServer) -> Nothing {
    server.advanceCommitIndex()
    return Nothing()
  }

  package func happened(to server: ServerID) -> String { "\(server) knows what its peers hold" }
  package var told: String { "advanceCommitIndex()" }
}
