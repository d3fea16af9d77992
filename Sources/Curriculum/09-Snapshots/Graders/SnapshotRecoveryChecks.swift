internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 9.6: recovering from a snapshot and a log file that may have been written at different
/// times.
extension SnapshotsChecks {
  @Checks static var recovery: [Check] {
    Checks.defaults(calling: "open()", section: "§7; dissertation, §5.1")

    Check("9.6.new", "A server with no files starts with empty state.") { check in
      try check.withServer(State.self, disk: DiskContents()) { harness in
        try await harness.server.open()
        let report = await harness.server.report
        try check.expect(
          report.persistent == PersistentState() && report.commitIndex == 0,
          "S1 started with no files, but its state isn't empty.",
          expected: "term 0, votedFor none, no snapshot, no entries, commitIndex 0",
          actual: "term \(report.currentTerm), votedFor \(report.votedFor.shortDescription), "
            + report.snapshotDescription)
        await harness.follow(upTo: 3, applying: 2)
        try await harness.server.save()
        let recovered = try await harness.restarted(on: harness.disk()).server.report
        try check.expect(
          "S1 started with no files and saved three entries, but lost them in a power failure.",
          [recovered.stateFact], equal: recovered.comparedEntries(after: 0, upTo: 3))
      }
    }

    Check(
      "9.6.goes-on", "A server recovers its term, its vote, its snapshot and the entries after it."
    ) { check in
      for (last, applied, end) in [(10, 6, 12), (6, 6, 6), (40, 33, 50)] {
        try check.withServer(State.self, disk: DiskContents()) { harness in
          try await harness.server.open()
          await harness.follow(upTo: last, applying: applied)
          await harness.takeSnapshot()
          try await harness.server.save()
          await harness.follow(upTo: end, applying: applied)
          await harness.deliver(
            RequestVote(term: 12, candidateID: 3, lastLogIndex: 99, lastLogTerm: 9))
          try await harness.server.save()
          let before = await harness.persistent
          try await verifyRecovery(
            harness.restarted(on: harness.disk()), before, check,
            "S1 saved a snapshot up to \(applied), entries up to \(end) and a vote")
        }
      }
      try check.withServer(State.self, disk: DiskContents(), seeds: 40) { harness in
        try await harness.server.open()
        try await harness.runRandomSaves { history, state in
          // Starting rewrites the log file, so a second restart may recover something different.
          let first = try await harness.restarted(on: harness.disk())
          for restarted in [first, try await harness.restarted(on: first.disk())] {
            let recovered = await restarted.persistent
            try check.expect(
              recovered.isEquivalent(to: state),
              "Within two restarts, S1 lost state that it had saved.",
              [Fact("history", history)], expected: state.durableSummary,
              actual: recovered.summary(comparedWith: state))
          }
        }
      }
    }

    // Catches recovery that treats a log older than the snapshot as authoritative, or as corrupt.
    Check(
      "9.6.every-moment", "A server recovers everything it saved, no matter when the power fails."
    ) { check in
      for writes in [DiskContents.SurvivingWrites.nothing, .everything, .partial(3), .partial(4)] {
        for operation in 1...20 {
          try check.withServer(State.self, disk: DiskContents()) { harness in
            guard let folder = harness.folder else { return }
            let before = try await harness.interruptSecondSnapshot(
              in: folder, at: operation, entries: writes == .nothing ? 1_100 : 9)
            for disk in [folder.contents, folder.contents.withSyncedDirectory] {
              try await verifyRecovery(
                harness.restarted(on: disk.afterPowerFailure(leaving: writes)), before, check,
                "S1 lost power at disk operation \(operation) of saving its second snapshot")
            }
            let startupFolder = SimulatedFolder(harness.disk(), in: harness.simulation, seed: 7)
            await harness.interrupt(startupFolder, at: operation) {
              _ = try await harness.restarted(in: startupFolder)
            }
            try await verifyRecovery(
              harness.restarted(on: startupFolder.contents.afterPowerFailure(leaving: writes)),
              before,
              check, "S1 lost power at disk operation \(operation) of startup")
          }
        }
      }
      for seed in 1...8 as ClosedRange<UInt64> {
        try check.withServer(State.self, disk: DiskContents()) { harness in
          guard let folder = harness.folder else { return }
          try await harness.server.open()
          await harness.follow(upTo: 3, applying: 0)
          try await harness.server.save()
          let before = await harness.persistent
          await harness.follow(upTo: 5, applying: 0)
          await harness.interrupt(folder, at: 2) { try await harness.server.save() }
          try await verifyRecovery(
            harness.restarted(on: harness.disk(leaving: .partial(seed))), before, check,
            "S1 had no snapshot, and lost power while saving two entries")
        }
      }
    }

    // The leader's snapshot overwrote a conflicting entry, and the power failed between writing the
    // snapshot and rewriting the log file.
    Check(
      "9.6.other-entries",
      "If the log file conflicts with the snapshot's last entry, later entries are discarded."
    ) { check in
      for (count, term) in [(9, 1), (3, 1), (6, 1), (9, 3)] as [(Int, Term)] {
        try check.withServer(State.self, disk: DiskContents()) { harness in
          try await harness.server.open()
          let conflicting = (1...count).map {
            LogEntry(term: term, command: Command("put k1 old\($0)"))
          }
          // Save each entry as its own record.
          for offset in conflicting.indices {
            await harness.deliver(
              AppendEntries(term: term, leaderID: 3, entries: Array(conflicting[...offset])))
            try await harness.server.save()
          }
          await harness.deliver(
            RequestVote(term: 5, candidateID: 3, lastLogIndex: 99, lastLogTerm: 4))
          try await harness.server.save()
          let old = harness.disk()
          let other = try await harness.restarted(on: DiskContents())
          await other.follow(upTo: 6, applying: 6)
          await other.takeSnapshot()
          try await other.server.save()
          // Any file that only the second server has must belong to its snapshot.
          let new = other.disk().files.filter { old[$0.name] == nil }
          let restarted = try await harness.restarted(on: DiskContents(namedFiles: old.files + new))
          let report = await restarted.server.report
          // S1 never acknowledged the snapshot, so recovering only the old log is also correct.
          if report.persistent.snapshot == nil, report.log.entries == conflicting { return }
          // If each snapshot has its own log file, the term may be the second server's.
          let keepsVote = report.currentTerm == 5 && report.votedFor == 3 || report.currentTerm > 5
          let disk = Fact(
            "on disk",
            "\(count) entries of term \(term), and a snapshot up to 6 of term "
              + "\(LogFixture.term(at: 6))"
          )
          try check.expect(
            "S1 recovered incorrectly from a log file that conflicts with its snapshot.",
            [disk, report.stateFact],
            equal: ComparedValue(
              "lastIndex", isValid: report.log.lastIndex <= 6, expected: "6",
              actual: "\(report.log.lastIndex)"),
            ComparedValue(
              "term", isValid: keepsVote, expected: "5, votedFor S3",
              actual: "\(report.currentTerm), votedFor \(report.votedFor.shortDescription)"))
          // Catches new entries that are appended after the conflicting ones, and discarded with
          // them.
          await restarted.follow(upTo: 8, applying: 6)
          try await restarted.server.save()
          let recovered = try await restarted.restarted(on: restarted.disk()).server.report
          try check.expect(
            "S1 recovered from a conflicting log file and saved entries 7 and 8, but lost them in "
              + "the next restart.", [disk, recovered.stateFact],
            equal: ComparedValue("lastIndex", expected: 8, actual: recovered.log.lastIndex),
            recovered.comparedEntries(after: 6, upTo: 8))
        }
      }
    }

    corruptFiles

    // Catches recovery that trusts data that's only in the page cache.
    Check("9.6.synced", "A server makes its recovered state durable before it acts on it.") {
      check in
      for time in 1...12 {
        try check.withServer(State.self, disk: DiskContents()) { harness in
          try await harness.server.open()
          await harness.follow(upTo: 8, applying: 6)
          if time.isMultiple(of: 2) { await harness.takeSnapshot() }
          harness.simulation.spawn { try? await harness.server.save() }
          await harness.wait(until: harness.simulation.now + .microseconds(time * 400))
          // Only the process crashes, so the page cache still has everything that was written.
          guard let written = harness.folder?.contents else { return }
          let restarted = try await harness.restarted(on: written)
          let state = await restarted.persistent
          let recovered = try await harness.restarted(on: restarted.disk()).persistent
          try check.expect(
            recovered.includes(state), "A power failure lost state that S1 had already recovered.",
            [Fact("history", "S1 crashed during a save, restarted, and then lost power")],
            expected: state.durableSummary, actual: recovered.summary(comparedWith: state))
        }
      }
    }

    Check(
      "9.6.snapshot-first",
      "At startup too, the snapshot's rename must be durable before the log file is compacted."
    ) { check in
      for operation in 1...12 {
        try check.withServer(State.self, disk: DiskContents()) { harness in
          guard let folder = harness.folder else { return }
          let before = try await harness.interruptSecondSnapshot(in: folder, at: operation)
          for startupOperation in 1...8 {
            let startupFolder = SimulatedFolder(folder.contents, in: harness.simulation)
            await harness.interrupt(startupFolder, at: startupOperation) {
              _ = try await harness.restarted(in: startupFolder)
            }
            for disk in startupFolder.contents.variantsWithOneRename {
              let recovered = try? await harness.restarted(on: disk).persistent
              try check.expect(
                recovered?.includes(before) == true,
                "S1 couldn't recover the state that it had saved.",
                [
                  Fact(
                    "history", "S1 crashed while saving a snapshot, then lost power during startup")
                ], expected: before.durableSummary,
                actual: recovered?.summary(comparedWith: before) ?? "`open` threw")
            }
          }
        }
      }
    }
  }

  /// Verifies that a restarted S1 has everything it saved, restored its store from the snapshot,
  /// and applies each later entry exactly once.
  private static func verifyRecovery(
    _ harness: ServerHarness<State>, _ before: PersistentState, _ check: CheckContext,
    _ history: String
  ) async throws {
    let report = await harness.server.report
    let facts = [Fact("history", history), report.stateFact]
    try check.expect(
      report.persistent.includes(before), "S1 restarted without all the state that it had saved.",
      facts, expected: before.durableSummary,
      actual: report.persistent.summary(comparedWith: before))
    let base = report.log.baseIndex
    try check.expect(
      "S1 restarted with the wrong entries or indexes.", facts,
      equal: report.comparedEntries(after: base, upTo: before.log.lastIndex.number),
      ComparedValue("commitIndex", expected: base, actual: report.commitIndex),
      ComparedValue("lastApplied", expected: base, actual: report.lastApplied))
    let restart = "\(history), then restarted"
    try check.expectStore(await harness.server.store, upTo: report.lastApplied, history: restart)
    let end = before.log.lastIndex.number + 3
    await harness.follow(upTo: end, applying: end)
    try check.expectStore(
      await harness.server.store, upTo: LogIndex(end),
      history: "\(restart) and committed entries up to \(end)")
    // Whatever it saves from here on must survive the next restart too.
    for saved in ["new entries", "a new snapshot"] {
      try await harness.server.save()
      let recovered = try? await harness.restarted(on: harness.disk()).persistent
      let state = await harness.persistent
      try check.expect(
        recovered?.includes(state) == true,
        "After recovering, S1 saved \(saved) but couldn't recover its state a second time.",
        [Fact("history", restart)], expected: state.durableSummary,
        actual: recovered?.summary(comparedWith: state) ?? "`open` threw")
      await harness.takeSnapshot()
    }
  }
}

extension ServerHarness where State: SnapshotsChapter {
  /// Has S1 save one snapshot, and stops it at the given disk operation of saving a second.
  ///
  /// - Returns: The state that was durable before the second save.
  fileprivate func interruptSecondSnapshot(
    in folder: SimulatedFolder, at operation: Int, entries: Int = 9
  ) async throws -> PersistentState {
    try await server.open()
    try await saveSnapshot(andEntriesUpTo: entries, applying: 7)
    let before = await persistent
    await takeSnapshot()
    await interrupt(folder, at: operation) { try await server.save() }
    return before
  }

  /// Runs `work` until the given disk operation, counting from now, and then cuts the power.
  fileprivate func interrupt(
    _ folder: SimulatedFolder, at operation: Int,
    _ work: @escaping @Sendable () async throws -> Void
  ) async {
    folder.faults[folder.operationCount + operation] = .powerFailure
    simulation.spawn { try? await work() }
    await wait(until: simulation.now + .milliseconds(200))
  }
}
