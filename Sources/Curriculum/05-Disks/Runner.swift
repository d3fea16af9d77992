internal import Chapter05
internal import Contracts
internal import Curriculum05
internal import RunnerCore
internal import ServerRunner
internal import Solution05

@main struct Runner: ClusterRunner {
  static let chapter = LinkedChapter(Chapter05.State.self, Solution05.State.self) {
    (state: any DisksContract.Type) in state.grader
  }
}
