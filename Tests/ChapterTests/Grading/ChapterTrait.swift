import SimulatedTesting
import Testing

/// Marks a chapter's suite, and makes the test run end with the same report as `check`.
struct ChapterTrait: SuiteTrait, TestScoping {
  let number: Int

  func provideScope(
    for test: Test, testCase: Test.Case?, performing body: @Sendable () async throws -> Void
  ) async throws {
    try await body()
    guard ChildRun.current == nil else { return }
    try await Gradebook.shared.finish(chapter: number)
  }

  /// Sets up a report that stands until a step is graded. This runs even if no test is selected.
  fileprivate static let installReport: Void = {
    ClosingReport.install()
    guard TestSelection.current.isNarrowed, ChildRun.current == nil else { return }
    ClosingReport.setStepReport(StepReport.withoutSteps(for: .current))
  }()
}

extension Trait where Self == ChapterTrait {
  static func chapter(_ number: Int) -> Self {
    _ = ChapterTrait.installReport
    return Self(number: number)
  }
}
