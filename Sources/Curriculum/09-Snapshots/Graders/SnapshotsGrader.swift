package import Contracts
internal import Curriculum
package import Lab
internal import RaftLab

extension SnapshotsChapter {
  package static var grader: any ChapterGrader.Type { SnapshotsChecks<Self>.self }
}

/// The checks of chapter 9, on any `State` that keeps its contract.
enum SnapshotsChecks<State: SnapshotsChapter>: ClusterGrader {
  typealias Server = State
  typealias Scenario = SnapshotsScenario

  /// - Parameter runs: how many more clusters step 9.10 plays than it always does.
  static func checks(on step: String, runs: Int) -> [Check] {
    switch step {
    case "9.1": storeAsBytes
    case "9.2": takingSnapshots
    case "9.3": whenItIsDue
    case "9.4": aLogThatBeginsLater
    case "9.5": savedFirst + [State.keepsUpWithSlowDisk(rule: "9.5.at-once")]
    case "9.6": twoFiles
    case "9.7": whatAPeerIsMissing
    case "9.8": theLeadersSnapshot
    case "9.9": itsReply
    case "9.10": cluster + more(runs, of: [(.random, servers: 1...5)])
    default: []
    }
  }
}
