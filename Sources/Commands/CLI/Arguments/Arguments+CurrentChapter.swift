internal import Feedback
internal import Grading

extension Subcommand.HelpEntry {
  static let currentChapterArgument = Self(
    "<chapter>", "A chapter number. The default is the chapter that you saved last.")
}

extension Chapter {
  /// The first line of a command that has chosen this chapter by itself.
  var announcement: String { "You're on chapter \(number), \(title)." }
}
