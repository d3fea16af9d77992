import Grading

@testable import CLI
@testable import Feedback

/// A fake compiler and grader. By default, everything compiles and passes.
struct FakeEvaluator: SubmissionEvaluator {
  /// Both closures receive the text of all of a chapter's files.
  var errors: @Sendable (String) throws -> [String] = { _ in [] }
  var passes: @Sendable (Step, String) -> Bool = { _, _ in true }

  func compileErrors(in submission: Submission, context: CommandContext) throws -> [SubmissionError]
  {
    try errors(submission.sources.values.joined()).map(SubmissionError.init)
  }

  func results(of steps: [Step], in submission: Submission, context: CommandContext)
    -> [StepResult]
  {
    let text = submission.sources.values.joined()
    return steps.map { StepResult(step: $0, status: passes($0, text) ? .passed : .failed) }
  }
}

extension SubmissionEvaluator {
  func passingSteps(among steps: [Step], in submission: Submission, context: CommandContext)
    async throws -> [Step]
  {
    try await results(of: steps, in: submission, context: context).passingSteps
  }
}

extension TestWorkbook {
  func run(_ line: String, with evaluator: any SubmissionEvaluator) async -> Int32 {
    var context = context
    context.evaluator = evaluator
    return await run(line, in: context)
  }
}
