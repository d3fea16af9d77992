internal import Curriculum
package import Lab

// Options that several commands have.

extension Subcommand.Option {
  static let solution = Subcommand.Option(
    "--solution", nil, "the reference instead of your file")
  static let json = Subcommand.Option(
    "--json", nil, "write one JSON object, for a program, and nothing else")
  /// For commands that can show a learner's code to a mentor.
  static let learner = Subcommand.Option(
    "--of", "DIR", "the code in a learner's copy of the workbook, which is only read")

  /// - Parameter chapters: those whose servers the command can run.
  static func chapter(of chapters: [Chapter], _ more: String = "") -> Subcommand.Option {
    .init(
      "--chapter", "N",
      "\(chapters.numbers), and \(Chapter.usual) if you do not say" + more)
  }
}

extension Chapter {
  /// The number of the chapter that is meant where none is named: the first weekend ends with it.
  package static let usual = 4
}

extension Arguments {
  /// The chapter whose servers are meant, one of these.
  package func chapter(among chapters: [Chapter], for command: String) throws -> Chapter {
    let word = values["--chapter"] ?? "\(Chapter.usual)"
    if let chapter = chapters.first(where: { "\($0.number)" == word }) { return chapter }
    throw UsageError("--chapter takes \(chapters.numbers), and not '\(word)'.", command: command)
  }
}

extension [Subcommand.Option] {
  /// Where `cluster`, `finale` and `soak` write what happened.
  static let records: [Subcommand.Option] = [
    .init("--trace", "FILE", "write every event as a line of JSON, when it is over"),
    .init("--html", "FILE", "draw the last 50,000 events on a page for a browser, likewise"),
  ]
}
