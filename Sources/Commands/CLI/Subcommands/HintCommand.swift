internal import Feedback
internal import Grading
internal import Platform

extension Subcommand {
  static let hint = Subcommand(
    name: "hint", summary: "Show the next of three hints for a step.",
    usage: ["<step> [--level <level>]", "[<chapter>] [--level <level>]"],
    arguments: [.stepArgument, .currentChapterArgument],
    options: [.init("--level <level>", "Show a specific hint: 1, 2, or 3.")],
    examples: [
      .init("hint", "Show the next hint for the step that you're on."),
      .init("hint 1.3", "Show the next hint for step 1.3."),
      .init("hint 1.3 --level 1", "Show the first hint again."),
    ],
    exitCodes: .standardExitCodes,
    notes: [
      "The first hint tells you where to look, the second explains the idea, and the third gives "
        + "you most of the code. After that, all three are shown together.",
      "Without a step, it takes the one that's failing, or else the next one to write. To find "
        + "out, it grades the chapter if your code has changed.",
    ]
  ) { arguments, context in
    let level = try arguments.integer("--level", in: 1...3)
    let (selection, work) = try await arguments.selectionOrCurrent(in: context)
    let page = HintPage(chapter: selection.chapter, context: context)
    var step: StepID? = selection.step?.id
    if step == nil { step = try await page.stepNeedingHint(in: work) }
    context.console.write(try page.lines(for: step, level: level))
    return 0
  }
}

/// The output of `hint`.
private struct HintPage {
  let chapter: Chapter
  let context: CommandContext

  private var style: TextStyle { context.console.style }

  func stepNeedingHint(in known: ChapterWork?) async throws -> StepID? {
    do {
      _ = try context.read(chapter.statePath)
    } catch {
      let problem = try ChapterProblem.find(in: chapter, context: context)
      throw problem.map { WorkbookError($0.message(for: chapter)) } ?? error
    }
    var work: ChapterWork = try known ?? ChapterWork(chapter, context: context)
    return await work.stepNeedingHint()
  }

  func lines(for step: StepID?, level: Int?) throws -> [String] {
    guard let step else {
      return style.advice(
        "You've started every step of chapter \(chapter.number), so name the step that you need a "
          + "hint for.",
        commands: [Suggestion("check \(chapter.number)", "see where the chapter stands")])
    }
    let provider = try HintProvider(step, context: context)
    let seenCount: Int = provider.seenCount
    let levels: [Int] = level.map { [$0] } ?? (seenCount >= 3 ? [1, 2, 3] : [seenCount + 1])
    let hints: [Hint] = levels.map(provider.reveal)
    let last: Int = levels.last ?? 3
    return hints.flatMap { $0.lines(style: style) + [""] } + provider.legacyNames(usedIn: hints)
      + footer(
        last, step: provider.step, isSaved: provider.seenCount >= last,
        isLevelExplicit: level != nil)
  }

  private func footer(_ level: Int, step: Step, isSaved: Bool, isLevelExplicit: Bool) -> [String] {
    let warning =
      "Can't write \(HintProvider.progressPath), so the workbook won't remember which hints "
      + "you've seen."
    if level < 3 {
      let option = isLevelExplicit || !isSaved ? " --level \(level + 1)" : ""
      let command = Suggestion("hint \(step.number)\(option)", "show the next hint")
      return style.advice(isSaved ? "Still stuck?" : warning, commands: [command])
    }
    guard isSaved else { return style.wrapped(warning, indent: 0) }
    let commands = [
      Suggestion("hint \(step.number)", "show all three again"),
      Suggestion("diff \(step.number)", "see all the code for this step"),
    ]
    return style.advice("That was the last hint.", commands: commands)
  }
}
