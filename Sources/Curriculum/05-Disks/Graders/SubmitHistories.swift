internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 5.8: clients that arrive in every role, repeat a command, and give up, while the disk may
/// fail.
extension DisksChecks {
  static var submitHistories: [Check] {
    [submitHistories(count: 40, length: 14), submitHistories(count: 4, length: 3, reelects: true)]
  }

  private static func submitHistories(count: Int, length: Int, reelects: Bool = false) -> Check {
    .randomHistories(
      step: "5.8", "Every client gets the right outcome, whatever the server's role or disk does.",
      call: "submit(command)", count: count, length: length
    ) { history in
      var run = SubmitHistory<State>(history, reelects: reelects)
      try await run.performEvents()
    }
  }
}

/// One random history of clients. So few peers reply that every quorum needs S1's own disk.
private struct SubmitHistory<State: DisksContract> {
  private enum Event { case submit, cancel, wait, win, campaign, vote, follow, reelection }

  private struct Client {
    let number: Int
    let outcome: SharedVariable<Contracts.Outcome?>
    let task: Task<Void, Never>
  }

  private let history: RandomHistory
  private let harness: DiskHarness<State>
  private let reelects: Bool
  private let isIsolated: SharedVariable<Bool> = SharedVariable(false)
  /// The clients that S1 has accepted in its current term, apart from any that have given up.
  private var clients: [Client] = []
  private var clientCount: Int = 0

  /// - Parameter reelects: Whether every event deposes S1 and reelects it.
  init(_ history: RandomHistory, reelects: Bool) {
    var setup = history.setup
    let servers = setup.int(in: (reelects ? 2 : 1)...3)
    self.history = history
    self.reelects = reelects
    harness = DiskHarness(history.simulation, servers: servers) { [isIsolated] _, peer in
      peer == 2 && !isIsolated.value ? .heartbeat(success: true) : .unreachable()
    }
    harness.folder.onSync = {}
    harness.folder.onFault = { _ in history.record("the disk reports an error") }
    if !reelects, setup.oneIn(2) { harness.folder.faults[setup.int(in: 3...6)] = .ioError }
    history.recordSetup(
      "cluster", ["S1 alone", "S1 and S2", "S1, S2, and S3, which is down"][servers - 1])
  }

  mutating func performEvents() async throws {
    var events: [Event] = [.submit, .submit, .submit, .submit, .cancel, .wait, .win, .win]
    if !harness.base.peers.isEmpty { events += [.campaign, .vote, .follow] }
    if reelects { events = [.reelection] }
    // The host stops a server whose disk has failed, so no more events reach it.
    for var rng in history.events where !harness.folder.hasFailed {
      try await perform(rng.pick(from: events), using: &rng)
      try await expectDurableCommits()
    }
    try await expectResponses()
  }

  private func expectResponses() async throws {
    // This is long enough for a leader that sends one entry with each heartbeat.
    for _ in 1...100 where !harness.folder.hasFailed && clients.contains(where: isWaiting) {
      await harness.base.run(for: .milliseconds(20))
    }
    await harness.base.wait(for: .milliseconds(10))
    try await expectDurableCommits()
    for client in clients where !harness.folder.hasFailed {
      try expect(.applied(.done), for: client, .answersClients, "S1 is the leader")
    }
  }

  private func isWaiting(_ client: Client) -> Bool { client.outcome.value == nil }

  private mutating func perform(_ event: Event, using rng: inout SeededGenerator) async throws {
    let report = await harness.server.report
    let term = report.currentTerm.next
    switch event {
    case .submit: try await submit(to: report)
    case .cancel where !clients.isEmpty:
      let client = clients.remove(at: rng.nextIndex(below: clients.count))
      history.record("client \(client.number)'s task is canceled")
      client.task.cancel()
    case .win where report.role != .leader:
      history.record("S1 wins an election in term \(term)")
      await harness.base.makeLeader()
      try? await harness.server.persist()
    case .campaign where report.role != .leader:
      history.record("S1 starts an election in term \(term)")
      _ = await harness.server.becomeCandidate()
    case .vote:
      history.record("S1 votes for S2 in term \(term)")
      await harness.deliver(
        RequestVote(
          term: term, candidateID: 2, lastLogIndex: report.log.lastIndex,
          lastLogTerm: report.log.lastTerm))
      clients = []
    case .follow:
      history.record("S1 hears from S2, the leader of term \(term)")
      await harness.deliver(AppendEntries(term: term, leaderID: 2))
      clients = []
    case .reelection: try await loseAndRegainLeadership(using: &rng)
    default: await harness.base.run(for: .milliseconds(rng.pick(1, 3, 10)))
    }
  }

  /// Overwrites the entries of waiting clients and reelects S1, in one hop onto the actor.
  ///
  /// A task that polls can't see S1 step down. All that shows is the new term.
  private mutating func loseAndRegainLeadership(using rng: inout SeededGenerator) async throws {
    if await harness.server.report.role != .leader { try await perform(.win, using: &rng) }
    let before: ServerReport = await harness.server.report
    history.record("S1 is isolated")
    isIsolated.value = true
    clients = []
    for _ in 1...rng.int(in: 1...2) { try await submit(to: before) }
    await harness.base.run(for: .milliseconds(rng.pick(0, 10, 60)))
    let lost: [Client] = clients
    let term: Term = before.currentTerm.next
    history.record("S2 overwrites those entries in term \(term)")
    history.record("before any of its waiting tasks can run, S1 wins term \(term.next)")
    let request = AppendEntries(
      term: term, leaderID: 2, prevLogIndex: before.log.lastIndex, prevLogTerm: before.log.lastTerm,
      entries: [LogEntry(term: term, command: "put x 2")])
    let after: ServerReport = await harness.base.makeLeader(behind: [AnyMessage(request)])
    clients = []
    try await submit(to: after)
    try? await harness.server.persist()
    isIsolated.value = false
    try await expectResponses()
    for client in lost {
      try expect(.unknown, for: client, .survivesReelection, "Its entry was overwritten")
    }
  }

  private mutating func submit(to report: ServerReport) async throws {
    clientCount += 1
    history.record("client \(clientCount) submits “put x 1”")
    let outcome = SharedVariable<Contracts.Outcome?>(nil)
    let task = Task { [server = harness.server] in
      outcome.value = await server.submit(KeyValue.Operation.put(key: "x", value: "1").command)
    }
    let client = Client(number: clientCount, outcome: outcome, task: task)
    await harness.base.wait(for: .nanoseconds(1))
    if report.role == .leader { return clients.append(client) }
    // A server may finish its writes before it responds.
    if isWaiting(client) { await harness.base.wait(for: .seconds(1)) }
    if harness.folder.hasFailed { return }
    try expect(
      .refused(leader: report.leader), for: client, .redirects, "S1 is a \(report.role.rawValue)")
  }

  private func expect(
    _ outcome: Contracts.Outcome, for client: Client, _ property: RandomHistory.Property,
    _ circumstance: String
  ) throws {
    try history.expect(
      client.outcome.value == outcome, property,
      "\(circumstance), and client \(client.number) didn't get the right outcome.",
      expected: outcome.shortDescription,
      actual: client.outcome.value?.shortDescription ?? "no response")
  }

  private func expectDurableCommits() async throws {
    let commitIndex = await harness.server.report.commitIndex
    if commitIndex == 0 { return }
    let reading = await harness.durableState()
    try history.expect(
      commitIndex <= reading.state?.log.lastIndex ?? 0, .countsDurableEntries,
      "S1 committed entry \(commitIndex), which isn't durable on a quorum.",
      expected: "entry \(commitIndex) on disk", actual: reading.diskDescription)
  }
}

extension RandomHistory.Property {
  fileprivate static let redirects: Self = Self(
    "Any server but the leader rejects a command, and names the leader if it knows one.",
    section: "§8", under: [.leaderOnly], in: "submit")
  fileprivate static let survivesReelection: Self = Self(
    "That holds even if it's the leader again by the time the client's task runs.", section: "§8",
    under: [.leaderOnly], in: "submit")
  fileprivate static let answersClients: Self = Self(
    .commitsOwnWrite, in: "submit", "persist")
  fileprivate static let countsDurableEntries: Self = Self(
    .ownDisk, in: "persist",
    "advanceCommitIndex")
}
