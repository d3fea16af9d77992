internal import Contracts
internal import Grading
internal import Raft
internal import RaftChecks
internal import RaftTesting
internal import Simulator

/// Step 3.7: S1 wins and loses terms while its tasks are waiting, or haven't started yet.
struct RoleChangeHistory<State: ElectionsContract> {
  private enum Event: CaseIterable {
    case wait, link, rival, hiddenRival
  }

  private let history: RandomHistory
  private let harness: ServerHarness<State>
  private let followers: ModelFollowers
  private let links: SharedVariable<[ServerID: ScriptedLink]>
  private var setup: SeededGenerator
  private var report: ServerReport = ServerReport(persistent: PersistentState())
  /// When S1 was first seen as the leader of its current term.
  private var electionTime: Duration = .zero
  /// The last term in which another server started an election.
  private var rivalTerm: Term = 0

  static func check(count: Int) -> Check {
    .randomHistories(
      step: "3.7", "The rules so far hold when the role changes while a task is waiting.",
      call: Check.wholeServer, count: count, length: 14,
      properties: [.sendsAsLeader, .keepsWorking]
    ) { history in
      var run = Self(history)
      try await run.performEvents()
    }
  }

  private init(_ history: RandomHistory) {
    var setup: SeededGenerator = history.setup
    let servers: Int = setup.pick(2, 3, 3, 3, 4, 5)
    let simulation: Simulation = history.simulation
    let followers = ModelFollowers(RaftTesting.peers(of: 1, clusterSize: servers))
    let links = SharedVariable<[ServerID: ScriptedLink]>([:])
    harness = ServerHarness(simulation, servers: servers) { message, peer in
      links.value[peer, default: .fast].outcome(in: simulation, timeout: .milliseconds(500)) {
        followers.reply(message, peer, after: $0)
      }
    }
    self.history = history
    self.followers = followers
    self.links = links
    self.setup = setup
    history.recordSetup("cluster", "\(servers) servers; S1 runs your code")
  }

  private mutating func performEvents() async throws {
    if !setup.oneIn(4) { setLink(to: setup.pick(from: harness.peers), setup.pick(.down, .slow)) }
    for var rng in history.events {
      if report.role != .leader, !rng.oneIn(4) { try await timeOut(using: &rng) }
      try await perform(rng.pick(from: Event.allCases + [.wait, .rival]), using: &rng)
      try await check()
    }
    history.record("from now on, every peer replies, and S1's election timer fires if it's running")
    try history.expect(no: await harness.findLostAbility(), .keepsWorking)
    try history.expect(no: await harness.findRequestSentWithoutLeading(), .sendsAsLeader)
  }

  // MARK: - Events

  private mutating func perform(_ event: Event, using rng: inout SeededGenerator) async throws {
    switch event {
    case .wait:
      let milliseconds: Int = rng.pick(5, 20, 60, 150, 550)
      history.record("\(milliseconds) ms pass")
      await harness.run(for: .milliseconds(milliseconds), pollInterval: .milliseconds(5))
    case .link: setLink(to: rng.pick(from: harness.peers), rng.pick(.fast, .slow, .down, .fast))
    case .hiddenRival:
      let request: RequestVote = startRivalElection(using: &rng)
      history.record("\(request.candidateID) starts term \(request.term), but can't reach S1")
    case .rival:
      let vote: RequestVote = startRivalElection(using: &rng)
      let heartbeat = AppendEntries(term: vote.term, leaderID: vote.candidateID)
      // In a cluster of two, nobody wins without S1's vote.
      let hasWon: Bool = harness.peers.count > 1 && rng.oneIn(2)
      let request: AnyMessage = hasWon ? AnyMessage(heartbeat) : AnyMessage(vote)
      let interruption: Interruption = rng.pick(from: Interruption.allCases)
      history.record("S1 receives \(request.description(hasLog: false)), \(interruption.rawValue)")
      await harness.interrupt(with: [request], interruption)
    }
  }

  /// Starts an election, and either leaves its replies on their way, or waits for the fast ones.
  private mutating func timeOut(using rng: inout SeededGenerator) async throws {
    history.record("S1's election timer fires")
    harness.fireElectionTimer()
    if rng.oneIn(2) { return await harness.simulation.waitUntilIdle() }
    history.record("10 ms pass")
    await harness.run(for: .milliseconds(10))
    let latest: ServerReport = await harness.server.report
    if latest.role == .leader, latest.currentTerm == report.currentTerm.next {
      for peer in harness.peers {
        try history.expect(
          harness.appendEntries(to: peer).last?.message.term == latest.currentTerm,
          .firstHeartbeat, "S1 won term \(latest.currentTerm), but didn't announce it to \(peer).",
          expected: "a heartbeat within 5 ms", actual: "no heartbeat")
      }
    }
    try await check()
  }

  /// Has one of the peers start an election in a new term, and the others vote for it.
  private mutating func startRivalElection(using rng: inout SeededGenerator) -> RequestVote {
    let ownTerm: Term = harness.voteRequests.last?.term ?? 0
    rivalTerm = max(rivalTerm, ownTerm).next
    let request = RequestVote(term: rivalTerm, candidateID: rng.pick(from: harness.peers))
    for peer in harness.peers { _ = followers.reply(AnyMessage(request), peer) }
    return request
  }

  private func setLink(to peer: ServerID, _ link: ScriptedLink) {
    history.record("from now on, \(peer) \(link.rawValue)")
    links.value[peer] = link
  }

  // MARK: - Properties

  private mutating func check() async throws {
    await harness.simulation.waitUntilIdle()
    // A reply may be due at this very instant.
    await Simulation.settle()
    let previous: ServerReport = report
    report = await harness.server.report
    try history.expect(no: harness.findRequestSentWithoutLeading(given: report), .sendsAsLeader)
    let wasLeader: Bool = previous.role == .leader && previous.currentTerm == report.currentTerm
    try history.expect(
      !wasLeader || report.role == .leader, .keepsLeading,
      "S1 stepped down without seeing a higher term.", expected: "leader",
      actual: report.role.rawValue)
    guard report.role == .leader else {
      return try history.expect(
        harness.timers.election.isRunning, .keepsWorking,
        "S1 is a \(report.roleAndTerm), but will never start another election.",
        expected: "election timer running", actual: "election timer not running")
    }
    if !wasLeader {
      history.record("S1 has won term \(report.currentTerm)")
      electionTime = harness.simulation.now
    }
    for peer in harness.peers {
      let last: Duration? = harness.network.sentRPCs.last {
        $0.peer == peer && $0.message.term == report.currentTerm
      }?.time
      let silence: Duration = harness.simulation.now - max(last ?? .zero, electionTime)
      try history.expect(
        silence < .milliseconds(110), .keepsWorking,
        "S1 is the leader, but has stopped sending heartbeats to \(peer).",
        expected: "a heartbeat every 50 ms", actual: "none for \(ResultFormatter.describe(silence))"
      )
    }
  }
}

extension RandomHistory.Property {
  fileprivate static let firstHeartbeat: Self = Self(
    "A leader sends its first heartbeats as soon as it wins.", section: "§5.2",
    under: [.firstHeartbeat], in: "heartbeatIntervalElapsed", "becomeLeader")
  fileprivate static let keepsLeading: Self = Self(
    .keepsLeading, in: "heartbeatIntervalElapsed", "electionTimeoutElapsed")
}
