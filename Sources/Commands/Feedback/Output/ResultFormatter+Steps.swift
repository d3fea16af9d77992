internal import Foundation
package import Grading
internal import Platform
internal import Simulator
internal import Tracing

/// Formats step results for the terminal and for test output.
extension ResultFormatter {
  package static func unimplementedNote(_ result: StepResult) -> String {
    if let report = result.puzzleReport { return report.score }
    return result.blockedDescription ?? (result.step.isOptional ? "optional, " : "")
      + "not implemented yet"
  }

  /// Describes what a passing step tested, or what can't be tested yet.
  private static func coverageNote(for result: StepResult, style: TextStyle) -> String? {
    guard result.status == .passed else { return nil }
    if let note = result.remainingChecksNote(style: style) { return "passing so far (\(note))" }
    return result.coverage.isEmpty ? nil : result.coverage.joined(separator: ", ")
  }

  /// Returns a step's headline, followed by its notes or failure details.
  package static func lines(for result: StepResult, style: TextStyle = .plain) -> [String] {
    if let screen = PuzzleScreen(result, style: style) {
      return screen.lines + notes(of: result, style: style)
        + printedOutput(of: result, style: style).flatMap(style.fitted)
    }
    switch result.status {
    case .passed, .todo:
      return [headline(for: result, style: style)]
        + (result.measurement.map { style.wrapped($0, indent: 9) } ?? [])
        + notes(of: result, style: style)
        + printedOutput(of: result, style: style)
    case .failed, .crashed, .timeout:
      // A violation that's found by reading the source has no run to debug.
      let debug: WorkbookCommand? = result.violation?.run == nil ? nil : result.rerunCommand
      return description(ofFailure: result, style: style) + notes(of: result, style: style)
        + printedOutput(of: result, style: style).flatMap(style.fitted)
        + nextSteps(after: result, style: style)
        + style.lines("Debug", command: debug, indent: 9)
    }
  }

  /// Returns a step's notes. Use `namingStep` unless they appear under the step's headline.
  package static func notes(of result: StepResult, style: TextStyle, namingStep: Bool = false)
    -> [String]
  {
    let label = namingStep ? "Note on \(result.step.number)" : "Note"
    return result.advice.flatMap {
      style.wrapped("\(label): \($0.text(style: style))", indent: namingStep ? 2 : 4)
    }
  }

  /// Returns a failure for display above its run's transcript, which has the code's output.
  package static func failureLines(for result: StepResult, style: TextStyle) -> [String] {
    if let screen = PuzzleScreen(result, style: style) { return screen.lines }
    return description(ofFailure: result, style: style) + nextSteps(after: result, style: style)
  }

  static func description(ofFailure result: StepResult, style: TextStyle) -> [String] {
    var lines: [String] = [headline(for: result, style: style)]
    if var violation = result.violation {
      if let site = result.crashSite {
        violation.facts.append(Fact("stopped at", style.location(site)))
      }
      lines += details(of: violation, for: result, style: style)
    }
    for warning in result.warnings {
      lines += style.wrapped(warning.escapingControlCharacters, indent: 9, hanging: 11)
    }
    return lines.flatMap(style.fitted)
  }

  /// Returns a step's status and title on one line.
  package static func headline(for result: StepResult, style: TextStyle = .plain) -> String {
    let heading = "\(result.step.number.padded(to: 4)) \(result.step.title)"
    switch result.status {
    case .passed:
      let coverage = coverageNote(for: result, style: style).map { style.dim(", \($0)") } ?? ""
      return "  \(style.success("✓")) \(heading)\(coverage)"
    case .todo:
      var position = result.position.map { " (\(style.location($0)))" } ?? ""
      if result.puzzleReport != nil { position = "" }
      return "  \(style.dim("○")) \(heading): \(unimplementedNote(result))\(position)"
    case .failed, .crashed, .timeout:
      let line: String = "  \(style.failure("✗")) \(style.bold(heading))"
      return result.puzzleReport.map { "\(line): \($0.score)" } ?? line
    }
  }

  /// Returns a failure's summary, rule, facts and trace.
  private static func details(
    of violation: RuleViolation, for result: StepResult, style: TextStyle
  ) -> [String] {
    var lines = style.wrapped(violation.summary, indent: 9)
    lines += rule(of: violation, for: result, style: style) + detail(of: violation, style: style)
    lines += facts(of: violation, style: style).joined()
    if !violation.trace.isEmpty {
      let table = TraceTable(
        violation.trace, width: style.width - 11, maxRows: rowLimit(for: violation.trace),
        droppedCount: violation.droppedEventCount ?? 0)
      lines += [""] + table.lines.map { "           " + style.dim($0) } + [""]
    }
    if let diagram = violation.diagram {
      lines += [""] + diagram.lines(width: style.width - 9).map { "         " + style.dim($0) }
      lines.append("")
    }
    return lines
  }

  static func rule(of violation: RuleViolation, for result: StepResult, style: TextStyle)
    -> [String]
  {
    // After a crash or hang, the rule is shown only for context. It wasn't necessarily violated.
    let prefix = result.status == .failed ? "" : "The grader was checking this rule: "
    return style.wrapped(
      "\(prefix)\(violation.rule.statement) (\(violation.rule.section))", indent: 9)
  }

  static func detail(of violation: RuleViolation, style: TextStyle) -> [String] {
    violation.rule.detail.map { style.wrapped($0, indent: 9) } ?? []
  }

  /// Returns how many events to show. Long ones wrap, and would push the location off the screen.
  private static func rowLimit(for trace: [TaskEvent]) -> Int {
    trace.suffix(24).count { $0.text.count > 100 } > 4 ? 4 : 24
  }

  /// Returns the lines of each fact and of the expected and actual values, in aligned columns.
  static func facts(of violation: RuleViolation, style: TextStyle) -> [[String]] {
    var facts = violation.facts
    if let mismatch = violation.mismatch {
      facts += [Fact("expected", mismatch.expected), Fact("actual", mismatch.actual)]
    }
    let width = facts.map(\.label.count).max() ?? 0
    return facts.map { fact in
      let label = fact.label.padded(to: width)
      return style.wrapped("\(label)   \(fact.value)", indent: 11, hanging: 11 + width + 3)
    }
  }

  private static func printedOutput(of result: StepResult, style: TextStyle) -> [String] {
    guard !result.printedLines.isEmpty else { return [] }
    return ["         Your code printed:"]
      + result.printedLines.map { "           \(style.dim($0.printable(maxLength: 200)))" }
  }

  /// Returns where to look for the bug, and the hint command.
  package static func location(of result: StepResult, style: TextStyle, listsOthers: Bool = true)
    -> [String]
  {
    let suspects = result.location?.suspects ?? []
    let opening = result.location?.isConfirmed == false ? "The best guess is" : "Look in"
    let first = suspects.first.map { "\(opening) \(title(of: $0)):" }
    func wrapped(_ text: String?, indent: Int = 9) -> [String] {
      guard let text = text?.escapingControlCharacters else { return [] }
      return style.wrapped(text, indent: indent, hanging: indent == 9 ? 9 : indent + 2)
    }
    func rows(of helpers: [Suspect], indent: Int) -> [String] {
      helpers.flatMap { wrapped("\($0.name): \(style.location($0.position))", indent: indent) }
    }
    let others: [String] = suspects.dropFirst().flatMap { other in
      let relation: String =
        switch other.relation {
        case .sets(let property): ", which sets \(property)"
        case nil: ""
        }
      return wrapped(
        "\(title(of: other))\(relation): \(style.location(other.position))", indent: 11)
        + rows(of: other.helpers, indent: 13)
    }
    let best: [String] = wrapped(first) + positionAndHint(for: result, style: style)
    guard listsOthers else { return best }
    return best
      + rows(of: suspects.first?.helpers ?? [], indent: 11)
      + wrapped(others.isEmpty ? nil : "The bug could also be in:") + others
  }

  private static func positionAndHint(for result: StepResult, style: TextStyle) -> [String] {
    // The footer of `watch` names the key for a hint.
    guard style.watching == nil else {
      return result.position.map { ["         " + style.location($0).escapingControlCharacters] }
        ?? []
    }
    let hint: String = style.line("hint \(result.blamedStepNumber)")
    guard let position = result.position else { return ["         \(hint)"] }
    let location: String = "         " + style.location(position).escapingControlCharacters
    let line: String = "\(location)    \(hint)"
    return line.displayWidth <= style.width ? [line] : [location, "           \(hint)"]
  }

  private static func title(of suspect: Suspect) -> String {
    switch suspect.helpers.count {
    case 0: suspect.name
    case 1: "\(suspect.name) or its helper"
    default: "\(suspect.name) or its helpers"
    }
  }

  private static func nextSteps(after result: StepResult, style: TextStyle) -> [String] {
    var lines: [String] = location(of: result, style: style)
    lines += style.lines("Replay", command: result.violation?.replayCommand, indent: 9)
    if let page = result.violation?.pagePath {
      lines += style.wrapped(
        "To step through the run, open \(page) in a browser.", indent: 9, hanging: 11)
    }
    return lines
  }
}
