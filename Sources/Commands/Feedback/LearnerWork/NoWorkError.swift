internal import Platform

/// A path has no learner's work, which may change when they send some.
package struct NoWorkError: Error, CustomStringConvertible {
  let path: String

  package var description: String {
    "\(path) has no Chapters folder, chapter's folder or State.swift.".escapingControlCharacters
  }
}
