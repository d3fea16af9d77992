internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// 4.7, with a consumer of `commits` that is slow, late, or gone.
extension ReplicationChecks {

  @Checks static var commitConsumerChecks: [Check] {
    Checks.defaults(calling: "commits", section: "§5.3, Figure 2")

    // Kills: a buffer that forgets what is not read in time, and a rule that waits for the reader.
    Check(
      "4.7.slow-consumer", "A consumer that is slow, or late, loses nothing, and delays no rule."
    ) { runs in
      for (count, pause, start) in [
        (20, Duration.seconds(1), Duration.zero), (12_000, .zero, .seconds(5)),
      ] {
        try runs.runOnce { simulation in
          let log = Log(Array(repeating: LogEntry(term: 1, command: "x"), count: count))
          let scene = ServerHarness<State>(
            simulation, servers: 3, saved: PersistentState(currentTerm: 1, log: log)
          ) { _, _ in .unreachable() }
          let reader = CommitReader(scene.server, simulation, pause: pause, start: start)
          await scene.deliver(
            AppendEntries(
              term: 1, leaderID: 2, prevLogIndex: log.lastIndex, prevLogTerm: 1,
              leaderCommit: log.lastIndex))
          await scene.wait(until: .milliseconds(1))
          let report = await scene.server.report
          try runs.expect(
            report.lastApplied == log.lastIndex,
            "A consumer was slow to read the commits, and S1 waited for it.",
            [Fact("lastApplied", "\(report.lastApplied)")], reference: "\(log.lastIndex)")
          await scene.wait(until: .seconds(60))
          let isInOrder = reader.commits.enumerated().allSatisfy { $0 + 1 == $1.index.number }
          if !isInOrder || reader.commits.count != report.lastApplied.number {
            throw runs.violation(
              "A consumer \(pause > .zero ? "took 1 s for each commit" : "began 5 s late").",
              [Fact("it got", reader.commits.abbreviated)],
              reference: "all \(report.lastApplied), in order")
          }
          reader.stop()
        }
      }
    }

    // Kills: a server that stops applying when the stream ends, or that relies on the result of
    // `yield`.
    Check("4.7.gone-consumer", "A server goes on when its commits are not read any more.") { runs in
      for isRead in [true, false] {
        try runs.withServer(State.self, servers: 3, peers: { _, _ in .heartbeat(success: true) }) {
          scene in
          await scene.makeLeader()
          let reader = isRead ? CommitReader(scene.server, scene.simulation) : nil
          for number in 1...3 {
            await scene.propose(Command("x\(number)"))
            scene.fireHeartbeatTimer()
            await scene.wait(until: .milliseconds(10 * number))
            if number == 2 { reader?.stop() }
          }
          // One round more, for a leader that begins its term with an entry, and sends one at a
          // time.
          scene.fireHeartbeatTimer()
          await scene.wait(until: .seconds(1))
          let report = await scene.server.report
          try runs.expect(
            report.lastApplied == report.persistent.log.lastIndex,
            isRead
              ? "The consumer of commits was cancelled, and S1 stopped applying."
              : "No consumer read commits, and S1 did not apply them.",
            [Fact("lastApplied", "\(report.lastApplied)")],
            reference: "\(report.persistent.log.lastIndex)")
        }
      }
    }

    // Kills: a copy of the log, or a search through it, for each entry applied. The watchdog stops
    // a server that needs a second for one message.
    Check(
      "4.7.thousands", "Applying an entry costs the same, however long the log is.",
      calling: "receive(request)"
    ) { runs in
      try runs.withServer(State.self, servers: 3) { scene in
        let count = 40_000
        let entry = LogEntry(term: 1, command: "x")
        for start in stride(from: 0, through: count, by: 1_000) {
          let entries = Array(repeating: entry, count: min(1_000, count - start))
          // The last message brings no entries: it says that all of them are committed.
          _ = await scene.server.receive(
            AppendEntries(
              term: 1, leaderID: 2, prevLogIndex: LogIndex(start),
              prevLogTerm: start == 0 ? 0 : 1, entries: entries,
              leaderCommit: start == count ? LogIndex(count) : 0))
        }
        await scene.wait(until: .milliseconds(1))
        let applied = await scene.server.report.lastApplied
        try runs.expect(
          applied.number == count,
          "A leader brought \(count) committed entries, and S1 did not apply them all.",
          [Fact("lastApplied", "\(applied)")], reference: "\(count)")
      }
    }
  }

  /// Kills: a lastApplied that outlives the life of its store, and commits that begin elsewhere.
  static var reappliesAfterRestart: Check {
    Check(
      "4.7.after-restart",
      "A life begins with an empty store: it applies everything again, from the first entry on.",
      section: "Figure 2", calling: "commits"
    ) { runs in
      let log = Log((1...5).map { LogEntry(term: Term($0), command: Command("a\($0)")) })
      for isLeader in [true, false] {
        try runs.withServer(
          State.self, servers: 3, saved: PersistentState(currentTerm: 5, log: log),
          peers: { _, _ in .heartbeat(success: true) }
        ) { scene in
          let reader = CommitReader(scene.server, scene.simulation)
          await scene.wait(until: .milliseconds(1))
          let before = reader.commits
          if isLeader {
            await scene.makeLeader()
            await scene.propose("x")
            scene.fireHeartbeatTimer()
          } else {
            await scene.deliver(
              AppendEntries(
                term: 6, leaderID: 2, prevLogIndex: 5, prevLogTerm: 5, leaderCommit: 5))
          }
          await scene.wait(until: .milliseconds(10))
          let got = reader.commits
          let isInOrder = got.enumerated().allSatisfy { $0 + 1 == $1.index.number }
          if before.isEmpty, got.count >= 5, isInOrder {
            return reader.stop()
          }
          throw runs.violation(
            "S1 started with five entries on its disk and learned that they are committed. It did "
              + "not apply them from the first one on.",
            [Fact("before that", before.abbreviated), Fact("commits gave", got.abbreviated)],
            reference: "nothing before that, then 1 to 5")
        }
      }
    }
  }
}

/// Reads a server's commits in a task of its own, and keeps them.
final class CommitReader: Sendable {
  private let received = Mutex<[Commit]>([])
  private let task = Mutex<Task<Void, Never>?>(nil)

  /// - Parameters:
  ///   - pause: how long it works on each commit.
  ///   - start: when it begins to read.
  init<State: ReplicationChapter>(
    _ server: State, _ simulation: Simulation, pause: Duration = .zero, start: Duration = .zero
  ) {
    let stream = server.commits
    let isTold = pause > .zero
    task.withLock {
      $0 = Task {
        if start > .zero { try? await simulation.clock.sleep(for: start) }
        for await commit in stream {
          received.withLock { $0.append(commit) }
          if isTold {
            simulation.record("consumer", "works on \(commit.shortDescription)")
            try? await simulation.clock.sleep(for: pause)
          }
        }
      }
    }
  }

  /// What has come so far.
  var commits: [Commit] { received.withLock { $0 } }

  func stop() { task.withLock { $0?.cancel() } }
}
