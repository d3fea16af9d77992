internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 8.5 and 8.6: elections go on while clients read.
extension ReadsChecks {
  /// S1 leads five servers, or follows S2. It reaches no peer, and is asked.
  static func electionTimerCheck(
    _ id: String, _ call: String, _ ask: @escaping @Sendable (ServerHarness<State>) async -> Void
  ) -> Check {
    Check(
      id, "A read does not restart the election timer: while clients read, it would never elapse.",
      section: "dissertation, §6.2", calling: call
    ) { runs in
      for leads in [true, false] {
        try runs.withServer(State.self, servers: 5) { scene in
          _ = await scene.follow(from: 0, to: 3)
          if leads { await scene.makeLeader() }
          _ = scene.timers.election.takeEffect()
          await ask(scene)
          await scene.run(until: .milliseconds(100))
          let timer = scene.timers.election.takeEffect()
          try runs.expect(
            timer != .restarted && timer != .stopped,
            "S1 \(leads ? "leads" : "follows S2"), and reaches no peer. A client read.",
            [Fact("its election timer was", timer.map { "\($0)" } ?? "")], reference: "left alone")
        }
      }
    }
  }

  @Checks static var electionDuringReadChecks: [Check] {
    Checks.defaults(calling: "readAsFollower(key)", section: "dissertation, §6.4")

    electionTimerCheck("8.6.timer", "receive(ReadIndex(…)), readAsFollower(key)") { scene in
      if await scene.server.report.role == .leader {
        _ = scene.readIndexProbe
      } else {
        _ = scene.readAsFollower()
      }
    }

    Check(
      "8.6.late-index",
      "An index that comes in a later term changes no role, and lets no read look too early."
    ) { runs in
      for change in ["won the next term", "stood for election", "followed S3 in term 5"] {
        try runs.withServer(State.self) { _, _ in
          .init(to: ReadIndex.self, after: .milliseconds(30)) {
            $0.term == 1 ? .init(term: 1, index: 2) : nil
          }
        } _: { scene in
          let entries = ["put a 1", "put a 2"].map { LogEntry(term: 1, command: $0) }
          await scene.deliver(
            AppendEntries(term: 1, leaderID: 2, entries: entries, leaderCommit: 1))
          let read = scene.readAsFollower()
          await scene.wait(until: .milliseconds(20))
          if change.hasPrefix("won") { await scene.makeLeader() }
          if change.hasPrefix("stood") { _ = await scene.server.becomeCandidate() }
          if change.hasPrefix("followed") {
            await scene.deliver(AppendEntries(term: 5, leaderID: 3))
          }
          let before = await scene.server.report
          await scene.wait(until: .milliseconds(60))
          let after = await scene.server.report
          let happened = "S1 asked S2 for the read index, and \(change). Then index 2 came."
          try runs.expect(
            read.result != .applied(.value("1")), happened + " Entry 2 is “put a 2”.",
            [Fact("read", read.resultDescription)], reference: "refused")
          try runs.expect(
            (after.role, after.leader) == (before.role, before.leader), happened,
            [Fact("S1 is", "a \(after.role.rawValue), leader \(after.leader.shortDescription)")],
            reference: "a \(before.role.rawValue), leader \(before.leader.shortDescription)")
        }
      }
    }

    Check(
      "8.6.own-term", "A reply has the term of the server that gives it.", section: "§5.1",
      calling: "receive(ReadIndex(…))"
    ) { runs in
      try runs.withServer(State.self, saved: PersistentState(currentTerm: 4)) { _, _ in
        .heartbeat(success: true, after: .milliseconds(2))
      } _: { scene in
        await scene.makeLeader()
        let term = PendingCall(scene, "receive(ReadIndex(…))") {
          await $0.receive(ReadIndex(term: 2, readerID: 3)).term
        }
        await scene.run(until: .milliseconds(300))
        try runs.expect(
          term.result == 5, "S1 leads term 5, and S3 asked it in term 2.",
          [Fact("the reply's term", term.resultDescription)], reference: "5")
      }
    }
  }
}
