internal import Foundation
internal import Platform
internal import Simulator
internal import Tracing

/// The sentences of verdicts, and how they are set on a screen. Tests check their words.
public enum ResultFormatter {
  static func deadlock(_ check: Check, after time: Duration) -> RuleViolation {
    RuleViolation(
      check.rule,
      "\(check.call) never came back: everything waits, and nothing is left that could wake it.",
      facts: [Fact("it waits", "since \(describe(time)) of virtual time")])
  }

  static func leaked(_ leak: SimulationLeak, in check: Check) -> RuleViolation {
    let rule = leak == .realSleep ? ForbiddenCalls.time : ForbiddenCalls.threads
    // A rule's id begins with its step: "1.3.order".
    let step = check.rule.id.split(separator: ".").prefix(2).joined(separator: ".")
    return RuleViolation(ForbiddenCalls.rule(rule, in: step), "\(check.call): \(leak.description)")
  }

  static func threw(_ error: any Error, in check: Check) -> RuleViolation {
    RuleViolation(check.rule, "\(check.call) threw \(error).")
  }

  /// "not written yet", or the step that this one waits for.
  private static func unimplementedNote(_ verdict: StepResult) -> String {
    if verdict.isBlockedByAnotherStep, let unwritten = verdict.unimplementedStep {
      return "waits: \(unwritten) is not written yet"
    }
    return verdict.step.isOptional ? "extra, not written yet" : "not written yet"
  }

  /// How much a pass covers: what was tried, or what is not judged yet; nil where there is nothing
  /// to say.
  private static func coverageNote(of verdict: StepResult) -> String? {
    guard verdict.status == .passed else { return nil }
    guard let later = verdict.unimplementedStep else {
      return verdict.coverage.isEmpty ? nil : verdict.coverage.joined(separator: ", ")
    }
    return "so far. The rest is judged after \(later.prefix { $0 != " " })"
  }

  /// A duration as people say it: "0 s", "250 ms", "1.5 s".
  public static func describe(_ time: Duration) -> String {
    let nanoseconds = time.nanoseconds
    if nanoseconds != 0, abs(nanoseconds) < 1_000 { return "\(nanoseconds) ns" }
    let milliseconds = Double(nanoseconds) / 1_000_000
    if milliseconds != 0, abs(milliseconds) < 1000 { return "\(describe(milliseconds)) ms" }
    return "\(describe(milliseconds / 1000)) s"
  }

  /// A number without needless digits: "3", "1.5", "2.667".
  public static func describe(_ number: Double) -> String {
    guard number.isFinite else { return "\(number)" }
    let rounded = (number * 1000).rounded() / 1000
    return rounded == rounded.rounded() && abs(rounded) < 1e15
      ? String(Int(rounded)) : String(rounded)
  }
}

extension ResultFormatter {
  /// The line of a step on a board, and below it what there is to say.
  public static func lines(for verdict: StepResult, style: TextStyle = .plain) -> [String] {
    switch verdict.status {
    case .passed, .todo:
      return [headline(for: verdict, style: style)]
        + verdict.notes.flatMap { style.wrapped("Note: \($0)", indent: 4) }
        + printed(by: verdict, style: style)
    case .failed, .crashed, .timeout:
      return [headline(for: verdict, style: style)]
        + (verdict.violation.map { details(of: $0, for: verdict, style: style) } ?? [])
        + printed(by: verdict, style: style) + nextSteps(after: verdict)
    }
  }

  /// The line of a step on a board, and nothing below it.
  public static func headline(for verdict: StepResult, style: TextStyle = .plain) -> String {
    let heading = "\(verdict.step.number.padded(to: 4)) \(verdict.step.title)"
    switch verdict.status {
    case .passed:
      let extent = coverageNote(of: verdict).map { style.dim(", \($0)") } ?? ""
      return "  \(style.success("✓")) \(heading)\(extent)"
    case .todo:
      let place = verdict.position.map { " (\($0))" } ?? ""
      return "  \(style.dim("○")) \(heading): \(unimplementedNote(verdict))\(place)"
    case .failed, .crashed, .timeout:
      return "  \(style.failure("✗")) \(style.bold(heading))"
    }
  }

  /// A verdict for a test's output: one line, and the story below it where there is one.
  public static func testOutput(for verdict: StepResult) -> String {
    let place = verdict.position.map { " — \($0)" } ?? ""
    let first: String
    switch verdict.status {
    case .passed:
      first = "\(verdict.step.heading): passed" + (coverageNote(of: verdict).map { " \($0)" } ?? "")
    case .todo where verdict.isBlockedByAnotherStep:
      first = "\(verdict.step.number) \(unimplementedNote(verdict))\(place)"
    case .todo:
      first = "\(verdict.step.heading): \(unimplementedNote(verdict))\(place)"
    case .failed, .crashed, .timeout:
      first = "\(verdict.step.heading): \(verdict.violation?.summary ?? "no verdict")\(place)"
    }
    guard let finding = verdict.violation else { return first }
    let rest =
      details(of: finding, for: verdict, style: .plain, includingSummary: false)
      + printed(by: verdict, style: .plain) + nextSteps(after: verdict)
    return ([first] + rest).joined(separator: "\n")
  }

  // MARK: - The parts of a message

  /// What happened; the rule and where it comes from; what was had, got and said; the trace.
  private static func details(
    of finding: RuleViolation, for verdict: StepResult, style: TextStyle,
    includingSummary: Bool = true
  ) -> [String] {
    // A rule that was still being checked is not broken yet.
    let lead = verdict.status == .failed ? "" : "This was being checked: "
    var lines = includingSummary ? style.wrapped(finding.summary, indent: 9) : []
    lines += style.wrapped("\(lead)\(finding.rule.statement) (\(finding.rule.section))", indent: 9)
    lines += facts(of: finding, style: style)
    if !finding.trace.isEmpty {
      let table = TraceTable(finding.trace, width: style.width - 11)
      lines += [""] + table.lines.map { "           " + style.dim($0) } + [""]
    }
    if let diagram = finding.diagram {
      lines += [""] + diagram.lines(width: style.width - 9).map { "         " + style.dim($0) }
      lines.append("")
    }
    return lines
  }

  /// What was had, got and said; then, in a line of its own, what is right.
  private static func facts(of finding: RuleViolation, style: TextStyle) -> [String] {
    let facts =
      finding.facts
      + (finding.mismatch.map { [Fact("expected", $0.expected), Fact("actual", $0.actual)] } ?? [])
    let width = facts.map(\.label.count).max() ?? 0
    return facts.flatMap { fact in
      let label = fact.label.padded(to: width)
      return style.wrapped("\(label)   \(fact.value)", indent: 11, hanging: 11 + width + 3)
    }
  }

  private static func printed(by verdict: StepResult, style: TextStyle) -> [String] {
    guard !verdict.printed.isEmpty else { return [] }
    return ["         Your code printed:"] + verdict.printed.map { "           \(style.dim($0))" }
  }

  /// Where to look, the command for a hint, and the command that runs exactly this again.
  private static func nextSteps(after verdict: StepResult) -> [String] {
    let place = verdict.position.map { "\($0)    " } ?? ""
    return ["         \(place)swift run workbook hint \(verdict.step.number)"]
      + (verdict.violation?.replayCommand.map { ["         Again: \($0)"] } ?? [])
      + (verdict.violation?.pagePath.map { ["         To see it, open \($0) in a browser."] } ?? [])
  }
}
