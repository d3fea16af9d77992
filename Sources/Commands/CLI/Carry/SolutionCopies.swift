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

  /// Updates every solution's inherited files, and then resets each chapter that no longer matches.
  func regenerateAll() throws {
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
    report(updated)
  }

  func regenerateInheritedFiles(of chapter: Chapter) throws {
    report(try updateInheritedFiles(of: chapter))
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

  private func report(_ updated: [String]) {
    let lines = updated.map { "Updated \($0)." }
    context.console.write(
      (lines.isEmpty ? ["The inherited files are up to date."] : lines) + [Self.reminder])
  }
}
