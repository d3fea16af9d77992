internal import Contracts
internal import Grading
internal import Raft
internal import RaftChecks
internal import RaftTesting
internal import Simulator

/// Step 9.7: S2's replies outlast the heartbeat interval, while S1's log, snapshot and term change.
struct OverlappingRoundHistory<State: SnapshotsContract> {
  /// What happens to a request to S2, and after how many milliseconds.
  private enum Outcome: Sendable {
    case reply(Int)
    case failure(Int)
  }

  /// What S2 does with S1's requests.
  private struct Peer: Sendable {
    /// The outcome for the current round.
    var outcome: Outcome = .failure(10)
    /// The term of the last election that S2 started, which S1 learns only from a reply.
    var term: Term = 0
    /// Whether S2 rejects entries, because it's still waiting for a snapshot.
    var needsSnapshot: Bool = false

    mutating func reply(to message: AnyMessage) -> ScriptedPeers.Reply {
      switch outcome {
      case .failure(let delay): return .unreachable(after: .milliseconds(delay))
      case .reply(let delay) where message.term < term:
        return .heartbeat(success: false, term: term, after: .milliseconds(delay))
      case .reply(let delay):
        if message.base is InstallSnapshot { needsSnapshot = false }
        return .heartbeat(success: !needsSnapshot, after: .milliseconds(delay))
      }
    }
  }

  private let history: RandomHistory
  /// Whether S2 starts each term so far behind that it needs the snapshot.
  private let isBehind: Bool
  private let harness: ServerHarness<State>
  private let s2: SharedVariable<Peer>
  private var roundStarts: [Duration] = []

  static func check(isBehind: Bool, count: Int) -> Check {
    .randomHistories(
      step: "9.7",
      "The rules so far hold however rounds overlap with each other and with new terms.",
      call: Check.wholeServer, count: count, length: 10,
      properties: [.originalRequest, .sendsAsLeader, .keepsWorking]
    ) { history in
      var run = Self(history, isBehind: isBehind)
      try await run.performEvents()
      try await run.checkStillWorks()
    }
  }

  private init(_ history: RandomHistory, isBehind: Bool) {
    let s2 = SharedVariable(Peer())
    let folder = SimulatedFolder(simulation: history.simulation)
    folder.syncLatency = 50...100
    self.history = history
    self.isBehind = isBehind
    self.s2 = s2
    harness = ServerHarness(history.simulation, servers: 3, folder: folder) { message, peer in
      peer == 2 ? s2.value.reply(to: message) : .heartbeat(success: true, after: .milliseconds(2))
    }
  }

  // MARK: - Events

  private mutating func performEvents() async throws {
    await harness.compactLog(through: 18, lastIndex: 20)
    for var rng in history.events {
      if await isLeader, rng.oneIn(5) { await depose(using: &rng) }
      if await !isLeader {
        if !roundStarts.isEmpty { try await stayDeposed(using: &rng) }
        try await elect(knowingOfGap: !rng.oneIn(3))
      }
      if !s2.value.needsSnapshot, !rng.oneIn(4) {
        history.record("S1 takes a snapshot, and appends a command")
        await harness.takeSnapshot()
        await harness.invoke(handler: "propose") { _ = $0.propose("put k1 new") }
        try await harness.server.persist()
      }
      if rng.oneIn(10) {
        s2.value.term = await harness.server.report.currentTerm.next
        history.record("S2 starts term \(s2.value.term), which S1 can learn only from a reply")
      }
      let outcome: Outcome = rng.pick(
        .reply(70), .reply(130), .reply(130), .reply(300), .failure(10), .failure(500))
      if rng.oneIn(2) { await waitForNextReply() }
      startRound(outcome)
      try await check(for: 50)
    }
    try await check(for: 300)
  }

  private var isLeader: Bool {
    get async { await harness.server.report.role == .leader }
  }

  /// Makes the next round race with a reply, which can change what S2 needs while the round starts.
  private func waitForNextReply() async {
    let time: Duration = await harness.simulation.nextActivityTime()
    guard time < harness.simulation.now + .milliseconds(100) else { return }
    history.record("the next round begins just as an earlier request ends")
    await harness.wait(until: time)
  }

  private func depose(using rng: inout SeededGenerator) async {
    let request = RequestVote(term: await harness.server.report.currentTerm.next, candidateID: 3)
    let interruption: Interruption = rng.pick(from: Interruption.allCases)
    history.record("S1 learns of term \(request.term), \(interruption.rawValue)")
    await harness.interrupt(with: [AnyMessage(request)], interruption)
  }

  /// Lets some of the replies and timeouts from S1's last term arrive before it leads again.
  private func stayDeposed(using rng: inout SeededGenerator) async throws {
    if rng.oneIn(4) {
      history.record("160 ms pass, and S1 starts an election that gets no replies")
      await harness.wait(for: .milliseconds(160))
      await harness.invoke(handler: "becomeCandidate") { _ = $0.becomeCandidate() }
    }
    let milliseconds: Int = rng.pick(1, 1, 150, 550)
    history.record("\(milliseconds) ms pass")
    await harness.wait(for: .milliseconds(milliseconds))
    try history.expect(no: await harness.findRequestSentWithoutLeading(), .sendsAsLeader)
  }

  /// - Parameter knowingOfGap: Whether S1 has finished backtracking, or needs one more rejection.
  private func elect(knowingOfGap: Bool) async throws {
    await harness.makeLeader()
    try await harness.server.persist()
    let report: ServerReport = await harness.server.report
    guard isBehind else { return history.record("S1 wins term \(report.currentTerm)") }
    await harness.rejectEntries(downTo: knowingOfGap ? 1 : report.log.baseIndex.next)
    s2.value.needsSnapshot = !knowingOfGap
    history.record(
      "S1 wins term \(report.currentTerm), and \(knowingOfGap ? "learns" : "is about to learn") "
        + "that S2 needs its snapshot")
  }

  private mutating func startRound(_ next: Outcome) {
    roundStarts.append(harness.simulation.now)
    s2.value.outcome = next
    let ending: String =
      switch next {
      case .reply(let delay): "S2 replies after \(delay) ms"
      case .failure(let delay): "the request to S2 fails after \(delay) ms"
      }
    history.record("round \(roundStarts.count) begins, and \(ending)")
    harness.fireHeartbeatTimer()
  }

  // MARK: - Properties

  private func check(for milliseconds: Int) async throws {
    for _ in 1...milliseconds / 25 {
      await harness.wait(for: .milliseconds(25))
      let report: ServerReport = await harness.server.report
      try history.expect(no: harness.findRequestSentWithoutLeading(given: report), .sendsAsLeader)
      guard report.role == .leader else { continue }
      let requests: [RoundRequest] = harness.network.sentRPCs.filter { $0.peer == 2 }.map { rpc in
        RoundRequest(
          rpc.message, round: roundStarts.count { $0 <= rpc.time },
          isAcknowledged: rpc.acknowledgedIndex != nil)
      }
      try history.expectOriginalRequests(
        requests, to: 2, matchIndex: report.matchIndex[2] ?? 0, term: report.currentTerm)
    }
  }

  /// Verifies that S1 can still send its snapshot, in this term and the next, and serve a client.
  private func checkStillWorks() async throws {
    history.record("from now on, every peer replies")
    await harness.repairNetwork()
    if await isLeader {
      try await checkSendsSnapshot()
      let term: Term = await harness.server.report.currentTerm.next
      history.record("S1 steps down in term \(term)")
      await harness.deliver(RequestVote(term: term, candidateID: 3))
    }
    try await elect(knowingOfGap: true)
    try await checkSendsSnapshot()
    history.record("S1 steps down, and then its election timer fires")
    try history.expect(no: await harness.findLostAbility(), .keepsWorking)
    try history.expect(no: await harness.findUnservedClient("put k1 last"), .keepsWorking)
    try history.expect(no: await harness.findRequestSentWithoutLeading(), .sendsAsLeader)
  }

  /// Verifies that S1 sends S2 a snapshot, if it needs one.
  private func checkSendsSnapshot() async throws {
    let start: Int = harness.network.sentRPCs.count
    for _ in 1...40 {
      let report: ServerReport = await harness.server.report
      let isSent: Bool = harness.network.sentRPCs[start...].contains {
        $0.peer == 2 && $0.message.base is InstallSnapshot
      }
      guard !isSent, let next = report.nextIndex[2], next <= report.log.baseIndex else { return }
      await harness.run(for: .milliseconds(50), pollInterval: .milliseconds(5))
    }
    try history.expect(
      false, .keepsWorking, "S2 needs entries that S1 has compacted, but S1 sent it no snapshot.",
      expected: "InstallSnapshot", actual: "none for 2 s")
  }
}
