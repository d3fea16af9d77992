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

  private let history: RandomHistory
  /// Whether S2 starts out so far behind that it needs the snapshot.
  private let isBehind: Bool
  /// Whether the grader sends the requests, instead of `heartbeatIntervalElapsed`.
  private let isControl: Bool
  private let harness: ServerHarness<State>
  /// The outcome for the current round.
  private let outcome: SharedVariable<Outcome>
  private var roundStarts: [Duration] = []

  static func check(isBehind: Bool, count: Int) -> Check {
    .randomHistories(
      step: "9.7", "However rounds of heartbeats overlap, each reply counts for its own request.",
      call: Check.wholeServer, count: count, length: 10, properties: [.originalRequest]
    ) { history in
      do {
        var run = Self(history, isBehind: isBehind, isControl: false)
        try await run.performEvents()
      } catch let violation as RuleViolation {
        // If the same events fail without the learner's sending code, a reply handler is to blame.
        var control = Self(history, isBehind: isBehind, isControl: true)
        if (try? await control.performEvents()) != nil { throw violation }
      }
    }
  }

  private init(_ history: RandomHistory, isBehind: Bool, isControl: Bool) {
    let outcome = SharedVariable<Outcome>(.failure(10))
    let folder = SimulatedFolder(simulation: history.simulation)
    folder.syncLatency = 50...100
    self.history = history
    self.isBehind = isBehind
    self.isControl = isControl
    self.outcome = outcome
    harness = ServerHarness(history.simulation, servers: 3, folder: folder) { _, peer in
      switch peer == 2 ? outcome.value : .reply(2) {
      case .reply(let delay): .heartbeat(success: true, after: .milliseconds(delay))
      case .failure(let delay): .unreachable(after: .milliseconds(delay))
      }
    }
  }

  private mutating func performEvents() async throws {
    await harness.compactLog(through: 18, lastIndex: 20)
    try await elect()
    for var rng in history.events {
      if rng.oneIn(8) {
        let term: Term = await harness.server.report.currentTerm.next
        record("S1 steps down in term \(term)")
        await harness.deliver(RequestVote(term: term, candidateID: 3))
        try await elect()
      }
      if !rng.oneIn(4) {
        record("S1 takes a snapshot, and appends a command")
        await harness.takeSnapshot()
        await harness.invoke(handler: "propose") { _ = $0.propose("put k1 new") }
        try await harness.server.persist()
      }
      await startRound(
        rng.pick(.reply(70), .reply(130), .reply(130), .reply(300), .failure(10), .failure(500)))
      try await checkMatchIndex(for: 50)
    }
    try await checkMatchIndex(for: 300)
  }

  private func elect() async throws {
    await harness.makeLeader()
    try await harness.server.persist()
    if isBehind { await harness.rejectEntries() }
    let term: Term = await harness.server.report.currentTerm
    record("S1 wins term \(term)" + (isBehind ? ", and learns that S2 needs its snapshot" : ""))
  }

  private mutating func startRound(_ next: Outcome) async {
    roundStarts.append(harness.simulation.now)
    outcome.value = next
    let ending: String =
      switch next {
      case .reply(let delay): "S2 replies after \(delay) ms"
      case .failure(let delay): "the request to S2 fails after \(delay) ms"
      }
    record("round \(roundStarts.count) begins, and \(ending)")
    guard isControl else { return harness.fireHeartbeatTimer() }
    for peer in harness.peers {
      if let request = await harness.server.makeInstallSnapshot(for: peer) {
        send(request, to: peer)
      } else {
        send(await harness.server.makeAppendEntries(for: peer), to: peer)
      }
    }
  }

  private func send<R: RaftRequest>(_ request: R, to peer: ServerID) {
    harness.simulation.spawn { [harness] in
      guard let reply = try? await harness.network.send(request, to: peer) else { return }
      await harness.server.deliver(AnyMessage(reply), from: peer, to: AnyMessage(request))
    }
  }

  private func checkMatchIndex(for milliseconds: Int) async throws {
    for _ in 1...milliseconds / 25 {
      await harness.wait(for: .milliseconds(25))
      let report: ServerReport = await harness.server.report
      let requests: [RoundRequest] = harness.network.sentRPCs.filter { $0.peer == 2 }.map { rpc in
        RoundRequest(
          rpc.message, round: roundStarts.count { $0 <= rpc.time },
          isAcknowledged: rpc.acknowledgedIndex != nil)
      }
      try history.expectOriginalRequests(
        requests, to: 2, matchIndex: report.matchIndex[2] ?? 0, term: report.currentTerm)
    }
  }

  private func record(_ event: String) {
    if !isControl { history.record(event) }
  }
}
