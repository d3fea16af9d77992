internal import Foundation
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
  func applied(to solution: EditableSource) throws -> String {
    var source = solution
    for edit in edits { try edit.apply(to: &source) }
    return source.text
  }
}

/// The solved files of a chapter, by path, read as one text: a diff finds its function in any of
/// them.
struct SolvedFiles {
  private static let seam = "\n// The next file\n"
  private let paths: [String]
  private let source: EditableSource

  init(_ files: [String: String]) {
    paths = files.keys.sorted()
    source = EditableSource(paths.compactMap { files[$0] }.joined(separator: Self.seam))
  }

  /// The files with the changes of `mutant`.
  func changed(by mutant: Mutant) throws -> [String: String] {
    let texts = try mutant.applied(to: source).components(separatedBy: Self.seam)
    return Dictionary(uniqueKeysWithValues: zip(paths, texts))
  }
}

/// A mistake in a catalogue of mutants.
struct CatalogueError: Error, Hashable, CustomStringConvertible {
  let place: Place
  let problem: String

  var description: String { "\(place): \(problem)" }
}
