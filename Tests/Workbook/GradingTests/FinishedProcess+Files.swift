import SwiftSource

@testable import Grading

extension FinishedProcess {
  /// Returns the step's result for a chapter that consists of these files.
  func result(
    for step: Step, file: String, source: SourceFile,
    otherFiles: [(path: String, source: SourceFile)] = [], inheritedPaths: [String] = [],
    prerequisites: [Step] = [], solution: ReferenceSolution? = nil
  ) -> StepResult {
    let locator = StepLocator(
      files: [(file, source)] + otherFiles, inheritedPaths: inheritedPaths, solution: solution)
    return result(for: step, locator: locator, prerequisites: prerequisites)
  }
}
