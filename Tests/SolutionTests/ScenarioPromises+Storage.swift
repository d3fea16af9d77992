import Contracts
import Raft
import Tracing

extension ScenarioPromise {
  /// The expectations for chapter 5.
  static let disks: [ScenarioPromise] = [
    ScenarioPromise("none", "Clients are served, and every server persists its log.") { run in
      guard run.isCalm, !run.moments.acknowledgments.isEmpty else { return false }
      return run.servers.allSatisfy { id in
        run.moments.at(id).all(.saved).contains { $0.event.log?.appended.isEmpty == false }
      }
    },
    ScenarioPromise(
      "forgotten-write",
      "A write survives although the only running server that has it loses power."
    ) { run in
      guard let write = run.moments.acknowledgments.first, let outage = run.powerFailures.first,
        let leaderCrash = run.crashes.first(where: { $0.server == write.server })
      else { return false }
      let holders: [ServerID] = run.servers.filter { leaderCrash.start.lastIndex(of: $0) > 0 }
      let expected: Set<ServerID> = [leaderCrash.server, outage.server]
      guard holders.count == 2, Set(holders) == expected, leaderCrash.after.isEmpty else {
        return false
      }
      return outage.after.contains { $0.answers(.value("1")) }
    },
    ScenarioPromise(
      "power-cut", "One server loses power while it saves an entry, and restarts without it.",
      runs: [Options(seed: 31)]
    ) { run in
      guard run.powerFailures.count == 1, let outage = run.powerFailures.first, outage.catchesUp,
        let delivery = run.before(outage.start).at(outage.server).all(.delivered).last,
        let sent = run.moments.first(where: { $0.sends(delivery.event.number) }),
        let request = sent.event.message?.base as? AppendEntries,
        let recovered = outage.after.first?.event.after?.lastIndex
      else { return false }
      let isAnswered = run.moments.contains { $0.event.inReplyTo == sent.event.number }
      return !isAnswered && !request.entries.isEmpty && recovered == request.prevLogIndex
    },
    ScenarioPromise("all-lose-power", "All servers lose power, and recover their logs.") { run in
      run.powerFailures.count == run.servers.count && run.recoversFromTotalOutage
    },
    ScenarioPromise("leader-loses-power", "The leader loses power with a command pending.") { run in
      run.powerFailures.contains { $0.wasLeader && $0.start.hasUncommittedEntries }
    },
    ScenarioPromise(
      "disk-fails", "A server is stopped because it can't open or write its files.",
      runs: [Options(), Options(seed: 7)]
    ) { run in
      run.stopsServerWithStuckDisk
    },
    ScenarioPromise("random", "Clients are served despite power failures and a new leader.") {
      run in
      !run.powerFailures.isEmpty && run.servesClientsDespiteFaults
    },
  ]

  /// The expectations for chapter 9.
  static let snapshots: [ScenarioPromise] = [
    ScenarioPromise("none", "Clients are served, and every server compacts its log.") { run in
      guard run.isCalm, !run.moments.acknowledgments.isEmpty else { return false }
      return run.servers.allSatisfy { id in
        run.moments.at(id).all(.saved).contains { $0.event.after?.baseIndex != nil }
      }
    },
    ScenarioPromise(
      "follower-away", "A returning follower installs a snapshot first, and then gets entries."
    ) { run in
      let absences: [Period] = run.isolations + run.crashes
      return absences.contains { period in
        let serverEvents: [Moment] = period.after.at(period.server)
        guard period.wasFollower,
          let install = serverEvents.first(where: { $0.event.installedSnapshotIndex != nil }),
          let append = serverEvents.first(where: { !$0.appended.isEmpty })
        else { return false }
        return install.position < append.position
      }
    },
    ScenarioPromise(
      "power-cut", "One server loses power while it opens or saves its files, and catches up.",
      runs: [Options(), Options(seed: 60)]
    ) { run in
      guard run.powerFailures.count == 1, let outage = run.powerFailures.first, outage.catchesUp
      else {
        return false
      }
      // A server that is still opening its files has no events yet.
      guard let last = run.before(outage.start).at(outage.server).last else { return true }
      return last.event.kind == .saved && outage.start.milliseconds - last.milliseconds <= 2
    },
    ScenarioPromise("all-lose-power", "All servers lose power, and recover snapshots.") { run in
      guard run.powerFailures.count == run.servers.count, run.recoversFromTotalOutage else {
        return false
      }
      return run.powerFailures.allSatisfy { $0.after.first?.event.after?.baseIndex != nil }
    },
    ScenarioPromise(
      "disk-fails", "A server is stopped because it can't open or write its files.",
      runs: [Options(), Options(seed: 10)]
    ) { run in
      run.stopsServerWithStuckDisk
    },
    ScenarioPromise("random", "Faults force a new leader and a snapshot transfer.") { run in
      run.servesClientsDespiteFaults
        && run.moments.contains { $0.event.installedSnapshotIndex != nil }
    },
  ]
}

extension RecordedRun {
  fileprivate var powerFailures: [Period] { crashes.filter { $0.start.event.detail == "power" } }

  /// Whether a server stops during startup or a save, without a power failure.
  ///
  /// A trace has no event for a disk error, so this is the only evidence of the error.
  fileprivate var stopsServerWithStuckDisk: Bool {
    guard powerFailures.isEmpty, crashes.count == 1, let crash = crashes.first else { return false }
    let isStarting = crash.start.states[crash.server] == nil
    return (isStarting || crash.start.hasUnsavedChanges) && crash.catchesUp
  }
}
