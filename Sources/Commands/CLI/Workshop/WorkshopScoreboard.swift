internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

struct LearnerProgress: Sendable {
  /// The learner's folder, as the mentor entered it.
  let name: String
  let results: [(chapter: Chapter, result: ChapterResult)]
  /// Where the learner's files are. See `TextStyle.actualPaths`.
  var actualPaths: [String: String] = [:]
  /// The paths of the answers that have an equal claim to a chapter, by the chapter's number.
  var rivals: [Int: [String]] = [:]
  /// The paths of work that was sent but isn't used.
  var ignoredPaths: [String] = []
  /// What to do about that work, if it may be newer than what's graded.
  var adviceOnUnusedWork: String?
  /// Whether the results may be for older work than the learner has sent.
  var hasUngradedWork: Bool = false

  private func list(_ paths: [String]) -> String {
    paths.map { "`\($0.trimmingPrefix(name).trimmingPrefix("/"))`" }.joined(conjunction: "and")
      .escapingControlCharacters
  }

  /// A sentence that names the work that isn't used, if there's any.
  fileprivate var ignoredNotice: String? {
    guard !ignoredPaths.isEmpty else { return nil }
    guard let adviceOnUnusedWork else { return "Ignoring \(list(ignoredPaths))." }
    return "Ignoring \(list(ignoredPaths)), which may be newer. \(adviceOnUnusedWork)"
  }

  /// Returns a sentence for each set of rival answers to any of these chapters.
  fileprivate func rivalries(in chapters: [Chapter], shortName: String) -> [String] {
    let numbers: [Int] = chapters.map(\.number)
    return numbers.compactMap { rivals[$0] }.unique.map { paths in
      let contested: [Int] = numbers.filter { rivals[$0] == paths }
      return "\(shortName) has more than one answer for \(contested.chapterList): \(list(paths))."
    }
  }

  /// Returns what keeps any of these chapters from being graded, if it isn't anything in the code.
  fileprivate func notices(for chapters: [Chapter], shortName: String) -> [String] {
    let rivalries: [String] = rivalries(in: chapters, shortName: shortName).map {
      "\($0) Grading resumes when only one is left."
    }
    var notices: [String] = [ignoredNotice].compactMap(\.self)
    for (chapter, result) in results where chapters.contains(chapter) {
      switch result {
      case .problem(.unreadable(let message)): notices.append(message.escapingControlCharacters)
      case .problem(.empty(let path)): notices.append("`\(actualPaths[path] ?? path)` is empty.")
      default: break
      }
    }
    return rivalries + notices.map { "\(shortName): \($0)" }
  }
}

extension ChapterResult {
  /// The step's result if some of its puzzles are solved, but not all.
  fileprivate var partlySolved: StepResult? {
    stepResults.first { $0.status != .passed && ($0.puzzleReport?.solvedCount ?? 0) > 0 }
  }

  fileprivate var isSent: Bool { if case .problem(.notSent) = self { false } else { true } }
  fileprivate var isAmbiguous: Bool { if case .problem(.ambiguous) = self { true } else { false } }
}

/// Formats a workshop's progress as a table for the mentor or as a view for the projector.
struct WorkshopScoreboard {
  let learners: [LearnerProgress]
  let style: TextStyle
  /// The paths that have no learner's work yet.
  var skipped: [String] = []
  /// The sentence that says which files the solution supplies, if it does.
  var suppliedFiles: String?
  /// Why each of the remaining paths, or a file in one, can't be used.
  var errors: [String] = []

  private static let columnWidth = 13

  private var names: [String] { LearnerWork.names(for: learners.map(\.name)) }

  /// A table of learners and chapters, with each learner's problems below their row.
  var table: [String] {
    let width = min(names.map(\.displayWidth).max() ?? 0, style.width / 2)
    // Leave out the chapters that nobody has reached.
    let lastStarted: [Int] = learners.compactMap { learner in
      learner.results.lastIndex { !$0.result.isAmbiguous && progress($0.result) != "–" }
        ?? learner.results.firstIndex(where: \.result.isAmbiguous)
    }
    let columnCount = (lastStarted.max() ?? 0) + 1
    let titles =
      learners.first { !$0.results.isEmpty }?.results.prefix(columnCount).map(\.chapter.title) ?? []
    return [style.dim(row("", titles, width))]
      + zip(names, learners).flatMap { fullName, learner -> [String] in
        // Long names usually differ at the end, so truncate the beginning.
        let name: String =
          fullName.displayWidth > width ? "…" + fullName.suffix(columns: width - 1) : fullName
        let counts = learner.results.prefix(columnCount).map { progress($0.result) }
        var notes = learner.results.flatMap(\.result.stepResults).flatMap {
          ResultFormatter.notes(of: $0, style: style(for: learner), namingStep: true)
        }
        if learner.hasUngradedWork, let notice = learner.ignoredNotice {
          notes += style.wrapped("! \(notice)", indent: 2, hanging: 4)
        }
        return [style.bold(row(name, counts, width))] + problems(of: learner, named: fullName)
          + puzzleScores(of: learner) + notes + [""]
      }
  }

  private func puzzleScores(of learner: LearnerProgress) -> [String] {
    learner.results.compactMap(\.result.partlySolved).compactMap { result in
      result.puzzleReport.map { "  \(result.step.number): \($0.score)" }
    }
  }

  private func style(for learner: LearnerProgress) -> TextStyle {
    var style: TextStyle = style
    style.code = .learner(folder: learner.name)
    style.actualPaths = learner.actualPaths
    return style
  }

  private func row(_ name: String, _ cells: [String], _ width: Int) -> String {
    let columns = cells.dropLast().map { $0.padded(to: Self.columnWidth) } + cells.suffix(1)
    return name.padded(to: width + 2) + columns.joined()
  }

  private func progress(_ result: ChapterResult) -> String {
    if result.isAmbiguous { return "ambiguous" }
    guard case .graded(let stepResults) = result else { return result.isSent ? "build error" : "–" }
    let required = stepResults.filter { !$0.step.isOptional }
    let passed = required.count { $0.status == .passed }
    let isUntouched = stepResults.allSatisfy(\.isUntouched)
    return isUntouched ? "–" : "\(passed) of \(required.count)"
  }

  /// Returns each chapter's first problem and how to inspect it, or else the learner's next step.
  private func problems(of learner: LearnerProgress, named name: String) -> [String] {
    let style: TextStyle = style(for: learner)
    func lines(_ summary: String, diffing selection: String?) -> [String] {
      let lines: [String] = style.wrapped("\(style.failure("✗")) \(summary)", indent: 2, hanging: 4)
      guard let selection, let command = style.commandLine(for: "diff \(selection)") else {
        return lines
      }
      return lines + ["    " + style.dim(command)]
    }
    let sent: [(chapter: Chapter, result: ChapterResult)] = learner.results.filter(\.result.isSent)
    var problems: [String] = learner.rivalries(in: sent.map(\.chapter), shortName: name).flatMap {
      lines(
        "\($0) Remove all but one of them, or give the path of the answer to use.", diffing: nil)
    }
    problems += sent.flatMap { chapter, result -> [String] in
      switch result {
      case .problem(.ambiguous):
        return []
      case .problem(let problem):
        return lines(problem.message(for: chapter, style: style), diffing: "\(chapter.number)")
      case .graded:
        guard case .fix(let stepResult) = NextStep(in: result) else { return [] }
        let rule = stepResult.violation.map { " \($0.rule.id)" } ?? ""
        let position = stepResult.position.map { ", \(style.location($0))" } ?? ""
        let summary = stepResult.violation.map { " \($0.summary)" } ?? ""
        let message = "\(stepResult.status.rawValue)\(rule)\(position).\(summary)"
        // A step's diff doesn't include carried or added files.
        let isElsewhere = stepResult.position.map { $0.file != chapter.statePath } ?? false
        return lines(
          message, diffing: isElsewhere ? "\(chapter.number)" : stepResult.blamedStepNumber)
      }
    }
    guard problems.isEmpty else { return problems }
    let states: [ChapterState] = sent.map { ChapterState($0.chapter, result: $0.result) }
    let next: Step? = states.isEmpty ? nil : LearnerPosition(states).nextStep?.result?.step
    let done: String =
      sent.count == learner.results.count
      ? "every chapter is done"
      : sent.isEmpty ? "sent none of these chapters" : "every chapter that was sent is done"
    return style.wrapped(next.map { "next: \($0.heading)" } ?? done, indent: 2)
  }

  /// Returns one row per learner, with one mark per step. Failure details are omitted.
  ///
  /// - Parameter height: The terminal's height in rows, or nil if there's no terminal.
  func projectorView(of chapters: [Chapter], height: Int? = nil) -> [String] {
    let availableWidth: Int = style.width - chapters.map { width(of: $0) + 1 }.reduce(1, +)
    let nameWidth: Int = min(names.map(\.displayWidth).max() ?? 0, max(4, availableWidth))
    func row(_ name: String, _ cells: [String]) -> String {
      let columns: [String] = zip(cells, chapters).map { $0.padded(to: width(of: $1)) }
      return name.padded(to: nameWidth + 2) + columns.joined(separator: " ")
    }
    var lines: [String] = [style.dim(row("", chapters.map(\.title)))]
    for (name, learner) in zip(names, learners) {
      let cells: [String] = chapters.map { marks(for: learner, chapter: $0) }
      // The mark shows even if the window has no room for its notice.
      let mark: String = learner.hasUngradedWork ? style.failure("!") : ""
      lines.append(row(style.bold(name.prefix(columns: nameWidth)) + mark, cells))
    }
    // The cursor takes up a row of its own.
    let freeRows: Int? = height.map { $0 - lines.count - 1 }
    return lines + footer(notices: notices(for: chapters), rows: freeRows).map(style.dim)
  }

  private func notices(for chapters: [Chapter]) -> [String] {
    var notices: [String] = errors
    for (name, learner) in zip(names, learners) {
      notices += learner.notices(for: chapters, shortName: name)
    }
    let results: [ChapterResult] = learners.flatMap(\.results)
      .filter { chapters.contains($0.chapter) }.map(\.result)
    if let report = results.compactMap(\.partlySolved?.puzzleReport).first {
      notices.append("\(report.solvedCount) means \(report.score).")
    }
    if let suppliedFiles { notices.append(suppliedFiles.escapingControlCharacters) }
    if !skipped.isEmpty {
      let list: String = LearnerWork.names(for: skipped).joined(conjunction: "and")
      notices.append("No answer found in \(list).")
    }
    return notices.unique
  }

  /// Returns the legend and as many notices as fit in some rows, and counts the other notices.
  private func footer(notices: [String], rows: Int?) -> [String] {
    // The legend has to fit in as few columns as the rows do.
    let legend: String = "✓ passed  ✗ failed  ○ to do  – optional  ? error"
    var layouts: [[String]] = []
    for shown in (0...notices.count).reversed() {
      var lines: [String] = notices.prefix(shown).flatMap { notice in
        notice.split(separator: "\n").flatMap { style.wrapped(String($0), indent: 0) }
      }
      let hidden: Int = notices.count - shown
      if hidden > 0 {
        let count: String = "\(hidden)\(shown > 0 ? " more" : "") notice\(hidden == 1 ? "" : "s")"
        lines.append("Enlarge the window to see \(count).")
      }
      layouts.append([legend] + lines)
      if shown == 0 { layouts.append(lines) }
    }
    guard let rows else { return layouts[0] }
    return layouts.first { $0.fits(columns: style.width, rows: rows + 1) } ?? []
  }

  private func width(of chapter: Chapter) -> Int { max(chapter.steps.count, chapter.title.count) }

  private func marks(for learner: LearnerProgress, chapter: Chapter) -> String {
    let result = learner.results.first { $0.chapter == chapter }?.result
    return chapter.steps.map { step in
      if let partial = result?.partlySolved, partial.step == step,
        let count = partial.puzzleReport?.solvedCount
      {
        return style.success("\(count)")
      }
      return switch result {
      case nil, .problem(.ambiguous): mark(nil, of: step)
      case .problem(.notSent): mark(.todo, of: step)
      case .problem: "?"
      case .graded(let stepResults): mark(stepResults.first { $0.step == step }?.status, of: step)
      }
    }.joined()
  }

  private func mark(_ status: StepResult.Status?, of step: Step) -> String {
    switch status {
    case .passed: style.success("✓")
    case .todo: style.dim(step.isOptional ? "–" : "○")
    case .failed, .crashed, .timeout: style.failure("✗")
    case nil: style.dim("·")
    }
  }
}

/// One learner's entry in the output of `board --json`.
struct LearnerReport: Encodable {
  private let folder: String
  private let chapters: [GradeReport]

  init(_ learner: LearnerProgress) {
    folder = learner.name
    chapters = learner.results.map { GradeReport(chapter: $0.chapter, result: $0.result) }
  }
}
