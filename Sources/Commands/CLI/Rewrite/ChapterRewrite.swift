internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

/// A change to a learner's chapter. It's prepared in memory, verified, and only then committed.
struct ChapterRewrite {
  /// The chapter's files when the rewrite began.
  let original: Submission
  var proposed: Submission
  /// The files in `.workbook` that must change along with the chapter. A nil value deletes one.
  var records: [(path: String, data: Data?)] = []
  private let context: CommandContext

  init(_ chapter: Chapter, context: CommandContext) {
    self.context = context
    original = Submission(chapter: chapter, context: context)
    proposed = original
  }

  var changedPaths: [String] {
    Set(original.files.keys).union(proposed.files.keys)
      .filter { original.files[$0] != proposed.files[$0] }.sorted()
  }

  /// Proposes the skeleton and the solution's inherited files.
  mutating func proposeStarterFiles() throws {
    for (path, text) in try context.starterFiles(of: original.chapter) {
      proposed.setText(text, at: path)
    }
  }

  /// Backs up the files that change, and then writes all of them or none.
  ///
  /// - Parameter makesBackups: False if the caller has already saved what will be replaced.
  /// - Returns: The path of each file's backup.
  @discardableResult func commit(makesBackups: Bool = true) throws -> [String: String] {
    let chapter = original.chapter
    guard Submission(chapter: chapter, context: context) == original else {
      throw WorkbookError(
        "Chapters/\(chapter.folder) was edited while this command was running, so it wasn't "
          + "changed. Run the command again.")
    }
    let solutions = context.url("Solutions").realPath.path + "/"
    for path in changedPaths where context.url(path).realPath.path.hasPrefix(solutions) {
      throw WorkbookError(
        "\(path) is a link into Solutions, so nothing was changed. Replace the link with a copy.")
    }
    var backups: [String: String] = [:]
    for path in changedPaths where makesBackups {
      backups[path] = try context.backUp(path, chapter: chapter)
    }
    let changes = changedPaths.map { (path: $0, data: proposed.files[$0]) } + records
    try FileTransaction(context: context).apply(changes)
    return backups
  }
}
