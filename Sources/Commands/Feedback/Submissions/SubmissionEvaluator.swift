package import Grading

/// Compiles and grades code that isn't in the learner's folder.
package protocol SubmissionEvaluator: Sendable {
  /// Returns the compiler's error messages, or an empty array if the code compiles.
  func compileErrors(in submission: Submission, context: CommandContext) async throws -> [String]

  func passingSteps(among steps: [Step], in submission: Submission, context: CommandContext)
    async throws -> [Step]
}
