import Contracts
import Raft
import Tracing

extension ScenarioPromise {
  /// The expectations for chapter 10.
  static let membership: [ScenarioPromise] = [
    ScenarioPromise("none", "Clients are served, and the configuration never changes.") { run in
      run.isCalm && !run.moments.acknowledgments.isEmpty && run.configurations.isEmpty
    },
    ScenarioPromise(
      "replaced", "The cluster grows from three servers to six, then drops the original three.",
      runs: [Options(servers: 6)]
    ) { run in
      run.configurations.map(\.count) == [4, 5, 6, 5, 4, 3] && run.configurations.last == [4, 5, 6]
    },
    ScenarioPromise(
      "at-once", "Three servers are replaced in one step, and each vote is shown with its term.",
      runs: [Options(servers: 6)]
    ) { run in
      run.configurations == [[4, 5, 6]] && run.narration.contains("votes for")
        && !run.narration.contains("in term 0")
    },
    ScenarioPromise(
      "removed-server", "A removed server keeps asking for pre-votes without success."
    ) {
      run in
      guard let remainingServers = run.configurations.first else { return false }
      return run.moments.elections.count == 1
        && run.moments.count { $0.sendsPreVote && !remainingServers.contains($0.server) } > 10
    },
    ScenarioPromise(
      "follower-returns", "An isolated follower times out without deposing the leader."
    ) {
      run in
      run.moments.elections.count == 1
        && run.isolations.contains { period in
          period.wasFollower && period.catchesUp
            && period.during.at(period.server).contains(where: \.sendsPreVote)
        }
    },
    ScenarioPromise(
      "partly-cut", "A leader without a quorum steps down, and a new leader is elected."
    ) {
      run in
      run.moments.elections.contains { !$0.cuts.isEmpty }
        && run.moments.becoming(.follower).contains { !$0.reachesQuorum($0.server) }
    },
    ScenarioPromise(
      "run-of-2015", "S5 is added behind a partition, and the next leader rejects its own change.",
      runs: (1...4).map { Options(seed: $0) }
    ) { run in
      let leaders = run.moments.elections.map(\.server)
      let changes = run.moments.proposals.filter { !$0.cuts.isEmpty }
      return leaders.count == 3 && leaders[0] == leaders[2]
        && changes.map(\.server) == Array(leaders[..<2])
        && changes.map { $0.event.index != nil } == [true, false]
    },
    ScenarioPromise(
      "sole-leader", "A server wins alone, loses power, and leads the same term again.",
      runs: [Options(), Options(seed: 2)]
    ) { run in
      let terms = run.moments.elections.filter { $0.event.votes?.count == 1 }.map(\.term)
      return terms.count == 2 && terms[0] == terms[1]
    },
    ScenarioPromise(
      "random", "The configuration changes while servers fail.", runs: [Options(servers: 5)]
    ) { run in
      !run.configurations.isEmpty && !run.isCalm && !run.moments.acknowledgments.isEmpty
    },
    ScenarioPromise(
      "reads", "A follower answers a read without a log entry, and the configuration changes.",
      runs: [Options(servers: 5)]
    ) { run in
      let reads = run.moments.all(.answered).filter { $0.command.hasPrefix("get ") }
      return !run.configurations.isEmpty
        && reads.contains { !$0.isLeader && $0.answers(.value(nil)) }
        && !run.moments.writes.flatMap(\.appended).contains { $0.command.text.hasPrefix("get ") }
    },
  ]
}

extension RecordedRun {
  /// The configurations that leaders appended to their logs, in order.
  fileprivate var configurations: [[ServerID]] {
    moments.writes.flatMap(\.appended).compactMap(\.command.servers)
  }
}

extension Moment {
  fileprivate var sendsPreVote: Bool { event.kind == .sent && event.message?.base is PreVote }
}
