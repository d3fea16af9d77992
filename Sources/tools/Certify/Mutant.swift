internal import Lab

/// A wrong implementation that must be refused, or a right one that must be accepted.
struct Mutant: Hashable, Sendable {
  let name: String
  /// Where it stands in the Markdown.
  let place: Place
  let step: Step
  /// The id of the rule that it breaks; nil for a variant, which breaks none.
  let breaks: String?
  var edits: [Edit] = []
  /// The folder, from `Tests/Mutants` on, of whole files that take the place of the chapter's: for
  /// what was written apart from the solution.
  var whole: String?
  /// How many more clusters its last step plays than it always does.
  var runs = 0

  var isVariant: Bool { breaks == nil }

  /// The solution with this mutant's changes, as it is put in the learner's place.
  func applied(to solution: SourceFile) throws -> String {
    var source = solution
    for edit in edits { try edit.apply(to: &source) }
    return source.text
  }
}

/// A mistake in a catalogue of mutants.
struct CatalogueError: Error, Hashable, CustomStringConvertible {
  let place: Place
  let problem: String

  var description: String { "\(place): \(problem)" }
}
