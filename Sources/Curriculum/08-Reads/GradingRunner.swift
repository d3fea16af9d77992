internal import Chapter08
internal import Contracts
internal import Curriculum08
internal import Dashboard
internal import RunnerCore
internal import Solution08
internal import Tracing

@main struct GradingRunner: RunnerMain {
  static let renderer: (any PageRenderer)? = DashboardRenderer()
  static let chapter = LinkedChapter(Chapter08.State.self, Solution08.State.self) {
    (state: any ReadsContract.Type) in state.grader
  }
}
