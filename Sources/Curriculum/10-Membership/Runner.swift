internal import Chapter10
internal import Contracts
internal import Curriculum10
internal import RunnerCore
internal import ServerRunner
internal import Solution10

@main struct Runner: ClusterRunner {
  static let chapter = LinkedChapter(Chapter10.State.self, Solution10.State.self) {
    (state: any MembershipContract.Type) in state.grader
  }
}
