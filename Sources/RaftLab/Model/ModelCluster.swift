public import Raft

/// A cluster of model servers around the learner's: who led, what logs they hold, what may still be
/// under way.
///
/// Everything that reaches the learner's server in a check of its rules is sent by these servers.
/// So every situation is one that a cluster can get into: at most one leader a term, elected by a
/// majority with logs no better than its own; one log from which all messages of a leader are
/// taken; no acknowledged entry that is not held. A right server need not cope with calls that no
/// cluster could lead to.
public struct ModelCluster: Hashable, Sendable {
  /// A term with a leader: its log, of which every message is a part.
  public struct Reign: Hashable, Sendable {
    public let leader: ServerID
    public var log: Log
    /// What the leader took for committed in the course of its term; after a restart, nothing.
    public var commitIndexes: [LogIndex]
    /// How much of that log each server is known to hold, the leader included.
    public var held: [ServerID: LogIndex] = [:]
  }

  /// A server that stood in a term.
  public struct Candidacy: Hashable, Sendable {
    public let term: Term
    public let candidate: ServerID

    public init(term: Term, candidate: ServerID) {
      self.term = term
      self.candidate = candidate
    }
  }

  /// The learner's server, and the others in order.
  public let me: ServerID
  public let peers: [ServerID]
  /// In the order of their numbers.
  private var members: [ModelServer]
  public private(set) var reigns: [Term: Reign] = [:]
  public private(set) var requests: [Candidacy: RequestVote] = [:]

  public init(size: Int, around me: ServerID = 1) {
    let ids = (1...size).map { ServerID($0) }
    self.me = me
    peers = ids.filter { $0 != me }
    members = ids.map { id in ModelServer(id, peers: ids.filter { $0 != id }) }
  }

  public subscript(id: ServerID) -> ModelServer {
    get { members[id.number - 1] }
    set { members[id.number - 1] = newValue }
  }

  /// What is on every server's disk, and how much of it each takes for committed.
  public var disks: [ServerReport] {
    ([me] + peers).map {
      ServerReport(
        persistent: self[$0].report.persistent, commitIndex: self[$0].report.commitIndex)
    }
  }

  var quorum: Quorum { Quorum(of: members.count) }
}

// MARK: - Elections

extension ModelCluster {
  /// Lets `candidate` stand in `term`, unless it has; false where it is past that term.
  public mutating func stand(_ candidate: ServerID, in term: Term) -> Bool {
    let candidacy = Candidacy(term: term, candidate: candidate)
    if requests[candidacy] != nil { return true }
    guard self[candidate].term < term else { return false }
    requests[candidacy] = self[candidate].becomeCandidate(in: term)
    return true
  }

  /// What `voter` answers to a request, and does about it.
  public mutating func vote(_ voter: ServerID, on request: RequestVote) -> Bool {
    self[voter].receive(request).voteGranted
  }

  /// Lets `candidate` win `term`, if it can, with no more voters than it needs; false if it can't.
  ///
  /// Votes that it has already count; of the others, `voters` are asked, in that order.
  public mutating func elect(
    _ candidate: ServerID, in term: Term, asking voters: [ServerID]
  ) -> Bool {
    if let reign = reigns[term] { return reign.leader == candidate }
    var next = self
    guard next.stand(candidate, in: term), next[candidate].term == term,
      let request = next.requests[Candidacy(term: term, candidate: candidate)]
    else { return false }
    var votes = Set(
      next.members.lazy.filter { $0.term == term && $0.report.votedFor == candidate }.map(\.id))
    for voter in voters where !quorum.isReached(by: votes) {
      if next.vote(voter, on: request) { votes.insert(voter) }
    }
    guard quorum.isReached(by: votes) else { return false }
    let (log, known) = (next[candidate].log, next[candidate].report.commitIndex)
    next.reigns[term] = Reign(
      leader: candidate, log: log, commitIndexes: known == 0 ? [0] : [0, known],
      held: [candidate: log.lastIndex])
    self = next
    return true
  }
}

// MARK: - Replication

extension ModelCluster {
  /// Lets the leader of `term` take `count` commands into its log; false if it leads no longer.
  public mutating func propose(_ count: Int, in term: Term) -> Bool {
    guard count > 0 else { return true }
    guard var reign = reigns[term], self[reign.leader].term == term else { return false }
    for _ in 0..<count {
      let index = reign.log.lastIndex.next
      // The same command of another leader is another entry: the terms tell them apart.
      reign.log.append(LogEntry(term: term, command: Command("x\(index)")))
    }
    self[reign.leader].report.persistent.log = reign.log
    reign.held[reign.leader] = reign.log.lastIndex
    reigns[term] = reign
    return true
  }

  /// Brings `follower` the log of `term`'s leader up to `index`; false if it is past that term.
  public mutating func replicate(
    _ term: Term, to follower: ServerID, upTo index: LogIndex
  ) -> Bool {
    guard var reign = reigns[term], follower != reign.leader, self[follower].term <= term else {
      return false
    }
    let entries = Array(reign.log.entries.prefix(index.number))
    let request = AppendEntries(
      term: term, leaderID: reign.leader, entries: entries,
      leaderCommit: reign.commitIndexes.last ?? 0)
    _ = self[follower].receive(request)
    reign.held[follower] = max(reign.held[follower] ?? 0, request.lastIndex)
    reigns[term] = reign
    commit(term)
    return true
  }

  /// Notes that the learner's server acknowledged the log of `term`'s leader up to `index`.
  public mutating func acknowledge(_ term: Term, _ index: LogIndex) {
    let held = reigns[term]?.held[me] ?? 0
    reigns[term]?.held[me] = max(held, index)
    commit(term)
  }

  /// Lets the leader of `term` have its whole log committed, as far as others will hold it.
  public mutating func commitAll(_ term: Term) {
    guard let reign = reigns[term], reign.log.lastTerm == term else { return }
    for follower in peers {
      if reigns[term]?.commitIndexes.last == reign.log.lastIndex { return }
      _ = replicate(term, to: follower, upTo: reign.log.lastIndex)
    }
  }

  /// Commits what a majority has acknowledged, if it ends with an entry of the term (§5.4.2).
  private mutating func commit(_ term: Term) {
    guard let reign = reigns[term] else { return }
    let majority = quorum.reach(of: members.map { reign.held[$0.id] ?? 0 })
    guard majority > reign.commitIndexes.last ?? 0, reign.log.term(at: majority) == term else {
      return
    }
    reigns[term]?.commitIndexes.append(majority)
    self[reign.leader].report.commitIndex = majority
  }
}
