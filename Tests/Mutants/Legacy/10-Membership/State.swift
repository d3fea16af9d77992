import Contracts
import Raft

/// Chapter 10: a Raft server that supports cluster membership changes.
///
/// Given.swift contains the code that's provided for you, and Changed.swift contains the earlier
/// functions that this chapter changes. `carry 10` copies your own code into the other files.
public actor State: MembershipChapter {
  let id: ServerID
  /// The cluster's initial configuration.
  let founders: [ServerID]
  let electionTimer: StopwatchTimer, heartbeatTimer: any RestartableTimer
  let clock: ServerClock
  let wire: any Network
  nonisolated var network: Door { Door(server: self) }
  let folder: any DataFolder
  let file = "log", snapshotFile = "snapshot"
  var saved = PersistentState()
  var saving: Task<Void, any Error>?

  // Persistent state, as in chapter 9.
  var currentTerm: Term = 0 { didSet { if currentTerm != oldValue { leader = nil } } }
  var votedFor: ServerID?
  var log = Log() { didSet { noteServers(since: oldValue) } }
  var snapshot: Snapshot? { didSet { servers = servers(upTo: log.lastIndex) } }
  var persistent: PersistentState {
    PersistentState(currentTerm: currentTerm, votedFor: votedFor, log: log, snapshot: snapshot)
  }

  // Volatile state, as in chapter 9.
  var role = Role.follower {
    didSet {
      if role == .leader, oldValue != .leader { leadershipWon() }
      if role != .leader, !waiting.isEmpty { leadershipLost() }
      if role != .leader { newcomer = nil }
      wake()
    }
  }
  var votes: Set<ServerID> = []
  /// The current leader, if known. New in this chapter: an election timeout resets it to nil.
  var leader: ServerID? { didSet { if leader != oldValue { wake() } } }
  var commitIndex: LogIndex = 0
  var lastApplied: LogIndex = 0 { didSet { wake() } }
  var nextIndex: [ServerID: LogIndex] = [:], matchIndex: [ServerID: LogIndex] = [:]
  public nonisolated let commits: AsyncStream<Commit>
  let committed: AsyncStream<Commit>.Continuation
  public var store = SessionStore()
  var waiting: [LogIndex: CheckedContinuation<Outcome, Never>] = [:]

  // New in this chapter.
  /// The latest configuration in the log, committed or not. It's kept up to date for you.
  var servers: [ServerID]
  /// The new configuration during joint consensus (10.10). It's empty at all other times.
  var next: [ServerID] = []
  /// The non-voting member that this leader is bringing up to date.
  var newcomer: ServerID?
  /// The index that completes the current catch-up round, and when that round began (10.4).
  var goal: LogIndex = 0, roundStart = Duration.zero
  /// Whether the previous catch-up round took less than an election timeout (10.4).
  var lastRoundWasFast = false
  /// The servers that have replied since the election timer last restarted, plus the leader itself.
  var answered: Set<ServerID> = []
  /// The servers to send requests to: the other voters and, on a leader, the non-voting member.
  var peers: [ServerID] {
    let others = (servers + next.filter { !servers.contains($0) }).filter { $0 != id }
    guard role == .leader, let newcomer, !others.contains(newcomer) else { return others }
    return others + [newcomer]
  }

  // Reads, as in chapter 8. `answeredRounds` was called `answered` there.
  var termStart: LogIndex = 0
  var round = 0, answeredRounds: [ServerID: Int] = [:]
  var lastAnsweredRound = 0 { didSet { if lastAnsweredRound != oldValue { wake() } } }
  var readers: [CheckedContinuation<Void, Never>] = []
  public static var readsAside: Bool { usesReadIndex() }

  public init(_ setup: ServerSetup) {
    (id, founders, wire, folder) = (setup.id, setup.founders, setup.network, setup.folder)
    (clock, heartbeatTimer) = (setup.clock, setup.heartbeatTimer)
    electionTimer = StopwatchTimer(setup.electionTimer, on: setup.clock)
    (commits, committed) = AsyncStream.makeStream()
    servers = setup.founders
  }

  public var report: ServerReport {
    ServerReport(
      persistent: persistent, role: role, votes: votes, leader: role == .leader ? id : leader,
      commitIndex: commitIndex, lastApplied: lastApplied, nextIndex: nextIndex,
      matchIndex: matchIndex)
  }

  // MARK: - Configurations and quorums

  /// Returns the configuration that's in effect at `index`.
  public func servers(upTo index: LogIndex) -> [ServerID] {
    // BEGIN 10.1 The current configuration
    var index = index
    while index > log.baseIndex {
      if let servers = log[index]?.command.servers { return servers }
      index = index.previous
    }
    return snapshot?.servers ?? founders
    // END 10.1
  }

  /// Returns whether `voters` form a quorum of the current configuration.
  public func isMajority(_ voters: Set<ServerID>) -> Bool {
    // BEGIN 10.2 Quorums
    // During joint consensus (10.10), a quorum needs a majority of each configuration.
    [servers, next].allSatisfy { list in
      list.isEmpty || 2 * list.count { voters.contains($0) } > list.count
    }
    // END 10.2
  }

  /// Commits up to the last entry of this term that a quorum has persisted (§5.3, §5.4.2).
  public func advanceCommitIndex() {
    // BEGIN 10.2 Quorums
    guard role == .leader else { return }
    var held = matchIndex
    held[id] = log.lastCommonIndex(with: saved.log)
    let reached = held.values.sorted(by: >).first { index in
      isMajority(Set(held.filter { $0.value >= index }.keys))
    }
    guard let reached, reached > commitIndex, log.term(at: reached) == currentTerm else { return }
    commitIndex = reached
    applyCommitted()
    // Optional, as in step 5.8: send any entries that arrived in the meantime right away.
    if commitIndex < log.lastIndex { heartbeatTimer.fire() }
    // END 10.2
  }

  // MARK: - Membership changes

  /// Returns whether this leader can start a change to the configuration `new` right now.
  public func mayChange(to new: [ServerID]) -> Bool {
    // BEGIN 10.3 Single-server changes
    guard log.term(at: commitIndex) == currentTerm, servers(upTo: commitIndex) == servers else {
      return false
    }
    return !new.isEmpty && Set(new).symmetricDifference(servers).count == 1
    // END 10.3
  }

  /// Starts or continues replicating to a non-voting member, and returns whether it has caught up.
  public func teach(_ newcomer: ServerID) -> Bool {
    // BEGIN 10.4 Catching up a new server
    if self.newcomer != newcomer {
      self.newcomer = newcomer
      (nextIndex[newcomer], matchIndex[newcomer]) = (1, 0)
      (goal, roundStart, lastRoundWasFast) = (log.lastIndex, clock.now(), false)
    }
    let match = matchIndex[newcomer] ?? 0
    let isFast = clock.now() - roundStart < clock.minimumElectionTimeout
    if match >= goal {
      (goal, roundStart, lastRoundWasFast) = (log.lastIndex, clock.now(), isFast)
    }
    // A fast round stops counting once the current round has taken too long.
    return match >= commitIndex || lastRoundWasFast && isFast
    // END 10.4
  }

  /// Ends a catch-up round as soon as the reply arrives, even if no client is retrying the change.
  func newcomerReplied() { if let newcomer { _ = teach(newcomer) } }

  /// Returns whether this server is a member. Membership lasts until its removal is committed.
  public func isMember() -> Bool {
    // BEGIN 10.5 Joining and leaving
    // Later configurations could still be overwritten, so check the committed configuration too.
    // Optional (10.10): `next` is empty except during joint consensus.
    servers(upTo: commitIndex).contains(id) || next.contains(id)
      || log.suffix(from: commitIndex.next).contains { $0.command.servers?.contains(id) == true }
    // END 10.5
  }

  // MARK: - Pre-vote and CheckQuorum

  /// Returns whether this server is the leader or has recently heard from a leader.
  public func hearsLeader() -> Bool {
    // BEGIN 10.6 Granting pre-votes
    role == .leader || leader != nil && electionTimer.elapsed < clock.minimumElectionTimeout
    // END 10.6
  }

  /// Replies whether this server would vote for the sender, without changing any state.
  public func receive(_ request: PreVote) -> PreVote.Reply {
    // BEGIN 10.6 Granting pre-votes
    let isUpToDate =
      (request.lastLogTerm, request.lastLogIndex) >= (log.lastTerm, log.lastIndex)
    return PreVote.Reply(
      term: currentTerm,
      voteGranted: !hearsLeader() && request.term >= currentTerm && isUpToDate)
    // END 10.6
  }

  /// Requests a pre-vote from every peer, and returns true as soon as a quorum has agreed.
  public func wouldWin() async -> Bool {
    // BEGIN 10.7 Requesting pre-votes
    let request = PreVote(
      term: currentTerm, candidateID: id, lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm)
    var willing: Set = [id]
    return await withTaskGroup(of: (ServerID, PreVote.Reply)?.self) { group in
      for peer in peers {
        group.addTask {
          guard let reply = try? await self.network.send(request, to: peer) else { return nil }
          return (peer, reply)
        }
      }
      while !isMajority(willing) {
        guard let answer = await group.next() else { return false }
        guard let (peer, reply) = answer else { continue }
        observe(reply.term)
        if reply.voteGranted { willing.insert(peer) }
      }
      group.cancelAll()
      return true
    }
    // END 10.7
  }

  /// Starts an election if a pre-vote succeeds. A leader instead checks that it still has a quorum.
  public func electionTimeoutElapsed() async {
    // BEGIN 10.8 The election timeout
    electionTimer.restart()
    if role == .leader {
      if !isMajority(answered) { role = .follower }
      answered = [id]
      return
    }
    leader = nil
    let term = currentTerm
    guard isMember(), await wouldWin() else { return }
    // During the pre-vote, this server may have heard from a leader or moved to a higher term.
    if term == currentTerm, !hearsLeader() { await stand() }
    // END 10.8
  }

  // MARK: - Optional: joint consensus

  /// Appends the new configuration once the joint configuration is committed (§6).
  func goOnWithNewServers() {
    // BEGIN 10.10 Joint consensus
    let isPending = log.suffix(from: commitIndex.next).contains { $0.command.bothLists != nil }
    if !isPending { _ = append(Command(servers: next)) }
    // END 10.10
  }

  // MARK: - Optional: reads during reconfiguration

  /// Returns whether reads use ReadIndex. If not, they go through the log.
  static func usesReadIndex() -> Bool {
    // BEGIN 10.11 Reads during reconfiguration
    true
    // END 10.11, skeleton: false
  }

  /// Records that a server has acknowledged a round of heartbeats, and updates `lastAnsweredRound`.
  func noteAnswer(of server: ServerID, in number: Int) {
    // BEGIN 10.11 Reads during reconfiguration
    answeredRounds[server] = max(answeredRounds[server] ?? 0, number)
    let confirmed = answeredRounds.values.sorted(by: >).first { round in
      isMajority(Set(answeredRounds.filter { $0.value >= round }.keys))
    }
    lastAnsweredRound = max(lastAnsweredRound, confirmed ?? 0)
    // END 10.11
  }
}
