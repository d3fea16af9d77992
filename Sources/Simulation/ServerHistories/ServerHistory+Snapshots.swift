internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// The events in which S1 takes, receives or sends a snapshot.
extension ServerHistory {
  func takeSnapshot() async throws {
    let (applied, oldLog) = (report.lastApplied, log)
    let property: RandomHistory.Property = report.log.baseIndex > 0 ? .compactsAgain : .appliedState
    history.record("S1 takes a snapshot, with lastApplied \(applied)")
    await (server as? any SnapshotsContract)?.takeSnapshot()
    let snapshot = await server.report.persistent.snapshot
    try history.expect(
      property, "The snapshot doesn't end at the last applied entry.",
      equal: ComparedValue(
        "lastIncludedIndex", expected: applied, actual: snapshot?.lastIncludedIndex ?? 0))
    suspect = property
    if let snapshot { try checkSnapshot(snapshot) }
    if report.log.baseIndex == 0 { suspect = .keepsUnapplied }
    try await observe()
    try expectLog(oldLog, suspect ?? property, "Taking a snapshot changed the entries after it.")
  }

  /// Fills S1's empty log with as many entries as it keeps, so that its snapshots compact the log.
  func sendKeptEntries() async throws {
    guard let type = State.self as? any SnapshotsContract.Type else { return }
    let count: Int = await KeptEntries.count(for: type, in: history.simulation)
    guard count > 0 else { return }
    keepsEntries = true
    let request: AppendEntries = KeptEntries.request(adding: count)
    cluster.log = request.entries
    cluster.commit(count)
    try await deliver(AnyMessage(request), isLate: false)
  }

  func overlapProperty(of request: AppendEntries) -> RandomHistory.Property {
    if request.lastIndex <= report.log.baseIndex { return .oldRequest }
    return request.lastIndex < report.log.lastIndex ? .delayedRequest : .overlap
  }

  func installProperty(of snapshot: Snapshot) -> RandomHistory.Property {
    if snapshot.lastIncludedIndex.number <= commitIndex { return .oldSnapshot }
    return snapshot.data == report.persistent.snapshot?.data ? .sameStore : .installedState
  }

  /// Sends S1 a snapshot of any committed prefix. Returns false if nothing is committed.
  func sendSnapshot(using rng: inout SeededGenerator) async throws -> Bool {
    if report.role == .candidate, cluster.term < report.currentTerm,
      report.currentTerm == cluster.highestTerm
    {
      // Another candidate wins the election that S1 is in.
      cluster.elect(2, in: report.currentTerm, with: cluster.log)
      cluster.log.append(LogEntry(term: cluster.term, command: "no-op"))
    } else if rng.oneIn(4) {
      try await diverge(using: &rng)
    } else if rng.oneIn(2) {
      cluster.electOtherLeader(using: &rng)
    }
    advanceLeader(using: &rng)
    cluster.commit(cluster.log.count)
    guard cluster.leaderCommit > 0 else { return false }
    let last = cluster.leaderCommit
    let index = rng.pick(last, rng.int(in: 1...last), min(last, max(1, log.count - 1)))
    let store = cluster.log.store(at: index, as: State.Store.self) as? any SnapshottableStateMachine
    let snapshot = Snapshot(
      lastIncludedIndex: LogIndex(index), lastIncludedTerm: cluster.log.term(at: index) ?? 0,
      configuration: cluster.log.configuration(at: index), data: store?.serialize() ?? [])
    // A server doesn't have to decode a snapshot that it won't install.
    if log.term(at: index) != snapshot.lastIncludedTerm, cluster.term >= report.currentTerm,
      rng.oneIn(10)
    {
      try await sendUnreadable(snapshot)
      return true
    }
    let request = InstallSnapshot(term: cluster.term, leaderID: cluster.leader, snapshot: snapshot)
    delayedRequests.append(AnyMessage(request))
    try await deliver(AnyMessage(request), isLate: false)
    return true
  }

  /// Gives S1 entries from a leader that's then replaced by a server with older entries.
  private func diverge(using rng: inout SeededGenerator) async throws {
    func lead(_ id: ServerID, with entries: some Sequence<LogEntry>, adding count: Int) {
      cluster.elect(id, in: cluster.highestTerm.next, with: Array(entries))
      cluster.log += (0..<count).map { _ in
        LogEntry(term: cluster.term, command: cluster.makeOtherCommand(using: &rng))
      }
    }
    lead(2, with: cluster.log, adding: rng.int(in: 1...4))
    let older = cluster.log
    lead(3, with: older.prefix(cluster.committedCount), adding: rng.int(in: 1...4))
    let start = log.commonPrefixLength(with: cluster.log)
    let request = AppendEntries(
      term: cluster.term, leaderID: 3, prevLogIndex: LogIndex(start),
      prevLogTerm: cluster.log.term(at: start) ?? 0, entries: Array(cluster.log[start...]))
    try await deliver(AnyMessage(request), isLate: false)
    lead(2, with: older, adding: 1)
  }

  private func sendUnreadable(_ intact: Snapshot) async throws {
    let (before, index) = (report, intact.lastIncludedIndex)
    let snapshot = Snapshot(
      lastIncludedIndex: index, lastIncludedTerm: intact.lastIncludedTerm,
      configuration: intact.configuration,
      data: [UInt8](repeating: 0xFF, count: 50))
    history.record(
      "S1 receives an invalid snapshot in term \(cluster.term) that ends at index \(index)")
    let reply = await server.deliver(
      AnyMessage(InstallSnapshot(term: cluster.term, leaderID: cluster.leader, snapshot: snapshot)))
    let after = await server.report
    suspect = .unreadable
    try history.expect(
      .unreadable, "S1 acted on a snapshot that it couldn't decode.",
      equal: ComparedValue("`receive` throws", expected: true, actual: reply == nil),
      ComparedValue("currentTerm", expected: before.currentTerm, actual: after.currentTerm),
      ComparedValue("role", expected: before.role, actual: after.role),
      ComparedValue("baseIndex", expected: before.log.baseIndex, actual: after.log.baseIndex),
      ComparedValue("lastIndex", expected: before.log.lastIndex, actual: after.log.lastIndex),
      ComparedValue("commitIndex", expected: before.commitIndex, actual: after.commitIndex))
  }

  /// Verifies that a request counted as a heartbeat if and only if it wasn't stale.
  func checkContact(_ property: RandomHistory.Property, isStale: Bool, before: ServerReport) throws
  {
    try history.expect(
      property, "S1 \(isStale ? "followed a stale leader" : "didn't follow the sender").",
      equal: ComparedValue(
        "leader", expected: isStale ? before.leader : lastContact?.leader, actual: report.leader,
        describe: \.shortDescription),
      ComparedValue(
        "election timer", expected: isStale ? "unchanged" : "restarted",
        actual: electionTimer.takeEffect()?.rawValue ?? "unchanged"))
  }

  func checkInstall(_ snapshot: Snapshot, before: ServerReport, oldLog: [LogEntry]) throws {
    let (index, property) = (snapshot.lastIncludedIndex.number, suspect ?? .beyondLog)
    let continuesLog = oldLog.term(at: index) == snapshot.lastIncludedTerm
    var logProperty: RandomHistory.Property = index > oldLog.count ? .beyondLog : .dropsConflict
    if continuesLog { logProperty = .keepsRest }
    let isOrdinary =
      index > before.commitIndex.number && snapshot.data != before.persistent.snapshot?.data
    try expectLog(
      continuesLog ? oldLog : Array(cluster.log.prefix(index)), isOrdinary ? logProperty : property,
      "S1 has the wrong log after the snapshot.")
    let own = report.persistent.snapshot?.lastIncludedIndex ?? 0
    let required = max(report.log.baseIndex, before.persistent.snapshot?.lastIncludedIndex ?? 0)
    try history.expect(
      property, "S1 has the wrong state after the snapshot.",
      equal: ComparedValue(
        "commitIndex", expected: max(index, before.commitIndex.number), actual: commitIndex),
      ComparedValue("snapshot index", expected: max(own, required), actual: own))
    hasInstalled = hasInstalled || report.persistent.snapshot != before.persistent.snapshot
  }

  /// Has the leader compact its log, and back up until its slowest peer gets a snapshot.
  func catchUpSlowestPeer(using rng: inout SeededGenerator) async throws {
    let peer = peers.min { leadership.stored[$0] ?? 0 < leadership.stored[$1] ?? 0 } ?? 2
    if rng.oneIn(2) { try await compact(without: peer, using: &rng) }
    for _ in 1...8 where isActiveLeader && leadership.acknowledged[peer] ?? 0 < commitIndex {
      let needsSnapshot = report.nextIndex[peer] ?? 1 <= report.log.baseIndex
      try await replicate(to: peer, isDelayed: needsSnapshot && !rng.oneIn(3))
      guard needsSnapshot else { continue }
      guard isActiveLeader, rng.oneIn(2), let reply = delayedReplies.last else { return }
      try await compact(without: peer, using: &rng)
      return try await deliver(reply, isLate: true)
    }
  }

  /// Has the leader commit more entries while one peer is silent, and take a snapshot.
  private func compact(without silentPeer: ServerID, using rng: inout SeededGenerator) async throws
  {
    try await propose(using: &rng)
    for peer in peers + peers where peer != silentPeer && commitIndex < log.count {
      try await replicate(to: peer, isDelayed: false)
    }
    try await takeSnapshot()
    suspect = nil
  }

  func deliverDelayedReply(using rng: inout SeededGenerator) async throws {
    let snapshotReplies = delayedReplies.filter { $0.request.base is InstallSnapshot }
    guard !snapshotReplies.isEmpty, !rng.oneIn(3) else {
      let reply = rng.pick(from: delayedReplies.suffix(rng.pick(4, 10, 1_000)))
      return try await deliver(reply, isLate: true)
    }
    let reply = rng.pick(from: snapshotReplies)
    guard rng.oneIn(4) else { return try await deliver(reply, isLate: true) }
    // The peer got a second copy of the request after it had moved to a higher term.
    let (before, isOld) = (report, reply.request.term < report.currentTerm && !rng.oneIn(3))
    let term = isOld ? before.currentTerm : cluster.highestTerm.next
    history.record(
      "\(reply.peer), now in term \(term), rejects a snapshot from term \(reply.request.term)")
    let rejection = AnyMessage(InstallSnapshot.Reply(term: term))
    await server.deliver(rejection, from: reply.peer, to: reply.request)
    try await observe()
    suspect = .staleReply
    try history.expect(
      .higherReplyTerm, "S1 handled the reply's term incorrectly.",
      equal: ComparedValue("currentTerm", expected: term, actual: report.currentTerm),
      ComparedValue("role", expected: isOld ? before.role : .follower, actual: report.role))
  }

  func replyProperty(of reply: PeerReply) -> RandomHistory.Property {
    if reply.request.term < report.currentTerm { return .staleReply }
    let match = report.matchIndex[reply.peer]?.number ?? 0
    return reply.acknowledgedIndex ?? 0 < match ? .lateReply : .whatWasSent
  }
}
