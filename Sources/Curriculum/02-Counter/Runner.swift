internal import Chapter02
internal import Contracts
internal import Curriculum02
internal import RunnerCore
internal import Solution02

@main struct Runner: RunnerMain {
  static let chapter = LinkedChapter(Chapter02.State.self, Solution02.State.self) {
    (state: any CounterContract.Type) in state.grader
  }
}
