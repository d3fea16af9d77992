package import Feedback
internal import Grading

extension Subcommand {
  static let skeletons = Subcommand(
    name: "skeletons", summary: "Regenerate the skeletons after a change to the solutions.",
    usage: ["[<chapter>]"],
    arguments: [
      .init("<chapter>", "Regenerate only this chapter's inherited files, in Solutions.")
    ],
    examples: [
      .init("skeletons", "Regenerate every copy of the solutions' code, and reset the chapters."),
      .init("skeletons 10", "Copy the earlier solutions into chapter 10's."),
    ],
    exitCodes: .standardExitCodes,
    notes: [
      "Without a chapter, this replaces any answers in Chapters with the skeletons. Backups go to "
        + ".workbook/backups.",
      "If a solution has changed since the last commit, the bug catalogs are repaired too.",
    ]
  ) { arguments, context in try await skeletons(arguments, context, repairingCatalogs: nil) }

  /// Runs `skeletons` and returns its exit code.
  ///
  /// - Parameter repair: Updates the catalogs after a change to the solutions. Only `tools` can.
  package static func skeletons(
    _ arguments: Arguments, _ context: CommandContext,
    repairingCatalogs repair: ((CommandContext) async throws -> Void)?
  ) async throws -> Int32 {
    let chapter: Chapter? = arguments.positionals.isEmpty ? nil : try arguments.chapter()
    if let chapter, chapter.inheritedFiles.isEmpty {
      throw UsageError("Chapter \(chapter.number) has no inherited files.")
    }
    try await SolutionCopies(context: context).regenerate(chapter, then: repair)
    return 0
  }
}
