internal import Contracts
internal import Grading
internal import Raft
internal import RaftChecks
internal import RaftTesting
internal import Simulator

/// The events that depose S1 in the middle of its work, and the ending that shows any lasting harm.
extension NetworkHistory {
  /// Deposes S1 while it's replicating commands, and lets it wait before it leads again.
  func interruptReplication(using rng: inout SeededGenerator) async throws {
    try await submit(count: rng.pick(1, 1, 2, 3), using: &rng)
    await runUntilSent(log.lastIndex)
    if rng.oneIn(2) { try await submit(count: 1, using: &rng) }
    try await check()
    try await takeOver(using: &rng)
    try await check()
    guard !isLeader else { return }
    if rng.oneIn(4) {
      history.record("160 ms pass, and S1 starts an election that gets no replies")
      await runTimers(for: 160)
      await harness.invoke(handler: "becomeCandidate") { _ = $0.becomeCandidate() }
      otherLeader = nil
    }
    await wait(milliseconds: rng.pick(1, 20, 150, 550))
  }

  /// Runs the heartbeat timer until a request carries the entry at `index`, or for one interval.
  private func runUntilSent(_ index: LogIndex) async {
    let start: Duration = history.simulation.now
    let deadline: Duration = start + .milliseconds(55)
    var isSent: Bool {
      let latest: AppendEntries? = harness.network.sentRPCs.last?.message.base as? AppendEntries
      return latest?.lastIndex == index
    }
    while !isSent, history.simulation.now < deadline {
      await harness.run(for: .microseconds(500))
    }
    let elapsed: Duration = history.simulation.now - start
    if elapsed >= .milliseconds(1) { history.record("\(Int(elapsed / .milliseconds(1))) ms pass") }
  }

  /// Delivers a new leader's requests while S1's tasks are about to run.
  func interrupt(with requests: [AnyMessage], using rng: inout SeededGenerator) async {
    if isLeader, rng.oneIn(3) {
      let command: Command = clients.makeCommand(isAlone: false, using: &rng)
      history.record("it arrives right behind a call to propose \(command.quoted)")
      return await harness.deliver(requests) { _ = $0.propose(command) }
    }
    let interruption: Interruption = rng.pick(from: Interruption.allCases + [.behindReplies])
    history.record("it arrives \(interruption.rawValue)")
    await harness.interrupt(with: requests, interruption)
  }

  /// Verifies that S1 can serve a client, both in this term and after it has been reelected.
  func checkStillWorks() async throws {
    history.record("the requests in flight end")
    await harness.repairNetwork()
    try await checkServesClient()
    history.record("S1 steps down, and then its election timer fires")
    try history.expect(no: await harness.findLostAbility(), .keepsWorking)
    try await checkServesClient()
    await observe()
    try checkSentAsLeader()
  }

  private func checkServesClient() async throws {
    let command: Command = "put a last"
    history.record("a client submits \(command.quoted)")
    try history.expect(
      no: await harness.findUnservedClient(command),
      .keepsWorking.suspecting(["submit", "didStepDown"]))
    guard stage == .eagerSending else { return }
    try await checkEagerSending {
      history.record("a client proposes \(command.quoted)")
      await harness.propose(command)
    }
  }

  /// Verifies that a leader built each request. One that it has built may be sent at any time.
  func checkSentAsLeader() throws {
    try history.expect(
      no: harness.findRequestSentWithoutLeading(given: report, grace: nil),
      .sendsAsLeader.suspecting(["propose", "advanceCommitIndex", "heartbeatIntervalElapsed"]))
  }

  // MARK: - Eager sending

  /// Gives an idle leader two commands, and verifies that neither waits for a heartbeat.
  ///
  /// Only the peers that are ready count, because a leader may wait for a slow peer's reply before
  /// it sends that peer more.
  func checkEagerSending(giveCommand: () async throws -> Void) async throws {
    await wait(milliseconds: 60)
    await observe()
    let ready: [ServerID] = harness.peers.filter(isReady)
    let isIdle: Bool = report.commitIndex == log.lastIndex || log.lastTerm != report.currentTerm
    let hasQuorum: Bool = Quorum(of: harness.peers.count + 1).isReached(by: ready.count + 1)
    guard Situation.isReached("S1 is idle", if: isLeader && isIdle && hasQuorum) else { return }
    let start: Duration = history.simulation.now
    let first: LogIndex = log.lastIndex.next
    try await giveCommand()
    await harness.run(until: start + .milliseconds(1))
    try await giveCommand()
    history.record("20 ms pass")
    await harness.run(until: start + .milliseconds(4))
    for peer in ready {
      try expectSent(
        first, in: harness.appendEntries(to: peer, since: start), .sendsImmediately,
        "S1 had nothing else in flight, but didn't send \(peer) the new command promptly.")
    }
    await harness.run(until: start + .milliseconds(20))
    // When the first command is committed, the slower peers may not have acknowledged it yet.
    try expectSent(
      first.next, in: harness.sentAppendEntries.filter { $0.time >= start }, .sendsWhenCommitted,
      "A quorum acknowledged entry \(first), but S1 didn't send the next command promptly.")
  }

  /// Whether a peer is fast, has acknowledged the whole log, and has no request left to answer.
  private func isReady(_ peer: ServerID) -> Bool {
    let rpcs: [SentRPC<AnyMessage>] = harness.network.sentRPCs.filter { $0.peer == peer }
    guard links.value[peer] ?? .fast == .fast, !rpcs.contains(where: \.isInFlight),
      let last = rpcs.last, let replyTime = last.replyTime
    else { return false }
    return last.message.term == report.currentTerm && last.acknowledgedIndex == log.lastIndex
      && report.nextIndex[peer] == log.lastIndex.next
      && !rpcs.contains { $0.timeoutTime ?? .zero >= replyTime }
  }

  private func expectSent(
    _ index: LogIndex, in sent: [SentRPC<AppendEntries>], _ property: RandomHistory.Property,
    _ summary: String
  ) throws {
    try history.expect(
      sent.contains { $0.message.lastIndex >= index }, property, summary,
      expected: "a request with the entry at index \(index)",
      actual: sent.isEmpty ? "no request" : sent.abbreviated(as: \.message.fullDescription))
  }
}
