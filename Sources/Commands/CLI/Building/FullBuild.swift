package import Feedback
internal import Foundation
package import Grading
internal import Platform

/// Has SwiftPM link a learner's code into a runner.
package struct FullBuild {
  /// How many answers' runners a scratch copy keeps, for a mixed cluster or the board.
  private static let maxKeptRunners: Int = 12

  private let context: CommandContext

  package init(context: CommandContext) {
    self.context = context
  }

  /// Builds the files that are in the workbook's own folder for the chapter.
  func inWorkbook(_ chapter: Chapter) async throws -> Result<ChapterProgram, BuildLog> {
    try await link(chapter, in: context, keepingAs: URL.keptExtension)
  }

  /// Builds a submission in a scratch copy of the workbook.
  package func inCopy(_ submission: Submission) async throws -> Result<ChapterProgram, BuildLog> {
    let copy = try ScratchCopy.shared(root: context.root)
    let lock: FileLock = try await copy.lockForBuild()
    defer { withExtendedLifetime(lock) {} }
    try copy.install(submission)
    let result: Result<ChapterProgram, BuildLog> = try await link(
      submission.chapter, in: context.withRoot(copy.folder),
      keepingAs: "\(URL.keptExtension)-\(submission.digest(context: ""))")
    if case .success(let program) = result { Self.removeOldRunners(beside: program.executable) }
    return result
  }

  private func link(_ chapter: Chapter, in workbook: CommandContext, keepingAs suffix: String)
    async throws -> Result<ChapterProgram, BuildLog>
  {
    try? Self.touchFilesWithHiddenEdits(in: chapter, of: workbook)
    let built: Result<URL, BuildLog> = try await workbook.packageBuilder.build(
      chapter.runnerName, activity: "building chapter \(chapter.number)", console: context.console)
    switch built {
    case .success(let runner): return .success(ChapterProgram(executable: try runner.kept(suffix)))
    case .failure(let log): return .failure(log)
    }
  }

  private static func removeOldRunners(beside runner: URL) {
    let folder: String = runner.deletingLastPathComponent().path
    let prefix: String = "\(runner.deletingPathExtension().lastPathComponent).\(URL.keptExtension)"
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    let others: [String] = names.filter { $0.hasPrefix(prefix) && $0 != runner.lastPathComponent }
    FileManager.default.removeOldest(others.map { "\(folder)/\($0)" }, keeping: maxKeptRunners - 1)
  }

  /// Updates the modification date of each file that has changed without getting a new date.
  ///
  /// SwiftPM compares modification dates, so it would keep the old code.
  private static func touchFilesWithHiddenEdits(in chapter: Chapter, of workbook: CommandContext)
    throws
  {
    struct Version: Codable {
      let date: Date?
      let contents: Data
    }
    let record: URL = workbook.url(".build/chapters/\(chapter.folder).json")
    let built = try? JSONDecoder().decode([String: Version].self, from: Data(contentsOf: record))
    var versions: [String: Version] = [:]
    for (path, contents) in Submission(chapter: chapter, context: workbook).files {
      let file: String = workbook.url(path).realPath.path
      func date() throws -> Date? {
        try FileManager.default.attributesOfItem(atPath: file)[.modificationDate] as? Date
      }
      if let old = built?[path], old.contents != contents, try old.date == date() {
        utimes(file, nil)
      }
      versions[path] = Version(date: try date(), contents: contents)
    }
    try JSONEncoder().encode(versions).writeIfChanged(to: record)
  }
}
