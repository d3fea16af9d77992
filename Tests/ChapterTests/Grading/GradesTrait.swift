import Foundation
import Grading
import GradingSupport
import SimulatedTesting
import Testing

/// Runs a test's body as an example, and gives the test the verdict of the step's grader.
///
/// The grader's checks are in Sources/Curriculum.
struct GradesTrait: TestTrait, TestScoping {
  let step: StepID

  /// Grades the step, which is the only way to know in time whether to skip it as unwritten.
  func prepare(for test: Test) async throws {
    guard ChildRun.current == nil else { return }
    let isSelected = TestSelection.current.includes(step: "\(step)", of: step.chapter)
    try await test.skip(if: !isSelected, "not selected")
    guard let result = try await Gradebook.shared.result(for: step) else {
      return try await test.skip(if: true, "the chapter can't be graded")
    }
    try await test.skip(if: result.status == .todo, ResultFormatter.unimplementedNote(result))
  }

  func scopeProvider(for test: Test, testCase: Test.Case?) -> Self? { self }

  func provideScope(
    for test: Test, testCase: Test.Case?, performing body: @Sendable () async throws -> Void
  ) async throws {
    if let child = ChildRun.current { return try await child.run(test, testCase, body) }
    let result = try #require(await Gradebook.shared.result(for: step))
    let isFirstFailure = await Gradebook.shared.firstFailure(in: step.chapter) == step
    if TestProcess.isSupported,
      result.status == .passed || result.status == .failed && isFirstFailure
    {
      await runExample(test, after: result)
    }
    guard result.status != .passed else { return }
    Issue.record(
      "\(result.violation?.summary ?? "The step crashed.")",
      sourceLocation: result.position.map(SourceLocation.init) ?? test.sourceLocation)
  }

  /// Runs the example. If the step passes, a failure is only a warning, so `check` always agrees.
  private func runExample(_ test: Test, after result: StepResult) async {
    let severity: Issue.Severity = result.status == .passed ? .warning : .error
    do {
      let report = try await TestProcess(test).run()
      if TestSelection.current.namesOnlySteps { report.printOutput(from: "The example") }
      report.recordFailures(severity: severity, showsRun: false)
    } catch {
      Issue.record("\(error)", severity: severity, sourceLocation: test.sourceLocation)
    }
  }
}

extension Trait where Self == GradesTrait {
  static func grades(_ step: String) -> Self { Self(step: StepID(stringLiteral: step)) }
}

extension SourceLocation {
  fileprivate init(_ position: SourcePosition) {
    self.init(
      fileID: "Chapters/\(position.file.split(separator: "/").last ?? "")",
      filePath: StepRunner.root.appendingPathComponent(position.file).path,
      // Backtraces use line 0 for compiler-generated code, which no editor can show.
      line: max(1, position.line), column: 1)
  }
}
