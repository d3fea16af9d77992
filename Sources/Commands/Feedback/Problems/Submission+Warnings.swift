internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

extension Submission {
  /// The maximum number of warnings to show for one step.
  private static let maxWarnings: Int = 5

  func warnings(for program: ChapterProgram, in context: CommandContext) async -> [Diagnostic] {
    var log: BuildLog? = program.plugin.flatMap(LibraryCache.log)
    // SwiftPM reports a warning only when it recompiles the file.
    if log == nil { log = try? await SubmissionCompiler(context).diagnose(self) }
    return log?.diagnostics.filter { $0.kind == .warning && files[$0.file] != nil } ?? []
  }

  /// Returns the lines that show the warnings that could explain a failure.
  func describe(_ warnings: [Diagnostic], relevantTo failure: StepResult, style: TextStyle)
    -> [String]
  {
    select(warnings, for: failure).prefix(Self.maxWarnings)
      .map { "\(style.location($0.position)): warning: \($0.message)" }
  }

  /// Returns the warnings in the step's functions, the failure's function, and what those call.
  private func select(_ warnings: [Diagnostic], for result: StepResult) -> [Diagnostic] {
    // A cluster step runs all of the code.
    guard !result.step.functions.isEmpty, !warnings.isEmpty else { return warnings }
    let parsed = sources.mapValues(SourceFile.init)
    func function(at position: SourcePosition) -> String? {
      parsed[position.file]?.functions
        .first { $0.line <= position.line && position.line <= $0.closeBraceLine }?.signature
    }
    var roots = result.step.functions
    if let failing = result.position.flatMap(function) { roots.append(failing) }
    let reached = SourceFile(sources.values.joined(separator: "\n"))
      .reachableFunctions(from: roots).map(\.signature)
    return warnings.filter { function(at: $0.position).map(reached.contains) ?? false }
  }
}
