import SimulatedTesting
import Testing

/// Fails a chapter's suite if it isn't finished, since a skipped test wouldn't fail the run.
struct ChapterTrait: SuiteTrait, TestScoping {
  let number: Int

  func provideScope(
    for test: Test, testCase: Test.Case?, performing body: @Sendable () async throws -> Void
  ) async throws {
    try await body()
    guard ChildRun.current == nil, let reason = await Gradebook.shared.unfinishedWork(in: number)
    else { return }
    Issue.record("\(reason)", sourceLocation: test.sourceLocation)
  }
}

extension Trait where Self == ChapterTrait {
  static func chapter(_ number: Int) -> Self { Self(number: number) }
}
