internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 9.6: a server that starts from a snapshot and a log, which may be of different moments.
extension SnapshotsChecks {
  @Checks static var recovery: [Check] {
    Checks.defaults(calling: "open()", section: "§7; dissertation, §5.1")

    Check("9.6.new", "A server without files is a new one.") { runs in
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        try await scene.server.open()
        let report = await scene.server.report
        try runs.expect(
          report.persistent == PersistentState() && report.commitIndex == 0,
          "S1 started without any files.", report,
          reference: "no snapshot, no entries, committed to 0")
        await scene.follow(upTo: 3, applying: 2)
        try await scene.server.save()
        let later = try await scene.restarted(on: scene.disk()).server.report
        try runs.expect(
          later.firstMismatch(after: 0, upTo: 3) == nil,
          "S1 started without any files, and saved three entries. Then it lost its power.", later,
          reference: "entries 1 to 3")
      }
    }

    Check("9.6.goes-on", "A server starts with its snapshot, and the entries after it.") { runs in
      for (last, applied, more) in [(10, 6, 12), (6, 6, 6), (40, 33, 50)] {
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          try await scene.server.open()
          await scene.follow(upTo: last, applying: applied)
          await scene.takeSnapshot()
          try await scene.server.save()
          await scene.follow(upTo: more, applying: applied)
          await scene.deliver(
            RequestVote(term: 12, candidateID: 3, lastLogIndex: 99, lastLogTerm: 9))
          try await scene.server.save()
          let before = await scene.persistent
          try await verifyRecovery(
            scene.restarted(on: scene.disk()), before, runs,
            "S1 had saved a snapshot up to \(applied), entries up to \(more), and a vote.")
        }
      }
      try runs.withServer(State.self, disk: DiskContents(), seeds: 40) { scene in
        try await scene.server.open()
        try await scene.runRandomSaves { happened, state in
          // A start writes the file anew, so the second one may find something else.
          let first = try await scene.restarted(on: scene.disk())
          for start in [first, try await scene.restarted(on: first.disk())] {
            let known = await start.persistent
            try runs.expect(
              known.isEquivalent(to: state), happened + " Then it started, twice.",
              [Fact("S1 has", known.durableSummary)], reference: state.durableSummary)
          }
        }
      }
    }

    // Kills: a start that takes the older log for the whole truth, or for damage.
    Check(
      "9.6.every-moment", "Whenever the power fails, a server can start, and has all that it saved."
    ) { runs in
      for remains in [DiskContents.SurvivingWrites.nothing, .everything, .partial(3), .partial(4)] {
        for operation in 1...20 {
          try runs.withServer(State.self, disk: DiskContents()) { scene in
            guard let folder = scene.folder else { return }
            let before = try await scene.interruptSecondSnapshot(
              in: folder, at: operation, entries: remains == .nothing ? 1_100 : 9)
            for disk in [folder.contents, folder.contents.withSyncedDirectory] {
              try await verifyRecovery(
                scene.restarted(on: disk.afterPowerFailure(leaving: remains)), before, runs,
                "S1 saved a second snapshot, and at operation \(operation) the power failed.")
            }
            let starting = SimulatedFolder(scene.disk(), in: scene.simulation, seed: 7)
            await scene.interrupt(starting, at: operation) {
              _ = try await scene.restarted(in: starting)
            }
            try await verifyRecovery(
              scene.restarted(on: starting.contents.afterPowerFailure(leaving: remains)), before,
              runs,
              "While S1 started, the power failed at operation \(operation).")
          }
        }
      }
      for seed in 1...8 as ClosedRange<UInt64> {
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          guard let folder = scene.folder else { return }
          try await scene.server.open()
          await scene.follow(upTo: 3, applying: 0)
          try await scene.server.save()
          let before = await scene.persistent
          await scene.follow(upTo: 5, applying: 0)
          await scene.interrupt(folder, at: 2) { try await scene.server.save() }
          try await verifyRecovery(
            scene.restarted(on: scene.disk(leaving: .partial(seed))), before, runs,
            "S1 had no snapshot yet. While it saved two entries, the power failed.")
        }
      }
    }

    // The power failed between the two files. In the log stands another entry at the end of the
    // snapshot: a leader replaced it, and sent the snapshot.
    Check(
      "9.6.other-entries",
      "Where the log has another entry at the end of the snapshot, nothing behind it counts."
    ) { runs in
      for (count, term) in [(9, 1), (3, 1), (6, 1), (9, 3)] as [(Int, Term)] {
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          try await scene.server.open()
          let others = (1...count).map { LogEntry(term: term, command: Command("put k1 old\($0)")) }
          // One record for each entry.
          for offset in others.indices {
            await scene.deliver(
              AppendEntries(term: term, leaderID: 3, entries: Array(others[...offset])))
            try await scene.server.save()
          }
          await scene.deliver(
            RequestVote(term: 5, candidateID: 3, lastLogIndex: 99, lastLogTerm: 4))
          try await scene.server.save()
          let old = scene.disk()
          let other = try await scene.restarted(on: DiskContents())
          await other.follow(upTo: 6, applying: 6)
          await other.takeSnapshot()
          try await other.server.save()
          // The files that only the second has are those of its snapshot.
          let new = other.disk().files.filter { old[$0.name] == nil }
          let start = try await scene.restarted(on: DiskContents(namedFiles: old.files + new))
          let report = await start.server.report
          // What the leader's snapshot brings was not confirmed yet. So the old log alone is right.
          if report.persistent.snapshot == nil, report.log.entries == others { return }
          // A log with a name of its own may be of the second life, and of its term.
          let isKept = report.currentTerm == 5 && report.votedFor == 3 || report.currentTerm > 5
          try runs.expect(
            report.log.lastIndex <= 6 && isKept,
            "On S1's disk were \(count) entries of term \(term), and a snapshot up to entry 6, "
              + "of term \(LogFixture.term(at: 6)).", report,
            reference: "the snapshot, and no entry after it")
          // Kills: new entries that are written behind the old ones, and count no more than these.
          await start.follow(upTo: 8, applying: 6)
          try await start.server.save()
          let later = try await start.restarted(on: start.disk()).server.report
          try runs.expect(
            later.log.lastIndex == 8 && later.firstMismatch(after: 6, upTo: 8) == nil,
            "S1 started with such a disk, and saved the entries 7 and 8. It started again.", later,
            reference: "the snapshot, and entries 7 and 8")
        }
      }
    }

    corruptFiles

    // Kills: a start that believes what only the system's memory has.
    Check("9.6.synced", "What a server has read is on the disk before it takes part.") { runs in
      for time in 1...12 {
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          try await scene.server.open()
          await scene.follow(upTo: 8, applying: 6)
          if time.isMultiple(of: 2) { await scene.takeSnapshot() }
          scene.simulation.spawn { try? await scene.server.save() }
          await scene.wait(until: scene.simulation.now + .microseconds(time * 400))
          // Only the process ends: the system has everything that was written.
          guard let written = scene.folder?.contents else { return }
          let again = try await scene.restarted(on: written)
          let knows = await again.persistent
          let later = try await scene.restarted(on: again.disk()).persistent
          try runs.expect(
            later.includes(knows), "S1 was killed while it saved. It started, and lost its power.",
            [Fact("S1 has", "entries up to \(later.log.lastIndex)")],
            reference: "entries up to \(knows.log.lastIndex), as when it had started")
        }
      }
    }

    Check(
      "9.6.snapshot-first",
      "At a start, too, the disk knows the snapshot's name before the log gets shorter."
    ) { runs in
      for operation in 1...12 {
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          guard let folder = scene.folder else { return }
          let before = try await scene.interruptSecondSnapshot(in: folder, at: operation)
          for later in 1...8 {
            let starting = SimulatedFolder(folder.contents, in: scene.simulation)
            await scene.interrupt(starting, at: later) {
              _ = try await scene.restarted(in: starting)
            }
            for disk in starting.contents.variantsWithOneRename {
              let known = try? await scene.restarted(on: disk).persistent
              try runs.expect(
                known?.includes(before) == true,
                "S1 was killed while it saved a snapshot. While it started, the power failed.",
                [Fact("now S1 has", known?.durableSummary ?? "files from which it cannot start")],
                reference: before.durableSummary)
            }
          }
        }
      }
    }
  }

  /// S1 has started with all that it had saved, and its store is that of the snapshot. It applies
  /// what comes after that, and nothing twice.
  private static func verifyRecovery(
    _ scene: ServerHarness<State>, _ before: PersistentState, _ runs: CheckContext,
    _ happened: String
  ) async throws {
    let report = await scene.server.report
    try runs.expect(
      report.persistent.includes(before)
        && report.firstMismatch(
          after: report.log.baseIndex, upTo: before.log.lastIndex.number) == nil
        && report.commitIndex == report.log.baseIndex && report.lastApplied == report.commitIndex,
      happened + " Then it started again.", report,
      reference: "a snapshot, and the entries up to \(before.log.lastIndex)")
    try runs.expect(
      happened + " Then it started again.", await scene.server.store, upTo: report.lastApplied)
    let end = before.log.lastIndex.number + 3
    await scene.follow(upTo: end, applying: end)
    try runs.expect(
      happened + " It started again, and its leader committed all entries up to \(end).",
      await scene.server.store, upTo: LogIndex(end))
    // What it saves from now on is there at its next start, too.
    for saved in ["what came", "a new snapshot"] {
      try await scene.server.save()
      let again = try? await scene.restarted(on: scene.disk()).persistent
      let state = await scene.persistent
      try runs.expect(
        again?.includes(state) == true,
        happened + " It started again, saved \(saved), and started once more.",
        [Fact("S1 has", again?.durableSummary ?? "files from which it cannot start")],
        reference: state.durableSummary)
      await scene.takeSnapshot()
    }
  }
}

extension ServerHarness where State: SnapshotsChapter {
  /// S1 saves a snapshot. While it saves a second one, it stops at this operation of its disk.
  ///
  /// - Returns: what it had saved before.
  fileprivate func interruptSecondSnapshot(
    in folder: SimulatedFolder, at operation: Int, entries: Int = 9
  ) async throws
    -> PersistentState
  {
    try await server.open()
    try await saveSnapshot(andEntriesUpTo: entries, applying: 7)
    let before = await persistent
    await takeSnapshot()
    await interrupt(folder, at: operation) { try await server.save() }
    return before
  }

  /// Lets `work` get as far as this operation of a disk, counted from now.
  fileprivate func interrupt(
    _ folder: SimulatedFolder, at operation: Int,
    _ work: @escaping @Sendable () async throws -> Void
  ) async {
    folder.faults[folder.operationCount + operation] = .powerFailure
    simulation.spawn { try? await work() }
    await wait(until: simulation.now + .milliseconds(200))
  }
}
