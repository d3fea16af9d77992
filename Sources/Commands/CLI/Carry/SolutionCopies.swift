internal import Curriculum
internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// Regenerates the copies of the solutions' code, in later solutions and in the starter files.
struct SolutionCopies {
  let context: CommandContext

  private static let reminder: String =
    "Hints and adapted copies are kept by hand. `HandKeptCopyTests` lists any that need review."

  /// Regenerates one chapter's inherited files or, if `chapter` is nil, every copy.
  ///
  /// - Throws: `ExecutableRequired` if the catalogs may need a repair, and `repair` is nil.
  func regenerate(_ chapter: Chapter?, then repair: ((CommandContext) async throws -> Void)?)
    async throws
  {
    let needsRepair: Bool = try await hasUncommittedSolutions()
    if needsRepair, repair == nil { throw ExecutableRequired.tools }
    let updated: [String] = try chapter.map(updateInheritedFiles) ?? updateAll()
    let lines: [String] = updated.map { "Updated \($0)." }
    context.console.write(lines.isEmpty ? ["The inherited files are up to date."] : lines)
    if needsRepair { try await repair?(context) }
    context.console.write(Self.reminder)
  }

  private func hasUncommittedSolutions() async throws -> Bool {
    guard context.fileExists("Tests/Mutants") else { return false }
    let paths: [String]? = try await GitRepository(context: context).changedPaths(since: "HEAD")
    return paths?.contains { $0.hasPrefix("Solutions/") } == true
  }

  /// Updates every solution's inherited files, and then resets each chapter that no longer matches.
  private func updateAll() throws -> [String] {
    var updated: [String] = []
    for chapter in Curriculum.chapters {
      updated += try updateInheritedFiles(of: chapter)
      var rewrite = ChapterRewrite(chapter, context: context)
      try rewrite.proposeStarterFiles()
      rewrite.records = [(CarryRecord.path(for: chapter), nil)]
      let backups: [String: String] = try rewrite.commit().backups
      updated += rewrite.changedPaths.map { path in
        path + (backups[path].map { " (backup: \($0))" } ?? "")
      }
    }
    return updated
  }

  /// Copies the earlier solutions' code into a solution, and returns the paths that changed.
  private func updateInheritedFiles(of chapter: Chapter) throws -> [String] {
    let files = try context.solutionFiles(of: chapter)
    var sources: [Int: CarrySource] = [:]
    for earlier in chapter.inheritedFiles.flatMap(\.sourceChapters).compactMap(Curriculum.chapter) {
      let solution = try context.solution(of: earlier)
      let last: StepID? = chapter.inheritedFiles.first { $0.chapter == earlier.number }?.lastStep
      let text: String? = last.map { last in solution.replacingBodies { $0.lines(asOf: "\(last)") }
      }
      sources[earlier.number] = CarrySource(
        [(earlier.solutionPath, text ?? solution.text)], skeleton: solution.skeleton)
    }
    let carrier = FunctionCarrier(
      chapter: chapter, learnerFiles: files, solutionFiles: files, sources: sources)
    let stale = chapter.inheritedFiles.filter { carrier.files[$0.name] != files[$0.name] }
    for file in stale {
      try context.write(carrier.files[file.name] ?? "", to: chapter.solutionPath(of: file))
    }
    return stale.map(chapter.solutionPath(of:))
  }
}
