internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// Evaluates code with the real compiler and graders.
struct ToolchainEvaluator: SubmissionEvaluator {
  func compileErrors(in submission: Submission, context: CommandContext) async throws
    -> [SubmissionError]
  {
    let (log, compiles) = try await submission.diagnose(in: context)
    guard !compiles else { return [] }
    guard !log.errors.isEmpty else {
      return [SubmissionError(log.lines.first ?? "the compiler failed")]
    }
    let files: [String: SourceFile] = submission.sourceFiles
    return log.errors.map { SubmissionError($0, in: files) }
  }

  func results(of steps: [Step], in submission: Submission, context: CommandContext)
    async throws -> [StepResult]
  {
    var chapter = submission.chapter
    chapter.steps = steps
    // The runners are built in the workbook that this executable belongs to.
    let home = try? CommandContext.findRoot(from: context.products, executable: nil)
    var builder = context.withRoot(home ?? context.root)
    builder.executable = context.executable
    return try await builder.withSubmissions([submission]) { context in
      if let results = try? await gradePortably(chapter, context: context) { return results }
      var pipeline = GradingPipeline(context, drawsDiagrams: false)
      pipeline.explainsFailures = false
      return try await pipeline.grade(chapter).stepResults
    }
  }

  /// Grades a portable library, which spares the full build a second copy of the workbook.
  ///
  /// Returns nil or throws if `GradingPipeline` has to decide instead.
  private func gradePortably(_ chapter: Chapter, context: CommandContext) async throws
    -> [StepResult]?
  {
    let builder = ChapterBuilder(context)
    guard builder.isFullBuild,
      ChapterProblem.findIncludingUnreadable(in: chapter, context: context) == nil
    else { return nil }
    let compiler = try await builder.portableCompiler(for: chapter)
    func grade(_ submission: Submission, step: Step? = nil) async throws -> [StepResult] {
      let program = try await compiler.compile(submission).get()
      var session = GradingSession(program, running: submission, target: .learner, context: context)
      session.drawsDiagrams = false
      session.explainsFailures = false
      return try await session.grade(step)
    }
    let results = try await grade(Submission(chapter: chapter, context: context))
    guard let failure = results.first(where: \.isFailure) else { return results }
    // A library that loads but can't run would fail before and after a change, and hide what broke.
    let solution = Submission(try chapter.solvedSources(in: context), chapter: chapter)
    return try await grade(solution, step: failure.step).first?.status == .passed ? results : nil
  }
}
