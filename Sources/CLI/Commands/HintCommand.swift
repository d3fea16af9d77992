internal import Foundation
internal import Grading
internal import Platform

extension Subcommand {
  static let hint = Subcommand(
    name: "hint", summary: "Shows the next of three hints for a step.",
    usage: ["N.k [--level L]", "N [--level L]"],
    arguments: [
      .init("N.k", "a step, such as 1.3"),
      .init("N", "a chapter: the first step of it that is not written yet"),
    ],
    options: [.init("--level L", "this one of the three: 1, 2 or 3")],
    examples: [
      .init("hint 1.3", "the next hint for step 1.3"), .init("hint 1.3 --level 1", "the first"),
    ],
    exitCodes: .standardExitCodes,
    notes: [
      "The first says where to look, the second gives the idea, the third nearly the code. After "
        + "the third, all are shown again."
    ]
  ) { arguments, surroundings in
    let target = try arguments.selection(among: surroundings.chapters)
    let level = try arguments.integer("--level", in: 1...3)
    let hints = HintProvider(chapter: target.chapter, context: surroundings)
    surroundings.console.write(try hints.next(for: target.step, level: level))
    return 0
  }
}

/// Shows hints one at a time, and remembers how many were shown.
struct HintProvider {
  static let progressPath = ".workbook/hints.json"
  private static let titles = ["where to look", "the idea", "nearly the code"]

  let chapter: Chapter
  let context: CommandContext

  private var style: TextStyle { context.console.style }

  /// The next hint for `step`, or for the first step that is not written yet.
  func next(for step: Step?, level: Int?) throws -> [String] {
    guard let step = try step ?? firstUnimplementedStep() else {
      return style.advice(
        "Every step of chapter \(chapter.number) has something written in it. Which one needs a "
          + "hint?",
        then: [("check \(chapter.number)", "shows it, and names the hint to ask for")])
    }
    let hints = try hints(for: step)
    guard hints.count == Self.titles.count else {
      throw WorkbookError("\(chapter.hintsPath) needs three hints for \(step.heading).")
    }
    var shown = savedProgress
    let before = shown[step.number, default: 0]
    let levels = level.map { [$0] } ?? (before >= 3 ? [1, 2, 3] : [before + 1])
    var lines = levels.flatMap { level in
      [style.bold("\(step.heading): hint \(level) of 3, \(Self.titles[level - 1])")]
        + style.markdown(hints[level - 1], indent: 2) + [""]
    }
    shown[step.number] = max(before, levels.last ?? 0)
    let isRemembered = shown == savedProgress || saveProgress(shown)
    lines += footer(
      levels.last ?? 3, of: step, isSaved: isRemembered, isLevelExplicit: level != nil)
    return lines
  }

  /// The texts below the headings that a step has in the chapter's Hints.md.
  private func hints(for step: Step) throws -> [[String]] {
    var hints: [[String]] = []
    var isInStep = false
    var isInFence = false
    for line in try context.read(chapter.hintsPath).components(separatedBy: "\n") {
      if line.hasPrefix("```") { isInFence.toggle() }
      if !isInFence, line.hasPrefix("### ") {
        if isInStep { hints.append([]) }
      } else if !isInFence, line.hasPrefix("## ") {
        isInStep = line.dropFirst(3).prefix { $0 != " " } == step.number
      } else if isInStep, !hints.isEmpty {
        hints[hints.count - 1].append(line)
      }
    }
    return hints
  }

  private func footer(_ level: Int, of step: Step, isSaved: Bool, isLevelExplicit: Bool) -> [String]
  {
    let next = "hint \(step.number)" + (isLevelExplicit || !isSaved ? " --level \(level + 1)" : "")
    guard isSaved else {
      let text =
        "The workbook cannot remember which hints you have seen: \(Self.progressPath) cannot be written."
      guard level < 3 else { return style.wrapped(text, indent: 0) }
      return style.advice(text, then: [(next, "the next hint")])
    }
    let commands =
      level < 3
      ? [(next, "the next hint")]
      : [("hint \(step.number)", "all three again"), ("diff \(step.number)", "the reference")]
    return style.advice(
      level < 3 ? "If that is not enough:" : "That was the last hint.", then: commands)
  }

  /// The first step with a `todo` in the learner's file; an extra one where there is no other.
  private func firstUnimplementedStep() throws -> Step? {
    let text: String
    do {
      text = try context.read(chapter.statePath)
    } catch {
      let problem = try ChapterProblem.find(in: chapter, of: context)
      throw problem.map { WorkbookError($0.message(for: chapter)) } ?? error
    }
    return (chapter.requiredSteps + chapter.steps).first { text.contains("todo(\"\($0.number) ") }
  }

  private var savedProgress: [String: Int] {
    guard let data = try? Data(contentsOf: context.url(Self.progressPath)) else { return [:] }
    return (try? JSONDecoder().decode([String: Int].self, from: data)) ?? [:]
  }

  private func saveProgress(_ shown: [String: Int]) -> Bool {
    (try? context.write(try shown.json + "\n", to: Self.progressPath)) != nil
  }
}
