internal import Foundation
public import Lab

extension Subcommand {
  static let check = Subcommand(
    name: "check", summary: "Grades one chapter, or one step.",
    usage: ["N", "N.k"].map { "\($0) [--runs R] [--json] [--solution] [--of DIR]" },
    arguments: [.init("N", "a chapter, such as 1"), .init("N.k", "a step, such as 1.3")],
    options: [
      .init("--runs R", "play so many clusters more: for the steps called “The cluster”"),
      .json,
      .init("--solution", "grade the reference instead of your file"), .learner,
    ],
    examples: [
      .init("check 1", "all of chapter 1"), .init("check 1.3", "one step of it"),
      .init("check 3.8 --runs 1000", "a thousand more clusters, each with its own bad luck"),
    ],
    exits: [
      .init("0", "every step passed"), .init("1", "not yet, or something stood in the way"),
      .notUnderstood, .stopped,
    ],
    notes: [
      "The first mistake is shown in full, and each of the others in one line. `check N.k` shows "
        + "that step in full.",
      "A chapter that does not compile stops no other: if need be, this one is built alone.",
    ]
  ) { arguments, surroundings in
    let target = try arguments.target(among: surroundings.chapters)
    let runs = try runs(in: arguments, of: target)
    let result = try await Grader(surroundings).grade(
      target.chapter, step: target.step, subject: arguments.subject, runs: runs)
    let screen = surroundings.screen
    let board = ChapterBoard(
      chapter: target.chapter, result: result, style: screen.style, isPart: target.step != nil)
    if arguments.has("--json") {
      screen.say(try GradeReport(chapter: target.chapter, result: result).json)
    } else {
      screen.say(board.lines + [""] + board.next)
    }
    return board.isDone ? 0 : 1
  }

  private static func runs(in arguments: Arguments, of target: Target) throws -> Int {
    guard let runs = try arguments.number("--runs", in: 1...10_000) else { return 0 }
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
  private let steps: [Verdict]
  private let problem: String?

  init(chapter: Chapter, result: ChapterResult) {
    self.chapter = chapter.number
    steps = result.verdicts
    problem = if case .problem(let problem) = result { problem.sentence(for: chapter) } else { nil }
  }
}

extension Verdict: Encodable {
  private enum Key: CodingKey {
    case step, title, extra, status, rule, section, message, file, line, picture
  }

  /// Every key is there in every entry, so that a program that reads it need not test for keys.
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: Key.self)
    try container.encode(step.number, forKey: .step)
    try container.encode(step.title, forKey: .title)
    try container.encode(step.isExtra, forKey: .extra)
    try container.encode(status, forKey: .status)
    try container.encode(finding?.rule.id, forKey: .rule)
    try container.encode(finding?.rule.section, forKey: .section)
    try container.encode(message, forKey: .message)
    try container.encode(place?.file, forKey: .file)
    try container.encode(place?.line, forKey: .line)
    try container.encode(finding?.picture, forKey: .picture)
  }

  private var message: String? {
    if let finding { return finding.happened }
    guard status == .todo else { return nil }
    return waitsForAnother
      ? "waits: \(unwritten ?? "") is not written yet" : "not written yet"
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
