internal import Chapter09
internal import Contracts
internal import Curriculum09
internal import RunnerCore
internal import ServerRunner
internal import Solution09

@main struct Runner: ClusterRunner {
  static let chapter = LinkedChapter(Chapter09.State.self, Solution09.State.self) {
    (state: any SnapshotsContract.Type) in state.grader
  }
}
