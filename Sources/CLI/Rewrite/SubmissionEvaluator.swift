internal import Foundation
internal import Grading
internal import Platform

/// Compiles and grades code that isn't in the learner's folder.
protocol SubmissionEvaluator: Sendable {
  /// Returns the compiler's error messages, or an empty array if the code compiles.
  func compileErrors(in submission: Submission, context: CommandContext) async throws -> [String]

  /// Returns those of the steps that pass.
  func passingSteps(among steps: [Step], in submission: Submission, context: CommandContext)
    async throws -> [Step]
}

/// Evaluates code with the real compiler and graders.
struct ToolchainEvaluator: SubmissionEvaluator {
  /// Compiles against the modules that were built with `workbook`, so no runner is needed.
  func compileErrors(in submission: Submission, context: CommandContext) async throws -> [String] {
    let folder = URL.temporaryDirectory.appendingPathComponent("workbook-\(UUID())").realPath
    defer { try? FileManager.default.removeItem(at: folder) }
    try submission.write(to: folder)
    let module = "Chapter\(submission.chapter.folder.prefix(2))"
    // Type checking alone would miss uninitialized properties and data races.
    let arguments =
      ["-emit-sil", "-o", "chapter.sil", "-whole-module-optimization"]
      + CommandContext.compilerFlags(
        module: module, chapter: submission.chapter.number, products: context.products)
      + submission.files.keys.sorted()
    let (lines, status) = try await context.withCompilerEnvironment {
      try await $0.program("swiftc", arguments, in: folder).output()
    }
    guard status != .exited(0) else { return [] }
    let errors = BuildLog(lines: lines, root: folder).errors.map(\.message)
    return errors.isEmpty ? [lines.first ?? "the compiler failed"] : errors
  }

  func passingSteps(among steps: [Step], in submission: Submission, context: CommandContext)
    async throws -> [Step]
  {
    var chapter = submission.chapter
    chapter.steps = steps
    // The runners are built in the workbook that this executable belongs to.
    let home = try? CommandContext.findRoot(from: context.products, executable: nil)
    var builder = context.withRoot(home ?? context.root)
    builder.executable = context.executable
    let result = try await builder.withSubmissions([submission]) {
      try await Grader($0, drawsDiagrams: false).grade(chapter)
    }
    return result.stepResults.filter { $0.status == .passed }.map(\.step)
  }
}
