internal import Chapter06
internal import Contracts
internal import Curriculum06
internal import RunnerCore
internal import ServerRunner
internal import Solution06

@main struct Runner: ClusterRunner {
  static let chapter = LinkedChapter(Chapter06.State.self, Solution06.State.self) {
    (state: any ConsistencyChapter.Type) in state.grader
  }
}
