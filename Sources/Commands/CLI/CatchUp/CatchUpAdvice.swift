internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// Explains why a learner can't catch up as they are, and finds the commands that get them there.
///
/// Each way is tried in memory first, starting with the one that keeps the most of their work.
struct CatchUpAdvice {
  /// What to do before catching up.
  private struct Detour {
    /// A clause that can follow "To catch up anyway,".
    let purpose: String
    /// Shell commands to run before the workbook's.
    var preparation: [String] = []
    let commands: [WorkbookCommand]
  }

  let catchUp: CatchUp
  let context: CommandContext

  private var original: Submission { catchUp.original }
  private var solution: ReferenceSolution { catchUp.solution }
  private var chapter: Chapter { original.chapter }

  func error(for obstacle: CatchUp.Obstacle) async throws -> WorkbookError {
    let progress = ProgressIndicator(
      "looking for another way to catch up …", console: context.console)
    defer { progress.end() }
    var cause: String
    var detour: Detour?
    switch obstacle {
    case .unusableFiles(let message):
      cause = message
    case .remains(let problem):
      cause = "With the solution's functions, chapter \(chapter.number) \(problem.phrase)."
      detour = try await undoingCarry()
      if detour == nil { detour = try await resettingOtherSteps() }
      if detour == nil, try await !catchUp.isPossible(from: starterCode()) {
        return WorkbookError(
          "Nothing was changed. \(cause.escapingControlCharacters) Starting over wouldn't help, "
            + "because the code in Solutions/\(chapter.folder) doesn't pass by itself.")
      }
      if detour == nil { cause += changedDeclarationsNote }
    }
    var lines: [String] = ["Nothing was changed. \(cause)"]
    if let diagnosis = try await diagnosis() {
      lines = diagnosis
    }
    if let detour {
      lines += instructions(for: detour)
    } else {
      lines += instructions(for: try await startingOver())
    }
    return WorkbookError(lines.map(\.escapingControlCharacters).joined(separator: "\n"))
  }

  /// Returns the lines that explain why the learner's code doesn't compile, or nil if it does.
  private func diagnosis() async throws -> [String]? {
    let code = Submission(chapter: chapter, context: context)
    guard ChapterProblem.findIncludingUnreadable(in: chapter, context: context) == nil,
      let problem = try await CompileDiagnoser(code, verifier: catchUp.verifier).problem()
    else { return nil }
    let style: TextStyle = context.console.style.withoutColor
    return ["Nothing was changed, because of an error in chapter \(chapter.number):"]
      + problem.lines(for: chapter, style: style)
      + ["Fixing that may be enough. Then try again:", "  " + style.line(retryCommand)]
  }

  private var retryCommand: WorkbookCommand { "reset \(catchUp.last.number) --catch-up" }

  private func instructions(for detour: Detour) -> [String] {
    let commands: [WorkbookCommand] = detour.commands + [retryCommand]
    return ["To catch up anyway, \(detour.purpose). Your code will be backed up:"]
      + (detour.preparation + commands.map(context.console.style.line)).map { "  \($0)" }
  }

  /// Undoing `carry` loses the least, since the earlier chapters still have that code.
  private func undoingCarry() async throws -> Detour? {
    var quiet: CommandContext = context
    quiet.console = context.console.withoutProgress
    guard !chapter.inheritedFiles.isEmpty,
      let undone = try? await ChapterCarry(
        into: chapter, adapting: nil, verifier: RewriteVerifier(quiet)
      ).undone().code,
      !undone.hasSameCode(as: original), try await catchUp.isPossible(from: undone)
    else { return nil }
    return Detour(
      purpose: "first replace your code in the inherited files, which is the cause",
      commands: ["carry \(chapter.number) --undo"])
  }

  /// Tries without the broken steps that the learner has written after or beside the targets.
  private func resettingOtherSteps() async throws -> Detour? {
    for steps in try await stepsWorthResetting() where !steps.isEmpty {
      let code: Submission? = try? steps.reduce(original) { code, step in
        try StepReset(code, solution: solution, style: context.console.style).resetting(step)
      }
      guard let code, try await catchUp.isPossible(from: code) else { continue }
      return Detour(
        purpose:
          "first reset your \(steps.map(\.id).joined(conjunction: "and")), where the problem is",
        commands: steps.map { "reset \($0.number)" })
    }
    return nil
  }

  /// Returns groups of steps, with the smallest first.
  private func stepsWorthResetting() async throws -> [[Step]] {
    let others: [Step] = chapter.steps.filter {
      !catchUp.targets.contains($0) && catchUp.isStarted($0)
    }
    let errors: [SubmissionError] = try await catchUp.verifier.compileErrors(in: original)
    guard errors.isEmpty else {
      let numbers: [String] = errors.compactMap {
        solution.region(containing: $0, in: original)?.step
      }
      return [others.filter { numbers.contains($0.number) }, others]
    }
    // One bug can make several steps fail, so try each by itself before all of them.
    let failing: [Step] = try await catchUp.verifier.failingSteps(among: others, in: original)
    return failing.map { [$0] } + [failing]
  }

  /// Restores the skeleton, and removes any added files that need more than that.
  private func startingOver() async throws -> Detour {
    let reset: WorkbookCommand = "reset \(chapter.number)"
    let added: [String] = context.files(of: chapter).allPaths.filter {
      !chapter.paths.contains($0) && $0 != chapter.carriedTypesPath
    }
    if try await canStartOver(keeping: added) {
      return Detour(purpose: "start the chapter over", commands: [reset])
    }
    func quoted(_ path: String) -> String { context.displayPath(of: context.url(path)).shellQuoted }
    let folder: String = quoted(
      ".workbook/backups/\(chapter.folder)/added.\(context.clock.timestamp())")
    return Detour(
      purpose: "start the chapter over without the files that you added",
      preparation: [
        "mkdir -p \(folder)", "mv \(added.map(quoted).joined(separator: " ")) \(folder)",
      ],
      commands: [reset])
  }

  private func starterCode() throws -> Submission {
    let files: [(path: String, text: String)] = try context.starterFiles(of: chapter)
    return Submission(Dictionary(uniqueKeysWithValues: files), chapter: chapter)
  }

  private func canStartOver(keeping addedPaths: [String]) async throws -> Bool {
    guard !addedPaths.isEmpty else { return true }
    var rewrite = ChapterRewrite(chapter, context: context)
    try rewrite.proposeStarterFiles()
    rewrite.proposed.files[chapter.carriedTypesPath] = nil
    // Anything but a Swift file would break the build.
    guard addedPaths.allSatisfy({ rewrite.proposed.files[$0] != nil }) else { return false }
    return try await catchUp.isPossible(from: rewrite.proposed)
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
