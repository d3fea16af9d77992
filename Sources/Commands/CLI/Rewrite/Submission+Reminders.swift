internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

extension Submission {
  /// Returns the code with the "come back" TODOs in each function that has just been given the
  /// solution's version as of some step. Those of the later steps are still to do.
  func restoringReminders(replacing old: Submission, solution: ReferenceSolution) -> Submission {
    let revisited: [ReferenceSolution.Region] = solution.regions.filter { $0.steps.count > 1 }
    guard self != old, !revisited.isEmpty else { return self }
    let (files, oldFiles) = (sourceFiles, old.renamed.sourceFiles)
    var bodies: [String: [(function: SourceFile.Function, lines: [String])]] = [:]
    for region in revisited {
      let before: [[String]] = solution.implementations(of: region, in: oldFiles)
        .map(\.declaration.code)
      for (path, declaration) in solution.implementations(of: region, in: files) {
        guard let file = files[path], let function = declaration.function, !before.isEmpty,
          !before.contains(declaration.code), let reminders = region.reminders(after: function)
        else { continue }
        let body: [String] = file.body(of: function)
        let missing: [[String]] = reminders.filter { !body.map(\.trimmed).contains($0[0].trimmed) }
        guard !missing.isEmpty else { continue }
        let indent: String = file.indentation(of: declaration) + file.indentationUnit
        bodies[path, default: []].append(
          (function, missing.joined().map { indent + $0.trimmed } + body))
      }
    }
    var result: Submission = self
    for (path, replacements) in bodies {
      result.files[path] = files[path].map { Data($0.replacingBodies(replacements).utf8) }
    }
    return result
  }
}
