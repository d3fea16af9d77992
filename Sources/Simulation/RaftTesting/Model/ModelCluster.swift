package import Raft

/// A cluster of model servers that produces the messages for handler checks.
///
/// Because every message comes from these servers, the learner's server sees only situations that a
/// real cluster can reach. Each term has at most one leader, whose log is at least as up to date as
/// its voters' logs. That leader builds all its messages from one log, and every acknowledged entry
/// is really stored.
package struct ModelCluster: Hashable, Sendable {
  /// A term's leader, and the log that all of its messages come from.
  package struct LeaderTerm: Hashable, Sendable {
    package let leader: ServerID
    package var log: Log
    /// Every `commitIndex` that the leader had in this term, plus 0 because a crash resets it.
    package var commitIndices: [LogIndex]
    /// How much of the log each server is known to have, including the leader.
    package var matchIndex: [ServerID: LogIndex] = [:]
  }

  /// The server under test.
  package let serverID: ServerID
  package let peers: [ServerID]
  private var members: [ModelServer]
  package private(set) var leaderTerms: [Term: LeaderTerm] = [:]
  /// The RequestVote from each election so far.
  package private(set) var voteRequests: [RequestVote] = []

  package init(size: Int, serverUnderTest serverID: ServerID = 1) {
    let ids = (1...size).map { ServerID($0) }
    self.serverID = serverID
    peers = ids.filter { $0 != serverID }
    members = ids.map { id in ModelServer(id, peers: ids.filter { $0 != id }) }
  }

  package subscript(id: ServerID) -> ModelServer {
    get { members[id.number - 1] }
    set { members[id.number - 1] = newValue }
  }

  package var disks: [ServerReport] {
    ([serverID] + peers).map {
      ServerReport(persistent: self[$0].report.persistent, commitIndex: self[$0].report.commitIndex)
    }
  }

  var quorum: Quorum { Quorum(of: members.count) }
}

// MARK: - Elections

extension ModelCluster {
  /// Starts an election in `term` if the candidate hasn't already. Returns nil if `term` is stale.
  mutating func startElection(_ candidate: ServerID, term: Term) -> RequestVote? {
    let existingRequest = voteRequests.first { $0.term == term && $0.candidateID == candidate }
    if let existingRequest { return existingRequest }
    guard self[candidate].term < term else { return nil }
    let request = self[candidate].becomeCandidate(minTerm: term)
    voteRequests.append(request)
    return request
  }

  /// Tries to elect `candidate` with as few votes as possible, and returns whether it won.
  ///
  /// The candidate keeps the votes that it already has, and asks `voters` for more, one at a time.
  package mutating func elect(_ candidate: ServerID, term: Term, voters: [ServerID]) -> Bool {
    if let leaderTerm = leaderTerms[term] { return leaderTerm.leader == candidate }
    var next = self
    guard let request = next.startElection(candidate, term: term), next[candidate].term == term
    else {
      return false
    }
    var votes = Set(
      next.members.lazy.filter { $0.term == term && $0.report.votedFor == candidate }.map(\.id))
    for voter in voters where !quorum.isReached(by: votes) {
      if next[voter].receive(request).voteGranted { votes.insert(voter) }
    }
    guard quorum.isReached(by: votes) else { return false }
    let (log, commitIndex) = (next[candidate].log, next[candidate].report.commitIndex)
    next.leaderTerms[term] = LeaderTerm(
      leader: candidate, log: log, commitIndices: commitIndex == 0 ? [0] : [0, commitIndex],
      matchIndex: [candidate: log.lastIndex])
    self = next
    return true
  }
}

// MARK: - Replication

extension ModelCluster {
  /// Has the leader of `term` append `count` commands. Returns false if it has stepped down.
  package mutating func propose(count: Int, term: Term) -> Bool {
    guard count > 0 else { return true }
    guard var leaderTerm = leaderTerms[term], self[leaderTerm.leader].term == term else {
      return false
    }
    for _ in 0..<count {
      let index = leaderTerm.log.lastIndex.next
      // Another leader may use the same command here, but the terms distinguish the entries.
      leaderTerm.log.append(LogEntry(term: term, command: Command("x\(index)")))
    }
    self[leaderTerm.leader].report.persistent.log = leaderTerm.log
    leaderTerm.matchIndex[leaderTerm.leader] = leaderTerm.log.lastIndex
    leaderTerms[term] = leaderTerm
    return true
  }

  /// Replicates the leader's log through `index`. Returns false if `follower` has a higher term.
  package mutating func replicate(term: Term, to follower: ServerID, upTo index: LogIndex) -> Bool {
    guard var leaderTerm = leaderTerms[term], follower != leaderTerm.leader,
      self[follower].term <= term
    else { return false }
    let entries = Array(leaderTerm.log.entries.prefix(index.number))
    let request = AppendEntries(
      term: term, leaderID: leaderTerm.leader, entries: entries,
      leaderCommit: leaderTerm.commitIndices.last ?? 0)
    _ = self[follower].receive(request)
    leaderTerm.matchIndex[follower] = max(leaderTerm.matchIndex[follower] ?? 0, request.lastIndex)
    leaderTerms[term] = leaderTerm
    commit(term)
    return true
  }

  /// Records that the server under test acknowledged the leader's log up to `index`.
  package mutating func acknowledge(term: Term, upTo index: LogIndex) {
    let matchIndex = leaderTerms[term]?.matchIndex[serverID] ?? 0
    leaderTerms[term]?.matchIndex[serverID] = max(matchIndex, index)
    commit(term)
  }

  /// Replicates the leader's log until it's fully committed or there are no more peers to try.
  package mutating func commitAll(term: Term) {
    guard let leaderTerm = leaderTerms[term], leaderTerm.log.lastTerm == term else { return }
    for follower in peers {
      if leaderTerms[term]?.commitIndices.last == leaderTerm.log.lastIndex { return }
      _ = replicate(term: term, to: follower, upTo: leaderTerm.log.lastIndex)
    }
  }

  /// Commits the highest index that a quorum has, if that entry is from `term` (§5.4.2).
  private mutating func commit(_ term: Term) {
    guard let leaderTerm = leaderTerms[term] else { return }
    let replicated = members.map { leaderTerm.matchIndex[$0.id] ?? 0 }.quorumValue
    let committed = leaderTerm.commitIndices.last ?? 0
    guard replicated > committed, leaderTerm.log.term(at: replicated) == term else { return }
    leaderTerms[term]?.commitIndices.append(replicated)
    self[leaderTerm.leader].report.commitIndex = replicated
  }
}

// MARK: - Initial states

/// One term of a cluster's history before the server under test starts.
///
/// Servers are identified by position: 1 is the server under test, and the others follow in order.
/// The same history therefore works for any member of the cluster.
package enum PastTerm: Hashable, Codable, Sendable {
  /// A leader was elected, appended `commands` entries, and replicated them up to `matchIndex`.
  case elected(Term, leader: Int, commands: Int, matchIndex: [Int: LogIndex])
  /// The server under test voted for the candidate, possibly itself. The outcome is unknown.
  case vote(Term, for: Int)
  /// The server under test advanced to the term but didn't vote in it.
  case seen(Term)
}

/// The cluster and history that the server under test starts with.
package struct InitialState: Hashable, Codable, Sendable {
  package var servers: Int
  package var pastTerms: [PastTerm] = []
  /// The server under test.
  var serverID: ServerID = 1
  /// The name of the Raft paper figure that this state is based on, if any.
  package var name: String?

  package init(
    servers: Int, pastTerms: [PastTerm] = [], serverID: ServerID = 1, name: String? = nil
  ) {
    (self.servers, self.pastTerms) = (servers, pastTerms)
    (self.serverID, self.name) = (serverID, name)
  }

  private var replayedCluster: ModelCluster? {
    ModelCluster(size: servers, serverUnderTest: serverID, pastTerms: pastTerms)
  }
  var cluster: ModelCluster {
    replayedCluster ?? ModelCluster(size: servers, serverUnderTest: serverID)
  }

  /// Whether a real cluster could have this history.
  package var isReachable: Bool { replayedCluster != nil }

  var shortDescription: String {
    if servers == 1 { return "1 server" }
    return "\(servers) servers" + (serverID == 1 ? "" : " (yours is \(serverID))")
      + (name.map { ", \($0)" } ?? "")
  }
}

extension ModelCluster {
  /// Creates a cluster with the given history, or returns nil if the history is impossible.
  package init?(size: Int, serverUnderTest serverID: ServerID = 1, pastTerms: [PastTerm]) {
    self.init(size: size, serverUnderTest: serverID)
    for term in pastTerms {
      guard replay(term) else { return nil }
    }
    self[serverID].restart()
  }

  private func server(at number: Int) -> ServerID { ([serverID] + peers)[number - 1] }

  private mutating func replay(_ pastTerm: PastTerm) -> Bool {
    switch pastTerm {
    case .seen(let term):
      self[serverID].observe(term)
      return true
    case .vote(let term, let number):
      let candidate = server(at: number)
      guard let request = startElection(candidate, term: term) else { return false }
      return candidate == serverID || self[serverID].receive(request).voteGranted
    case .elected(let term, let number, let commands, let matchIndices):
      // Ask the servers in `matchIndices` first, then the rest, ending with the server under test.
      let positions = Array(1...peers.count + 1)
      let voters =
        positions.filter { matchIndices[$0] != nil }
        + positions.filter { matchIndices[$0] == nil }.reversed()
      guard elect(server(at: number), term: term, voters: voters.map(server)),
        propose(count: commands, term: term)
      else { return false }
      for (follower, index) in matchIndices.sorted(by: { $0.key < $1.key }) {
        guard replicate(term: term, to: server(at: follower), upTo: index) else { return false }
      }
      return true
    }
  }
}
