internal import Grading
internal import SwiftSource

/// A catalog entry: a change to the solution, and the result that grading it must produce.
struct Mutant: Hashable, Sendable {
  enum Kind: Hashable, Sendable {
    /// A bug that its step must reject, by the given rule.
    case mutant(rule: String)
    /// A correct solution that every step must accept.
    case variant
    /// Code that isn't graded. Only its experiments are run.
    case experiment
    /// The unchanged solution.
    case reference
  }

  let name: String
  /// The position of its heading in the catalog.
  let position: SourcePosition
  let step: Step
  let kind: Kind
  var patches: [Patch] = []
  /// A folder in `Tests/Mutants` whose files replace the chapter's, for a solution that was
  /// written independently.
  var replacementFolder: String?
  /// How many extra clusters the chapter's cluster step runs.
  var extraRuns = 0
  var experiments: [Experiment] = []

  /// The ID of the rule that it breaks, if it's a bug.
  var brokenRule: String? { if case .mutant(let rule) = kind { rule } else { nil } }
  var isVariant: Bool { kind == .variant }

  static func reference(of chapter: Chapter) -> Mutant {
    Mutant(
      name: "the reference", position: SourcePosition(file: chapter.solutionPath, line: 1),
      step: chapter.steps[0], kind: .reference)
  }

  /// Returns the steps that it's graded on. A bug must pass all steps before its own.
  func steps(of chapter: Chapter) throws(CatalogError) -> [Step] {
    guard let index = chapter.steps.firstIndex(of: step) else {
      throw position.error("step \(step.number) is in another chapter")
    }
    return switch kind {
    case .mutant: Array(chapter.steps[...index])
    case .variant, .reference: chapter.steps
    case .experiment: []
    }
  }

  /// Returns the solution's text with this mutant's patches applied.
  func applied(to solution: SourceFile) throws -> String {
    var source = solution
    for patch in patches { try patch.apply(to: &source) }
    return source.text
  }
}

/// An error in a mutant catalog.
struct CatalogError: Error, Hashable, CustomStringConvertible {
  let position: SourcePosition
  let problem: String

  var description: String { "\(position): \(problem)" }
}

extension SourcePosition {
  func error(_ problem: String) -> CatalogError { CatalogError(position: self, problem: problem) }
}
