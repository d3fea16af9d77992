internal import Chapter05
internal import Contracts
internal import Curriculum05
internal import Dashboard
internal import RunnerCore
internal import Solution05
internal import Tracing

@main struct GradingRunner: RunnerMain {
  static let renderer: (any PageRenderer)? = DashboardRenderer()
  static let chapter = LinkedChapter(Chapter05.State.self, Solution05.State.self) {
    (state: any DisksContract.Type) in state.grader
  }
}
