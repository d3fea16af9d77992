package import Contracts
package import Lab
internal import Raft

extension Check {
  /// Scenarios of one promise, on clusters whose every server is a `Server`.
  package static func cluster<Scenario: ClusterScenario, Server: RaftServer>(
    of _: Server.Type, _ promise: Scenario.Promise, _ scenarios: [Scenario],
    servers: ClosedRange<Int>, seeds: UInt64
  ) -> Check {
    let names = scenarios.map(\.rawValue).joined(separator: ", ")
    let rule = promise.rule
    return Check(
      rule.id, rule.sentence, section: rule.section, calling: "The cluster (faults: \(names))"
    ) { _ in
      for scenario in scenarios {
        for count in servers {
          for seed in 1...seeds {
            let members = Array(repeating: ClusterMember.server(Server.self), count: count)
            try ScenarioRun(scenario, members: members, seed: seed).judge()
          }
        }
      }
    }
  }

  /// A scenario whose seed says at which operation of a disk the power goes: at each server's
  /// first, at each one's second, and so on, until no run comes that far.
  ///
  /// - Parameter most: of each server. One that asks more of its disk is judged up to there.
  package static func powerCuts<Scenario: ClusterScenario, Server: RaftServer>(
    of _: Server.Type, _ promise: Scenario.Promise, _ scenario: Scenario, servers: [Int],
    most: UInt64 = 150
  ) -> Check {
    Check(promise.rule, calling: "The cluster (faults: \(scenario.rawValue))") {
      var cuts = 0
      for count in servers {
        let members = Array(repeating: ClusterMember.server(Server.self), count: count)
        var misses = 0
        for seed in 0..<most * UInt64(count) where misses < count {
          let outcome = try ScenarioRun(scenario, members: members, seed: seed).judge()
          misses = outcome.powerCuts == 0 ? misses + 1 : 0
          cuts += outcome.powerCuts
        }
      }
      return "with a power cut at each of \(cuts) operations of a disk"
    }
  }

  /// A `Server` among servers of the reference, in every place of clusters of these sizes.
  package static func mixed<Scenario: ClusterScenario, Server: RaftServer, Reference: RaftServer>(
    _: Server.Type, among _: Reference.Type, _ scenarios: [(Scenario, servers: ClosedRange<Int>)]
  ) -> Check {
    let rule = Scenario.Promise.safe.rule
    return Check(
      rule.id, rule.sentence, section: rule.section, calling: "One server among the reference's"
    ) { _ in
      for (scenario, servers) in scenarios {
        for count in servers {
          for seat in 0..<count {
            var members = Array(repeating: ClusterMember.server(Reference.self), count: count)
            members[seat] = .server(Server.self)
            try ScenarioRun(scenario, members: members, seed: UInt64(seat + 1))
              .judge(among: ServerID(seat + 1))
          }
        }
      }
    }
  }
}

extension [Check] {
  /// Scenario after scenario and size after size, each with a seed of its own: more runs than the
  /// step's own checks make, where a learner asks for them.
  package static func runs<Scenario: ClusterScenario, Server: RaftServer>(
    _ runs: Int, of _: Server.Type, _ scenarios: [(Scenario, servers: ClosedRange<Int>)]
  ) -> [Check] {
    guard runs > 0 else { return [] }
    let rule = Scenario.Promise.safe.rule
    let casts = scenarios.flatMap { scenario, servers in servers.map { (scenario, $0) } }
    return [
      Check(rule.id, rule.sentence, section: rule.section, calling: "The cluster (\(runs) runs)") {
        _ in
        for run in 1...runs {
          let (scenario, count) = casts[run % casts.count]
          let members = [ClusterMember](repeating: .server(Server.self), count: count)
          try ScenarioRun(scenario, members: members, seed: UInt64(run)).judge()
        }
      }
    ]
  }
}
