internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// The plan for bringing one chapter over from an older copy of the workbook.
struct ChapterUpdate {
  /// The learner's files in the older copy.
  let original: Submission
  /// The starter files that `original` began as, keyed by their paths.
  let base: [String: String]
  /// The merged chapter, or the reason to use `original` as it is.
  let merge: Result<ChapterMerge, MergeConflict>
  /// Why a merged chapter's `State.swift` was left in the legacy edition, or nil if it wasn't.
  private(set) var legacyReason: String?

  /// Whether the merged code couldn't be graded, because it has the learner's own compile errors.
  private(set) var isUnverified: Bool = false

  var chapter: Chapter { original.chapter }

  var result: Submission { (try? merge.get()).map(original.applying) ?? original }

  /// Why the files couldn't be merged, or nil if they could.
  var conflict: MergeConflict? { if case .failure(let conflict) = merge { conflict } else { nil } }

  /// A clause that says where `git pull` left a conflict, or nil if there's none.
  var gitConflict: String? {
    for (path, text) in original.sources.sorted(by: { $0.key < $1.key }) {
      if let problem = SourceProblem(in: text), case .conflictMarker = problem {
        return problem.reason(in: String(path.fileName))
      }
    }
    return nil
  }

  /// Plans the update without changing anything, or returns nil if the chapter wasn't started.
  init?(_ chapter: Chapter, from old: CommandContext, to new: CommandContext, bases: MergeBases)
    async throws
  {
    try old.requireReadableFiles(in: "Chapters/\(chapter.folder)")
    original = Submission(chapter: chapter, context: old)
    var learner: [String: String] = [:]
    for path in original.files.keys { learner[path] = try? old.read(path) }
    let base = await bases.starterFiles(of: chapter, closestTo: learner)
    self.base = base
    if let path = original.files.keys.sorted().first(where: { learner[$0] == nil }) {
      merge = .failure(MergeConflict(reason: "\(path.fileName) isn't valid UTF-8"))
      return
    }
    guard learner.contains(where: { base[$0.key] != $0.value }) else { return nil }
    do {
      guard learner[chapter.statePath] != nil else {
        throw MergeConflict(reason: "it has no State.swift")
      }
      guard base[chapter.statePath] != nil else {
        throw MergeConflict(reason: "the old \(chapter.solutionPath) is missing or damaged")
      }
      // A current chapter lacks a compatibility file only if the learner's design conflicts with
      // it.
      let isLegacy = original.isLegacyEdition
      let upstream = Dictionary(uniqueKeysWithValues: try new.starterFiles(of: chapter))
        .filter { isLegacy || !$0.key.isCompatibilityFile || learner[$0.key] != nil }
      let verifier = RewriteVerifier(new)
      let merger = EditionMerger(
        original: original, base: base, learner: learner, upstream: upstream,
        solution: try chapter.solvedSources(in: new), verifier: verifier)
      let (merged, reason) = try await merger.run()
      legacyReason = reason
      isUnverified = verifier.foundErrors(in: original.applying(merged))
      merge = .success(merged)
    } catch let conflict as MergeConflict {
      merge = .failure(conflict)
    }
  }
}

extension CommandContext {
  /// Throws if a Swift file in a folder can't be read, because it would be left behind unnoticed.
  fileprivate func requireReadableFiles(in folder: String) throws {
    guard fileExists(folder) else { return }
    let manager = FileManager.default
    guard let names = try? manager.subpathsOfDirectory(atPath: url(folder).path),
      names.filter({ $0.hasSuffix(".swift") }).map({ "\(folder)/\($0)" }).filter(fileExists)
        .allSatisfy({ manager.isReadableFile(atPath: url($0).path) })
    else {
      throw WorkbookError(
        "Can't read everything in \(url(folder).path), so nothing was changed. Check that you have "
          + "permission.")
    }
  }
}

extension Submission {
  /// Returns the merged files, each with the line endings that the learner's version had.
  func applying(_ merge: ChapterMerge) -> Submission {
    var result = self
    result.files = files.filter { merge.files[$0.key] != nil }
    for (path, text) in merge.files { result.setText(text, at: path) }
    return result
  }
}
