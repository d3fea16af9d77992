internal import Chapter04
internal import Contracts
internal import Curriculum04
internal import Dashboard
internal import RunnerCore
internal import Solution04
internal import Tracing

@main struct GradingRunner: RunnerMain {
  static let renderer: (any PageRenderer)? = DashboardRenderer()
  static let chapter = LinkedChapter(Chapter04.State.self, Solution04.State.self) {
    (state: any ReplicationContract.Type) in state.grader
  }
}
