internal import Curriculum
package import Grading

// Options and exit codes that several commands have.

extension Subcommand.HelpEntry {
  static let solution = Self("--solution", "the reference instead of your file")
  static let json = Self("--json", "write one JSON object, for a program, and nothing else")
  /// For commands that can show a learner's code to a mentor.
  static let learnerFolder = Self(
    "--of DIR", "the code in a learner's copy of the workbook, which is only read")

  /// - Parameter chapters: those whose servers the command can run.
  static func chapter(of chapters: [Chapter], _ more: String = "") -> Self {
    Self(
      "--chapter N",
      "\(chapters.choiceDescription), and \(Chapter.defaultNumber) if you do not say" + more)
  }

  static let usageError = Self("2", "the command line could not be understood")
  static let interrupted = Self("130", "stopped with Ctrl-C")
}

extension [Subcommand.HelpEntry] {
  /// Where `cluster`, `finale` and `soak` write what happened.
  static let traceOptions: Self = [
    .init("--trace FILE", "write every event as a line of JSON, when it is over"),
    .init("--html FILE", "draw the last 50,000 events on a page for a browser, likewise"),
  ]

  static let standardExitCodes: Self = [
    .init("0", "done"), .init("1", "something stood in the way"), .usageError,
  ]
}

extension Chapter {
  /// The number of the chapter that is meant where none is named: the first weekend ends with it.
  package static let defaultNumber = 4
}
