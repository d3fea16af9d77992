internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import ServerHistories
internal import Simulator

/// Step 9.6: starting another server on a copy of the disk, which may be damaged.
extension DiskHistory {
  /// Crashes S1 at a moment of its last `persist` call, and continues with the restarted server.
  mutating func crash(
    during moments: [SimulatedFolder.CrashPoint], needing needed: PersistentState,
    using rng: inout SeededGenerator
  ) async throws {
    let renames = moments.filter { $0.operation.isRename }
    let (operation, disk) = rng.pick(from: renames.isEmpty || rng.oneIn(2) ? moments : renames)
    let writes: DiskContents.SurvivingWrites = rng.pick(.nothing, .everything, .partial(rng.next()))
    let (losesPower, term) = (rng.oneIn(2), saved.currentTerm)
    history.record(
      "S1 \(losesPower ? "loses power" : "crashes") during that persist() call, "
        + "after \(operation), "
        + "and restarts")
    let remains = rng.pick(disk, disk.withSyncedDirectory).afterPowerFailure(
      survivingWrites: writes)
    let startup = try await start(on: losesPower ? remains : disk, needing: needed, .everyMoment)
    for (operation, disk) in startup where operation.isRename || rng.oneIn(4) {
      let failure = "during startup, after \(operation)"
      try await probe(
        disk.afterPowerFailure(survivingWrites: writes), needed, .everyMoment, failure)
      for disk in disk.variantsWithOneRename {
        try await probe(disk, needed, .snapshotFirst, failure)
      }
    }
    try await probe(harness.disk(), saved, .synced, "right after startup")
    // S1's next leader is in a term at least as high as any that S1 has seen.
    history.record("S1 learns of term \(term.next)")
    await harness.server.observe(term.next)
  }

  /// Replaces S1 with a server that starts on `disk`, and returns the moments of its startup.
  @discardableResult private mutating func start(
    on disk: DiskContents, needing needed: PersistentState, _ property: RandomHistory.Property
  ) async throws -> [SimulatedFolder.CrashPoint] {
    folder = SimulatedFolder(disk, simulation: history.simulation)
    var restarted: ServerHarness<State>?
    let startup = try await folder.crashPoints {
      restarted = try await recover(from: folder, needing: needed, property, [])
    }
    (harness, hasRestarted) = (restarted ?? harness, true)
    let report = await harness.server.report
    let base = report.persistent.snapshot?.lastIncludedIndex ?? 0
    var store = State.Store()
    for command in commands.prefix(base.number) { _ = store.apply(command) }
    try await history.expect(
      .recovers, "S1 didn't restore its store and indexes from its snapshot.", [report.stateFact],
      equal: ComparedValue("commitIndex", expected: base, actual: report.commitIndex),
      ComparedValue("lastApplied", expected: base, actual: report.lastApplied),
      ComparedValue(
        "store:", expected: store.storeDescription, actual: harness.server.store.storeDescription))
    commands = commands.prefix(report.log.baseIndex.number) + report.log.entries.map(\.command)
    saved = report.persistent
    return startup
  }

  private func probe(
    _ disk: DiskContents, _ needed: PersistentState, _ property: RandomHistory.Property,
    _ moment: String
  ) async throws {
    _ = try await recover(
      from: SimulatedFolder(disk, simulation: history.simulation, seed: 7), needing: needed,
      property, [Fact("then", "S1 loses power \(moment)")])
  }

  /// Returns a server that has recovered at least `needed`. A failure shows the files that it read.
  private func recover(
    from folder: SimulatedFolder, needing needed: PersistentState,
    _ property: RandomHistory.Property, _ facts: [Fact]
  ) async throws -> ServerHarness<State> {
    let disk = folder.contents
    let restarted: ServerHarness<State>
    do { restarted = try await harness.restarted(folder: folder) } catch {
      // Only missing data can be explained by a missing or misplaced fsync.
      let isDataMissing = error is LogGapError || error is MissingWALError
      throw (isDataMissing ? property : .everyMoment).violation(
        at: "9.6", "S1 couldn't restart.", await facts + harness.server.fileFacts(of: disk),
        expected: needed.durableSummary, actual: "`recover` throws \(type(of: error)): \(error)")
    }
    let state = await restarted.persistentState
    guard state.includes(needed) else {
      throw property.violation(
        at: "9.6", "S1 lost state when it restarted.",
        await facts + harness.server.fileFacts(of: disk),
        expected: needed.durableSummary, actual: state.summary(comparedWith: needed))
    }
    try state.expectBaseTerm(facts)
    return restarted
  }

  mutating func restart(using rng: inout SeededGenerator) async throws {
    switch rng.int(in: 1...10) {
    case 1, 9, 10:
      let hadEntries: Bool = !saved.log.isEmpty
      // Startup rewrites the log file, so a second restart could recover something different.
      for _ in 1...2 {
        history.record("S1 loses power and restarts")
        let before = saved
        try await start(on: harness.disk(), needing: before, .recovers)
        try history.expect(
          saved.isEquivalent(to: before), .recovers, "S1 restarted with a different state.",
          expected: before.durableSummary, actual: saved.summary(comparedWith: before))
      }
      // If S1 keeps covered entries, only now can its log file be empty.
      guard hadEntries, saved.log.isEmpty else { return }
      for _ in 1...4 { try await corruptFile(using: &rng) }
    case 2, 3:
      let copy = SimulatedFolder(harness.disk(), simulation: history.simulation)
      let operation = rng.pick(1, rng.int(in: 1...7))
      copy.faults[operation] = .ioError
      let operations = SharedVariable<[DiskOperation]>([])
      copy.onOperation = { operation, isDone in if !isDone { operations.value.append(operation) } }
      let didStart = (try? await harness.restarted(folder: copy)) != nil
      guard Situation.isReached("the disk fails during recovery", if: copy.hasFailed),
        let failed = operations.value.prefix(operation).last
      else { return }
      try expectError(if: didStart, .openFails, "the disk failed while \(failed)")
    case 4: try await replayGap(using: &rng)
    default: try await corruptFile(using: &rng)
    }
  }

  private func corruptFile(using rng: inout SeededGenerator) async throws {
    var files = harness.disk().files
    guard let index = files.indices.randomElement(using: &rng) else { return }
    let (name, intact) = files[index]
    let isSnapshot = (try? await harness.server.decodeSnapshot(intact)) != nil
    let recordCount = (try? await harness.server.decodeRecords(intact))?.changes.count ?? 0
    var (fault, isReadable, isCorrupt) = ("a bit was flipped in “\(name)”", true, true)
    switch rng.int(in: 1...4) {
    case 1 where isSnapshot && files.count == 2:
      files.remove(at: index)
      (fault, isCorrupt) = ("“\(name)” was missing", false)
    case 2 where isSnapshot:
      let invalid = LogFixture.unreadableSnapshot.bytes
      files[index].bytes = checksum(invalid).bytes + invalid
      fault = "its snapshot had a valid checksum but invalid contents"
    case 3: (fault, isReadable, isCorrupt) = ("the disk failed to read “\(name)”", false, false)
    case _ where isSnapshot: files[index].bytes[rng.nextIndex(below: intact.count)] ^= 4
    default:
      // Corrupt the first of several records, because a corrupt last one looks like a torn write.
      guard Situation.isReached("a log file has several records", if: recordCount > 1) else {
        return
      }
      files[index].bytes[5] ^= 4
      isCorrupt = (try? await harness.server.decodeRecords(files[index].bytes)) == nil
    }
    let copy = SimulatedFolder(DiskContents(namedFiles: files), simulation: history.simulation)
    var wasRead = false
    copy.isReadable = { file in
      wasRead = wasRead || file == name
      return isReadable || file != name
    }
    guard let state = try? await harness.restarted(folder: copy).persistentState else { return }
    // S1 may start if it lost nothing, because the fault may be in a file that it doesn't use.
    try expectError(if: isCorrupt && wasRead || !state.isEquivalent(to: saved), .damage, fault)
  }

  private func expectError(if isDue: Bool, _ property: RandomHistory.Property, _ fault: String)
    throws
  {
    try history.expect(
      !isDue, property, "S1 restarted although \(fault).", expected: "`recover` throws",
      actual: "`recover` returns")
  }

  /// Replays a log file with one record per entry, which skips some indexes after the snapshot.
  private func replayGap(using rng: inout SeededGenerator) async throws {
    let end = saved.snapshot?.lastIncludedIndex.number ?? 0
    let (first, last) = (rng.pick(end + 1, max(1, end)), end + rng.pick(0, 0, 1, 3))
    let next = last + rng.pick(2, 2, 3, 9)
    let gap = LogGapError(after: LogIndex(last), before: LogIndex(next))
    let indexes = stride(from: first, through: last, by: 1) + [next]
    let entry = LogEntry(term: saved.snapshot?.lastIncludedTerm ?? 1, command: "no-op")
    var actual = "no error"
    do {
      _ = try await harness.server.replay(indexes.map { .entries([entry], after: .init($0 - 1)) })
    } catch {
      if error as? LogGapError == gap { return }
      actual = "threw a different error: \(error)"
    }
    try history.expect(
      false, .gap, "`replay` didn't report the gap after entry \(last).",
      [
        Fact("snapshot", end == 0 ? "none" : "through index \(end)"),
        Fact("log file", "\(indexes)"),
      ],
      expected: "throws a `LogGapError`: \(gap)", actual: actual)
  }
}
