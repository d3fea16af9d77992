internal import Chapter10
internal import Contracts
internal import Curriculum10
internal import Dashboard
internal import RunnerCore
internal import Solution10
internal import Tracing

@main struct GradingRunner: RunnerMain {
  static let renderer: (any PageRenderer)? = DashboardRenderer()
  static let chapter = LinkedChapter(Chapter10.State.self, Solution10.State.self) {
    (state: any MembershipContract.Type) in state.grader
  }
}
