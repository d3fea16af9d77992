package import Contracts
package import Grading
internal import Raft
internal import RaftTesting

/// A grader that also runs the chapter's servers in simulated clusters.
package protocol ClusterGrader: SimulationProvider, SendableMetatype {
  associatedtype Server: ServerContract
  associatedtype Scenario: ClusterScenario
}

extension ClusterGrader {
  package typealias ScenarioMatrix = [(Scenario, servers: ClosedRange<Int>)]

  /// Returns a check that runs each scenario at each size. A failure may cite another rule.
  package static func check(
    _ rule: Rule, _ scenarios: [Scenario], servers: ClosedRange<Int>, seeds: UInt64
  ) -> Check {
    let names = scenarios.map(\.rawValue).joined(separator: ", ")
    return Check(rule, call: "The cluster (faults: \(names))") {
      for scenario in scenarios {
        for count in servers {
          for seed in 1...seeds { try gradeRun(scenario, servers: count, seed: seed) }
        }
      }
      return nil
    }.alsoChecking(Scenario.properties.rules.filter { $0.step == rule.step })
  }

  /// Returns a check that injects a power failure at every disk operation on every server.
  ///
  /// The seed selects the server and the operation. The sweep ends after the last operation.
  ///
  /// - Parameter maxOperations: The number of operations to cover on each server.
  package static func powerFailureSweep(
    _ rule: Rule, _ scenario: Scenario, servers: [Int], maxOperations: UInt64 = 150
  ) -> Check {
    Check(rule, call: "The cluster (faults: \(scenario.rawValue))") {
      var powerFailureCount = 0
      for count in servers {
        var runsWithoutFailure = 0
        for seed in 0..<maxOperations * UInt64(count) where runsWithoutFailure < count {
          let outcome = try gradeRun(scenario, servers: count, seed: seed)
          runsWithoutFailure = outcome.powerFailureCount == 0 ? runsWithoutFailure + 1 : 0
          powerFailureCount += outcome.powerFailureCount
        }
      }
      return "with a power failure at each of \(powerFailureCount) disk operations"
    }
  }

  /// Returns a check that runs the learner's server under each ID, with the model as its peers.
  ///
  /// No verdict may depend on `Solutions`, which a learner can edit by accident.
  package static func mixedCluster(_ matrix: ScenarioMatrix) -> Check {
    Check(Scenario.properties.safety, call: "Your server among correct servers") {
      for (scenario, servers) in matrix {
        for count in servers {
          for position in 0..<count {
            var members: [any ServerContract.Type] = Array(repeating: ModelNode.self, count: count)
            members[position] = Server.self
            try ScenarioRun(scenario, members: members, seed: UInt64(position + 1))
              .grade(learnerID: ServerID(position + 1))
          }
        }
      }
      return nil
    }
  }

  /// Returns checks for the additional runs that a learner requested. The runs cycle through the
  /// scenarios and cluster sizes, with a new seed each time. Half of them are swarm tests.
  package static func extraRuns(_ runs: Int, matrix: ScenarioMatrix) -> [Check] {
    guard runs > 0 else { return [] }
    let setups = matrix.flatMap { scenario, servers in servers.map { (scenario, $0) } }
    let worldCount = Scenario.allCases.contains(where: \.isSwarm) ? runs / 2 : 0
    return [
      Check(Scenario.properties.safety, call: "The cluster (\(runs) runs)") {
        for run in 1...(runs - worldCount) {
          let (scenario, count) = setups[run % setups.count]
          try gradeRun(scenario, servers: count, seed: UInt64(run))
        }
        return nil
      }
    ] + (worldCount == 0 ? [] : swarm(seeds: 1_001...UInt64(1_000 + worldCount)))
  }

  @discardableResult
  private static func gradeRun(_ scenario: Scenario, servers: Int, seed: UInt64)
    throws -> ClusterOutcome
  {
    try ScenarioRun(scenario, members: Array(repeating: Server.self, count: servers), seed: seed)
      .grade()
  }

  package static func simulate(_ options: RunOptions) throws -> RunOutput? {
    let servers = options.number(.servers, default: 3)
    guard let scenario = Scenario(rawValue: options[.faults] ?? "none"),
      scenario.clusterSizes.contains(servers)
    else { return nil }
    let run = try ScenarioRun(
      scenario, members: Array(repeating: Server.self, count: servers),
      seed: options.number(.seed, default: 1),
      selection: options[.keep].flatMap(FaultSelection.init),
      dropped: options[.drop].flatMap(DroppedMessages.init),
      manualFaults: try options[.inject].map { try ManualFaults($0, serverCount: servers) }
    ).reachingFault()
    let result = try run.execute(tracing: true)
    return .cluster(
      run.narration(of: result, asDiagram: options[.format] == "diagram", width: options.width),
      run.trace(of: result, running: options.style.code), result.outcome.clientHistory)
  }
}
