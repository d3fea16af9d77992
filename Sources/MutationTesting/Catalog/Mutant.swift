internal import Grading
internal import SwiftSource

/// An entry of the catalog: a change to the solution, and what the graders must make of it.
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
  /// Its heading in the catalog.
  let position: SourcePosition
  let step: Step
  let kind: Kind
  var patches: [Patch] = []
  /// A folder below `Tests/Mutants` whose files replace the chapter's, for a solution that was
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
      throw CatalogError(position: position, problem: "step \(step.number) is of another chapter")
    }
    return switch kind {
    case .mutant: Array(chapter.steps[...index])
    case .variant, .reference: chapter.steps
    case .experiment: []
    }
  }

  /// The solution with this mutant's changes, as it is put in the learner's place.
  func applied(to solution: SourceFile) throws -> String {
    var source = solution
    for edit in patches { try edit.apply(to: &source) }
    return source.text
  }
}

/// A mistake in a catalogue of mutants.
struct CatalogError: Error, Hashable, CustomStringConvertible {
  let position: SourcePosition
  let problem: String

  var description: String { "\(position): \(problem)" }
}
