internal import Grading
internal import SwiftSource

extension Submission {
  /// Why code that's too old can't be used, and what to do about it. It follows "because".
  package static let tooOldReason: String =
    "the code is written for release 0.3 or earlier. First update it with release 1.2.1, as "
    + ".github/Releases.md explains."

  /// Whether `State.swift` uses the name that its contract had up to release 0.3.
  package var isTooOld: Bool {
    let name: String = chapter.contractName.replacing("Contract", with: "Chapter")
    guard let text = text(at: chapter.statePath), text.contains(name) else { return false }
    // A comment doesn't count.
    return SourceFile(text).code.contains(name)
  }
}
