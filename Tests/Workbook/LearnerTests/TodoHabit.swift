import Grading
import SwiftSource

@testable import CommandSupport

/// What a learner does with the skeleton's `todo` calls. None of these changes a verdict.
enum TodoHabit: CaseIterable {
  case deletesThem
  /// Each answer ends with `return`, and its `todo` is still below that.
  case answersAboveThem
  /// Each answer returns from inside an `if`, so only a run shows that its `todo` is never reached.
  case returnsFromBranch
  /// The `todo` of each unwritten function has the learner's own words.
  case rewordsThem

  /// Returns the text of a chapter's `State.swift` with this habit.
  func applied(to text: String, in chapter: Chapter) throws -> String {
    if self == .deletesThem { return text }
    if self == .rewordsThem {
      return text.replacing(/todo\("[^"]*"\)/, with: #"todo("ask a mentor")"#)
    }
    let solution: ReferenceSolution = try SolutionSet.current.reference(for: chapter)
    let file: SourceFile = SourceFile(text)
    var bodies: [(function: SourceFile.Function, lines: [String])] = []
    for region in solution.regions where !region.hasPlaceholder {
      for (_, declaration) in solution.implementations(of: region, in: [chapter.statePath: file]) {
        guard let function = declaration.function, declaration.state == .written else { continue }
        let reminders: [String] = file.body(of: function).prefix { $0.contains(/^ *\/\//) }
        var lines: [String] = file.statements(of: function)
        if let first = lines.first { lines[0] = region.indent + first }
        if !function.result.joined().contains("->") { lines.append("\(region.indent)return;") }
        if self == .returnsFromBranch {
          lines = ["\(region.indent)if [0].count == 1 {"] + lines + ["\(region.indent)}"]
        }
        bodies.append((function, reminders + lines + [region.todo]))
      }
    }
    return file.replacingBodies(bodies)
  }
}
