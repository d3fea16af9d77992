import Contracts
import Raft
import Tracing

extension ScenarioExpectation {
  /// The expectations for chapter 5.
  static let disks: [ScenarioExpectation] = [
    ScenarioExpectation("none", "Clients are served, and every server persists its log.") { run in
      guard run.isFaultFreeWithOneLeader, !run.events.acknowledgments.isEmpty else { return false }
      return run.servers.allSatisfy { id in
        run.events.at(id).all(.saved).contains { $0.traceEvent.log?.appended.isEmpty == false }
      }
    },
    ScenarioExpectation(
      "forgotten-write",
      "A write survives a power failure on the only running server that has it."
    ) { run in
      guard let write = run.events.acknowledgments.first, let outage = run.powerFailures.first,
        let leaderCrash = run.crashes.first(where: { $0.server == write.server })
      else { return false }
      let holders: [ServerID] = run.servers.filter { leaderCrash.start.lastIndex(of: $0) > 0 }
      let expected: Set<ServerID> = [leaderCrash.server, outage.server]
      guard holders.count == 2, Set(holders) == expected, leaderCrash.laterEvents.isEmpty else {
        return false
      }
      return outage.laterEvents.contains { $0.hasResponse(.value("1")) }
    },
    ScenarioExpectation(
      "power-failure", "One server loses power while it saves an entry, and restarts without it.",
      runs: [Options(seed: 31)]
    ) { run in
      guard run.powerFailures.count == 1, let outage = run.powerFailures.first, outage.catchesUp,
        let delivery = run.before(outage.start).at(outage.server).all(.delivered).last,
        let sent = run.events.first(where: { $0.sendsMessage(delivery.traceEvent.number) }),
        let request = sent.traceEvent.message?.base as? AppendEntries,
        let recovered = outage.laterEvents.first?.traceEvent.after?.lastIndex
      else { return false }
      let isAnswered = run.events.contains { $0.traceEvent.inReplyTo == sent.traceEvent.number }
      return !isAnswered && !request.entries.isEmpty && recovered == request.prevLogIndex
    },
    ScenarioExpectation("all-lose-power", "All servers lose power, and recover their logs.") {
      run in
      run.powerFailures.count == run.servers.count && run.recoversFromTotalOutage
    },
    ScenarioExpectation("leader-loses-power", "The leader loses power with a command pending.") {
      run in
      run.powerFailures.contains { $0.wasLeader && $0.start.hasUncommittedEntries }
    },
    ScenarioExpectation(
      "disk-fails", "A server is stopped because it can't open or write its files.",
      runs: [Options(), Options(seed: 10)]
    ) { run in
      run.stopsServerOnDiskError
    },
    ScenarioExpectation("random", "Clients are served despite power failures and a new leader.") {
      run in
      !run.powerFailures.isEmpty && run.servesClientsDespiteFaults
    },
  ]

  /// The expectations for chapter 9.
  static let snapshots: [ScenarioExpectation] = [
    ScenarioExpectation("none", "Clients are served, and every server compacts its log.") { run in
      guard run.isFaultFreeWithOneLeader, !run.events.acknowledgments.isEmpty else { return false }
      return run.servers.allSatisfy { id in
        run.events.at(id).all(.saved).contains { $0.traceEvent.after?.baseIndex != nil }
      }
    },
    ScenarioExpectation(
      "follower-offline", "A returning follower installs a snapshot first, and then gets entries."
    ) { run in
      let absences: [Period] = run.isolations + run.crashes
      return absences.contains { period in
        let serverEvents: [RecordedEvent] = period.laterEvents.at(period.server)
        guard period.wasFollower,
          let install = serverEvents.first(where: { $0.traceEvent.installedSnapshotIndex != nil }),
          let append = serverEvents.first(where: { !$0.appendedEntries.isEmpty })
        else { return false }
        return install.position < append.position
      }
    },
    ScenarioExpectation(
      "power-failure", "One server loses power while it opens or saves its files, and catches up.",
      runs: [Options(), Options(seed: 60)]
    ) { run in
      guard run.powerFailures.count == 1, let outage = run.powerFailures.first, outage.catchesUp
      else {
        return false
      }
      // A server that is still opening its files has no events yet.
      guard let last = run.before(outage.start).at(outage.server).last else { return true }
      return last.traceEvent.kind == .saved && outage.start.milliseconds - last.milliseconds <= 2
    },
    ScenarioExpectation("all-lose-power", "All servers lose power, and recover snapshots.") { run in
      guard run.powerFailures.count == run.servers.count, run.recoversFromTotalOutage else {
        return false
      }
      return run.powerFailures.allSatisfy {
        $0.laterEvents.first?.traceEvent.after?.baseIndex != nil
      }
    },
    ScenarioExpectation(
      "disk-fails", "A server is stopped because it can't open or write its files.",
      runs: [Options(), Options(seed: 10)]
    ) { run in
      run.stopsServerOnDiskError
    },
    ScenarioExpectation("random", "Faults force a new leader and a snapshot transfer.") { run in
      run.servesClientsDespiteFaults
        && run.events.contains { $0.traceEvent.installedSnapshotIndex != nil }
    },
  ]
}

extension RecordedRun {
  fileprivate var powerFailures: [Period] {
    crashes.filter { $0.start.traceEvent.detail == "power" }
  }

  /// Whether a server stops during startup or a save, without a power failure.
  ///
  /// A trace has no event for a disk error, so such a stop is the only evidence of one.
  fileprivate var stopsServerOnDiskError: Bool {
    guard powerFailures.isEmpty, crashes.count == 1, let crash = crashes.first else { return false }
    let isStarting = crash.start.states[crash.server] == nil
    return (isStarting || crash.start.hasUnsavedChanges) && crash.catchesUp
  }
}
