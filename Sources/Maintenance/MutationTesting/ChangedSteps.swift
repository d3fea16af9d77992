internal import CLI
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// The steps whose graders, solution or mutants differ from an earlier commit, ignoring comments.
struct ChangedSteps {
  /// A file's text before and after a change. The text is empty if the file doesn't exist.
  struct Change {
    let path: String
    let oldText, newText: String
  }

  /// Steps whose own grader, solution or mutants changed.
  private(set) var directSteps: Set<Step> = []
  /// Other steps that may be affected, because code that several steps share has changed.
  private(set) var indirectSteps: Set<Step> = []

  /// Attributes changes to steps, given the paths that each chapter's graders are built from.
  init(_ changes: [Change], graderRoots: [Chapter: [String]]) {
    let changes = changes.filter {
      $0.oldText.withoutCommentLines != $0.newText.withoutCommentLines
    }
    for (chapter, roots) in graderRoots {
      for change in changes {
        guard let steps = Self.steps(of: chapter, affectedBy: change, graderRoots: roots)
        else { continue }
        directSteps.formUnion(steps)
        // A file can affect steps that it never names. Only a catalog entry stands alone.
        if change.path != Catalog.path(for: chapter) { indirectSteps.formUnion(chapter.steps) }
      }
    }
    indirectSteps.subtract(directSteps)
  }

  /// Returns the steps that a change names, or nil if it can't affect the chapter.
  private static func steps(
    of chapter: Chapter, affectedBy change: Change, graderRoots: [String]
  ) -> [Step]? {
    let path = change.path
    if path == Catalog.path(for: chapter) {
      let added = entries(in: change.newText).subtracting(entries(in: change.oldText))
      return added.isEmpty
        ? nil : chapter.steps.filter { step in added.contains { $0.step == step } }
    }
    if path == chapter.solutionPath {
      let (old, new) = (SourceFile(change.oldText), SourceFile(change.newText))
      return chapter.steps.filter { code(of: $0, in: old) != code(of: $0, in: new) }
    }
    if path == chapter.stepsPath {
      let (old, new) = (sections(of: change.oldText), sections(of: change.newText))
      return chapter.steps.filter { old[$0.number] != new[$0.number] }
    }
    if path.hasPrefix("Sources/Curriculum/\(chapter.folder)/Graders/") {
      // Rule IDs start with the step number, so they tell us which steps to certify first.
      return chapter.steps.filter { (change.oldText + change.newText).contains("\"\($0.number).") }
    }
    let isReplacementFile =
      path.hasPrefix("Tests/Mutants/") && path.contains("/\(chapter.folder.prefix(3))")
    let isShared = graderRoots.contains { path == $0 || path.hasPrefix($0 + "/") }
    return path.hasSuffix(".swift") && (isShared || isReplacementFile) ? [] : nil
  }

  /// Returns the sections of a `Steps.md`, keyed by step number.
  private static func sections(of page: String) -> [String: String] {
    let sections = page.withoutCommentLines.components(separatedBy: "\n## ").dropFirst()
    return Dictionary(sections.map { (String($0.prefix { $0 != " " }), $0) }) { first, _ in first }
  }

  /// A catalog entry without its description and its position in the file.
  private struct EntryContent: Hashable {
    let step: Step
    let options: [String?]
    let parts: [[String]]
  }

  private static func entries(in catalog: String) -> Set<EntryContent> {
    Set(
      Catalog(catalog, file: "").mutants.map { mutant in
        let patches = (mutant.patches + mutant.ports.flatMap(\.patches)).flatMap { patch in
          [[patch.function ?? ""]] + patch.hunks.flatMap { [$0.oldLines, $0.newLines] }
        }
        let experiments = mutant.experiments.map {
          [$0.command, "\($0.exitCode)"] + $0.input + $0.phrases + $0.transcripts.map(\.firstLine)
        }
        let options =
          [mutant.brokenRule, mutant.base, mutant.replacementFolder, "\(mutant.extraRuns)"]
          + mutant.notes + mutant.ports.map(\.answer)
        return EntryContent(step: mutant.step, options: options, parts: patches + experiments)
      })
  }

  private static func code(of step: Step, in solution: SourceFile) -> [[String]] {
    solution.functions.filter { step.functions.contains(where: $0.matches) }.map(\.tokens.code)
  }
}

extension GitRepository {
  /// Returns the old and new text of `changedPaths(since:)`.
  func changes(since commit: String) async throws -> [ChangedSteps.Change]? {
    guard let paths = try await changedPaths(since: commit) else { return nil }
    var changes: [ChangedSteps.Change] = []
    for path in paths {
      let old = try await git(["show", "\(commit):\(path)"])?.joined(separator: "\n")
      changes.append(
        .init(path: path, oldText: old ?? "", newText: (try? context.read(path)) ?? ""))
    }
    return changes
  }
}
