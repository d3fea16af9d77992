package import Contracts
internal import Curriculum
package import Lab
internal import RaftLab

extension ClientsChapter {
  package static var grader: any ChapterGrader.Type { ClientsChecks<Self>.self }
}

/// The checks of chapter 7, on any `State` that keeps its contract.
enum ClientsChecks<State: ClientsChapter>: ChapterGrader {
  /// - Parameter runs: how many more clusters the last step plays than it always does.
  static func checks(on step: String, runs: Int) -> [Check] {
    switch step {
    case "7.1": once
    case "7.2": forgettingAnswers
    case "7.3": forgettingClients
    case "7.4": askingAgain
    case "7.5": numbering
    case "7.6": cluster + moreRuns(runs)
    default: []
    }
  }

  static func simulate(_ options: RunOptions) throws -> ShownRun? {
    try ClientsScenario.shown(on: NodeWith<KeepsSessions<State>>.self, options)
  }

  /// What happens without numbers.
  static func explore(_ options: RunOptions) throws -> ShownRun? {
    .lines(try LostAnswer.story(width: options.width))
  }
}
