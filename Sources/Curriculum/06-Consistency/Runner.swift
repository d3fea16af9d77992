internal import Chapter06
internal import Contracts
internal import Curriculum06
internal import Dashboard
internal import RunnerCore
internal import Solution06
internal import Tracing

@main struct Runner: RunnerMain {
  static let renderer: (any PageRenderer)? = DashboardRenderer()
  static let chapter = LinkedChapter(Chapter06.State.self, Solution06.State.self) {
    (state: any ConsistencyContract.Type) in state.grader
  }
}
