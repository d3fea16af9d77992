import Contracts
import Raft
import Tracing

extension ScenarioExpectation {
  /// The expectations for chapter 4's scenarios about commands and traffic.
  static let replicationCommands: [ScenarioExpectation] = [
    ScenarioExpectation("none", "Followers reject commands, and the leader serves clients.") {
      run in
      run.isFaultFreeWithOneLeader && !run.events.rejections.isEmpty
        && !run.events.acknowledgments.isEmpty
    },
    ScenarioExpectation(
      "tour", "Three writes succeed. One is lost to a partition, and one after reaching a quorum."
    ) { run in
      run.events.acknowledgments.count == 3 && run.events.truncations.count == 3
    },
    ScenarioExpectation(
      "minority-down", "Entries commit although a minority of servers never starts."
    ) { run in
      run.hasMinorityDown && !run.events.commits.isEmpty
    },
    ScenarioExpectation("concurrent-proposals", "Six clients write at once, and all succeed.") {
      run in
      run.events.all(.submitted).largestBurst >= 6 && run.events.acknowledgments.count >= 6
    },
    ScenarioExpectation(
      "unacknowledged", "Commands keep arriving while earlier entries are still in flight."
    ) { run in
      let overlapping: [RecordedEvent] = run.events.proposals.writes.filter {
        $0.hasUncommittedEntries
      }
      let times: [Int] = overlapping.map(\.milliseconds)
      return Set(times).count >= 10
    },
    ScenarioExpectation(
      "proposals-everywhere",
      "All servers get commands at once, before and after the first election."
    ) { run in
      guard let election = run.events.elections.first else { return false }
      let burstBefore: Int = run.before(election).proposals.largestBurst
      let burstAfter: Int = run.after(election).proposals.largestBurst
      return burstBefore == run.servers.count && burstAfter == run.servers.count
    },
    // A trace abbreviates long commands, so it can't show that this command is a full megabyte.
    ScenarioExpectation("unusual-commands", "Empty, very long, and non-ASCII commands are applied.")
    {
      run in
      run.servers.allSatisfy { id in
        let commands: [String] = run.events.at(id).all(.applied).map(\.command)
        let hasLong = commands.contains { $0.hasSuffix("…") }
        let hasEmoji = commands.contains { $0.unicodeScalars.contains { $0.value > 0xFFFF } }
        return commands.contains("") && hasLong && hasEmoji
      }
    },
    ScenarioExpectation(
      "blocked-consumer", "The leader keeps committing while nobody reads its commits."
    ) { run in
      run.periods(from: .consumerBlocked, to: .consumerUnblocked).contains { period in
        let serverEvents: [RecordedEvent] = period.events.at(period.server)
        let backlog: Int = period.laterEvents.at(period.server).all(.applied).count
        return !serverEvents.commits.isEmpty && serverEvents.all(.applied).isEmpty && backlog > 0
      }
    },
    ScenarioExpectation("rpc-bytes", "Each large command is sent to each peer about once.") { run in
      let largeCommandCount: Int = run.events.writes.filter { $0.command.hasSuffix("…") }.count
      let minCopies: Int = run.events.writes.count * (run.servers.count - 1)
      var copies = 0
      for event in run.events.all(.sent) { copies += event.traceEvent.message?.entryCount ?? 0 }
      return largeCommandCount >= 10 && copies >= minCopies && copies <= minCopies * 2
    },
    ScenarioExpectation("rpc-count", "An idle leader sends nothing but a few heartbeats.") { run in
      guard let end = run.events.last?.milliseconds, !run.events.commits.isEmpty else {
        return false
      }
      let idleMessages: [RecordedEvent] = run.events.all(.sent).filter {
        $0.milliseconds > end - 1_000
      }
      let requests: [RecordedEvent] = idleMessages.filter { $0.isLeader }
      let limit: Int = 25 * (run.servers.count - 1)
      let areHeartbeats = requests.allSatisfy { $0.traceEvent.message?.isHeartbeat == true }
      return areHeartbeats && !requests.isEmpty && requests.count <= limit
    },
    ScenarioExpectation(
      "unreliable", "Clients are served while messages are lost, duplicated, and reordered."
    ) { run in
      let faults: Set<ObservedFault> = [.lostMessage, .duplicateMessage]
      guard faults.isSubset(of: run.faults), run.reordersMessages else { return false }
      return !run.events.acknowledgments.isEmpty
    },
    ScenarioExpectation(
      "random", "Faults force a change of leader, and clients are still served.",
      runs: [Options(seed: 3)]
    ) { run in
      run.servesClientsDespiteFaults
    },
  ]

  /// The expectations for chapter 4's scenarios about partitions and pauses.
  static let replicationPartitions: [ScenarioExpectation] = [
    ScenarioExpectation(
      "follower-failure", "Entries commit without one follower, but not without a quorum."
    ) { run in
      let isTolerated = run.isolations.contains { $0.wasFollower && !$0.events.commits.isEmpty }
      return isTolerated && run.stalledLeaderPeriods.contains { $0.laterEvents.isEmpty }
    },
    ScenarioExpectation(
      "leader-failure",
      "A new leader commits entries until it's also isolated and loses its quorum."
    ) { run in
      let isTolerated = run.isolations.contains {
        $0.isLeaderReplaced && !$0.events.commits.isEmpty
      }
      let isStuck = run.stalledLeaderPeriods.contains {
        $0.laterEvents.isEmpty && $0.events.commits.isEmpty
      }
      return isTolerated && isStuck
    },
    ScenarioExpectation("follower-rejoins", "An isolated follower misses entries and catches up.") {
      run in
      run.isolations.contains { $0.wasFollower && $0.catchesUp }
    },
    ScenarioExpectation("followers-isolated", "Nothing commits until most followers reconnect.") {
      run in
      run.stalledLeaderPeriods.contains {
        $0.events.commits.isEmpty && !$0.laterEvents.commits.isEmpty
      }
    },
    ScenarioExpectation(
      "rejoin", "A deposed leader's entries are overwritten while its successor is isolated."
    ) { run in
      let deposed: [Period] = run.isolations.filter { $0.isLeaderReplaced }
      return deposed.contains { first in
        first.losesWrites && deposed.contains { !$0.events.at(first.server).truncations.isEmpty }
      }
    },
    ScenarioExpectation(
      "backup", "Two leaders in minority partitions replicate entries that are later overwritten."
    ) { run in
      let overwrittenLeaders: [ServerID] = run.stalledLeaderPeriods.filter { $0.losesWrites }.map(
        \.server)
      let repaired: [ServerID] = run.events.truncations.map(\.server)
      return Set(overwrittenLeaders).count >= 2 && Set(repaired).count >= 4
    },
    ScenarioExpectation(
      "isolated-leader", "An isolated leader accepts 21 commands, and all are overwritten."
    ) { run in
      run.stalledLeaderPeriods.contains { period in
        guard period.isLeaderReplaced, period.losesWrites else { return false }
        return period.laterEvents.at(period.server).contains { $0.truncatedCount == 21 }
      }
    },
    ScenarioExpectation(
      "short-log", "A follower returns with a higher term and a shorter log, and can't win."
    ) { run in
      run.isolations.contains { period in
        guard period.wasFollower, let reconnection = period.laterEvents.first,
          let winner = period.laterEvents.elections.first?.server
        else { return false }
        let hasHigherTerm = reconnection.term(of: period.server) > reconnection.term(of: winner)
        let hasShorterLog =
          reconnection.lastIndex(of: period.server) < reconnection.lastIndex(of: winner)
        return hasHigherTerm && hasShorterLog
          && !period.laterEvents.at(period.server).candidacies.isEmpty
      }
    },
    ScenarioExpectation(
      "dropped-rpcs", "A client's command succeeds although the messages that carry it are lost."
    ) { run in
      run.periods(where: { event, id in event.reachablePeers(of: id).isEmpty }).contains { period in
        guard let request = period.events.at(period.server).all(.submitted).first,
          !period.events.all(.lost).isEmpty
        else { return false }
        return period.laterEvents.acknowledgments.contains {
          $0.traceEvent.number == request.traceEvent.number
        }
      }
    },
    ScenarioExpectation(
      "brief-isolation", "A briefly isolated leader stays leader and commits its entries."
    ) { run in
      guard run.events.candidacies.allSatisfy({ $0.term == 1 }) else { return false }
      return run.stalledLeaderPeriods.contains { period in
        period.start.isIsolated(period.server) && !period.laterEvents.commits.isEmpty
      }
    },
    ScenarioExpectation(
      "one-way", "Followers append entries, but the leader doesn't receive their acknowledgments."
    ) { run in
      run.stalledLeaderPeriods.contains { period in
        period.events.contains { $0.server != period.server && !$0.appendedEntries.isEmpty }
          && period.start.reachablePeers(of: period.server).isEmpty
      }
    },
    ScenarioExpectation("paused-leader", "A paused leader is replaced, and later catches up.") {
      run in
      run.periods(from: .paused, to: .resumed).contains { $0.isLeaderReplaced && $0.catchesUp }
    },
  ]
}

extension RecordedRun {
  /// The periods in which a leader without a quorum accepts commands but can't commit them.
  fileprivate var stalledLeaderPeriods: [Period] {
    periods(where: { event, id in !event.reachesQuorum(id) }).filter { period in
      let serverEvents: [RecordedEvent] = period.events.at(period.server)
      return !serverEvents.writes.isEmpty && serverEvents.commits.isEmpty
    }
  }
}
