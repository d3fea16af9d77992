package import Contracts
package import Grading
internal import Raft

/// A chapter whose servers are judged in clusters, too, and shown in them.
package protocol ClusterGrader: ChapterGrader, SendableMetatype {
  associatedtype Server: RaftServer
  associatedtype Scenario: ClusterScenario
}

extension ClusterGrader {
  /// Scenarios with the numbers of servers that each is played with.
  package typealias ScenarioMatrix = [(Scenario, servers: ClosedRange<Int>)]

  /// Plays scenarios on clusters of these sizes. A run may also break another rule than this one.
  package static func check(
    _ rule: Rule, _ scenarios: [Scenario], servers: ClosedRange<Int>, seeds: UInt64
  ) -> Check {
    let names = scenarios.map(\.rawValue).joined(separator: ", ")
    return Check(rule, calling: "The cluster (faults: \(names))") {
      for scenario in scenarios {
        for count in servers {
          for seed in 1...seeds { try gradeRun(scenario, servers: count, seed: seed) }
        }
      }
      return nil
    }
  }

  /// A scenario whose seed says at which operation of a disk the power goes: at each server's
  /// first, at each one's second, and so on, until no run comes that far.
  ///
  /// - Parameter most: of each server. One that asks more of its disk is judged up to there.
  package static func powerFailureSweep(
    _ rule: Rule, _ scenario: Scenario, servers: [Int], maxOperations: UInt64 = 150
  ) -> Check {
    Check(rule, calling: "The cluster (faults: \(scenario.rawValue))") {
      var cuts = 0
      for count in servers {
        var misses = 0
        for seed in 0..<maxOperations * UInt64(count) where misses < count {
          let outcome = try gradeRun(scenario, servers: count, seed: seed)
          misses = outcome.powerFailureCount == 0 ? misses + 1 : 0
          cuts += outcome.powerFailureCount
        }
      }
      return "with a power cut at each of \(cuts) operations of a disk"
    }
  }

  /// The learner's server among right ones, in every place of the cluster.
  package static func mixedCluster(_ casts: ScenarioMatrix) -> Check {
    Check(Scenario.properties.safety, calling: "One server among the reference's") {
      for (scenario, servers) in casts {
        for count in servers {
          for seat in 0..<count {
            var members: [any RaftServer.Type] = Array(repeating: ModelNode.self, count: count)
            members[seat] = Server.self
            try ScenarioRun(scenario, members: members, seed: UInt64(seat + 1))
              .grade(learnerID: ServerID(seat + 1))
          }
        }
      }
      return nil
    }
  }

  /// Scenario after scenario and size after size, each with a seed of its own: more runs than the
  /// step's own checks make, where a learner asks for them.
  package static func extraRuns(_ runs: Int, of casts: ScenarioMatrix) -> [Check] {
    guard runs > 0 else { return [] }
    let casts = casts.flatMap { scenario, servers in servers.map { (scenario, $0) } }
    return [
      Check(Scenario.properties.safety, calling: "The cluster (\(runs) runs)") {
        for run in 1...runs {
          let (scenario, count) = casts[run % casts.count]
          try gradeRun(scenario, servers: count, seed: UInt64(run))
        }
        return nil
      }
    ]
  }

  @discardableResult
  private static func gradeRun(
    _ scenario: Scenario, servers: Int, seed: UInt64
  ) throws -> ClusterOutcome {
    try ScenarioRun(scenario, members: Array(repeating: Server.self, count: servers), seed: seed)
      .grade()
  }

  /// Plays the scenario that the options name, to show it.
  package static func simulate(_ options: RunOptions) throws -> RunOutput? {
    let servers = options.number("servers", default: 3)
    guard let scenario = Scenario(rawValue: options["faults"] ?? "none"),
      scenario.sizes.contains(servers)
    else { return nil }
    let run = ScenarioRun(
      scenario, members: Array(repeating: Server.self, count: servers),
      seed: options.number("seed", default: 1),
      keeping: options["keep"].flatMap(FaultSelection.init),
      dropping: options["lose"].flatMap(DroppedMessages.init),
      manualFaults: options["by-hand"].flatMap { ManualFaults($0, servers: servers) })
    let result = try run.execute(tracing: true)
    return .cluster(
      run.narration(of: result, asDiagram: options["as"] == "diagram", width: options.width),
      run.trace(of: result), result.outcome.clientHistory)
  }
}
