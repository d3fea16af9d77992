internal import Lab
package import Raft
internal import Simulator

/// Something that can happen to a server.
///
/// It is described by what happens in the cluster, and not as a finished call. So it also fits a
/// server that rightly differs from most: one that appends an entry of its own when it wins, or
/// that sends smaller messages. A peer has the number of its place among the others, from 0.
package protocol Event: Hashable, Sendable {
  associatedtype Got: Call

  /// The call that it comes to in this situation; nil where no cluster could lead to it.
  func call(at server: ServerReport, in history: inout History) -> Got?
}

/// Events one after the other, from a server's start on.
package struct Path: Hashable, Sendable {
  package var start: Start
  var events: [any Event] = []

  static func + (path: Self, event: any Event) -> Self {
    Self(start: path.start, events: path.events + [event])
  }

  /// The same path of another server of the cluster.
  func around(_ me: ServerID) -> Self {
    var path = self
    path.start.me = me
    return path
  }

  package static func == (one: Self, other: Self) -> Bool {
    one.start == other.start && one.events.count == other.events.count
      && zip(one.events, other.events).allSatisfy { $0.isSame(as: $1) }
  }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(start)
    for event in events { event.hash(into: &hasher) }
  }
}

extension Event {
  fileprivate func isSame(as other: any Event) -> Bool { other as? Self == self }
}

// MARK: - Elections

extension Observe: Event {
  package func call(at server: ServerReport, in history: inout History) -> Observe? { self }
}

extension Stand: Event {
  package func call(at server: ServerReport, in history: inout History) -> Stand? {
    guard server.role != .leader else { return nil }
    history.isTimerRunning = false
    return self
  }
}

/// A peer asks for the server's vote, in a term that it stands in.
package struct Ask: Event {
  let peer: Int
  let term: Term

  package init(_ peer: Int, in term: Term) { (self.peer, self.term) = (peer, term) }

  package func call(at server: ServerReport, in history: inout History) -> RequestVote? {
    guard let candidate = history.peer(peer), history.cluster.stand(candidate, in: term) else {
      return nil
    }
    return history.cluster.requests[.init(term: term, candidate: candidate)]
  }
}

/// A peer's log is compared, as when it asks for a vote.
package struct Compare: Event {
  let ask: Ask

  package init(_ peer: Int, in term: Term) { ask = Ask(peer, in: term) }

  package func call(at server: ServerReport, in history: inout History) -> Comparison? {
    ask.call(at: server, in: &history).map(Comparison.init)
  }
}

/// A peer's reply to the server's election of this term arrives.
package struct Poll: Event {
  package enum Ballot: Hashable, Sendable {
    case granted
    /// Refused, in this term.
    case refused(Term)
  }

  let peer: Int
  let term: Term
  let ballot: Ballot

  package init(_ peer: Int, in term: Term, _ ballot: Ballot) {
    (self.peer, self.term, self.ballot) = (peer, term, ballot)
  }

  package func call(at server: ServerReport, in history: inout History) -> Answer<RequestVote>? {
    guard let peer = history.peer(peer), var election = history.elections[term] else { return nil }
    if election.replies[peer] == nil {
      // A peer that stands itself has given its vote to itself.
      if case .refused(let later) = ballot, history.cluster[peer].term < later,
        !history.cluster.stand(peer, in: later)
      {
        return nil
      }
      election.replies[peer] = history.cluster[peer].receive(election.request)
      history.elections[term] = election
    }
    guard let reply = election.replies[peer] else { return nil }
    switch ballot {
    case .granted: guard reply.voteGranted else { return nil }
    case .refused(let later): guard !reply.voteGranted, reply.term == later else { return nil }
    }
    return Answer(reply: reply, peer: peer, request: election.request)
  }
}

// MARK: - The log

/// A client's command arrives, or the last one once more.
package struct Propose: Event {
  package var again = false

  package init(again: Bool = false) { self.again = again }

  package func call(at server: ServerReport, in history: inout History) -> Command? {
    let number = again ? history.commands : history.commands + 1
    return number > 0 ? Command("c\(number)") : nil
  }
}

/// The server writes the message for a peer, which gets it at once, or perhaps later.
package struct Send: Event {
  let peer: Int
  var arrives = true

  package init(_ peer: Int, arrives: Bool = true) { (self.peer, self.arrives) = (peer, arrives) }

  package func call(at server: ServerReport, in history: inout History) -> Write? {
    guard server.role == .leader, let peer = history.peer(peer) else { return nil }
    return Write(peer: peer, arrives: arrives)
  }
}

/// A message of the leader of a term arrives: a part of its log, when it had so many new commands.
package struct LeaderSends: Event {
  /// What the leader takes for committed as it sends.
  package enum Commit: Hashable, Sendable { case nothing, known, all }

  package let leader: Int
  package let term: Term
  package var fresh = 0
  package var previous: LogIndex = 0
  package var count = 0
  package var commit = Commit.known

  package init(
    leader: Int, term: Term, fresh: Int = 0, previous: LogIndex = 0, count: Int = 0,
    commit: Commit = .known
  ) {
    (self.leader, self.term) = (leader, term)
    (self.fresh, self.previous, self.count) = (fresh, previous, count)
    self.commit = commit
  }

  package func call(at server: ServerReport, in history: inout History) -> AppendEntries? {
    guard let leader = history.peer(leader),
      history.cluster.elect(leader, in: term, asking: history.peers),
      history.cluster.propose(fresh, in: term)
    else { return nil }
    if commit == .all { history.cluster.commitAll(term) }
    guard let reign = history.cluster.reigns[term],
      let previousTerm = reign.log.term(at: previous),
      previous.number + count <= reign.log.lastIndex.number
    else { return nil }
    return AppendEntries(
      term: term, leaderID: leader, prevLogIndex: previous, prevLogTerm: previousTerm,
      entries: Array(reign.log.suffix(from: previous.next).prefix(count)),
      leaderCommit: commit == .nothing ? 0 : reign.commitIndexes.last ?? 0)
  }
}

/// A peer's reply to a message of the server arrives: to the latest, or to one that many before it.
package struct Reply: Event {
  package enum Manner: Hashable, Sendable { case plain, hinted, ofLaterTerm }

  let peer: Int
  var back = 0
  var manner = Manner.plain

  package init(_ peer: Int, back: Int = 0, _ manner: Manner = .plain) {
    (self.peer, self.back, self.manner) = (peer, back, manner)
  }

  package func call(at server: ServerReport, in history: inout History) -> Answer<AppendEntries>? {
    guard let peer = history.peer(peer), let sent = history.sent[peer], sent.count > back else {
      return nil
    }
    let offset = sent.count - 1 - back
    let request = sent[offset].request
    if sent[offset].reply == nil {
      if manner == .ofLaterTerm {
        let later = max(request.term, server.currentTerm).next
        if history.cluster[peer].term < later, !history.cluster.stand(peer, in: later) {
          return nil
        }
      }
      history.sent[peer]?[offset].reply = history.cluster[peer].receive(request)
    }
    guard let reply = history.sent[peer]?[offset].reply,
      (reply.term > request.term) == (manner == .ofLaterTerm),
      manner != .hinted || reply.conflict != nil
    else { return nil }
    let hint = manner == .hinted ? reply.conflict : nil
    return Answer(
      reply: .init(term: reply.term, success: reply.success, conflict: hint), peer: peer,
      request: request)
  }
}

extension Advance: Event {
  package func call(at server: ServerReport, in history: inout History) -> Advance? {
    server.role == .leader ? self : nil
  }
}
