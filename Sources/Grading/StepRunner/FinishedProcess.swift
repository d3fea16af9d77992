internal import Foundation
internal import Platform
internal import Simulator
internal import SwiftSource

/// A child that has ended, and what it left behind.
struct FinishedProcess {
  let report: [ReportLine]
  let output: String
  let exitStatus: ExitStatus
  /// What it was given.
  var timeout = StepRunner.timeout
  /// Whether it printed more than was kept.
  var isOutputTruncated = false

  private var printed: [String] { CrashLog(output, signal: nil).printed }

  /// The verdict that follows for the step.
  ///
  /// - Parameters:
  ///   - file: the path of the file that holds the steps, and `source` what is in it.
  ///   - others: more files that every step needs, each with its path.
  ///   - earlier: the steps that one without a body of its own is made of.
  func result(
    for step: Step, file: String, source: SourceFile,
    otherFiles: [(path: String, source: SourceFile)] = [], prerequisites: [Step] = []
  ) -> StepResult {
    let home = source.line(of: step).map { SourcePosition(file: file, line: $0) }
    let judged = reportedResult(
      for: step, stepPosition: home, paths: [file] + otherFiles.map(\.path), source: source)
    guard judged.status != .todo else { return judged }
    let violations =
      source.violations(in: step).map { (file, $0) }
      + otherFiles.flatMap { other in
        ForbiddenCalls.calls(
          in: other.source.tokens, declared: Set(other.source.functions.map(\.name))
        )
        .map { (other.path, $0) }
      }
    if let (path, violation) = violations.first {
      let finding = RuleViolation(
        ForbiddenCalls.rule(violation.rule, in: step.number),
        "Line \(violation.line) uses \(violation.spelling), which is not handed in.")
      return StepResult(
        step: step, status: .failed, violation: finding,
        position: SourcePosition(file: path, line: violation.line), printed: judged.printed)
    }
    // A step that is not begun yet is "not written", and not wrong.
    guard judged.status != .passed,
      let unwritten = source.isUnimplemented(step)
        ? step : step.functions.isEmpty ? prerequisites.first(where: source.isUnimplemented) : nil
    else { return judged }
    let place = source.line(of: unwritten).map { SourcePosition(file: file, line: $0) }
    return StepResult(
      step: step, status: .todo, position: place, unimplementedStep: unwritten.heading)
  }

  private func reportedResult(
    for step: Step, stepPosition: SourcePosition?, paths: [String], source: SourceFile
  ) -> StepResult {
    let file = paths[0]
    // Where the code waits, if it contains only one place at which it can.
    let suspensions = source.suspensions(from: step.functions)
    let wait =
      suspensions.count == 1 ? SourcePosition(file: file, line: suspensions[0]) : stepPosition
    var checking: (rule: Rule, call: String)?
    var isPreparing = false
    // What the rest of the step cannot be judged without.
    var missing: String?
    var (tried, notes) = ([String](), [String]())
    let last = report.last { if case .failed = $0 { true } else { false } }
    for line in report {
      switch line {
      case .checking(let rule, let call):
        checking = (rule, call)
        isPreparing = false
      case .preparing: isPreparing = true
      case .coverage(let words): tried.append(words)
      case .note(let note): notes.append(note)
      case .passed(let memory):
        return StepResult(
          step: step, status: .passed, printed: printed, coverage: tried, notes: notes,
          peakMemory: memory)
      case .unimplemented(let heading, _, _) where isPreparing: missing = heading
      case .unimplemented(let heading, let path, let line):
        return StepResult(
          step: step, status: .todo,
          position: line > 0
            ? SourcePosition(file: Self.relativePath(path), line: line) : stepPosition,
          unimplementedStep: heading)
      case .failed where line != last: break
      case .failed(let finding):
        let functions = finding.functions.isEmpty ? [checking?.call ?? ""] : finding.functions
        return StepResult(
          step: step, status: .failed, violation: finding,
          position: source.line(of: step, calling: functions).map {
            SourcePosition(file: file, line: $0)
          },
          printed: printed)
      case .deadlocked(let finding):
        return StepResult(
          step: step, status: .timeout, violation: finding, position: wait, printed: printed)
      }
    }
    if isPreparing {
      return StepResult(step: step, status: .passed, unimplementedStep: missing, printed: printed)
    }
    guard let checking else {
      return StepResult(step: step, status: .crashed, position: stepPosition)
    }
    return crashResult(
      for: step, stepPosition: stepPosition, awaitPosition: wait, paths: paths, rule: checking.rule,
      call: checking.call)
  }

  private func crashResult(
    for step: Step, stepPosition: SourcePosition?, awaitPosition: SourcePosition?, paths: [String],
    rule: Rule, call: String
  ) -> StepResult {
    var signal: Int32?
    if case .signaled(let number) = exitStatus { signal = number }
    let log = CrashLog(output, signal: signal, paths: paths)
    func verdict(_ status: StepResult.Status, _ happened: String) -> StepResult {
      StepResult(
        step: step, status: status, violation: RuleViolation(rule, "\(call) \(happened)."),
        position: log.position ?? (status == .timeout ? awaitPosition : stepPosition),
        printed: log.printed)
    }
    func noAnswer(_ reason: String) -> StepResult { verdict(.timeout, "gave no answer: \(reason)") }
    if isOutputTruncated {
      return noAnswer("it printed more than \(StepRunner.outputLimit >> 20) MB")
    }
    if let silence = log.hangReason { return noAnswer(silence) }
    switch exitStatus {
    case .timedOut:
      return noAnswer("the check was still running after \(ResultFormatter.describe(timeout))")
    case .exited(let code):
      return verdict(.crashed, "ended the whole process, with exit code \(code)")
    case .signaled:
      guard let place = log.graderPosition, log.reason != CrashLog.outOfMemory else {
        return verdict(.crashed, "crashed: \(log.reason)")
      }
      // The rule has an id of its own, since it is not known which check was being made.
      let finding = RuleViolation(
        Rule("grader.crashed", rule.statement, section: rule.section),
        "The grader crashed, and not your code: \(log.reason). That is a mistake of the workbook, "
          + "in \(place).")
      return StepResult(
        step: step, status: .crashed, violation: finding, position: place, printed: log.printed)
    }
  }

  /// A compiler's absolute path, from the workbook's folder on.
  private static func relativePath(_ path: String) -> String {
    for folder in ["Chapters/", "Solutions/"] {
      if let range = path.range(of: folder, options: .backwards) {
        return String(path[range.lowerBound...])
      }
    }
    return path
  }
}
