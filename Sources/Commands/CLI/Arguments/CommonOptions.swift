internal import Curriculum
package import Grading

// Options and exit codes shared by several subcommands.

extension Subcommand.HelpEntry {
  static let solution = Self("--solution", "Use the reference solution instead of your code.")
  static let json = Self("--json", "Print the results as a single JSON object.")
  /// The option that lets a mentor run a subcommand on a learner's code.
  static let learnerFolder = Self(
    "--of <folder>",
    "Use someone else's code, without changing it: a clone, a Chapters folder, an unzipped "
      + "archive, or a lone State.swift.")

  static let learnerFolders = Self(
    "--of <folder> ...",
    learnerFolder.description + " Repeat the option to deal several answers out to the servers. "
      + "With --solution too, the solution runs on the servers that are left.")

  static let chapterArgument = Self("<chapter>", "A chapter number, such as 1.")
  static let stepArgument = Self("<step>", "A step number, such as 1.3.")

  static func chapter(among chapters: [Chapter], note: String = "") -> Self {
    let choices = "The chapter to run: \(chapters.choiceDescription).\(note)"
    return Self("--chapter <n>", "\(choices) (default: \(Chapter.defaultNumber))")
  }

  static let usageError = Self("2", "The command line is invalid.")
  static let interrupted = Self("130", "Interrupted with Ctrl-C.")
}

extension [Subcommand.HelpEntry] {
  /// The options that `cluster`, `finale`, and `soak` use to record a run.
  static let traceOptions: Self = [
    .init("--trace <file>", "When the run ends, write every event as JSON Lines."),
    .init("--html <file>", "When the run ends, draw its last 50,000 events as a web page."),
  ]

  static let standardExitCodes = codes(success: "Success.", failure: "An error occurred.")

  /// Returns exit codes 0 and 1 with the given meanings, followed by the code for a usage error.
  static func codes(success: String, failure: String) -> Self {
    [.init("0", success), .init("1", failure), .usageError]
  }
}

extension Chapter {
  /// The chapter to run when `--chapter` is omitted.
  package static let defaultNumber = 4
}
