internal import BuildAdvice
internal import Curriculum
package import Feedback
internal import Grading
package import Platform

extension BuildLog {
  /// Returns the error for a build failure outside the chapters' code.
  package func workbookError(in context: CommandContext) async -> WorkbookError {
    // Such a file in any chapter makes SwiftPM reject the whole package.
    let workbook: CommandContext = context.withRoot(context.root)
    if let path = Curriculum.chapters.flatMap({ workbook.files(of: $0).unsupportedFiles }).first {
      let file = StrayFile(path: path, reason: .unsupported)
      return WorkbookError(file.message(style: .plain).escapingControlCharacters)
    }
    let shown: String = (errors.isEmpty ? Array(lines.suffix(20)) : errors.map(\.headline))
      .map { "  \($0)" }.joined(separator: "\n")
    let ownFiles = OwnFiles(root: context.root, environment: context.environment)
    let advice: String = await ownFiles.restoringAdvice() ?? PackageBuilder.advice
    return WorkbookError(
      "The workbook itself failed to build. The errors aren't in any chapter:\n\(shown)\n\(advice)")
  }
}
