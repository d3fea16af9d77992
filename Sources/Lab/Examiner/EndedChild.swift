internal import Foundation
internal import Platform
internal import Simulator

/// A child that has ended, and what it left behind.
struct EndedChild {
  let lines: [ReportLine]
  let text: String
  let end: ChildEnd
  /// What it was given.
  var limit = Examiner.limit
  /// Whether it printed more than was kept.
  var isCutOff = false

  private var printed: [String] { CrashLog(text, signal: nil).printed }

  /// The verdict that follows for the step.
  ///
  /// - Parameters:
  ///   - file: the path of the file that holds the steps, and `source` what is in it.
  ///   - others: more files that every step needs, each with its path.
  ///   - earlier: the steps that one without a body of its own is made of.
  func verdict(
    on step: Step, file: String, source: SourceFile,
    others: [(path: String, source: SourceFile)] = [], earlier: [Step] = []
  ) -> Verdict {
    let home = source.line(of: step).map { Place(file: file, line: $0) }
    let judged = judgement(
      on: step, home: home, paths: [file] + others.map(\.path), source: source)
    guard judged.status != .todo else { return judged }
    let violations =
      source.violations(in: step).map { (file, $0) }
      + others.flatMap { other in
        Forbidden.calls(in: other.source.tokens, declared: Set(other.source.functions.map(\.name)))
          .map { (other.path, $0) }
      }
    if let (path, violation) = violations.first {
      let finding = Finding(
        Forbidden.rule(violation.rule, in: step.number),
        "Line \(violation.line) uses \(violation.text), which is not handed in.")
      return Verdict(
        step: step, status: .failed, finding: finding,
        place: Place(file: path, line: violation.line), printed: judged.printed)
    }
    // A step that is not begun yet is "not written", and not wrong.
    guard judged.status != .passed,
      let unwritten = source.isUnwritten(step)
        ? step : step.functions.isEmpty ? earlier.first(where: source.isUnwritten) : nil
    else { return judged }
    let place = source.line(of: unwritten).map { Place(file: file, line: $0) }
    return Verdict(step: step, status: .todo, place: place, unwritten: unwritten.heading)
  }

  private func judgement(
    on step: Step, home: Place?, paths: [String], source: SourceFile
  ) -> Verdict {
    let file = paths[0]
    // Where the code waits, if it contains only one place at which it can.
    let suspensions = source.suspensions(from: step.functions)
    let wait = suspensions.count == 1 ? Place(file: file, line: suspensions[0]) : home
    var checking: (rule: Rule, call: String)?
    var isPreparing = false
    // What the rest of the step cannot be judged without.
    var missing: String?
    var (tried, notes) = ([String](), [String]())
    let last = lines.last { if case .failed = $0 { true } else { false } }
    for line in lines {
      switch line {
      case .checking(let rule, let call):
        checking = (rule, call)
        isPreparing = false
      case .preparing: isPreparing = true
      case .tried(let words): tried.append(words)
      case .note(let note): notes.append(note)
      case .passed(let memory):
        return Verdict(
          step: step, status: .passed, printed: printed, tried: tried, notes: notes,
          peakMemory: memory)
      case .unwritten(let heading, _, _) where isPreparing: missing = heading
      case .unwritten(let heading, let path, let line):
        return Verdict(
          step: step, status: .todo,
          place: line > 0 ? Place(file: Self.relative(path), line: line) : home,
          unwritten: heading)
      case .failed where line != last: break
      case .failed(let finding):
        let functions = finding.functions.isEmpty ? [checking?.call ?? ""] : finding.functions
        return Verdict(
          step: step, status: .failed, finding: finding,
          place: source.line(of: step, calling: functions).map { Place(file: file, line: $0) },
          printed: printed)
      case .stuck(let finding):
        return Verdict(
          step: step, status: .timeout, finding: finding, place: wait, printed: printed)
      }
    }
    if isPreparing {
      return Verdict(step: step, status: .passed, unwritten: missing, printed: printed)
    }
    guard let checking else { return Verdict(step: step, status: .crashed, place: home) }
    return crash(
      on: step, home: home, wait: wait, paths: paths, rule: checking.rule, call: checking.call)
  }

  private func crash(
    on step: Step, home: Place?, wait: Place?, paths: [String], rule: Rule, call: String
  ) -> Verdict {
    var signal: Int32?
    if case .signalled(let number) = end { signal = number }
    let log = CrashLog(text, signal: signal, paths: paths)
    func verdict(_ status: Verdict.Status, _ happened: String) -> Verdict {
      Verdict(
        step: step, status: status, finding: Finding(rule, "\(call) \(happened)."),
        place: log.place ?? (status == .timeout ? wait : home), printed: log.printed)
    }
    func noAnswer(_ reason: String) -> Verdict { verdict(.timeout, "gave no answer: \(reason)") }
    if isCutOff { return noAnswer("it printed more than \(Examiner.outputLimit >> 20) MB") }
    if let silence = log.silence { return noAnswer(silence) }
    switch end {
    case .timedOut: return noAnswer("the check was still running after \(Messages.describe(limit))")
    case .exited(let code):
      return verdict(.crashed, "ended the whole process, with exit code \(code)")
    case .signalled:
      guard let place = log.ownPlace, log.reason != CrashLog.outOfMemory else {
        return verdict(.crashed, "crashed: \(log.reason)")
      }
      // The rule has an id of its own, since it is not known which check was being made.
      let finding = Finding(
        Rule("grader.crashed", rule.sentence, section: rule.section),
        "The grader crashed, and not your code: \(log.reason). That is a mistake of the workbook, "
          + "in \(place).")
      return Verdict(
        step: step, status: .crashed, finding: finding, place: place, printed: log.printed)
    }
  }

  /// A compiler's absolute path, from the workbook's folder on.
  private static func relative(_ path: String) -> String {
    for folder in ["Chapters/", "Solutions/"] {
      if let range = path.range(of: folder, options: .backwards) {
        return String(path[range.lowerBound...])
      }
    }
    return path
  }
}
