package import Foundation
package import Grading
internal import Platform

/// The runner that the chapters' tests grade, which links the code being graded.
///
/// The tests don't depend on it, since that would slow down every step. A host that builds only
/// the tests, or nothing at all, therefore leaves it missing or out of date.
package enum LinkedRunner {
  /// Returns the chapter's runner.
  ///
  /// - Throws: `WorkbookError` unless it was built from the code as it is now.
  package static func upToDate(for chapter: Chapter, target: GradingTarget, context: CommandContext)
    throws -> URL
  {
    let runner: URL = context.products.appendingPathComponent(chapter.runnerName)
    let number: Substring = chapter.folder.prefix(2)
    let answer: (module: String, paths: [String]) =
      target == .solution
      ? ("Solution\(number)", chapter.solutionPaths)
      : ("Chapter\(number)", context.files(of: chapter).swiftFiles)
    let graders: String = context.url("Sources/Curriculum/\(chapter.folder)/Graders").path
    let sourcesByModule: [String: [String]] = [
      answer.module: answer.paths.map { context.url($0).path },
      "Curriculum\(number)": FileStamp.paths(inDirectory: graders).filter {
        $0.hasSuffix(".swift")
      },
    ]
    if sourcesByModule.allSatisfy({ isCurrent($0, sources: $1, in: runner, context: context) }) {
      return runner
    }
    // Without the runner, the next build has to link it, even if SwiftPM thinks that it's current.
    try? FileManager.default.removeItem(at: runner)
    let variable: String = target == .solution ? "SOLUTION=1 " : ""
    throw WorkbookError(
      "The grader hasn't been built with the current code. Run "
        + "`\(variable)CHAPTER=\(chapter.number) swift test` to build it.")
  }

  /// Returns whether a module has been compiled since it was saved, and linked since it changed.
  private static func isCurrent(
    _ module: String, sources: [String], in runner: URL, context: CommandContext
  ) -> Bool {
    func latestChange(to files: [String]) -> Duration {
      files.compactMap(FileStamp.modificationTime).max() ?? .zero
    }
    guard let linkTime = FileStamp.modificationTime(ofFile: runner.path),
      latestChange(to: GraderCache.objectFiles(of: module, beside: runner)) <= linkTime
    else { return false }
    // A save that leaves the object files as they were needs no link, but it does update these.
    let products: String = context.products.path
    let sourceInfo: [String] =
      ["\(products)/Modules/\(module).swiftsourceinfo"]
      + FileStamp.paths(inDirectory: "\(products)/\(module).swiftmodule")
    let buildTime: Duration = max(linkTime, latestChange(to: sourceInfo))
    // Files on a shared volume can be dated by a clock that's ahead of ours.
    let now: Duration = .seconds(context.clock.now.timeIntervalSince1970)
    return !sources.compactMap(FileStamp.saveTime).contains { buildTime < $0 && $0 <= now }
  }
}
