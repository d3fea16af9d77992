internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import ServerHistories
internal import Simulator

/// Histories in which a follower persists and compacts while its disk fails or corrupts its files.
struct DiskHistory<State: SnapshotsContract> {

  enum Event: CaseIterable { case vote, put, get, overwrite, apply, applyOne, compact }

  let history: RandomHistory
  var harness: ServerHarness<State>
  var folder: SimulatedFolder
  /// The commands in S1's log, including the compacted ones.
  var commands: [Command] = []
  /// How many entries to add before each snapshot, so that S1 drops some that the last one lacks.
  var keptCount: Int = 0
  var hasRestarted: Bool = false
  /// S1's state at its last successful `persist` call.
  var saved: PersistentState = PersistentState()

  /// Returns the histories for step 9.5, which only persists, or 9.6, which also restarts.
  static func check(step: StepID, count: Int) -> Check {
    .randomHistories(
      step: step, "The rules so far hold whenever the disk or the power fails.",
      call: Check.wholeServer,
      count: count, length: 7, properties: RandomHistory.Property.diskRules
    ) { history in
      var run = Self(history)
      if step == "9.6" { try await run.harness.server.recover() }
      var setup: SeededGenerator = history.setup
      if step == "9.5", setup.oneIn(2) {
        run.keptCount = await KeptEntries.count(for: State.self, in: history.simulation)
      }
      for var rng in history.events {
        await run.change(using: &rng)
        if step == "9.5", rng.oneIn(5) { return try await run.failPersist(using: &rng) }
        let needed = await run.neededState
        let moments = try await run.save(using: &rng)
        guard step == "9.6" else { continue }
        if let needed, !moments.isEmpty, rng.oneIn(2) {
          try await run.crash(during: moments, needing: needed, using: &rng)
        } else {
          try await run.restart(using: &rng)
        }
      }
    }
  }

  init(_ history: RandomHistory) {
    self.history = history
    folder = SimulatedFolder(simulation: history.simulation)
    harness = ServerHarness(history.simulation, servers: 3, folder: folder) { _, _ in
      .unreachable()
    }
  }

  private mutating func applyKeptEntries(after report: ServerReport) async {
    history.record("S1 receives \(keptCount) entries, and applies its whole log")
    let entry = LogEntry(term: report.currentTerm, command: "get k1")
    commands += repeatElement(entry.command, count: keptCount)
    await harness.deliver(
      AppendEntries(
        term: entry.term, leaderID: 2, prevLogIndex: report.log.lastIndex,
        prevLogTerm: report.log.lastTerm, entries: Array(repeating: entry, count: keptCount),
        leaderCommit: report.log.lastIndex + keptCount))
  }

  /// Performs a random subset of the events.
  private mutating func change(using rng: inout SeededGenerator) async {
    if await harness.persistentState.currentTerm == 0 { await perform(.vote) }
    let events = Event.allCases.filter { rng.oneIn($0 == .apply ? 4 : 2) }
    for event in rng.oneIn(4) ? [.get, .apply, .compact] : events { await perform(event) }
  }

  mutating func perform(_ event: Event) async {
    let report = await harness.server.report
    let (term, last) = (report.currentTerm, report.log.lastIndex)
    func send(_ commands: [Command], in term: Term, after index: LogIndex) async {
      if !commands.isEmpty { self.commands = self.commands.prefix(index.number) + commands }
      let entries = commands.map { LogEntry(term: term, command: $0) }
      history.record(
        commands.isEmpty
          ? "S1 applies its log through index \(index)"
          : "S1 receives “\(commands[0])” as entry \(index.next), term \(term)")
      await harness.deliver(
        AppendEntries(
          term: term, leaderID: 2, prevLogIndex: index,
          prevLogTerm: report.log.term(at: index) ?? 0, entries: entries,
          leaderCommit: commands.isEmpty ? last : report.commitIndex))
    }
    switch event {
    case .vote:
      history.record("S1 votes for S2 in term \(term.next)")
      await harness.deliver(
        RequestVote(
          term: term.next, candidateID: 2, lastLogIndex: last, lastLogTerm: report.log.lastTerm))
    case .put: await send([Command("put k1 \(last.next)")], in: term, after: last)
    case .get: await send(["get k1"], in: term, after: last)
    case .overwrite: await send(["no-op"], in: term.next, after: report.commitIndex)
    case .apply: await send([], in: term, after: last)
    case .applyOne: await send([], in: term, after: min(last, report.commitIndex.next))
    case .compact:
      if keptCount > 0 { await applyKeptEntries(after: report) }
      history.record("S1 takes a snapshot")
      await harness.takeSnapshot()
    }
  }

  /// Persists, and inspects the disk both during the `persist` call and after it.
  private mutating func save(using rng: inout SeededGenerator) async throws -> [SimulatedFolder
    .CrashPoint]
  {
    history.record("S1 persists its state")
    let state = await harness.persistentState
    let moments = try await folder.crashPoints { try await harness.server.persist() }
    let disk = folder.contents.withSyncedDirectory.afterPowerFailure()
    let states = await harness.server.recoverableStates(from: disk)
    let isDurable = states.contains(where: state.isEquivalent)
    if !isDurable {
      try await reportLoss(
        of: state, on: disk, hasRestarted ? .everyMoment : .durable,
        "`persist` returned before all of S1's state was durable.")
    }
    for (operation, disk) in moments.shuffled(using: &rng).prefix(2) where !hasRestarted {
      try await expectNothingLost(on: disk, .order, "the power fails after \(operation)", &rng)
    }
    let rewrite = moments.map(\.operation).first { operation in
      if case .write(let file) = operation { file.hasPrefix("snapshot") } else { false }
    }
    // The call itself takes a snapshot if one is due.
    let snapshot = await harness.persistentState.snapshot
    try history.expect(
      rewrite == nil || snapshot != saved.snapshot, .writesOnce,
      "S1 rewrote its unchanged snapshot.", expected: "writing only the log",
      actual: rewrite?.description ?? "")
    saved = state
    return moments
  }

  /// The persisted state without the entries that S1 has overwritten since, or nil if none are
  /// left.
  private var neededState: PersistentState? {
    get async {
      var needed = saved
      let log = await harness.log
      needed.log.truncate(after: max(log.baseIndex, log.lastCommonIndex(with: saved.log)))
      return needed.log.lastIndex > 0 ? needed : nil
    }
  }

  private func failPersist(using rng: inout SeededGenerator) async throws {
    let operation = rng.pick(rng.int(in: 1...2), rng.int(in: 1...10), rng.int(in: 1...10))
    let latest = SharedVariable("")
    folder.onOperation = { operation, _ in latest.value = operation.description }
    folder.onFault = { [history] _ in history.record("the disk fails while \(latest.value)") }
    folder.faults[folder.operationCount + operation] = .ioError
    // An I/O error can drop unsynced data for good, so later `persist` calls must fail too.
    for call in ["first", "second"] {
      history.record("S1 calls `persist`\(call == "first" ? "" : " again")")
      let didSucceed = (try? await harness.server.persist()) != nil
      try history.expect(
        !didSucceed || !folder.hasFailed, .failed, "The \(call) `persist` reported success.",
        expected: "`persist` throws", actual: "`persist` returns")
    }
    try await expectNothingLost(on: folder.contents, .failed, "the power fails", &rng)
  }

  /// Verifies that a power failure would keep the persisted entries that S1 hasn't overwritten
  /// since.
  private func expectNothingLost(
    on disk: DiskContents, _ property: RandomHistory.Property, _ failure: String,
    _ rng: inout SeededGenerator
  ) async throws {
    guard let needed = await neededState else { return }
    // A failed fsync leaves garbage at the end of a file, which no server could recover from.
    let writes: DiskContents.SurvivingWrites =
      folder.hasFailed ? .nothing : rng.pick(.nothing, .everything, .partial(rng.next()))
    // Until the first snapshot, the directory's only fsync is the one in `recover` (step 9.6).
    let renames = saved.snapshot == nil ? [] : disk.variantsWithOneRename
    for disk in [disk.withSyncedDirectory.afterPowerFailure(survivingWrites: writes)] + renames {
      let states = await harness.server.recoverableStates(from: disk)
      if states.contains(where: { $0.includes(needed) }) { continue }
      try await reportLoss(
        of: needed, on: disk, property,
        "If \(failure), S1 loses state that it had already persisted.")
    }
  }

  /// Throws a violation that shows the files on a disk, and what they hold instead of `state`.
  func reportLoss(
    of state: PersistentState, on disk: DiskContents, _ property: RandomHistory.Property,
    _ summary: String
  ) async throws {
    let files: [Fact] = await harness.server.fileFacts(of: disk)
    let actual: String = await harness.server.describeRecovery(from: disk, comparedWith: state)
    try history.expect(
      false, property, summary, files, expected: state.durableSummary, actual: actual)
  }
}

extension RandomHistory.Property {
  static let durable: Self = Self(
    "When `persist` returns, the snapshot and the entries after it are durable.",
    section: "dissertation, §5.1", ids: ["9.5.durable"], in: "persist")
  static let order: Self = Self(
    "The old log file stays intact until the snapshot is durable.", section: "dissertation, §5.1",
    ids: ["9.5.order"], in: "persist")
  static let failed: Self = Self(
    "If a write fails, nothing that was durable is lost, and no later `persist` succeeds.",
    section: "dissertation, §5.1", ids: ["9.5.disk-error"], in: "persist")
  static let writesOnce: Self = Self(
    "A snapshot that's already on disk isn't written again.", section: "dissertation, §5.1",
    ids: ["9.5.once"], in: "persist")
  static let recovers: Self = Self(
    "A restarted server recovers its term, vote, snapshot, and remaining log.",
    section: "dissertation, §5.1", ids: ["9.6.restores-state"], in: "recover", "replay")
  static let everyMoment: Self = Self(
    "A server recovers everything it persisted, no matter when the power fails.",
    section: "dissertation, §5.1", ids: ["9.6.power-failure"], in: "recover", "replay")
  static let synced: Self = Self(
    "A server makes its recovered state durable before using that state.",
    section: "dissertation, §5.1", ids: ["9.6.page-cache"], in: "recover")
  static let snapshotFirst: Self = Self(
    "A snapshot's rename must be durable before the log file is compacted, even during startup.",
    section: "dissertation, §5.1", ids: ["9.6.snapshot-first"], in: "recover")
  static let damage: Self = Self(
    "A server doesn't start if its snapshot is missing or a file is corrupt or unreadable.",
    section: "dissertation, §5.1", ids: ["9.6.corruption"], in: "recover")
  static let openFails: Self = Self(
    "If the disk fails during startup, `recover` throws.", section: "dissertation, §5.1",
    ids: ["9.6.disk-error"], in: "recover")
  static let gap: Self = Self(
    "If the log skips an index, `replay` throws `LogGapError`.", section: "dissertation, §5.1",
    ids: ["9.6.gap"], in: "replay")

  fileprivate static let diskRules: [Self] = [
    .durable, .order, .failed, .writesOnce, .recovers, .everyMoment, .synced, .snapshotFirst,
    .damage, .openFails, .gap, .logBase,
  ]
}
