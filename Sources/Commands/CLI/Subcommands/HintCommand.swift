internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

extension Subcommand {
  static let hint = Subcommand(
    name: "hint", summary: "Show the next of three hints for a step.",
    usage: ["<step> [--level <level>]", "<chapter> [--level <level>]"],
    arguments: [
      .stepArgument, .init("<chapter>", "A chapter number. Selects its first unimplemented step."),
    ],
    options: [.init("--level <level>", "Show a specific hint: 1, 2, or 3.")],
    examples: [
      .init("hint 1.3", "Show the next hint for step 1.3."),
      .init("hint 1.3 --level 1", "Show the first hint again."),
    ],
    exitCodes: .standardExitCodes,
    notes: [
      "The first hint tells you where to look, the second explains the idea, and the third gives "
        + "you most of the code. After that, all three are shown together."
    ]
  ) { arguments, context in
    let selection = try arguments.selection(among: context.chapters)
    let level = try arguments.integer("--level", in: 1...3)
    let hints = HintProvider(chapter: selection.chapter, context: context)
    context.console.write(try hints.nextHint(for: selection.step, level: level))
    return 0
  }
}

/// Reveals a step's hints one at a time, and remembers how many the learner has seen.
struct HintProvider {
  static let progressPath = ".workbook/hints.json"
  private static let titles = ["where to look", "the idea", "almost the code"]

  let chapter: Chapter
  let context: CommandContext

  private var style: TextStyle { context.console.style }

  /// Returns the next hint for `step`, or for the first unimplemented step if `step` is nil.
  func nextHint(for step: Step?, level: Int?) throws -> [String] {
    guard let step = try step ?? firstUnimplementedStep() else {
      return style.advice(
        "You've started every step of chapter \(chapter.number), so name the step that you need a "
          + "hint for.",
        commands: [Suggestion("check \(chapter.number)", "find out which step is failing")])
    }
    let hints = Array(StepSections(try context.read(chapter.hintsPath))[step].dropFirst())
    guard hints.count == Self.titles.count else {
      throw WorkbookError("\(chapter.hintsPath) needs three hints for \(step.heading).")
    }
    var seenCounts = savedProgress
    let seenCount = seenCounts[step.number, default: 0]
    let levels = level.map { [$0] } ?? (seenCount >= 3 ? [1, 2, 3] : [seenCount + 1])
    let lines = levels.flatMap { level in
      [style.bold("\(step.heading): hint \(level) of 3, \(Self.titles[level - 1])")]
        + style.markdown(hints[level - 1], indent: 2) + [""]
    }
    seenCounts[step.number] = max(seenCount, levels.last ?? 0)
    let isSaved =
      seenCounts == savedProgress
      || (try? context.write(seenCounts.json + "\n", to: Self.progressPath)) != nil
    return lines + legacyNames(for: step, usedIn: levels.flatMap { hints[$0 - 1] })
      + footer(levels.last ?? 3, step: step, isSaved: isSaved, isLevelExplicit: level != nil)
  }

  /// Returns what a legacy answer calls the step's functions, and the members in its hints.
  private func legacyNames(for step: Step, usedIn markdown: [String]) -> [String] {
    // Both inline code and fences have an odd number of backticks on each side.
    let parts = markdown.joined(separator: " ").components(separatedBy: "`")
    let code = stride(from: 1, to: parts.count, by: 2).map { parts[$0] } + step.functions
    return LegacyNames(chapter, context: context)?
      .lines(code: code.joined(separator: " "), style: style) ?? []
  }

  private func footer(_ level: Int, step: Step, isSaved: Bool, isLevelExplicit: Bool) -> [String] {
    let warning =
      "Can't write \(Self.progressPath), so the workbook won't remember which hints you've seen."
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

  /// Returns the first step that still has a `todo` or a placeholder, required steps first.
  private func firstUnimplementedStep() throws -> Step? {
    do {
      _ = try context.read(chapter.statePath)
    } catch {
      let problem = try ChapterProblem.find(in: chapter, context: context)
      throw problem.map { WorkbookError($0.message(for: chapter)) } ?? error
    }
    let solution = try context.solution(of: chapter)
    let files = Submission(chapter: chapter, context: context).renamed.sourceFiles
    return (chapter.requiredSteps + chapter.steps).first { step in
      guard let state = solution.state(ofStep: step.number, in: files) else { return false }
      return state != .written
    }
  }

  private var savedProgress: [String: Int] {
    guard let data = try? Data(contentsOf: context.url(Self.progressPath)) else { return [:] }
    return (try? JSONDecoder().decode([String: Int].self, from: data)) ?? [:]
  }
}
