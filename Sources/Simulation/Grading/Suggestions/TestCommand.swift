/// The form of `swift test` that a learner typed. Switching forms would compile the tests again.
package enum TestCommand: Hashable, Sendable {
  case plain
  /// `CHAPTER=3 swift test`
  case withChapter

  /// Returns the command that grades a chapter or a step, or nil for anything else.
  func line(grading selection: String) -> String? {
    if let chapter = Int(selection) {
      return self == .plain
        ? "swift test --filter Chapter\(chapter)" : "CHAPTER=\(chapter) swift test"
    }
    guard let step = StepID(selection) else { return nil }
    let line: String = "swift test --filter \(step)"
    return self == .plain ? line : "CHAPTER=\(step.chapter) \(line)"
  }
}
