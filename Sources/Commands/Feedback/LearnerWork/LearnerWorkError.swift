internal import Platform

/// A reason why a path has no single answer, which may change as a learner sends more.
package enum LearnerWorkError: Error, Hashable, CustomStringConvertible {
  case nothingFound(path: String)
  /// The paths of several answers that have an equal claim.
  case ambiguous(path: String, answers: [String])

  package var description: String {
    switch self {
    case .nothingFound(let path):
      return "\(path) has no Chapters folder, chapter's folder or State.swift."
        .escapingControlCharacters
    case .ambiguous(let path, let answers):
      let lines: [String] =
        ["\(path) has more than one answer. Choose one of these:"]
        + answers.map { "  " + $0.shellQuoted }
      return lines.map(\.escapingControlCharacters).joined(separator: "\n")
    }
  }
}
