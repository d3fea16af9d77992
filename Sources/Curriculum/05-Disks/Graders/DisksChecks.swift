package import Contracts
internal import Curriculum
package import Grading
internal import RaftChecks
internal import RaftTesting
internal import ServerHistories

extension DisksContract {
  package static var grader: any ChapterGrader.Type { DisksChecks<Self>.self }
}

/// The checks for chapter 5.
enum DisksChecks<State: DisksContract>: ClusterGrader {
  typealias Server = State
  typealias Scenario = DisksScenario

  static func checks(for step: StepID, extraRuns runs: Int) -> [Check] {
    ownChecks(for: step, extraRuns: runs)
      + State.serverHistories(
        for: step, count: 100 + runs,
        schedule: [
          "5.6": [.voting, .applying, .disk],
          "5.8": [.leading, .replies, .committing, .clients],
          "5.9": [.rewriting],
        ])
  }

  private static func ownChecks(for step: StepID, extraRuns runs: Int) -> [Check] {
    switch step {
    case "5.1": encodingHistories
    case "5.2": decodingHistories
    case "5.3": [changeHistories]
    case "5.4": [replayHistories]
    case "5.5": persistHistories + [persistCostCheck]
    case "5.6": recoveryHistories
    case "5.7": messageHistories
    case "5.8": leaderDiskChecks + [quorumCheck] + submitHistories
    case "5.9": rewriteHistories
    case "5.10":
      clusterChecks
        + extraRuns(runs, matrix: [(.random, servers: 1...5), (.powerFailure, servers: 2...5)])
    case "5.11": groupCommitChecks
    default: []
    }
  }
}
