package import Contracts
internal import Curriculum
package import Lab
internal import RaftLab

extension DisksChapter {
  package static var grader: any ChapterGrader.Type { DisksChecks<Self>.self }
}

/// The checks of chapter 5, on any `State` that keeps its contract.
enum DisksChecks<State: DisksChapter>: ClusterGrader {
  typealias Server = State
  typealias Scenario = DisksScenario

  /// - Parameter runs: how many more clusters step 5.10 plays than it always does.
  static func checks(on step: String, runs: Int) -> [Check] {
    switch step {
    case "5.1": aRecord
    case "5.2": reading
    case "5.3": whatHasChanged
    case "5.4": replaying
    case "5.5": saving
    case "5.6": opening
    case "5.7": speaking
    case "5.8": ownDisk
    case "5.9": aNewFile
    case "5.10": cluster + more(runs, of: [(.random, servers: 1...5), (.powerCut, servers: 2...5)])
    case "5.11": oneSyncForMany
    default: []
    }
  }
}
