internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import RaftTesting
internal import Simulator

/// A server's persistent state at one moment, with its compacted entries restored.
struct UnsavedState: Equatable {
  let term: Term
  let votedFor: ServerID?
  let log: [LogEntry]
  let snapshotIndex: LogIndex

  init(_ report: ServerReport, _ log: [LogEntry]) {
    (term, votedFor, self.log) = (report.currentTerm, report.votedFor, log)
    snapshotIndex = report.persistent.snapshot?.lastIncludedIndex ?? 0
  }
}

/// The events in which S1 saves, compacts, crashes and restarts.
extension ServerHistory {
  private var recovery: RandomHistory.Property {
    restart.during(hasInstalled ? .continuesAfterInstall : nil)
  }

  /// The rule for a restart, blamed on the code that restores the server at this step.
  private var restart: RandomHistory.Property {
    .recovery.suspecting(folder == nil ? ["init"] : newest == [.rewriting] ? ["compactWAL"] : [])
  }

  func open() async throws {
    suspect = restart
    if folder != nil { try await open(server) }
    (commits, clients, lastContact) = (SharedVariable([]), [], nil)
    if features.contains(.applying) {
      consumer = history.simulation.spawn { [commits, stream = server.commits] in
        for await commit in stream { commits.value.append(commit) }
      }
    }
    try await observe()
    lastYielded = report.persistent.snapshot?.lastIncludedIndex.number ?? 0
  }

  func stop() {
    consumer?.cancel()
    folder?.release()
  }

  /// Saves S1's state, and verifies what a power failure at each point of the save would leave.
  func save() async throws {
    guard let folder else { return }
    let (firstNeeded, oldLog) = (unsavedStates.count - 1, log)
    let points = try await folder.crashPoints {
      try await (server as? any DisksContract)?.persist()
    }
    // Until a permanent file or the directory is fsynced, a power failure changes nothing.
    let fsyncs = points.filter { point in
      if case .fsync(let file) = point.operation {
        !file.hasSuffix(".new")
      } else {
        point.operation == .fsyncFolder
      }
    }
    try await observe()
    try expectLog(oldLog, .recovery.suspecting(["persist"]), "persist() changed S1's log.")
    for (operation, disk) in fsyncs.dropLast() {
      try await probeRecovery(
        from: disk.afterPowerFailure(), "during persist(), after \(operation)")
    }
    unsavedStates.removeFirst(firstNeeded)
    if unsavedStates[0] != lastProbed {
      lastProbed = unsavedStates[0]
      try await probeRecovery(from: folder.contents.afterPowerFailure(), "just after persist()")
    }
    // Time passed during the probes.
    try await observe()
  }

  /// Starts a second server on a copy of the disk, and checks what it recovers.
  private func probeRecovery(from contents: DiskContents, _ moment: String) async throws {
    let copy = SimulatedFolder(contents, simulation: history.simulation)
    copy.syncLatency = 0...0
    let probe = Self.makeServer(history.simulation, folder: copy)
    let facts = [Fact("then", "S1 loses power \(moment), and restarts")]
    try await open(probe, facts)
    try checkRecovery(of: await probe.report, from: unsavedStates, facts)
  }

  private func open(_ server: State, _ facts: [Fact] = []) async throws {
    do {
      try await (server as? any DisksContract)?.recover()
    } catch {
      try history.expect(
        false, recovery, "S1 couldn't start.", facts, expected: "no error", actual: "\(error)")
    }
  }

  /// Crashes S1, possibly in the middle of a save, and restarts it.
  func crash(using rng: inout SeededGenerator) async throws {
    var saved = PersistentState()
    if let folder {
      let contents = try await interrupt(folder, using: &rng)
      stop()
      self.folder = SimulatedFolder(contents, simulation: history.simulation, seed: rng.next())
    } else {
      history.record("S1 crashes and restarts")
      saved = report.persistent
      unsavedStates = [UnsavedState(report, log)]
      stop()
    }
    let possibleStates = unsavedStates
    server = Self.makeServer(history.simulation, folder: folder, saved: saved, timer: electionTimer)
    delayedReplies = []
    try await open()
    if features.contains(.rewriting), rng.oneIn(2) {
      history.record("S1 rewrites its log file")
      try await (server as? any DisksContract)?.compactWAL()
    }
    try checkRecovery(of: report, from: possibleStates, [])
    unsavedStates = [UnsavedState(report, log)]
    // The log can reach the disk before the term does. A leader of an earlier term could then
    // overwrite those entries, which is safe, but the model doesn't allow for it.
    delayedRequests.removeAll { $0.term >= report.currentTerm && $0.term < log.lastTerm }
    try await checkState(since: report, using: &rng)
  }

  /// Stops the server, and returns what its disk holds afterward.
  private func interrupt(_ folder: SimulatedFolder, using rng: inout SeededGenerator) async throws
    -> DiskContents
  {
    var moment = ""
    if !rng.oneIn(4) {
      let lastOperation = SharedVariable<String?>(nil)
      folder.faults[folder.operationCount + rng.pick(rng.int(in: 1...3), rng.int(in: 1...12))] =
        .powerFailure
      folder.onOperation = { operation, isDone in
        lastOperation.value = isDone ? nil : operation.description
      }
      let isSaved = SharedVariable(false)
      history.simulation.spawn { [server] in
        isSaved.value = (try? await (server as? any DisksContract)?.persist()) != nil
      }
      let firstNeeded = unsavedStates.count - 1
      try await history.simulation.clock.sleep(for: .seconds(5))
      if isSaved.value { unsavedStates.removeFirst(firstNeeded) }
      moment =
        isSaved.value
        ? " just after persist()" : " during persist(), before \(lastOperation.value ?? "it ends")"
    }
    folder.halt()
    let writes: DiskContents.SurvivingWrites? = rng.pick(nil, .nothing, .partial(rng.next()))
    history.record("S1 \(writes == nil ? "crashes" : "loses power")\(moment), and restarts")
    return writes.map { folder.contents.afterPowerFailure(survivingWrites: $0) } ?? folder.contents
  }

  /// Verifies that nothing saved is lost, and that nothing is recovered that S1 never had.
  private func checkRecovery(of report: ServerReport, from states: [UnsavedState], _ facts: [Fact])
    throws
  {
    let log: [LogEntry] = cluster.log.prefix(report.log.baseIndex.number) + report.log.entries
    try history.expect(
      .logBase, "S1 recovered a log with the wrong term at its base.", facts,
      equal: ComparedValue(
        "baseTerm", expected: log.term(at: report.log.baseIndex.number) ?? 0,
        actual: report.log.baseTerm))
    let (saved, term, vote) = (states[0], report.currentTerm, report.votedFor)
    // The new term can reach the disk before the vote does.
    let isPossibleVote = states.contains {
      $0.term == term && ($0.votedFor == vote || vote == nil && term > saved.term)
    }
    // A snapshot can reach the disk before the term does, and then S1 should enter its term.
    let isSnapshotTerm = term == report.log.baseTerm && term > saved.term && vote == nil
    try history.expect(
      isPossibleVote || isSnapshotTerm, restart, "S1 recovered the wrong term or vote.", facts,
      expected: "term \(saved.term), votedFor \(saved.votedFor.shortDescription)",
      actual: "term \(term), votedFor \(vote.shortDescription)")
    let keptCount = states.map { $0.log.commonPrefixLength(with: saved.log) }.min() ?? 0
    let isPossibleLog = log.count >= keptCount && states.contains { $0.log.starts(with: log) }
    let choices = [saved.log, states[states.count - 1].log].map(\.shortDescription).unique
    try history.expect(
      isPossibleLog, recovery, "S1 recovered the wrong log.", facts,
      expected: "log \(choices.joined(separator: " or "))",
      actual:
        "log \(choices.contains(log.shortDescription) ? log.fullDescription : log.shortDescription)"
    )
    let snapshotIndex = report.persistent.snapshot?.lastIncludedIndex ?? 0
    try history.expect(
      snapshotIndex >= saved.snapshotIndex, recovery, "S1 lost a snapshot that it had persisted.",
      facts,
      expected: "lastIncludedIndex \(saved.snapshotIndex)",
      actual: "lastIncludedIndex \(snapshotIndex)")
    try history.expect(
      .volatileState.during(restart), "S1 restarted in the wrong state.", facts,
      equal: ComparedValue("role", expected: .follower, actual: report.role),
      ComparedValue("commitIndex", expected: snapshotIndex, actual: report.commitIndex))
  }
}
