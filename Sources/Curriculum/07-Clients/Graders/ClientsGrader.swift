package import Contracts
internal import Curriculum
package import Lab
internal import RaftLab

extension ClientsChapter {
  package static var grader: any ChapterGrader.Type { ClientsChecks<Self>.self }
}

/// The checks of chapter 7, on any `State` that keeps its contract.
enum ClientsChecks<State: ClientsChapter>: ClusterGrader {
  typealias Server = NodeWith<KeepsSessions<State>>
  typealias Scenario = ClientsScenario

  /// - Parameter runs: how many more clusters the last step plays than it always does.
  static func checks(on step: String, runs: Int) -> [Check] {
    switch step {
    case "7.1": once
    case "7.2": forgettingAnswers
    case "7.3": forgettingClients
    case "7.4": askingAgain
    case "7.5": numbering
    case "7.6": cluster + more(runs, of: [(.random, servers: 1...5)])
    default: []
    }
  }
}
