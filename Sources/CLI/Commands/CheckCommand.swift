internal import Foundation
public import Grading

extension Subcommand {
  static let check = Subcommand(
    name: "check", summary: "Grades one chapter, or one step.",
    usage: ["N", "N.k"].map { "\($0) [--runs R] [--json] [--solution] [--of DIR]" },
    arguments: [.init("N", "a chapter, such as 1"), .init("N.k", "a step, such as 1.3")],
    options: [
      .init("--runs R", "play so many clusters more: for the steps called “The cluster”"),
      .json,
      .init("--solution", "grade the reference instead of your file"), .learnerFolder,
    ],
    examples: [
      .init("check 1", "all of chapter 1"), .init("check 1.3", "one step of it"),
      .init("check 3.8 --runs 1000", "a thousand more clusters, each with its own bad luck"),
    ],
    exitCodes: [
      .init("0", "every step passed"), .init("1", "not yet, or something stood in the way"),
      .usageError, .interrupted,
    ],
    notes: [
      "The first mistake is shown in full, and each of the others in one line. `check N.k` shows "
        + "that step in full.",
      "A chapter that does not compile stops no other: if need be, this one is built alone.",
    ]
  ) { arguments, surroundings in
    let target = try arguments.selection(among: surroundings.chapters)
    let runs = try extraRuns(in: arguments, for: target)
    let result = try await Grader(surroundings).grade(
      target.chapter, step: target.step, target: arguments.gradingTarget, extraRuns: runs)
    let screen = surroundings.console
    let board = ChapterBoard(
      chapter: target.chapter, result: result, style: screen.style, isSingleStep: target.step != nil
    )
    if arguments.has("--json") {
      screen.write(try GradeReport(chapter: target.chapter, result: result).json)
    } else {
      screen.write(board.lines + [""] + board.nextSteps)
    }
    return board.isDone ? 0 : 1
  }

  private static func extraRuns(in arguments: Arguments, for target: ChapterSelection) throws -> Int
  {
    guard let runs = try arguments.integer("--runs", in: 1...10_000) else { return 0 }
    let steps = target.step.map { [$0] } ?? target.chapter.steps
    // Such a step is made of the earlier ones: it has nothing to write.
    guard steps.contains(where: \.functions.isEmpty) else {
      throw UsageError("--runs is for the steps called “The cluster”, such as 3.8.")
    }
    return runs
  }
}

/// What `check --json` writes.
struct GradeReport: Encodable {
  private let chapter: Int
  private let steps: [StepResult]
  private let problem: String?

  init(chapter: Chapter, result: ChapterResult) {
    self.chapter = chapter.number
    steps = result.stepResults
    problem = if case .problem(let problem) = result { problem.message(for: chapter) } else { nil }
  }
}

extension StepResult: Encodable {
  private enum Key: CodingKey {
    case step, title, extra, status, rule, section, message, file, line, picture
  }

  /// Every key is there in every entry, so that a program that reads it need not test for keys.
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: Key.self)
    try container.encode(step.number, forKey: .step)
    try container.encode(step.title, forKey: .title)
    try container.encode(step.isOptional, forKey: .extra)
    try container.encode(status, forKey: .status)
    try container.encode(violation?.rule.id, forKey: .rule)
    try container.encode(violation?.rule.section, forKey: .section)
    try container.encode(message, forKey: .message)
    try container.encode(position?.file, forKey: .file)
    try container.encode(position?.line, forKey: .line)
    try container.encode(violation?.pagePath, forKey: .picture)
  }

  private var message: String? {
    if let violation { return violation.summary }
    guard status == .todo else { return nil }
    return isBlockedByAnotherStep
      ? "waits: \(unimplementedStep ?? "") is not written yet" : "not written yet"
  }
}

extension Encodable {
  /// JSON on one line, the same every time.
  package var json: String {
    get throws {
      let encoder = JSONEncoder()
      encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
      return String(decoding: try encoder.encode(self), as: UTF8.self)
    }
  }
}
