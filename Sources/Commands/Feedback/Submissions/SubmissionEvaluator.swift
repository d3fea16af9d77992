package import Grading

/// Compiles and grades code that isn't in the learner's folder.
package protocol SubmissionEvaluator: Sendable {
  /// Returns the compiler's error messages, or an empty array if the code compiles.
  func compileErrors(in submission: Submission, context: CommandContext) async throws -> [String]

  /// Grades some steps, without locating their bugs.
  func results(of steps: [Step], in submission: Submission, context: CommandContext)
    async throws -> [StepResult]
}
