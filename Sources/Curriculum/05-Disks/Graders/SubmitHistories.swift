internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 5.8: clients that arrive in every role, repeat a command, and give up, while the disk may
/// fail.
extension DisksChecks {
  static var submitHistories: Check {
    .randomHistories(
      step: "5.8", "Every client gets the right outcome, whatever the server's role or disk does.",
      call: "submit(command)", count: 40, length: 14
    ) { history in
      var run = SubmitHistory<State>(history)
      try await run.performEvents()
    }
  }
}

/// One random history of clients. So few peers reply that every quorum needs S1's own disk.
private struct SubmitHistory<State: DisksContract> {
  private enum Event { case submit, cancel, wait, win, campaign, vote, follow }

  private struct Client {
    let number: Int
    let outcome: SharedVariable<Contracts.Outcome?>
    let task: Task<Void, Never>
  }

  private let history: RandomHistory
  private let harness: DiskHarness<State>
  /// The clients that S1 has accepted in its current term, apart from any that have given up.
  private var clients: [Client] = []
  private var clientCount: Int = 0

  init(_ history: RandomHistory) {
    var setup = history.setup
    let servers = setup.int(in: 1...3)
    self.history = history
    harness = DiskHarness(history.simulation, servers: servers) { _, peer in
      peer == 2 ? .heartbeat(success: true) : .unreachable()
    }
    harness.folder.onSync = {}
    harness.folder.onFault = { _ in history.record("the disk reports an error") }
    if setup.oneIn(2) { harness.folder.faults[setup.int(in: 3...6)] = .ioError }
    history.recordSetup(
      "cluster", ["S1 alone", "S1 and S2", "S1, S2, and S3, which is down"][servers - 1])
  }

  mutating func performEvents() async throws {
    var events: [Event] = [.submit, .submit, .submit, .submit, .cancel, .wait, .win, .win]
    if !harness.base.peers.isEmpty { events += [.campaign, .vote, .follow] }
    // The host stops a server whose disk has failed, so no more events reach it.
    for var rng in history.events where !harness.folder.hasFailed {
      try await perform(rng.pick(from: events), using: &rng)
      try await expectDurableCommits()
    }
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
    default: await harness.base.run(for: .milliseconds(rng.pick(1, 3, 10)))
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
  fileprivate static let answersClients: Self = Self(
    .commitsOwnWrite, in: "submit", "persist")
  fileprivate static let countsDurableEntries: Self = Self(
    .ownDisk, in: "persist",
    "advanceCommitIndex")
}
