package import Contracts
internal import Curriculum
package import Grading
internal import RaftChecks
internal import RaftTesting

extension ClientsContract {
  package static var grader: any ChapterGrader.Type { ClientsChecks<Self>.self }
}

/// The checks for chapter 7.
enum ClientsChecks<State: ClientsContract>: ClusterGrader, ExplorationProvider {
  typealias Server = VariantNode<SessionVariant<State>>
  typealias Scenario = ClientsScenario

  static func checks(for step: StepID, extraRuns runs: Int) -> [Check] {
    switch step {
    case "7.1": sessionHistories(step: step) + [nonnegativeIDCheck]
    case "7.2", "7.3": sessionHistories(step: step)
    case "7.4": retryHistories
    case "7.5": callHistories + [identicalCallsCheck, failedCallsCostCheck]
    case "7.6":
      clusterChecks
        + extraRuns(runs, matrix: [(.random, servers: 1...5), (.clientSwarm, servers: 1...5)])
    default: []
    }
  }
}
