internal import Chapter03
internal import Contracts
internal import Curriculum03
internal import RunnerCore
internal import ServerRunner
internal import Solution03

@main struct Runner: ClusterRunner {
  static let chapter = LinkedChapter(Chapter03.State.self, Solution03.State.self) {
    (state: any ElectionsContract.Type) in state.grader
  }
}
