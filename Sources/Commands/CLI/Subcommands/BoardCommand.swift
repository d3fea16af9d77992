internal import Feedback
internal import Foundation
internal import Grading

extension Subcommand {
  static let board = Subcommand(
    name: "board", summary: "Show the progress of several learners at once.",
    usage: [
      "[<folder> ...] [--chapters <range>] [--json]", "--watch <folder> ... [--chapters <range>]",
    ],
    arguments: [
      .init("<folder>", "A learner's work, in any form that --of takes. (default: this copy)")
    ],
    options: [
      .init("--chapters <range>", "Show only these chapters, such as 2 or 5-8."),
      .init("--watch", "Show a live view for a projector, with one mark per step."),
      .json,
    ],
    examples: [
      .init("board ../ada ../ben", "Compare two learners."),
      .init("board --watch ../room/*", "Project the whole workshop until you press Ctrl-C."),
      .init("board ../*/raft-workbook --json", "Report everyone's results to a script."),
    ],
    exitCodes: .codes(
      success: "Every learner was graded, whatever the results.",
      failure: "A folder has no learner's work, or an error occurred.") + [.interrupted],
    notes: [
      "The learners' folders are never changed. Their code is graded by this workbook's graders, "
        + "not by the graders in their own copies.",
      "The live view shows chapters 1 to \(Chapter.defaultNumber) by default, and works best in a "
        + "large font. A step that isn't finished is drawn as ○, or as – if it's optional. To see "
        + "the details of a failure, use `check --of <folder>`.",
    ],
    maxPositionals: .max
  ) { arguments, context in
    let selectedChapters = try arguments.value("--chapters", "a chapter or a range, such as 1-4") {
      parseChapters($0, among: context.chapters)
    }
    try arguments.reject("--watch", with: "--json")
    let isWatching = arguments.has("--watch")
    let wantsJSON = arguments.has("--json")
    if arguments.positionals.isEmpty, !isWatching, !wantsJSON, selectedChapters == nil {
      return try await status.run(arguments, context)
    }
    let console = context.console
    let paths: [String] =
      arguments.positionals.isEmpty ? [context.root.path] : arguments.positionals
    let entries: [String] = paths.filter {
      !SentFiles.clutter.contains(URL(fileURLWithPath: $0).lastPathComponent)
    }
    let requested: [String] = entries.isEmpty ? paths : entries
    // A folder that's empty now may get its work later, but a path that's missing is a mistake.
    if isWatching, requested.contains(where: FileManager.default.fileExists) {
      let chapters =
        selectedChapters ?? context.chapters.filter { $0.number <= Chapter.defaultNumber }
      try await Workshop(
        folders: requested, chapters: chapters, context: context, presentation: .projector
      )
      .watch(restarter: Restarter(arguments.words, context: context))
    }
    // Report invalid folders first, because grading the others can take a while.
    let chapters: [Chapter] = selectedChapters ?? context.chapters
    var folders: [String] = []
    var hasErrors: Bool = false
    for folder in requested {
      do {
        let learner: CommandContext = try context.forBoardEntry(in: SentFiles(at: folder))
        learner.warnAboutSentWork(for: chapters)
        if learner.learnerWork?.hasUsableChapter == false { hasErrors = true }
        folders.append(folder)
      } catch {
        console.writeError("\(error)")
        hasErrors = true
      }
    }
    if isWatching { console.writeError("Create a folder for each learner, then try again.") }
    guard !folders.isEmpty else { return 1 }
    let workshop = Workshop(
      folders: folders, chapters: chapters, context: context,
      presentation: wantsJSON ? .json : .table)
    try await workshop.refresh()
    if wantsJSON {
      console.write(try ["learners": workshop.learners.map(LearnerReport.init)].json)
    } else {
      console.write(workshop.scoreboard.table)
    }
    return hasErrors ? 1 : 0
  }

  /// Parses the value of `--chapters`, such as "2" or "1-4".
  private static func parseChapters(_ text: String, among choices: [Chapter]) -> [Chapter]? {
    let bounds = text.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
    guard bounds.count <= 2, let first = bounds[0], let last = bounds[bounds.count - 1]
    else { return nil }
    let chapters = choices.filter { first <= $0.number && $0.number <= last }
    return chapters.isEmpty ? nil : chapters
  }
}
