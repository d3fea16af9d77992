import Contracts
import Raft
import Tracing

extension ScenarioPromise {
  /// The expectations for chapter 4's scenarios about commands and traffic.
  static let replicationCommands: [ScenarioPromise] = [
    ScenarioPromise("none", "Followers reject commands, and the leader serves clients.") { run in
      run.isCalm && !run.moments.refusals.isEmpty && !run.moments.acknowledgments.isEmpty
    },
    ScenarioPromise("minority-down", "Entries commit although a minority of servers never starts.")
    { run in
      run.lacksMinority && !run.moments.commits.isEmpty
    },
    ScenarioPromise("concurrent-starts", "Six clients write at once, and all succeed.") { run in
      run.moments.all(.submitted).largestBurst >= 6 && run.moments.acknowledgments.count >= 6
    },
    ScenarioPromise(
      "unacknowledged", "Commands keep arriving while earlier entries are still in flight."
    ) { run in
      let overlapping: [Moment] = run.moments.proposals.writes.filter { $0.hasUncommittedEntries }
      let times: [Int] = overlapping.map(\.milliseconds)
      return Set(times).count >= 10
    },
    ScenarioPromise(
      "every-server", "All servers get commands at once, before and after the first election."
    ) { run in
      guard let election = run.moments.elections.first else { return false }
      let burstBefore: Int = run.before(election).proposals.largestBurst
      let burstAfter: Int = run.after(election).proposals.largestBurst
      return burstBefore == run.servers.count && burstAfter == run.servers.count
    },
    // A trace abbreviates long commands, so it can't show that this command is a full megabyte.
    ScenarioPromise("odd-commands", "Empty, very long, and non-ASCII commands are applied.") {
      run in
      run.servers.allSatisfy { id in
        let commands: [String] = run.moments.at(id).all(.applied).map(\.command)
        let hasLong = commands.contains { $0.hasSuffix("…") }
        let hasEmoji = commands.contains { $0.unicodeScalars.contains { $0.value > 0xFFFF } }
        return commands.contains("") && hasLong && hasEmoji
      }
    },
    ScenarioPromise(
      "blocked-consumer", "The leader keeps committing while nobody reads its commits."
    ) { run in
      run.periods(from: .consumerBlocked, to: .consumerUnblocked).contains { period in
        let serverEvents: [Moment] = period.during.at(period.server)
        let backlog: Int = period.after.at(period.server).all(.applied).count
        return !serverEvents.commits.isEmpty && serverEvents.all(.applied).isEmpty && backlog > 0
      }
    },
    ScenarioPromise("rpc-bytes", "Each large command is sent to each peer about once.") { run in
      let largeCommandCount: Int = run.moments.writes.filter { $0.command.hasSuffix("…") }.count
      let minCopies: Int = run.moments.writes.count * (run.servers.count - 1)
      var copies = 0
      for event in run.moments.all(.sent) { copies += event.event.message?.count ?? 0 }
      return largeCommandCount >= 10 && copies >= minCopies && copies <= minCopies * 2
    },
    ScenarioPromise("rpc-count", "An idle leader sends nothing but a few heartbeats.") { run in
      guard let end = run.moments.last?.milliseconds, !run.moments.commits.isEmpty else {
        return false
      }
      let idleMessages: [Moment] = run.moments.all(.sent).filter { $0.milliseconds > end - 1_000 }
      let requests: [Moment] = idleMessages.filter { $0.isLeader }
      let limit: Int = 25 * (run.servers.count - 1)
      let areHeartbeats = requests.allSatisfy { $0.event.message?.isHeartbeat == true }
      return areHeartbeats && !requests.isEmpty && requests.count <= limit
    },
    ScenarioPromise(
      "unreliable", "Clients are served while messages are lost, duplicated, and reordered."
    ) { run in
      let faults: Set<ObservedFault> = [.lostMessage, .duplicateMessage]
      guard faults.isSubset(of: run.faults), run.reordersMessages else { return false }
      return !run.moments.acknowledgments.isEmpty
    },
    ScenarioPromise(
      "random", "Faults force a change of leader, and clients are still served.",
      runs: [Options(seed: 3)]
    ) { run in
      run.servesClientsDespiteFaults
    },
  ]

  /// The expectations for chapter 4's scenarios about partitions and pauses.
  static let replicationPartitions: [ScenarioPromise] = [
    ScenarioPromise(
      "follower-failure", "Entries commit without one follower, but not without a quorum."
    ) { run in
      let isTolerated = run.isolations.contains { $0.wasFollower && !$0.during.commits.isEmpty }
      return isTolerated && run.stalledLeaders.contains { $0.after.isEmpty }
    },
    ScenarioPromise(
      "leader-failure",
      "A new leader commits entries until it's also isolated and loses its quorum."
    ) { run in
      let isTolerated = run.isolations.contains { $0.replacesLeader && !$0.during.commits.isEmpty }
      let isStuck = run.stalledLeaders.contains { $0.after.isEmpty && $0.during.commits.isEmpty }
      return isTolerated && isStuck
    },
    ScenarioPromise("fail-agree", "An isolated follower misses entries and catches up.") { run in
      run.isolations.contains { $0.wasFollower && $0.catchesUp }
    },
    ScenarioPromise("fail-no-agree", "Nothing commits until most followers reconnect.") { run in
      run.stalledLeaders.contains { $0.during.commits.isEmpty && !$0.after.commits.isEmpty }
    },
    ScenarioPromise(
      "rejoin", "A deposed leader's entries are overwritten while its successor is isolated."
    ) { run in
      let deposed: [Period] = run.isolations.filter { $0.replacesLeader }
      return deposed.contains { first in
        first.losesWrites && deposed.contains { !$0.during.at(first.server).truncations.isEmpty }
      }
    },
    ScenarioPromise(
      "backup", "Two leaders in minority partitions replicate entries that are later overwritten."
    ) { run in
      let overwrittenLeaders: [ServerID] = run.stalledLeaders.filter { $0.losesWrites }.map(
        \.server)
      let repaired: [ServerID] = run.moments.truncations.map(\.server)
      return Set(overwrittenLeaders).count >= 2 && Set(repaired).count >= 4
    },
    ScenarioPromise(
      "isolated-leader", "An isolated leader accepts 21 commands, and all are overwritten."
    ) { run in
      run.stalledLeaders.contains { period in
        guard period.replacesLeader, period.losesWrites else { return false }
        return period.after.at(period.server).contains { $0.truncated == 21 }
      }
    },
    ScenarioPromise(
      "short-log", "A follower returns with a higher term and a shorter log, and can't win."
    ) { run in
      run.isolations.contains { period in
        guard period.wasFollower, let reconnection = period.after.first,
          let winner = period.after.elections.first?.server
        else { return false }
        let isAhead = reconnection.term(of: period.server) > reconnection.term(of: winner)
        let isShort = reconnection.lastIndex(of: period.server) < reconnection.lastIndex(of: winner)
        return isAhead && isShort && !period.after.at(period.server).candidacies.isEmpty
      }
    },
    ScenarioPromise(
      "call-drops", "A client's command succeeds although the messages that carry it are lost."
    ) { run in
      run.periods(where: { event, id in event.peers(of: id).isEmpty }).contains { period in
        guard let request = period.during.at(period.server).all(.submitted).first,
          !period.during.all(.lost).isEmpty
        else { return false }
        return period.after.acknowledgments.contains { $0.event.number == request.event.number }
      }
    },
    ScenarioPromise(
      "leader-briefly", "A briefly isolated leader stays leader and commits its entries."
    ) { run in
      guard run.moments.candidacies.allSatisfy({ $0.term == 1 }) else { return false }
      return run.stalledLeaders.contains { period in
        period.start.isIsolated(period.server) && !period.after.commits.isEmpty
      }
    },
    ScenarioPromise(
      "one-way", "Followers append entries, but the leader doesn't receive their acknowledgments."
    ) { run in
      run.stalledLeaders.contains { period in
        period.during.contains { $0.server != period.server && !$0.appended.isEmpty }
          && period.start.peers(of: period.server).isEmpty
      }
    },
    ScenarioPromise("paused-leader", "A paused leader is replaced, and later catches up.") { run in
      run.periods(from: .paused, to: .resumed).contains { $0.replacesLeader && $0.catchesUp }
    },
  ]
}

extension RecordedRun {
  /// The periods in which a leader without a quorum accepts commands but can't commit them.
  fileprivate var stalledLeaders: [Period] {
    periods(where: { event, id in !event.reachesQuorum(id) }).filter { period in
      let serverEvents: [Moment] = period.during.at(period.server)
      return !serverEvents.writes.isEmpty && serverEvents.commits.isEmpty
    }
  }
}
