import SimulatedTesting
import Testing

/// Marks a chapter's suite, and makes the test run end with the same report as `check`.
struct ChapterTrait: SuiteTrait, TestScoping {
  let number: Int

  func provideScope(
    for test: Test, testCase: Test.Case?, performing body: @Sendable () async throws -> Void
  ) async throws {
    try await body()
    if ChildRun.current == nil { try await Gradebook.shared.finish(chapter: number) }
  }
}

extension Trait where Self == ChapterTrait {
  static func chapter(_ number: Int) -> Self {
    ClosingReport.install()
    return Self(number: number)
  }
}
