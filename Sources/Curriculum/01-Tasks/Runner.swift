internal import Chapter01
internal import Contracts
internal import Curriculum01
internal import RunnerCore
internal import Solution01

@main struct Runner: RunnerMain {
  static let chapter = LinkedChapter(Chapter01.State.self, Solution01.State.self) {
    (state: any TasksContract.Type) in state.grader
  }
}
