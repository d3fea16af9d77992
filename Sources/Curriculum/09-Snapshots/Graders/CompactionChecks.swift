internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 9.2 and 9.3: a snapshot of one moment, and when it is due.
extension SnapshotsChecks {
  // MARK: - 9.2

  @Checks static var takingSnapshots: [Check] {
    Checks.defaults(calling: "takeSnapshot()", section: "§7")

    Check("9.2.applied", "A snapshot is of one moment: what is applied, and the last entry of it.")
    { runs in
      for (last, applied) in [(10, 6), (6, 6), (30, 1)] {
        try withSnapshot(runs, last, applied) { report, snapshot in
          let happened =
            "S1 had \(last) entries, applied \(applied) of them, and took a snapshot."
          let end = "entry \(snapshot.lastIncludedIndex) of term \(snapshot.lastIncludedTerm)"
          let right = "entry \(applied) of term \(LogFixture.term(at: applied))"
          try runs.expect(
            end == right, happened, [Fact("it ends with", end)], reference: right)
          try runs.expect(
            happened, try? State.Store(contents: snapshot.contents), upTo: LogIndex(applied))
        }
      }
    }

    Check("9.2.servers", "A snapshot names all servers of the cluster, its own one, too.") { runs in
      try withSnapshot(runs, 10, 6) { _, snapshot in
        try runs.expect(
          snapshot.servers.sorted() == [1, 2, 3], "S1 is one of three servers.",
          [Fact("the snapshot names", snapshot.servers.listed)], reference: "S1, S2, S3")
      }
    }

    Check("9.2.rest", "The log keeps what is not applied yet, each entry at its index.") { runs in
      for last in [30, 13, 1_500] {
        try withSnapshot(runs, last, 12) { report, _ in
          try runs.expect(
            report.log.lastIndex.number == last
              && report.firstMismatch(after: 12, upTo: last) == nil
              && report.log.baseTerm == LogFixture.term(at: report.log.baseIndex.number),
            "S1 had \(last) entries, applied 12 of them, and took a snapshot.", report,
            reference: "entries 13 to \(last), and the term of entry 12")
        }
      }
    }

    Check("9.2.drops", "What is in the snapshot leaves the log.") { runs in
      try withSnapshot(runs, 1_000, 1_000) { report, _ in
        // A few may stay, for peers that are a little behind.
        try runs.expect(
          report.log.baseIndex >= 500, "S1 had applied 1,000 entries, and took a snapshot.",
          [Fact("its log still has", "\(1_000 - report.log.baseIndex.number) of them")],
          reference: "none, or a few")
      }
    }

    // Kills: places in the shorter log taken for indices; a snapshot of nothing.
    Check("9.2.again", "A snapshot may follow another, and an entry is always at its index.") {
      runs in
      try runs.withServer(State.self) { scene in
        await scene.takeSnapshot()
        for last in [5, 5, 6, 20, 50] {
          await scene.follow(upTo: last + 2, applying: last)
          await scene.takeSnapshot()
          let report = await scene.server.report
          let snapshot = report.persistent.snapshot
          let happened =
            "S1 took a snapshot after the entries 5, 6, 20 and 50, of which the last is \(last)."
          try runs.expect(
            snapshot?.lastIncludedIndex.number == last
              && snapshot?.lastIncludedTerm == LogFixture.term(at: last)
              && report.log.lastIndex.number == last + 2
              && report.firstMismatch(after: LogIndex(last), upTo: last + 2) == nil,
            happened, report,
            reference: "a snapshot up to \(last), entries \(last + 1) to \(last + 2)")
          try runs.expect(
            happened, snapshot.flatMap { try? State.Store(contents: $0.contents) },
            upTo: LogIndex(last))
        }
      }
      try runs.withServer(State.self, seeds: 30) { scene in
        for _ in 1...6 {
          let happened = await scene.performRandomActions()
          await scene.takeSnapshot()
          let report = await scene.server.report
          try runs.expect(
            report.persistent.snapshot?.lastIncludedIndex ?? 0 == report.lastApplied,
            "\(happened). Then it was to take a snapshot.", report,
            reference: "a snapshot up to \(report.lastApplied)")
        }
      }
    }

    Check("9.2.leader", "A leader takes snapshots, too. It learns nothing of its peers by that.") {
      runs in
      try runs.withServer(State.self) { scene in
        let entries = Array(repeating: LogEntry(term: 1, command: "get k1"), count: 9)
        await scene.deliver(AppendEntries(term: 1, leaderID: 2, entries: entries, leaderCommit: 6))
        await scene.makeLeader()
        await scene.invoke(handler: "propose") { _ = $0.propose("get k1") }
        await scene.takeSnapshot()
        let report = await scene.server.report
        let happened = "S1 leads, and has applied six gets. It was to take a snapshot."
        try runs.expect(
          report.persistent.snapshot?.lastIncludedIndex == 6, happened, report,
          reference: "a snapshot up to 6")
        let match = report.matchIndex[2] ?? 0
        try runs.expect(
          match == 0, happened, [Fact("matchIndex of S2", "\(match)")],
          reference: "0: S2 has not answered")
        let request = await scene.server.entries(for: 2)
        await scene.server.receive(
          AppendEntries.Reply(term: 2, success: true), from: 2, to: request)
        let later = await scene.server.report
        try runs.expect(
          later.commitIndex == 6, happened + " S2 confirmed entry 10, which S1 has not saved.",
          later, reference: "committed to 6: only one of three disks has entry 10")
      }
    }
  }

  /// Has S1 get so many entries, apply some of them, and take a snapshot.
  private static func withSnapshot(
    _ runs: CheckContext, _ last: Int, _ applied: Int,
    _ judge: @escaping @Sendable (ServerReport, Snapshot) throws -> Void
  ) throws {
    try runs.withServer(State.self) { scene in
      await scene.follow(upTo: last, applying: applied)
      await scene.takeSnapshot()
      let report = await scene.server.report
      guard let snapshot = report.persistent.snapshot else {
        throw runs.violation(
          "S1 had applied \(applied) entries, and was to take a snapshot.",
          [Fact("S1 has", report.snapshotDescription)], reference: "a snapshot up to \(applied)")
      }
      try judge(report, snapshot)
    }
  }

  // MARK: - 9.3

  @Checks static var compactionPolicy: [Check] {
    Checks.defaults(calling: "isSnapshotDue()", section: "dissertation, §5.1.2")

    boundedLogCheck("9.3.bounded", "However many entries come, the log stays short.") {
      await $0.takeSnapshotIfDue()
    }

    Check("9.3.worth-it", "A snapshot takes long. It is not taken for a few new entries.") { runs in
      try runs.withServer(State.self) { scene in
        var taken = 0
        await scene.follow(upTo: 2_000, applying: 0)
        for last in 1...2_000 {
          await scene.follow(upTo: 2_000, applying: last)
          if await scene.takeSnapshotIfDue() { taken += 1 }
          if last % 100 == 0 { await Task.yield() }
        }
        try runs.expect(
          taken <= 100, "S1 had 2,000 entries, and applied one after the other.",
          [Fact("it took", "\(taken) snapshots")], reference: "one in a hundred entries, or fewer"
        )
      }
    }
  }

  /// - Parameter keep: what S1 is asked to do after each thousand entries.
  static func boundedLogCheck(
    _ id: String, _ sentence: String,
    _ keep: @escaping @Sendable (ServerHarness<State>) async throws -> Void
  ) -> Check {
    Check(id, sentence) { runs in
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        var most = 0
        for last in stride(from: 1_000, through: 60_000, by: 1_000) {
          await scene.follow(upTo: last + 2, applying: last)
          try await keep(scene)
          let log = await scene.log
          most = max(most, log.lastIndex.number - log.baseIndex.number)
          await Task.yield()
        }
        let bytes = scene.disk().files.reduce(0) { $0 + $1.bytes.count }
        try runs.expect(
          most <= 25_000 && bytes < 600_000,
          "S1 applied 60,000 entries about four keys. Two more were always not committed yet.",
          [Fact("its log had", "\(most) of them at once, and its files \(bytes) bytes in the end")],
          reference: "far fewer")
        for last in stride(from: 61_000, through: 86_000, by: 1_000) {
          await scene.follow(upTo: last, applying: last)
          await Task.yield()
        }
        await scene.makeLeader()
        try await keep(scene)
        let report = await scene.server.report
        try runs.expect(
          report.log.baseIndex > 61_000,
          "S1 applied 26,000 more entries. Now it leads, and no peer has answered yet.", report,
          reference: "a newer snapshot: a peer may be away for ever")
      }
    }
  }
}

extension ServerHarness where State: SnapshotsChapter {
  /// Has S1 take a snapshot if it says that one is due; says whether it did.
  @discardableResult
  fileprivate func takeSnapshotIfDue() async -> Bool {
    await server.visit { server in
      guard server.isSnapshotDue() else { return false }
      server.takeSnapshot()
      return true
    }
  }
}
