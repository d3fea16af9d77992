package import Contracts
internal import Curriculum
package import Lab
internal import RaftLab

extension MembershipChapter {
  package static var grader: any ChapterGrader.Type { MembershipChecks<Self>.self }
}

/// The checks of chapter 10, on any `State` that keeps its contract.
enum MembershipChecks<State: MembershipChapter>: ClusterGrader {
  typealias Server = State
  typealias Scenario = MembershipScenario

  /// - Parameter runs: how many more clusters step 10.9 plays than it always does.
  static func checks(on step: String, runs: Int) -> [Check] {
    switch step {
    case "10.1": whichServers
    case "10.2": majorities
    case "10.3": oneAtATime
    case "10.4": newcomers + catchUpRounds
    case "10.5": inOrOut
    case "10.6": wouldYouVote
    case "10.7": askingFirst
    case "10.8": whenTheTimerElapses
    case "10.9": cluster + more(runs, of: [(.random, servers: 2...6)])
    case "10.10": allAtOnce
    case "10.11": reads
    default: []
    }
  }
}
