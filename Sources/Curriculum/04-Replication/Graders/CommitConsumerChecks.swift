internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// Step 4.7: consumers of `commits` that are slow, late, or gone.
extension ReplicationChecks {
  @Checks static var commitConsumerChecks: [Check] {
    Checks.defaults(calling: "commits", section: "§5.3, Figure 2")

    // Catches a bounded buffer that drops commits, and a handler that waits for the consumer.
    Check(
      "4.7.slow-consumer", "A slow or late consumer misses nothing and delays no handler."
    ) { check in
      for (count, pause, start) in [
        (20, Duration.seconds(1), Duration.zero), (12_000, .zero, .seconds(5)),
      ] {
        try check.runOnce { simulation in
          let log = Log(Array(repeating: LogEntry(term: 1, command: "x"), count: count))
          let harness = ServerHarness<State>(
            simulation, servers: 3, saved: PersistentState(currentTerm: 1, log: log)
          ) { _, _ in .unreachable() }
          let reader = CommitReader(harness.server, simulation, pause: pause, start: start)
          await harness.deliver(
            AppendEntries(
              term: 1, leaderID: 2, prevLogIndex: log.lastIndex, prevLogTerm: 1,
              leaderCommit: log.lastIndex))
          await harness.wait(until: .milliseconds(1))
          let report = await harness.server.report
          try check.expect(
            report.lastApplied == log.lastIndex,
            "S1 didn't apply all of its committed entries while the consumer was behind.",
            expected: "lastApplied \(log.lastIndex)", actual: "lastApplied \(report.lastApplied)")
          await harness.wait(until: .seconds(60))
          let isInOrder = reader.commits.enumerated().allSatisfy { $0 + 1 == $1.index.number }
          if !isInOrder || reader.commits.count != report.lastApplied.number {
            throw check.violation(
              "A consumer that \(pause > .zero ? "took 1 s per commit" : "started 5 s late") "
                + "didn't receive every commit once, in order.",
              expected: "indexes 1 to \(report.lastApplied), in order",
              actual: reader.commits.abbreviated)
          }
          reader.stop()
        }
      }
    }

    // Catches a server that stops applying when the stream ends, or relies on the result of
    // `yield`.
    Check("4.7.gone-consumer", "A server keeps applying entries when nobody reads its commits.") {
      check in
      for hasConsumer in [true, false] {
        try check.withServer(State.self, servers: 3, peers: { _, _ in .heartbeat(success: true) }) {
          harness in
          await harness.makeLeader()
          let reader = hasConsumer ? CommitReader(harness.server, harness.simulation) : nil
          for number in 1...3 {
            await harness.propose(Command("x\(number)"))
            harness.fireHeartbeatTimer()
            await harness.wait(until: .milliseconds(10 * number))
            if number == 2 { reader?.stop() }
          }
          // Run an extra round for a leader that appends a no-op and sends one entry at a time.
          harness.fireHeartbeatTimer()
          await harness.wait(until: .seconds(1))
          let report = await harness.server.report
          try check.expect(
            report.lastApplied == report.persistent.log.lastIndex,
            hasConsumer
              ? "S1 stopped applying entries after the consumer of commits was canceled."
              : "S1 didn't apply its entries when nobody was reading commits.",
            expected: "lastApplied \(report.persistent.log.lastIndex)",
            actual: "lastApplied \(report.lastApplied)")
        }
      }
    }

    // Catches copying or scanning the log for each applied entry. The hang detector stops a server
    // that spends a second on one message.
    Check(
      "4.7.thousands", "The cost of applying an entry doesn't depend on the log's length.",
      calling: "receive(request)"
    ) { check in
      try check.withServer(State.self, servers: 3) { harness in
        let count = 40_000
        let entry = LogEntry(term: 1, command: "x")
        for start in stride(from: 0, through: count, by: 1_000) {
          let entries = Array(repeating: entry, count: min(1_000, count - start))
          // The last request has no entries, and commits all the previous ones.
          _ = await harness.server.receive(
            AppendEntries(
              term: 1, leaderID: 2, prevLogIndex: LogIndex(start),
              prevLogTerm: start == 0 ? 0 : 1, entries: entries,
              leaderCommit: start == count ? LogIndex(count) : 0))
        }
        await harness.wait(until: .milliseconds(1))
        let applied = await harness.server.report.lastApplied
        try check.expect(
          applied.number == count,
          "The leader committed \(count) entries at once, but S1 didn't apply them all.",
          expected: "lastApplied \(count)", actual: "lastApplied \(applied)")
      }
    }
  }

  /// Catches a `lastApplied` that outlives the store, and a stream that doesn't start at index 1.
  static var reappliesAfterRestart: Check {
    Check(
      "4.7.after-restart",
      "A restarted server has an empty store, so it reapplies its log from the first entry.",
      section: "Figure 2", calling: "commits"
    ) { check in
      let log = Log((1...5).map { LogEntry(term: Term($0), command: Command("a\($0)")) })
      for isLeader in [true, false] {
        try check.withServer(
          State.self, servers: 3, saved: PersistentState(currentTerm: 5, log: log),
          peers: { _, _ in .heartbeat(success: true) }
        ) { harness in
          let reader = CommitReader(harness.server, harness.simulation)
          await harness.wait(until: .milliseconds(1))
          let before = reader.commits
          if isLeader {
            await harness.makeLeader()
            await harness.propose("x")
            harness.fireHeartbeatTimer()
          } else {
            await harness.deliver(
              AppendEntries(
                term: 6, leaderID: 2, prevLogIndex: 5, prevLogTerm: 5, leaderCommit: 5))
          }
          await harness.wait(until: .milliseconds(10))
          let commits = reader.commits
          let isInOrder = commits.enumerated().allSatisfy { $0 + 1 == $1.index.number }
          try check.expect(
            before.isEmpty, "S1 restarted and yielded entries before it knew they were committed.",
            expected: "no commits yet", actual: before.abbreviated)
          try check.expect(
            commits.count >= 5 && isInOrder,
            "S1 restarted with five entries and learned that they were committed, but didn't "
              + "apply them from the beginning.",
            expected: "indexes 1 to 5, in order", actual: commits.abbreviated)
          reader.stop()
        }
      }
    }
  }
}

/// Collects a server's commits in a separate task.
final class CommitReader: Sendable {
  private let received = Mutex<[Commit]>([])
  private let task = Mutex<Task<Void, Never>?>(nil)

  /// - Parameters:
  ///   - pause: The time spent processing each commit.
  ///   - start: The delay before the first read.
  init<State: ReplicationChapter>(
    _ server: State, _ simulation: Simulation, pause: Duration = .zero, start: Duration = .zero
  ) {
    let stream = server.commits
    let isSlow = pause > .zero
    task.withLock {
      $0 = Task {
        if start > .zero { try? await simulation.clock.sleep(for: start) }
        for await commit in stream {
          received.withLock { $0.append(commit) }
          if isSlow {
            simulation.record("consumer", "processes \(commit.shortDescription)")
            try? await simulation.clock.sleep(for: pause)
          }
        }
      }
    }
  }

  /// The commits received so far.
  var commits: [Commit] { received.withLock { $0 } }

  func stop() { task.withLock { $0?.cancel() } }
}
