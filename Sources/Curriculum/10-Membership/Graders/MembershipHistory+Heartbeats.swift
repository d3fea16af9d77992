internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// The events in which the leader sends heartbeats, and its peers reply or stay silent.
extension MembershipHistory {
  /// Returns how long each of a random subset of the peers takes to reply, in milliseconds.
  func randomDelays(_ choices: Int..., using rng: inout SeededGenerator) -> [ServerID: Int] {
    let count = rng.pick(peers.count, rng.int(in: 0...peers.count), rng.int(in: 0...peers.count))
    let servers = peers.shuffled(using: &rng).prefix(count)
    return Dictionary(uniqueKeysWithValues: servers.map { ($0, rng.pick(from: choices)) })
  }

  /// Starts a round of heartbeats, which only the peers in `delays` answer.
  private func startRound(_ delays: [ServerID: Int], mayReject: Bool = false) async {
    script.value = { [stored = leadership.stored] message, peer in
      guard let delay = delays[peer] else { return .unreachable(after: .milliseconds(10)) }
      let start = (message.base as? AppendEntries)?.prevLogIndex.number ?? 0
      return .heartbeat(
        success: !mayReject || start <= stored[peer] ?? 0, after: .milliseconds(delay))
    }
    harness.fireHeartbeatTimer()
    await harness.wait(for: .milliseconds(1))
  }

  /// Waits for the replies to S1's requests after the first `count`, and updates the model.
  private func finishRounds(after count: Int) async throws {
    await harness.wait(for: .milliseconds(30))
    for rpc in harness.network.sentRPCs.dropFirst(count) {
      if let index = rpc.acknowledgedIndex { noteAcknowledgment(of: index.number, from: rpc.peer) }
    }
    try await saveOwnEntries()
    try await observe(mayStepDown: true)
  }

  /// Persists S1's whole log. A `persist` call can commit a joint entry, after which S1 may append
  /// another.
  func saveOwnEntries() async throws {
    repeat {
      durableCount = await server.report.log.lastIndex.number
      try await server.persist()
    } while await durableCount < server.report.log.lastIndex.number
  }

  func sendHeartbeats(using rng: inout SeededGenerator) async throws {
    try await sendHeartbeats(randomDelays(3, using: &rng), mayReject: rng.oneIn(3))
  }

  private func sendHeartbeats(_ delays: [ServerID: Int], mayReject: Bool) async throws {
    history.record(
      "S1 calls `persist` and sends heartbeats; replies come from \(Set(delays.keys).listed)"
        + (mayReject && !delays.isEmpty ? " (a rejection, if the peer is behind)" : ""))
    try await save()
    let (old, wasMember, count) = (latest, isMember, harness.network.sentRPCs.count)
    let mustLeaveJoint = old.isJoint && old.index <= commitIndex && hasCommittedOwnEntry
    var property: RandomHistory.Property = .jointEnds
    if old.isJoint, terms[old.index - 1] < report.currentTerm { property = .jointInherited }
    let isBusy = commitIndex < terms.count
    if isBusy { property = .jointUnderLoad }
    await startRound(delays, mayReject: mayReject)
    try await finishRounds(after: count)
    try history.expect(
      !mustLeaveJoint || latest != old || isBasic && isBusy, property,
      "S1 didn't complete the change, although the joint entry was committed.", facts,
      expected: "appended “\(Configuration(old: old.new).command)”", actual: "no new configuration")
    let skipped = latest.voters.subtracting(harness.recipients.dropFirst(count) + [1])
    try history.expect(
      .handsOver, "S1's round of heartbeats had the wrong outcome.", facts,
      equal: ComparedValue("role", expected: wasMember ? .leader : .follower, actual: report.role),
      ComparedValue("servers skipped", expected: [], actual: skipped) { $0.listed })
  }

  /// Lets the same peers reply for a few election timeouts. A leader may tolerate one bad period.
  func checkQuorum(using rng: inout SeededGenerator) async throws {
    let (delays, old, before) = (randomDelays(3, using: &rng), latest, report)
    let hasQuorum = old.isQuorum([1] + delays.keys)
    for _ in 1...(hasQuorum ? 2 : 4) where isLeader {
      try await sendHeartbeats(delays, mayReject: true)
      if hasLulls { try await pause(250) }
      guard isLeader, isMember, latest == old else { return }
      history.record("S1's election timer fires")
      harness.fireElectionTimer()
      await harness.wait(for: .milliseconds(1))
      report = await server.report
    }
    let summary = "S1's state is wrong after it heard from \(hasQuorum ? "a" : "no") quorum."
    try history.expect(
      hasQuorum ? .leadsOn : old.isJoint ? .jointCheckQuorum : .stepsDown, summary, facts,
      equal: ComparedValue("role", expected: hasQuorum ? .leader : .follower, actual: report.role))
    try history.expect(
      .keepsVote, summary, facts,
      equal: ComparedValue("currentTerm", expected: before.currentTerm, actual: report.currentTerm),
      ComparedValue("votedFor", expected: 1, server: report.votedFor))
    try expectRunningTimer()
  }

  func expectRunningTimer() throws {
    try history.expect(
      harness.timers.election.isRunning, .timerRuns, "S1 didn't restart its election timer.", facts,
      expected: "timer running", actual: "timer stopped")
  }

  func read(using rng: inout SeededGenerator) async throws {
    try expect(.noEntry, "usesReadIndex()", returned: State.usesReadIndex(), expected: true)
    try await save()
    let (count, isAlone) = (harness.network.sentRPCs.count, latest.isQuorum([1]))
    var property = RandomHistory.Property.readAnswered
    if !latest.isJoint, rng.oneIn(2) {
      history.record("S1 sends heartbeats, which every peer answers after 15 ms")
      await startRound(Dictionary(uniqueKeysWithValues: peers.map { ($0, 15) }))
      property = .lateReply
    }
    let (delays, outcome) = (randomDelays(3, 25, using: &rng), TaskResults<Contracts.Outcome>())
    let replies = delays.sorted { $0.key < $1.key }.map { "\($0) after \($1) ms" }
    history.record(
      "a client reads, and S1 sends heartbeats; replies: "
        + (replies.isEmpty ? "none" : replies.joined(separator: ", ")))
    reads.removeAll { $0[1] != nil }
    reads.append(outcome)
    harness.simulation.spawn { [server] in outcome[1] = await server.serve("get x") }
    await harness.wait(for: .microseconds(1))
    await startRound(delays)
    let atStart = latest
    if canStartChange, let id = peers.filter(latest.old.contains).randomElement(using: &rng),
      rng.oneIn(3)
    {
      try await proposeChange(Configuration(old: latest.old.subtracting([id])))
    }
    let (meanwhile, voters) = (latest, [1] + delays.keys)
    try await finishRounds(after: count)
    // Reads may take turns, and then each of the earlier ones needs a round of its own.
    for _ in reads.dropLast() where outcome[1] == nil && isLeader && latest.isQuorum(voters) {
      try await sendHeartbeats(delays, mayReject: false)
    }
    guard isLeader else { return }
    if latest.isQuorum([1]) { try await sendHeartbeats([:], mayReject: false) }
    let isAnswered = if case .applied = outcome[1] { true } else { false }
    if isAnswered, isAlone || meanwhile.isQuorum(voters) { return }
    if isAnswered { property = .readVoters }
    // An old reply matters only if the quorum needs replies from both before and after it.
    let groups = [3, 25].map { delay in [1] + delays.filter { $0.value == delay }.keys }
    if !isAnswered, groups.contains(where: { latest.isQuorum($0) }) { property = .readAnswered }
    if isAnswered, !atStart.old.subtracting(meanwhile.old).isDisjoint(with: voters) {
      property = .formerVoters
    }
    try history.expect(
      isAnswered == latest.isQuorum(voters), property,
      "S1 \(isAnswered ? "answered" : "didn't answer") the read.", facts,
      expected: isAnswered ? "the read waits for a quorum" : "the read is answered",
      actual: outcome[1]?.shortDescription ?? "still waiting")
  }
}
