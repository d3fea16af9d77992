internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// Explains why a learner can't catch up as they are, and finds the commands that get them there.
///
/// Each way is tried in memory first, starting with the one that keeps the most of their work.
struct CatchUpAdvice {
  /// What to do before catching up, as a clause and as commands.
  private typealias Detour = (purpose: String, commands: [String])

  let catchUp: CatchUp
  let last: Step
  let solution: ReferenceSolution
  let verifier: RewriteVerifier
  let context: CommandContext

  private var original: Submission { catchUp.original }
  private var chapter: Chapter { original.chapter }

  func error(for obstacle: CatchUp.Obstacle) async throws -> WorkbookError {
    var cause: String
    var detour: Detour?
    switch obstacle {
    case .unusableFiles(let message):
      cause = message.replacing(" Nothing was changed.", with: "")
    case .remains(let problem):
      if case .compileError = problem { try await verifier.requireWorkingCompiler(for: chapter) }
      cause = "With the solution's functions, chapter \(chapter.number) \(problem.phrase)."
      detour = try await shortDetour()
      if detour == nil { cause += changedDeclarationsNote }
      if verifier.foundErrors(in: original) {
        cause += " Your code doesn't compile as it is, so fixing that may be enough."
      }
    }
    let (purpose, commands): Detour = if let detour { detour } else { try await restart() }
    let lines: [String] =
      [
        "Nothing was changed. \(cause)",
        "To catch up anyway, \(purpose). Your code will be backed up:",
      ]
      + (commands + [Invocation.of("reset \(last.number) --catch-up")]).map { "  \($0)" }
    return WorkbookError(lines.map(\.escapingControlCharacters).joined(separator: "\n"))
  }

  /// Returns a way to catch up that keeps the rest of `State.swift`, if there is one.
  private func shortDetour() async throws -> Detour? {
    let undo: String = Invocation.of("carry \(chapter.number) --undo")
    if !chapter.inheritedFiles.isEmpty,
      let undone = try? await ChapterCarry(into: chapter, adapting: nil, context: context).undone(),
      !undone.hasSameCode(as: original), try await canCatchUp(from: undone)
    {
      return ("first replace your code in the inherited files, which is the cause", [undo])
    }
    // One bug can make several steps fail, so try each by itself before all of them.
    let broken: [Step] = try await catchUp.brokenOtherSteps()
    for steps in (broken.map { [$0] } + [broken]).unique where !steps.isEmpty {
      let code: Submission? = try? steps.reduce(original) {
        try StepReset($0, solution: solution).resetting($1)
      }
      guard let code, try await canCatchUp(from: code) else { continue }
      return (
        "first reset your \(steps.map(\.id).joined(conjunction: "and")), where the problem is",
        steps.map { Invocation.of("reset \($0.number)") }
      )
    }
    return nil
  }

  /// Returns the commands that restore the skeleton, and remove any added files that need more.
  private func restart() async throws -> Detour {
    let reset: String = Invocation.of("reset \(chapter.number)")
    var rewrite: ChapterRewrite = ChapterRewrite(chapter, context: context)
    try rewrite.proposeStarterFiles()
    rewrite.proposed.files[chapter.carriedTypesPath] = nil
    let added: [String] = context.files(of: chapter).allPaths.filter {
      !chapter.paths.contains($0) && $0 != chapter.carriedTypesPath
    }
    let areSwiftFiles: Bool = added.allSatisfy { rewrite.proposed.files[$0] != nil }
    var canKeepFiles: Bool = added.isEmpty
    if !canKeepFiles, areSwiftFiles { canKeepFiles = try await canCatchUp(from: rewrite.proposed) }
    guard !canKeepFiles else { return ("start the chapter over", [reset]) }
    func quoted(_ path: String) -> String { context.displayPath(of: context.url(path)).shellQuoted }
    let folder: String = quoted(
      ".workbook/backups/\(chapter.folder)/added.\(context.clock.timestamp())")
    return (
      "start the chapter over without the files that you added",
      ["mkdir -p \(folder)", "mv \(added.map(quoted).joined(separator: " ")) \(folder)", reset]
    )
  }

  private func canCatchUp(from code: Submission) async throws -> Bool {
    try await CatchUp(code, through: last, solution: solution, verifier: verifier).isPossible()
  }

  /// Names the provided declarations that the learner has changed, as a sentence after another.
  private var changedDeclarationsNote: String {
    let present: [Declaration] = original.sourceFiles.values.flatMap(\.declarations)
    let stepKeys: Set<String> = Set(solution.regions.map(\.declaration.key))
    let names: [String] = solution.source.declarations.filter { provided in
      let versions: [Declaration] = present.matching(provided)
      return versions.isEmpty
        || !provided.isType && !stepKeys.contains(provided.key)
          && !versions.contains { $0.code == provided.code }
    }.map(\.title)
    guard !names.isEmpty else { return "" }
    return " They expect the skeleton's \(names.codeList), which you've changed or removed."
  }
}
