internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// The plan for bringing one chapter over from an older copy of the workbook.
struct ChapterUpdate {
  /// The folder with the starter files of chapters that an earlier update couldn't merge.
  static let basesFolder: String = ".workbook/merge-bases"

  /// The learner's files in the older copy.
  let original: Submission
  /// The starter files that `original` began as, keyed by their paths.
  let base: [String: String]
  /// The merged chapter, or the reason to use `original` as it is.
  let merge: Result<ChapterMerge, MergeConflict>

  var chapter: Chapter { original.chapter }

  /// The files that the chapter should have after the update, keyed by their paths.
  var files: [String: Data] {
    (try? merge.get()).map { Submission($0.files, chapter: chapter).files } ?? original.files
  }

  /// Plans the update without changing anything, or returns nil if the chapter wasn't started.
  init?(_ chapter: Chapter, from old: CommandContext, to new: CommandContext) async throws {
    try old.requireReadableFiles(in: "Chapters/\(chapter.folder)")
    original = Submission(chapter: chapter, context: old)
    var learner: [String: String] = [:]
    for path in original.files.keys { learner[path] = try? old.read(path) }
    let base = old.mergeBase(of: chapter, for: learner)
    self.base = base
    if let path = original.files.keys.sorted().first(where: { learner[$0] == nil }) {
      merge = .failure(MergeConflict(reason: "\(path.fileName) isn't valid UTF-8"))
      return
    }
    guard learner.contains(where: { base[$0.key] != $0.value }) else { return nil }
    do {
      guard base[chapter.statePath] != nil else {
        throw MergeConflict(reason: "the old \(chapter.solutionPath) is missing or damaged")
      }
      let upstream = Dictionary(uniqueKeysWithValues: try new.starterFiles(of: chapter))
      let merged = try ChapterMerge(chapter, base: base, learner: learner, upstream: upstream)
      if merged.files != learner {
        try await new.rejectNewErrors(
          in: Submission(merged.files, chapter: chapter), comparedTo: original)
      }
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

  /// Returns the starter files that a learner's files began as.
  ///
  /// They're generated from this copy's own solutions, so no Git history is needed. A chapter that
  /// an earlier update left unmerged is older than those, unless it has been reset since.
  fileprivate func mergeBase(of chapter: Chapter, for learner: [String: String]) -> [String: String]
  {
    func files(in folder: String) -> [String: String] {
      var files: [String: String] = [:]
      for path in swiftFiles(in: "\(folder)/\(chapter.folder)") {
        files["Chapters/\(chapter.folder)/\(path.fileName)"] = try? read(path)
      }
      return files
    }
    func sharedLineCount(_ files: [String: String]) -> Int {
      Set(files.values.flatMap { $0.split(separator: "\n") })
        .intersection(learner.values.flatMap { $0.split(separator: "\n") }).count
    }
    var current = files(in: "Solutions")
    current[chapter.statePath] = try? solution(of: chapter).skeleton
    let earlier = files(in: ChapterUpdate.basesFolder)
    return sharedLineCount(earlier) > sharedLineCount(current) ? earlier : current
  }

  /// Throws a `MergeConflict` if the merge introduced a compile error.
  fileprivate func rejectNewErrors(in merged: Submission, comparedTo original: Submission)
    async throws
  {
    let chapter = merged.chapter
    let progress = ProgressIndicator("merging chapter \(chapter.number) …", console: console)
    defer { progress.end() }
    guard let log = try await compileFailure(of: merged) else { return }
    let before = try await compileFailure(of: original)
    let solved = Submission(try chapter.solvedSources(in: self), chapter: chapter)
    if before != nil, let failure = try await compileFailure(of: solved) {
      throw WorkbookError(
        (["Can't run the compiler to verify the merged code, so nothing was changed."]
          + failure.lines.prefix(5).map { "  \($0)" }).joined(separator: "\n"))
    }
    let known = Set(before?.errors.map(\.message) ?? [])
    let error = log.errors.first { !known.contains($0.message) }
    guard error != nil || log.errors.isEmpty else { return }
    let detail = error.map { " (\($0.message))" } ?? ""
    throw MergeConflict(reason: "the merged code wouldn't compile\(detail)")
  }

  /// Compiles a chapter, and returns the compiler's output if that fails.
  ///
  /// This needs only the modules that were built with `workbook`, and not the chapter's runner.
  private func compileFailure(of submission: Submission) async throws -> BuildLog? {
    let folder = URL.temporaryDirectory.appendingPathComponent("workbook-\(UUID())").realPath
    defer { try? FileManager.default.removeItem(at: folder) }
    try submission.write(to: folder)
    // Type checking alone would miss uninitialized properties and data races.
    let arguments =
      ["-emit-sil", "-o", "chapter.sil", "-whole-module-optimization"]
      + Self.compilerFlags(module: "Chapter", products: products) + submission.files.keys.sorted()
    let (lines, status) = try await withCompilerEnvironment {
      try await $0.program("swiftc", arguments, in: folder).output()
    }
    return status == .exited(0) ? nil : BuildLog(lines: lines, root: folder)
  }
}
