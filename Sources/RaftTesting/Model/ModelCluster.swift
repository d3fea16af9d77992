package import Raft

/// A cluster of model servers around the learner's: who led, what logs they hold, what may still be
/// under way.
///
/// Everything that reaches the learner's server in a check of its rules is sent by these servers.
/// So every situation is one that a cluster can get into: at most one leader a term, elected by a
/// majority with logs no better than its own; one log from which all messages of a leader are
/// taken; no acknowledged entry that is not held. A right server need not cope with calls that no
/// cluster could lead to.
package struct ModelCluster: Hashable, Sendable {
  /// A term with a leader: its log, of which every message is a part.
  package struct LeaderTerm: Hashable, Sendable {
    package let leader: ServerID
    package var log: Log
    /// What the leader took for committed in the course of its term; after a restart, nothing.
    package var commitIndexes: [LogIndex]
    /// How much of that log each server is known to hold, the leader included.
    package var matchIndex: [ServerID: LogIndex] = [:]
  }

  /// The learner's server, and the others in order.
  package let serverID: ServerID
  package let peers: [ServerID]
  /// In the order of their numbers.
  private var members: [ModelServer]
  package private(set) var leaderTerms: [Term: LeaderTerm] = [:]
  /// What each server asked in each term in which it stood.
  package private(set) var voteRequests: [RequestVote] = []

  package init(size: Int, around me: ServerID = 1) {
    let ids = (1...size).map { ServerID($0) }
    self.serverID = me
    peers = ids.filter { $0 != me }
    members = ids.map { id in ModelServer(id, peers: ids.filter { $0 != id }) }
  }

  package subscript(id: ServerID) -> ModelServer {
    get { members[id.number - 1] }
    set { members[id.number - 1] = newValue }
  }

  /// What is on every server's disk, and how much of it each takes for committed.
  package var disks: [ServerReport] {
    ([serverID] + peers).map {
      ServerReport(
        persistent: self[$0].report.persistent, commitIndex: self[$0].report.commitIndex)
    }
  }

  var quorum: Quorum { Quorum(of: members.count) }
}

// MARK: - Elections

extension ModelCluster {
  /// Lets `candidate` stand in `term`, unless it has; nil where it is past that term.
  mutating func startElection(_ candidate: ServerID, in term: Term) -> RequestVote? {
    for request in voteRequests where request.term == term && request.candidateID == candidate {
      return request
    }
    guard self[candidate].term < term else { return nil }
    let request = self[candidate].becomeCandidate(in: term)
    voteRequests.append(request)
    return request
  }

  /// Lets `candidate` win `term`, if it can, with no more voters than it needs; false if it can't.
  ///
  /// Votes that it has already count; of the others, `voters` are asked, in that order.
  package mutating func elect(
    _ candidate: ServerID, in term: Term, asking voters: [ServerID]
  ) -> Bool {
    if let reign = leaderTerms[term] { return reign.leader == candidate }
    var next = self
    guard let request = next.startElection(candidate, in: term), next[candidate].term == term else {
      return false
    }
    var votes = Set(
      next.members.lazy.filter { $0.term == term && $0.report.votedFor == candidate }.map(\.id))
    for voter in voters where !quorum.isReached(by: votes) {
      if next[voter].receive(request).voteGranted { votes.insert(voter) }
    }
    guard quorum.isReached(by: votes) else { return false }
    let (log, known) = (next[candidate].log, next[candidate].report.commitIndex)
    next.leaderTerms[term] = LeaderTerm(
      leader: candidate, log: log, commitIndexes: known == 0 ? [0] : [0, known],
      matchIndex: [candidate: log.lastIndex])
    self = next
    return true
  }
}

// MARK: - Replication

extension ModelCluster {
  /// Lets the leader of `term` take `count` commands into its log; false if it leads no longer.
  package mutating func propose(_ count: Int, in term: Term) -> Bool {
    guard count > 0 else { return true }
    guard var reign = leaderTerms[term], self[reign.leader].term == term else { return false }
    for _ in 0..<count {
      let index = reign.log.lastIndex.next
      // The same command of another leader is another entry: the terms tell them apart.
      reign.log.append(LogEntry(term: term, command: Command("x\(index)")))
    }
    self[reign.leader].report.persistent.log = reign.log
    reign.matchIndex[reign.leader] = reign.log.lastIndex
    leaderTerms[term] = reign
    return true
  }

  /// Brings `follower` the log of `term`'s leader up to `index`; false if it is past that term.
  package mutating func replicate(
    _ term: Term, to follower: ServerID, upTo index: LogIndex
  ) -> Bool {
    guard var reign = leaderTerms[term], follower != reign.leader, self[follower].term <= term
    else {
      return false
    }
    let entries = Array(reign.log.entries.prefix(index.number))
    let request = AppendEntries(
      term: term, leaderID: reign.leader, entries: entries,
      leaderCommit: reign.commitIndexes.last ?? 0)
    _ = self[follower].receive(request)
    reign.matchIndex[follower] = max(reign.matchIndex[follower] ?? 0, request.lastIndex)
    leaderTerms[term] = reign
    commit(term)
    return true
  }

  /// Notes that the learner's server acknowledged the log of `term`'s leader up to `index`.
  package mutating func acknowledge(_ term: Term, _ index: LogIndex) {
    let held = leaderTerms[term]?.matchIndex[serverID] ?? 0
    leaderTerms[term]?.matchIndex[serverID] = max(held, index)
    commit(term)
  }

  /// Lets the leader of `term` have its whole log committed, as far as others will hold it.
  package mutating func commitAll(_ term: Term) {
    guard let reign = leaderTerms[term], reign.log.lastTerm == term else { return }
    for follower in peers {
      if leaderTerms[term]?.commitIndexes.last == reign.log.lastIndex { return }
      _ = replicate(term, to: follower, upTo: reign.log.lastIndex)
    }
  }

  /// Commits what a majority has acknowledged, if it ends with an entry of the term (§5.4.2).
  private mutating func commit(_ term: Term) {
    guard let reign = leaderTerms[term] else { return }
    let majority = quorum.quorumIndex(of: members.map { reign.matchIndex[$0.id] ?? 0 })
    guard majority > reign.commitIndexes.last ?? 0, reign.log.term(at: majority) == term else {
      return
    }
    leaderTerms[term]?.commitIndexes.append(majority)
    self[reign.leader].report.commitIndex = majority
  }
}

// MARK: - The past

/// What happened in a cluster before the learner's server was started, term by term.
///
/// A server has the number of its place: 1 is the learner's, and 2, 3, … are the others in order.
/// So the same past serves every server of a cluster.
package enum PastTerm: Hashable, Codable, Sendable {
  /// The leader won the term, took that many commands, and brought its log to others, so far.
  case led(Term, of: Int, commands: Int, reaching: [Int: LogIndex])
  /// The learner's server voted for the candidate, maybe itself, and more is not known.
  case vote(Term, for: Int)
  /// The learner's server saw the term, and gave no vote in it.
  case seen(Term)
}

/// How a server is started, in which cluster.
package struct InitialState: Hashable, Codable, Sendable {
  package var servers: Int
  /// What came to pass before. A server has the number of its place: 1 is the learner's.
  package var pastTerms: [PastTerm] = []
  /// Which of the servers is the learner's.
  var serverID: ServerID = 1
  /// What it is called in the paper, where it is a figure of it.
  package var name: String?

  package init(
    servers: Int, pastTerms: [PastTerm] = [], serverID: ServerID = 1, name: String? = nil
  ) {
    (self.servers, self.pastTerms) = (servers, pastTerms)
    (self.serverID, self.name) = (serverID, name)
  }

  var cluster: ModelCluster {
    ModelCluster(size: servers, around: serverID, pastTerms: pastTerms)
      ?? ModelCluster(size: servers, around: serverID)
  }

  /// Whether a cluster can have such a past.
  package var isReachable: Bool {
    ModelCluster(size: servers, around: serverID, pastTerms: pastTerms) != nil
  }

  /// The cluster as a story tells it.
  var shortDescription: String {
    if servers == 1 { return "\(serverID) alone" }
    return "\(servers) servers" + (serverID == 1 ? "" : ", yours is \(serverID)")
      + (name.map { ", \($0)" } ?? "")
  }
}

extension ModelCluster {
  /// A cluster with such a past; nil where none could have it.
  package init?(size: Int, around me: ServerID = 1, pastTerms: [PastTerm]) {
    self.init(size: size, around: me)
    for term in pastTerms {
      guard replay(term) else { return nil }
    }
    self[me].restart()
  }

  private func server(at number: Int) -> ServerID { ([serverID] + peers)[number - 1] }

  private mutating func replay(_ past: PastTerm) -> Bool {
    switch past {
    case .seen(let term):
      self[serverID].observe(term)
      return true
    case .vote(let term, let number):
      let candidate = server(at: number)
      guard let request = startElection(candidate, in: term) else { return false }
      return candidate == serverID || self[serverID].receive(request).voteGranted
    case .led(let term, let number, let commands, let reach):
      // The servers that the leader reached voted for it, where they could; the learner's server
      // only where it had to.
      let places = Array(1...peers.count + 1)
      let voters =
        places.filter { reach[$0] != nil } + places.filter { reach[$0] == nil }.reversed()
      guard elect(server(at: number), in: term, asking: voters.map(server)),
        propose(commands, in: term)
      else { return false }
      for (follower, index) in reach.sorted(by: { $0.key < $1.key }) {
        guard replicate(term, to: server(at: follower), upTo: index) else { return false }
      }
      return true
    }
  }
}
