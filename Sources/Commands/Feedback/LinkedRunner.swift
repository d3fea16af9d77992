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
  /// - Throws: `WorkbookError` unless it was linked after its code was last saved.
  package static func upToDate(for chapter: Chapter, target: GradingTarget, context: CommandContext)
    throws -> URL
  {
    let runner: URL = context.products.appendingPathComponent(chapter.runnerName)
    // Files on a shared volume can be dated by a clock that's ahead of ours.
    let now: Duration = .seconds(context.clock.now.timeIntervalSince1970)
    let lastSave: Duration? = sources(of: chapter, target: target, context: context)
      .compactMap(FileStamp.saveTime).filter { $0 <= now }.max()
    if let linkTime = FileStamp.modificationTime(ofFile: runner.path), linkTime >= lastSave ?? .zero
    {
      return runner
    }
    // Without the runner, the next build has to link it, even if SwiftPM thinks that it's current.
    try? FileManager.default.removeItem(at: runner)
    let variable: String = target == .solution ? "SOLUTION=1 " : ""
    throw WorkbookError(
      "The grader hasn't been built with the current code. Run "
        + "`\(variable)CHAPTER=\(chapter.number) swift test` to build it.")
  }

  private static func sources(of chapter: Chapter, target: GradingTarget, context: CommandContext)
    -> [String]
  {
    let answer: [String] =
      target == .solution ? chapter.solutionPaths : context.files(of: chapter).swiftFiles
    let graders: String = context.url("Sources/Curriculum/\(chapter.folder)/Graders").path
    return answer.map { context.url($0).path }
      + FileStamp.paths(inDirectory: graders).filter { $0.hasSuffix(".swift") }
  }
}
