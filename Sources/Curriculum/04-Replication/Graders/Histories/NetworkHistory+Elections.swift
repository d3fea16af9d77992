internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// The events in which the leader changes.
extension NetworkHistory {
  func elect() async {
    checkedCommitIndex = report.commitIndex
    commandsBeforeElection = clients.commandCount
    await harness.makeLeader()
    await observe()
    history.record("S1 wins term \(report.currentTerm)")
    (electionTime, otherLeader) = (history.simulation.now, nil)
  }

  /// Elects a peer that has every entry that's on a quorum. It then appends an entry of its own.
  ///
  /// - Parameter isUndone: Whether S1 wins the next term at once, before any of its tasks run.
  func takeOver(isUndone: Bool = false, using rng: inout SeededGenerator) async throws {
    let candidates = harness.peers.filter { storedIndex(on: $0) >= storedIndex }
    guard let leader = candidates.randomElement(using: &rng) else { return }
    let (term, keptIndex) = (report.currentTerm.next, storedIndex(on: leader))
    var leaderLog = log
    leaderLog.truncate(after: keptIndex)
    let vote = RequestVote(
      term: term, candidateID: leader, lastLogIndex: keptIndex, lastLogTerm: leaderLog.lastTerm)
    leaderLog.append(
      LogEntry(term: term, command: KeyValue.Operation.put(key: "a", value: "t\(term)").command)
    )
    history.record("\(leader) wins term \(term), and appends an entry at index \(keptIndex.next)")
    for peer in harness.peers { _ = followers.reply(AnyMessage(vote), peer) }
    if !isUndone, rng.oneIn(2) {
      let isAsked = rng.oneIn(2)
      history.record(isAsked ? "S1 receives \(vote.shortDescription)" : "60 ms pass")
      if !isAsked {
        await runTimers(for: 60)
      } else if kind == .interrupted {
        await interrupt(with: [AnyMessage(vote)], using: &rng)
      } else {
        await harness.deliver(vote)
      }
      await observe()
      if report.currentTerm == term { otherLeader = nil }
      try await check()
    }
    func request(after index: LogIndex, leaderCommit: LogIndex = 0) -> AppendEntries {
      AppendEntries(
        term: term, leaderID: leader, prevLogIndex: index,
        prevLogTerm: leaderLog.term(at: index) ?? 0,
        entries: leaderLog.suffix(from: index.next), leaderCommit: leaderCommit)
    }
    let reached = harness.peers.filter { $0 == leader || !rng.oneIn(4) }
    for peer in reached {
      _ = followers.reply(AnyMessage(request(after: min(keptIndex, storedIndex(on: peer)))), peer)
    }
    let isCommitted = 2 * reached.count > harness.peers.count + 1 && !rng.oneIn(3)
    if isCommitted { otherCommitIndex = keptIndex.next }
    history.record("S1 receives that entry" + (isCommitted ? ", which is committed" : ""))
    harness.remember(leaderLog.suffix(from: keptIndex.next), after: keptIndex)
    // Back-to-back requests advance commitIndex twice before any other task can run.
    let leaderCommits =
      kind != .calm && rng.oneIn(2)
      ? [min(storedIndex, otherCommitIndex), otherCommitIndex] : [otherCommitIndex]
    if leaderCommits.count > 1 {
      history.record(
        "it arrives twice, with leaderCommit \(leaderCommits[0]) and \(leaderCommits[1])")
    }
    let requests = leaderCommits.map { request(after: keptIndex, leaderCommit: $0) }
    if isUndone { return await reelect(behind: requests) }
    if kind == .interrupted {
      await interrupt(with: requests.map(AnyMessage.init), using: &rng)
    } else {
      await harness.server.withIsolation { server in
        for request in requests { _ = server.receive(request) }
      }
    }
    otherLeader = leader
  }

  /// Has S1 lose its term and win another while clients wait, and gives it a new client at once.
  ///
  /// A task that polls can't see S1 step down. All that shows is the new term.
  func loseAndRegainLeadership(using rng: inout SeededGenerator) async throws {
    let isolated: [ServerID] = rng.oneIn(4) ? [] : harness.peers
    for peer in isolated { setLink(to: peer, .down) }
    try await submit(count: rng.pick(1, 2, 3), using: &rng)
    try await check()
    try await takeOver(isUndone: true, using: &rng)
    try await submit(count: 1, using: &rng)
    for peer in isolated { setLink(to: peer, .fast) }
  }

  /// Delivers another leader's requests and makes S1 the leader again, in one hop onto the actor.
  private func reelect(behind requests: [AppendEntries]) async {
    commandsBeforeElection = clients.commandCount
    let newReport: ServerReport = await harness.makeLeader(behind: requests.map(AnyMessage.init))
    note(newReport)
    checkedCommitIndex = min(report.commitIndex, max(checkedCommitIndex, otherCommitIndex))
    history.record("before any of its waiting tasks can run, S1 wins term \(report.currentTerm)")
    (electionTime, otherLeader) = (history.simulation.now, nil)
  }
}
