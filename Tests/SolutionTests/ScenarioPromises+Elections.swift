import Raft
import Tracing

extension ScenarioPromise {
  /// The expectations for chapter 3.
  static let elections: [ScenarioPromise] = [
    ScenarioPromise(
      "none", "One leader is elected, and it's never replaced.",
      runs: [Options(), Options(servers: 4, seed: 2), Options(servers: 5, seed: 7)]
    ) { run in
      run.isCalm
    },
    ScenarioPromise(
      "split-votes", "A term has several candidates and no winner.",
      runs: [Options(servers: 2, seed: 3), Options(seed: 4)]
    ) { run in
      let terms: [Int] = run.moments.candidacies.map(\.term)
      let termsWithLeader: [Int] = run.moments.elections.map(\.term)
      return terms.contains { term in
        let candidateCount: Int = terms.filter { $0 == term }.count
        return candidateCount > 1 && !termsWithLeader.contains(term)
      }
    },
    ScenarioPromise(
      "minority-down", "A leader is elected although a minority of servers never starts."
    ) { run in
      run.lacksMinority && run.moments.elections.count == 1
    },
    ScenarioPromise("leader-lost", "An isolated leader is replaced, and later steps down.") { run in
      run.isolations.contains { period in
        period.replacesLeader && !period.after.at(period.server).becoming(.follower).isEmpty
      }
    },
    ScenarioPromise(
      "leader-killed", "A crashed leader is replaced, and restarts with its term and vote."
    ) { run in
      run.crashes.contains { period in
        guard period.replacesLeader, let state = period.after.first?.event.after else {
          return false
        }
        return state.term.number == period.start.term && state.votedFor == period.server
      }
    },
    ScenarioPromise(
      "follower-returns", "An isolated follower keeps starting elections, then deposes the leader."
    ) { run in
      run.isolations.contains { period in
        let attempts: Int = period.during.at(period.server).candidacies.count
        return period.wasFollower && attempts >= 3 && !period.after.elections.isEmpty
      }
    },
    ScenarioPromise("no-majority", "Elections fail until a quorum is connected again.") { run in
      let periods = run.periods(where: { event, _ in
        !event.servers.contains { event.reachesQuorum($0) }
      })
      return periods.contains { $0.stallsElections }
    },
    ScenarioPromise("all-apart", "Elections fail while every server is isolated.") { run in
      let periods = run.periods(where: { event, _ in
        event.servers.allSatisfy { event.isIsolated($0) }
      })
      return periods.contains { $0.stallsElections }
    },
    ScenarioPromise("many-elections", "Four leaders in a row are isolated and replaced.") { run in
      run.isolations.filter { $0.replacesLeader }.count >= 4
    },
    ScenarioPromise(
      "partly-cut", "A follower still connected to the old leader casts the deciding vote."
    ) { run in
      let periods = run.periods(where: { event, id in
        event.peers(of: id).count == 1 && !event.reachesQuorum(id)
      })
      return periods.contains { period in
        guard period.replacesLeader, period.after.isEmpty,
          let votes = period.during.elections.first?.event.votes
        else { return false }
        let follower: ServerID = period.start.peers(of: period.server)[0]
        return votes.contains(follower) && votes.count == Quorum(of: run.servers.count).size
      }
    },
    ScenarioPromise(
      "random", "Faults force a change of leader.", runs: [Options(), Options(servers: 5)]
    ) { run in
      run.isTurbulent
    },
  ]
}

extension Period {
  /// Whether every election during the period fails, and a later election succeeds.
  fileprivate var stallsElections: Bool {
    !during.candidacies.isEmpty && during.elections.isEmpty && !after.elections.isEmpty
  }
}
