internal import Grading
internal import Platform
internal import SwiftSource

extension Submission {
  /// Returns the first earlier step that fails too, and whose code the failing check uses.
  ///
  /// Returns nil if the bug is known to be in this step.
  func earlierFailure(behind result: StepResult, launcher: StepLauncher) async -> Step? {
    guard result.isFailure, let location = result.location else { return nil }
    let (written, current) = (sourceFiles, renamed.sourceFiles)
    func steps(implementedBy keys: Set<String>) -> [StepID] {
      written.flatMap { path, file in
        file.declarations.filter { keys.contains($0.key) }.compactMap {
          let function = current[path]?.declaration(containingLine: $0.line - 1)?.function
          return function.flatMap { chapter.step(implementing: $0.signature)?.id }
        }
      }
    }
    let blamed = Set(location.suspects.prefix(1).map(\.key))
    if location.evidence != .guess, steps(implementedBy: blamed).contains(result.step.id) {
      return nil
    }
    // A cluster step runs all of the code.
    var used =
      result.step.functions.isEmpty
      ? chapter.steps.map(\.id) : steps(implementedBy: location.reached.union(blamed))
    if let owner = result.blamedStep { used = [owner.id] }
    var launcher = launcher
    launcher.writesPages = false
    for step in chapter.steps where step.id < result.step.id && used.contains(step.id) {
      if (try? await launcher.grade(step, of: chapter, target: .learner))?.isFailure == true {
        return step
      }
    }
    return nil
  }
}
