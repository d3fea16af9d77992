internal import Curriculum
internal import Feedback
internal import Grading
internal import Platform

extension Subcommand {
  static let carry = Subcommand(
    name: "carry", summary: "Copy your code from earlier chapters into a later chapter.",
    usage: ["<chapter> [--undo]", "10 --adapt <step>"],
    arguments: [
      .init("<chapter>", "The chapter that should use your code instead of the solution's.")
    ],
    options: [
      .init("--undo", "Go back to the solution's functions, keeping your work in the chapter."),
      .init("--adapt <step>", "Copy a function that chapter 10 changes, so you can adapt it."),
      .init("--solution", "Changes nothing. To use the solution's functions, pass --undo."),
    ],
    examples: [
      .init("carry 4", "Use your own election code in chapter 4."),
      .init("carry 10 --adapt 3.5", "Copy your vote counting so that you can adapt it."),
    ],
    exitCodes: .codes(
      success: "Success. The summary lists any functions that weren't carried.",
      failure: "Nothing could be carried, or an error occurred."),
    notes: [
      "The result is compiled and graded first, and a step that would break the later chapter "
        + "isn't carried. "
        + "Your own helpers, properties and types are copied too. You can run this "
        + "again at any time: it regenerates the files, but keeps what you've adapted in "
        + "Changed.swift.",
      "Backups go to .workbook/backups.",
    ]
  ) { arguments, context in
    if arguments.has("--solution") {
      let number: Int = (try? arguments.chapter())?.number ?? 4
      let undo: String = context.console.style.line("carry \(number) --undo")
      throw UsageError(
        "'carry' copies only your own code, so nothing was changed. To go back to the solution's "
          + "functions in chapter \(number), run `\(undo)`.")
    }
    try arguments.reject("--undo", with: "--adapt")
    let chapter = try arguments.chapter()
    guard !chapter.inheritedFiles.isEmpty else {
      let supportedChapters = Curriculum.chapters.filter { $0.predecessor != nil }
      throw UsageError(
        "Chapter \(chapter.number) doesn't build on earlier code. 'carry' works with "
          + "\(supportedChapters.listDescription).")
    }
    let requested = arguments.values["--adapt"]
    let step = requested.flatMap { StepID($0) }
    let adaptable = chapter.inheritedFiles.flatMap(\.origins).filter(\.needsAdapting).map(\.step)
      .unique
    if let requested, !adaptable.contains(where: { $0 == step }) {
      throw UsageError(
        "Chapter \(chapter.number) doesn't change any function from step \(requested)."
          + (adaptable.isEmpty ? "" : " You can adapt \(adaptable.joined(conjunction: "and"))."))
    }
    let verifier = RewriteVerifier(context)
    if !arguments.has("--undo") { try await reportCompileErrors(affecting: chapter, verifier) }
    let carry = try ChapterCarry(into: chapter, adapting: step, verifier: verifier)
    context.console.write(try await arguments.has("--undo") ? carry.undo() : carry.run())
    return 0
  }

  /// Explains why a chapter doesn't compile, and likewise the ones that it inherits from.
  private static func reportCompileErrors(affecting chapter: Chapter, _ verifier: RewriteVerifier)
    async throws
  {
    let context: CommandContext = verifier.context
    let numbers: [Int] = chapter.inheritedFiles.flatMap(\.sourceChapters) + [chapter.number]
    for involved in Curriculum.chapters where numbers.contains(involved.number) {
      let code = Submission(chapter: involved, context: context)
      let starters = Dictionary(uniqueKeysWithValues: try context.starterFiles(of: involved))
      // `carry` has its own remedies for missing and unreadable files.
      guard code != Submission(starters, chapter: involved),
        ChapterProblem.findIncludingUnreadable(in: involved, context: context) == nil,
        let problem = try await CompileDiagnoser(code, verifier: verifier).problem()
      else { continue }
      context.console.write(problem.report(for: involved, style: context.console.style))
    }
  }
}

extension CommandContext {
  func solutionFiles(of chapter: Chapter) throws -> [String: String] {
    let names = ["State.swift"] + chapter.inheritedFiles.map(\.name)
    return Dictionary(uniqueKeysWithValues: zip(names, try chapter.solutionPaths.map(read)))
  }
}
