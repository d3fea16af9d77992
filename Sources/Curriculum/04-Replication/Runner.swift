internal import Chapter04
internal import Contracts
internal import Curriculum04
internal import RunnerCore
internal import ServerRunner
internal import Solution04

@main struct Runner: ClusterRunner {
  static let chapter = LinkedChapter(Chapter04.State.self, Solution04.State.self) {
    (state: any ReplicationContract.Type) in state.grader
  }
}
