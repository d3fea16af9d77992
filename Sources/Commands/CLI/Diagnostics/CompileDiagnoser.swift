internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// Finds out why a learner's chapter doesn't compile. Every command gets its account from here.
struct CompileDiagnoser {
  private let code: Submission
  private let verifier: RewriteVerifier

  private var context: CommandContext { verifier.context }

  /// - Parameter code: The chapter's files, as they are in the verifier's context.
  init(_ code: Submission, verifier: RewriteVerifier) {
    self.code = code
    self.verifier = verifier
  }

  /// Compiles the chapter, and returns nil if that works.
  func problem() async throws -> ChapterProblem? {
    let errors: [SubmissionError] = try await verifier.compileErrors(in: code)
    guard !errors.isEmpty else { return nil }
    return try await problem(explaining: errors.compactMap(\.diagnostic))
  }

  /// Explains the errors of a failed build, or returns nil if none of them is the chapter's.
  func problem(explaining errors: [Diagnostic]) async throws -> ChapterProblem? {
    if let copy = StrayFile.findCopy(in: code, errors: errors) { return .stray(copy) }
    let explained: [CompileError] = CompileErrorAnalyzer(
      compilerErrors: errors, chapter: code.chapter, context: context
    ).errors
    guard !explained.isEmpty else { return nil }
    guard var cause = try await editingMistake(causing: errors) else {
      return .doesNotCompile(explained)
    }
    cause.diagnostic = errors.first { $0.position == cause.position } ?? explained[0].diagnostic
    cause.steps = code.steps(holding: cause.position, context: context)
    let rest: [CompileError] = explained.filter { $0.position != cause.position }
    return .doesNotCompile([cause.addingOthers(from: errors)] + rest)
  }

  /// Finds a bad paste or deletion. These cause errors that look like something else.
  private func editingMistake(causing errors: [Diagnostic]) async throws -> CompileError? {
    let style: TextStyle = context.console.style
    if let error = PastedText(in: code).error(style: style) { return error }
    let solution: ReferenceSolution = try context.solution(of: code.chapter)
    let duplicates: [DuplicateDeclaration] = DuplicateDeclaration.all(
      in: code, errors: errors, solution: solution)
    if let error = duplicates.error(style: style) { return error }
    if let error = try await shadowingTypes(causing: errors).error(style: style) { return error }
    return DeletedFunction.all(in: code, solution: solution).causing(errors)
      .error(in: code, style: style)
  }

  /// The most types to try deleting, since each one takes another compilation.
  private static let maxTrials: Int = 5

  /// Returns the learner's types that break the build by hiding the workbook's. Some do no harm.
  private func shadowingTypes(causing errors: [Diagnostic]) async throws -> [ShadowingType] {
    let types: [ShadowingType] = try ShadowingType.all(in: code, context: context)
    let confused: [ShadowingType] = types.filter { errors.contains(where: $0.isConfused(in:)) }
    guard confused.isEmpty else { return confused }
    var causes: [ShadowingType] = []
    for type in types.prefix(Self.maxTrials) {
      let before: Set<String> = Set(errors.filter { !type.contains($0.position) }.map(\.message))
      let remaining: [SubmissionError] = try await verifier.compileErrors(
        in: type.deleted(from: code))
      if Set(remaining.map(\.message)).isStrictSubset(of: before) { causes.append(type) }
    }
    return causes
  }
}

extension ChapterProblem {
  /// Returns the chapter's heading and this problem, for the start of another command's output.
  func report(for chapter: Chapter, style: TextStyle) -> [String] {
    ChapterScoreboard(chapter: chapter, result: .problem(self), style: style).lines + [""]
  }
}
