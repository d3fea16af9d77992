internal import Chapter08
internal import Contracts
internal import Curriculum08
internal import RunnerCore
internal import ServerRunner
internal import Solution08

@main struct Runner: ClusterRunner {
  static let chapter = LinkedChapter(Chapter08.State.self, Solution08.State.self) {
    (state: any ReadsContract.Type) in state.grader
  }
}
