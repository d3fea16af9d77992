internal import Feedback
internal import Grading

extension Subcommand.HelpEntry {
  static let currentChapterArgument = Self(
    "<chapter>", "A chapter number. The default is the chapter that you're working on.")
}

extension Arguments {
  /// Returns the chapter or step that was given. Otherwise, chooses a chapter and says which.
  func selectionOrCurrent(in context: CommandContext) async throws
    -> (selection: ChapterSelection, chosen: ChapterWork?)
  {
    guard positionals.isEmpty else { return (try selection(among: context.chapters), nil) }
    let work: ChapterWork = try await .current(in: context)
    // The JSON names its chapter.
    if !has("--json") { context.console.write(work.announcement) }
    return (try ChapterSelection("\(work.chapter.number)", chapters: context.chapters), work)
  }
}
