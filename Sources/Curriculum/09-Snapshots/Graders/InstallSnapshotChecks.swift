internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 9.8: a server that takes its leader's snapshot, whatever it has itself.
extension SnapshotsChecks {
  @Checks static var installingSnapshots: [Check] {
    Checks.defaults(calling: "receive(request)", section: "§7, Figure 13")

    installCheck("9.8.beyond", "A snapshot that ends after the log takes the place of all of it.") {
      has, _, last in last > has
    }
    installCheck("9.8.keeps-rest", "What follows the same entry in the own log stays.") {
      has, applied, last in last > applied && last <= has
    }
    installCheck(
      "9.8.drops-others", "If another entry stands there, nothing in the own log counts.",
      termOffsets: [1, -1]
    ) { has, applied, last in last > applied + 3 && last <= has }
    installCheck("9.8.old", "A snapshot of what is committed already changes nothing.") {
      _, applied, last in last <= applied
    }

    Check("9.8.same-store", "A later snapshot counts, also if the store in it is the same.") {
      runs in
      try runs.withServer(State.self) { scene in
        await scene.follow(upTo: 0, applying: 0)
        let contents = State.Store().contents
        for last: LogIndex in [3, 12] {
          let snapshot = Snapshot(
            lastIncludedIndex: last, lastIncludedTerm: 2, servers: [1, 2, 3], contents: contents)
          await scene.deliver(
            InstallSnapshot(term: LogFixture.currentTerm, leaderID: 2, snapshot: snapshot))
        }
        let report = await scene.server.report
        try runs.expect(
          report.lastApplied == 12, "S1 got snapshots up to 3 and up to 12. All entries were gets.",
          report, reference: "a snapshot up to 12")
      }
    }

    // Kills: a log that begins at 1 again; a snapshot that is not the server's own from then on.
    Check(
      "9.8.goes-on", "After a snapshot, the log goes on at the next index, also after a restart."
    ) { runs in
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        try await scene.server.open()
        await scene.follow(upTo: 4, applying: 2)
        try await scene.server.save()
        let snapshot = LogFixture.snapshot(upTo: 12, of: State.Store.self)
        let request = InstallSnapshot(term: LogFixture.currentTerm, leaderID: 2, snapshot: snapshot)
        _ = try await scene.server.answer(AnyMessage(request))
        let saved = try await scene.restarted(on: scene.disk()).server.report
        try runs.expect(
          saved.lastApplied == 12, "S1 confirmed a snapshot up to 12, and then it lost its power.",
          saved, reference: "the snapshot up to 12")
        let reply = await scene.follow(upTo: 15, applying: 14)
        try await scene.server.save()
        let report = await scene.server.report
        let again = try await scene.restarted(on: scene.disk())
        let later = await again.server.report
        try runs.expect(
          reply?.success == true && report.log.lastIndex == 15 && report.lastApplied == 14,
          "S1 got a snapshot up to 12, and then entries 13 to 15, the last not committed.", report,
          reference: "entries up to 15")
        let happened =
          "S1 got a snapshot up to 12, and the entries 13 to 15. It saved, and started again."
        try runs.expect(
          later.log.lastIndex == 15 && later.lastApplied >= 12, happened, later,
          reference: "the snapshot, and entries up to 15")
        try runs.expect(happened, await again.server.store, upTo: later.lastApplied)
      }
    }

    // Kills: a snapshot that is no sign of a leader; one of a term that is over.
    Check("9.8.leader", "A server that sends a snapshot leads: S1 follows, and waits once more.") {
      runs in
      for (term, applied) in [4, 12].flatMap({ [(9, $0), (10, $0), (12, $0)] }) as [(Term, Int)] {
        try runs.withServer(State.self) { scene in
          await scene.follow(upTo: applied, applying: applied)
          _ = await scene.invoke(handler: "becomeCandidate") { $0.becomeCandidate() }
          let before = await scene.server.report
          _ = scene.timers.election.takeEffect()
          let snapshot = LogFixture.snapshot(upTo: 12, of: State.Store.self)
          let reply = await scene.deliver(
            InstallSnapshot(term: term, leaderID: 2, snapshot: snapshot))
          let report = await scene.server.report
          let counts = term >= before.currentTerm
          let waited = scene.timers.election.takeEffect()
          let right =
            counts
            ? report.currentTerm == term && report.role == .follower && report.leader == 2
              && report.votedFor == (term == before.currentTerm ? before.votedFor : nil)
              && waited == .restarted && report.lastApplied == 12
            : report == before && waited == nil
          try runs.expect(
            right && reply?.term == max(term, before.currentTerm),
            "S1 stood in term \(before.currentTerm), and had applied \(applied) entries. Then S2 "
              + "sent it a snapshot up to 12 in term \(term).",
            [
              Fact("it replied", reply.map { "from term \($0.term)" } ?? "nothing"),
              Fact("its election timer", waited.map { "\($0)" } ?? "left alone"),
              Fact("S1 has", report.shortDescription),
            ],
            reference: counts
              ? "follower of S2 in term \(term), and its election timer starts again"
              : "what it had: that term is over")
        }
      }
    }

    // Kills: an empty store, or a shorter log, where the snapshot cannot be read.
    Check("9.8.unreadable", "A snapshot that the store cannot read changes nothing.") { runs in
      try runs.withServer(State.self) { scene in
        await scene.follow(upTo: 5, applying: 4)
        let before = await scene.server.report
        let reply = await scene.deliver(
          InstallSnapshot(
            term: LogFixture.currentTerm, leaderID: 2, snapshot: LogFixture.unreadableSnapshot))
        let report = await scene.server.report
        let happened = "S1 had 5 entries. Then it got a snapshot whose contents no store has made."
        try runs.expect(
          reply == nil && report.log == before.log && report.lastApplied == 4, happened,
          [
            Fact("it replied", reply == nil ? "nothing" : "that it has the snapshot"),
            Fact("S1 has", report.snapshotDescription),
          ], reference: "no reply, and what it had before")
        try runs.expect(happened, await scene.server.store, upTo: 4)
      }
    }
  }

  /// S1 has `has` entries, `applied` of them applied, and gets a snapshot up to `last`.
  ///
  /// - Parameter termsApart: how much later the snapshot's last term is than S1's at that index.
  private static func installCheck(
    _ id: String, _ sentence: String, termOffsets: [Int] = [0],
    where applies: @escaping @Sendable (_ has: Int, _ applied: Int, _ last: Int) -> Bool
  ) -> Check {
    Check(id, sentence) { runs in
      for (has, applied, own) in [
        (0, 0, 0), (5, 3, 0), (5, 5, 0), (10, 2, 0), (10, 0, 0), (10, 8, 0), (10, 5, 3),
        (10, 8, 8), (10, 10, 6), (1_200, 2, 0),
      ] {
        for last in [12, 6, 3, 8, 9, 10, 11, 18] where applies(has, applied, last) {
          for apart in termOffsets {
            try runs.withServer(State.self) { scene in
              await scene.follow(upTo: has, applying: own)
              await scene.takeSnapshot()
              await scene.follow(upTo: has, applying: applied)
              try await verifyInstall(upTo: last, termOffset: apart, scene, runs)
            }
          }
        }
      }
    }
  }

  private static func verifyInstall(
    upTo last: Int, termOffset apart: Int, _ scene: ServerHarness<State>, _ runs: CheckContext
  ) async throws {
    let before = await scene.server.report
    let term = Term(LogFixture.term(at: last).number + apart)
    let snapshot = LogFixture.snapshot(upTo: last, term: term, of: State.Store.self)
    let reply = await scene.deliver(
      InstallSnapshot(term: LogFixture.currentTerm, leaderID: 2, snapshot: snapshot))
    let report = await scene.server.report
    let (log, committed) = (report.log, max(before.commitIndex, LogIndex(last)))
    let end = apart != 0 ? last : max(before.log.lastIndex.number, last)
    let happened =
      "S1 had \(before.snapshotDescription). Then came a snapshot up to \(last)"
      + (apart != 0 ? ", which ends with another entry than S1 has there." : ".")
    try runs.expect(
      reply != nil && log.lastIndex.number == end
        && report.firstMismatch(after: max(log.baseIndex, LogIndex(last)), upTo: end) == nil
        && log.baseIndex <= report.persistent.snapshot?.lastIncludedIndex ?? 0
        && report.commitIndex == committed && report.lastApplied == committed,
      happened, report, reference: "everything up to \(end), committed to \(committed)")
    let known = log.term(at: LogIndex(last)) ?? term
    try runs.expect(
      known == term, happened, [Fact("entry \(last) is", "of term \(known)")],
      reference: "of term \(term)")
    try runs.expect(happened, await scene.server.store, upTo: committed)
  }
}
