package import CLI
internal import Curriculum
package import Feedback
internal import Foundation
internal import Grading
internal import Platform

/// Updates a catalog's diffs after some lines of the solution have been replaced, one for one.
///
/// It changes only the hunks that no longer apply, since others may quote the same line from
/// another function or another answer.
package struct CatalogRepair {
  private let chapter: Chapter
  private let context: CommandContext
  /// Each new line, by the line that it replaces, without indentation.
  private let replacements: [String: String]

  /// Runs `skeletons`, and makes the catalogs follow the changes since the last commit.
  package static func skeletons(_ arguments: Arguments, _ context: CommandContext) async throws
    -> Int32
  {
    try await Subcommand.skeletons(arguments, context, repairingCatalogs: repairAll)
  }

  private static func repairAll(in context: CommandContext) async throws {
    let repository = GitRepository(context: context)
    let changed: [String] = try await repository.changedPaths(since: "HEAD") ?? []
    var errors: [CatalogError] = []
    for chapter in Curriculum.chapters {
      let paths: [String] = chapter.solutionPaths.filter(changed.contains)
      guard !paths.isEmpty || changed.contains(chapter.stepsPath) else { continue }
      let progress = ProgressIndicator(
        "checking chapter \(chapter.number)'s catalog …", console: context.console)
      defer { progress.end() }
      var replacements: [String: String] = [:]
      for path in paths {
        let old: [String] = try await repository.git(["show", "HEAD:./\(path)"]) ?? []
        let new: [String] = try context.read(path).components(separatedBy: "\n")
        replacements.merge(Self.replacements(from: old, to: new)) { first, _ in first }
      }
      errors += try Self(chapter: chapter, context: context, replacements: replacements).run()
    }
    guard !errors.isEmpty else { return }
    context.console.write(
      ["Repair these by hand:"] + errors.map { "  \($0)".escapingControlCharacters }.unique)
  }

  /// Pairs the lines of each change that adds as many lines of code as it removes.
  static func replacements(from old: [String], to new: [String]) -> [String: String] {
    func code(_ lines: [String]) -> [String] {
      lines.map(\.trimmed).filter { !$0.isEmpty && !$0.hasPrefix("//") }
    }
    let lines = LineDiff(from: code(old), to: code(new)).lines(context: 1)
    var replacements: [String: String] = [:]
    for change in lines.split(whereSeparator: { $0.sign == " " }) {
      let removed: [String] = change.filter { $0.sign == "-" }.map(\.text)
      let added: [String] = change.filter { $0.sign == "+" }.map(\.text)
      guard removed.count == added.count else { continue }
      replacements.merge(zip(removed, added)) { first, _ in first }
    }
    return replacements
  }

  /// Repairs what it can, and returns the errors that remain.
  private func run() throws -> [CatalogError] {
    let path: String = Catalog.path(for: chapter)
    let original: [String] = try context.read(path).components(separatedBy: "\n")
    var lines: [String] = original
    var working: Set<String> = []
    // One error can hide another, in a later hunk or in an entry that builds on this one.
    while true {
      let (entries, errors) = try Catalog.load([chapter], in: context) { all in
        all.filter { !working.contains($0.name) }
      }
      working.formUnion(entries.map(\.mutant.name))
      var repaired: [String] = lines
      for error in errors { respell(hunkAt: error.position.line - 1, in: &repaired, original) }
      if repaired == lines {
        let count: Int = zip(original, lines).count { $0 != $1 }
        let noun: String = count == 1 ? "line" : "lines"
        if count > 0 { context.console.write("Updated \(count) \(noun) of \(path).") }
        return errors
      }
      lines = repaired
      try context.write(lines.joined(separator: "\n"), to: path)
    }
  }

  /// Replaces the lines of a hunk. It starts from the original, so no line is replaced twice.
  private func respell(hunkAt start: Int, in lines: inout [String], _ original: [String]) {
    for index in start..<original.count {
      let line: String = original[index]
      guard line.trimmed != "…", line.isEmpty || " -+".contains(line.prefix(1)) else { return }
      let code: String = line.dropFirst().trimmed
      if let new = replacements[code] { lines[index] = line.replacing(code, with: new) }
    }
  }
}
