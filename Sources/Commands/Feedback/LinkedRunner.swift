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
    let variable: String = target == .solution ? "SOLUTION=1 " : ""
    let advice: String =
      "Run `\(variable)CHAPTER=\(chapter.number) swift test` to build it."
    guard let linkTime = FileStamp.modificationTime(ofFile: runner.path) else {
      throw WorkbookError("Chapter \(chapter.number)'s grader hasn't been built. \(advice)")
    }
    let answer: [String] =
      target == .solution
      ? chapter.solutionPaths : context.files(of: chapter).swiftFiles
    let graders: [String] = FileStamp.paths(
      inDirectory: context.url("Sources/Curriculum/\(chapter.folder)/Graders").path)
    for path in answer.map({ context.url($0).path }) + graders.filter({ $0.hasSuffix(".swift") }) {
      guard let saveTime = FileStamp.saveTime(ofFile: path), saveTime > linkTime else { continue }
      let name: String = String(path.fileName).escapingControlCharacters
      throw WorkbookError("\(name) has changed since the grader was built. \(advice)")
    }
    return runner
  }
}
