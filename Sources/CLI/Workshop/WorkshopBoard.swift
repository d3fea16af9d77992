internal import Foundation
internal import Grading
internal import Platform

/// One learner's folder, and what came of grading it.
struct LearnerProgress: Sendable {
  /// The folder, as the mentor typed it.
  let name: String
  let results: [(chapter: Chapter, result: ChapterResult)]
}

/// Where the learners of a room are: in a table for the mentor, or on a wall for all.
struct WorkshopBoard {
  let learners: [LearnerProgress]
  let style: TextStyle

  private static let columnWidth = 13

  /// Learners and chapters, and for each learner the first thing to look at.
  var table: [String] {
    let width = min(learners.map(\.name.count).max() ?? 0, style.width / 2)
    return [style.dim(row("", learners.first?.results.map(\.chapter.title) ?? [], width))]
      + learners.flatMap { learner -> [String] in
        // Paths of learners' folders differ at their ends, so the end is shown.
        let name = learner.name.count > width ? "…" + learner.name.suffix(width - 1) : learner.name
        let counts = learner.results.map { progress($0.result) }
        return [style.bold(row(name, counts, width))] + firstProblem(of: learner) + [""]
      }
  }

  private func row(_ name: String, _ cells: [String], _ width: Int) -> String {
    let columns = cells.dropLast().map { $0.padded(to: Self.columnWidth) } + cells.suffix(1)
    return name.padded(to: width + 2) + columns.joined()
  }

  private func progress(_ result: ChapterResult) -> String {
    guard case .graded(let verdicts) = result else { return "no build" }
    let required = verdicts.filter { !$0.step.isOptional }
    let passed = required.count { $0.status == .passed }
    let isUntouched = verdicts.allSatisfy { $0.status == .todo }
    return isUntouched ? "–" : "\(passed) of \(required.count)"
  }

  /// What a mentor looks at first, and what they type to see it.
  private func firstProblem(of learner: LearnerProgress) -> [String] {
    for (chapter, result) in learner.results {
      switch result {
      case .problem(let problem):
        return problemLines(problem.message(for: chapter), "diff \(chapter.number)", learner)
      case .graded(let verdicts):
        guard let verdict = verdicts.first(where: \.isFailure) else { continue }
        let rule = verdict.violation.map { " \($0.rule.id)" } ?? ""
        let place = verdict.position.map { ", \($0)" } ?? ""
        let sentence = verdict.violation.map { " \($0.summary)" } ?? ""
        return problemLines(
          "\(verdict.status.rawValue)\(rule)\(place).\(sentence)", "diff \(verdict.step.number)",
          learner)
      }
    }
    let next = learner.results.flatMap(\.result.stepResults).first { !$0.isComplete }?.step
    return style.wrapped(next.map { "next: \($0.heading)" } ?? "every chapter is done", indent: 2)
  }

  private func problemLines(_ sentence: String, _ command: String, _ learner: LearnerProgress)
    -> [String]
  {
    style.wrapped("\(style.failure("✗")) \(sentence)", indent: 2, hanging: 4)
      + style.wrapped(
        style.dim(Subcommand.invocation("\(command) --of \(learner.name)")), indent: 4, hanging: 6)
  }
}

extension WorkshopBoard {
  /// A line for each learner, and a mark for each step: what a whole room may see.
  func projectorView(of chapters: [Chapter]) -> [String] {
    let names: [String] = Self.shortNames(learners.map(\.name))
    let rest: Int = style.width - chapters.map { width(of: $0) + 1 }.reduce(1, +)
    let room: Int = min(names.map(\.count).max() ?? 0, max(4, rest))
    func row(_ name: String, _ cells: [String]) -> String {
      let columns: [String] = zip(cells, chapters).map { $0.padded(to: width(of: $1)) }
      return name.padded(to: room + 2) + columns.joined(separator: " ")
    }
    var lines: [String] = [style.dim(row("", chapters.map(\.title)))]
    for (name, learner) in zip(names, learners) {
      let cells: [String] = chapters.map { marks(of: learner, in: $0) }
      lines.append(row(style.bold(String(name.prefix(room))), cells))
    }
    return lines + [style.dim("✓ passes  ✗ not yet  ○ not written  ? no build")]
  }

  private func width(of chapter: Chapter) -> Int { max(chapter.steps.count, chapter.title.count) }

  private func marks(of learner: LearnerProgress, in chapter: Chapter) -> String {
    let result = learner.results.first { $0.chapter == chapter }?.result
    return chapter.steps.map { step in
      switch result {
      case .graded(let verdicts): mark(verdicts.first { $0.step == step }?.status)
      case .problem: "?"
      case nil: mark(nil)
      }
    }.joined()
  }

  private func mark(_ status: StepResult.Status?) -> String {
    switch status {
    case .passed: style.success("✓")
    case .todo: style.dim("○")
    case .failed, .crashed, .timeout: style.failure("✗")
    case nil: style.dim("·")
    }
  }

  /// The parts of the paths in which the learners differ: "ada" of "../ada/raft-workbook".
  static func shortNames(_ names: [String]) -> [String] {
    var paths: [ArraySlice<String>] = names.map {
      URL(fileURLWithPath: $0).standardizedFileURL.pathComponents[...]
    }
    func isCommon(_ part: (ArraySlice<String>) -> String?) -> Bool {
      paths.allSatisfy { $0.count > 1 } && Set(paths.map(part)).count == 1
    }
    while isCommon(\.first) { paths = paths.map { $0.dropFirst() } }
    while isCommon(\.last) { paths = paths.map { $0.dropLast() } }
    return paths.map { $0.joined(separator: "/") }
  }
}

/// What `board --json` writes of each.
struct LearnerReport: Encodable {
  private let folder: String
  private let chapters: [GradeReport]

  init(_ learner: LearnerProgress) {
    folder = learner.name
    chapters = learner.results.map { GradeReport(chapter: $0.chapter, result: $0.result) }
  }
}
