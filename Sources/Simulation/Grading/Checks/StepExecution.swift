internal import Contracts
internal import Foundation
internal import Platform
internal import Simulator
package import Tracing

/// The part of grading that runs in the child process.
extension [Check] {
  /// Runs the checks until one fails, appends the outcome to the report, and exits.
  ///
  /// - Parameters:
  ///   - steps: All steps, used to correct an outdated title in a learner's `todo`.
  ///   - code: The code that's being graded, which a page's command should run too.
  ///   - writePage: Writes the HTML page of a failed run, and returns its path.
  package func runAndExit(
    reportPath: String, steps: [Step], code: CodeSelection, writePage: (Trace) -> String?
  ) -> Never {
    func page(for violation: RuleViolation) -> String? {
      guard var trace = violation.recording else { return nil }
      trace.header.command = violation.replayCommand?.line(running: code)
      return writePage(trace)
    }
    if !FileManager.default.fileExists(atPath: reportPath) {
      _ = FileManager.default.createFile(atPath: reportPath, contents: nil)
    }
    guard let file = FileHandle(forWritingAtPath: reportPath), (try? file.seekToEnd()) != nil else {
      FileHandle.standardError.write(Data("can't write the report to \(reportPath)\n".utf8))
      exit(74)
    }
    @Sendable func report(_ line: ReportLine) { line.write(to: file) }
    Todo.onReached { heading, path, line in
      let step = steps.first { $0.id == StepID(prefixOf: heading) }
      report(.unimplemented(heading: step?.heading ?? heading, path: path, line: line))
      fflush(nil)
      _exit(0)
    }
    let lastNeeded: StepID? = compactMap(\.laterStep).max()
    var hasPolled: Bool = false
    for check in self {
      RunLog.beginRun()
      if check.laterStep != nil, let lastNeeded { report(.needs(step: lastNeeded.description)) }
      report(.checking(check.rule, call: check.call))
      let record = PollingRecord()
      let step: Step? = steps.first { $0.id == check.rule.step }
      if let line = record.keep(during: { outcome(of: check, in: step, report, page) }) {
        report(line)
        exit(0)
      }
      if record.hasPolled { hasPolled = true }
      for name in Situation.takeUnreached() { report(.unreached("\(check.rule.id): \(name)")) }
    }
    if hasPolled { report(.note(Advice(note: PollingRecord.note))) }
    report(.passed(peakMemory: ProcessGuard.peakMemory))
    exit(0)
  }

  /// Runs a check, and returns a line that describes the failure, or nil if the check passes.
  ///
  /// A violation is also reported before shrinking, since the learner's code may crash in a rerun.
  private func outcome(
    of check: Check, in step: Step?, _ report: (ReportLine) -> Void,
    _ writePage: (RuleViolation) -> String?
  ) -> ReportLine? {
    do {
      if let coverage = try check.run() { report(.coverage(coverage)) }
      return nil
    } catch let advice as Advice {
      report(.note(advice))
      return nil
    } catch let incomplete as IncompleteStep {
      return .incomplete(measurement: incomplete.measurement)
    } catch let shrinkable as ShrinkableViolation {
      report(.failed(shrinkable.violation))
      var violation = (try? shrinkable.shrink()) ?? shrinkable.violation
      violation.pagePath = writePage(violation)
      return .failed(violation)
    } catch var violation as RuleViolation {
      violation.pagePath = writePage(violation)
      return .failed(violation)
    } catch SimulationError.deadlock(let time) {
      return .deadlocked(.deadlock(in: check.call, violating: check.rule, at: time))
    } catch SimulationError.livelock(let time) {
      return .deadlocked(.livelock(in: check.call, violating: check.rule, at: time))
    } catch let error as SimulationError {
      return .deadlocked(RuleViolation(interruptedRule: check.rule, error.description))
    } catch let leak as SimulationLeak {
      return .failed(.leak(leak, in: check, alternatives: step?.alternatives ?? Alternatives()))
    } catch {
      return .failed(
        check.rule.violation(
          "\(check.call) threw an unexpected error.", expected: "no error", actual: "\(error)"))
    }
  }
}

extension RuleViolation {
  static func deadlock(in call: String, violating rule: Rule, at time: Duration) -> RuleViolation {
    rule.violation(
      "\(call) never returned. Every task is waiting, and nothing is left to resume them.",
      expected: "the call returns",
      actual: "deadlock after \(ResultFormatter.describe(time)) of virtual time")
  }

  static func livelock(in call: String, violating rule: Rule, at time: Duration) -> RuleViolation {
    rule.violation(
      "\(call) never returned. \(SimulationError.livelock(after: time))",
      expected: "the call returns",
      actual: "still polling after \(ResultFormatter.describe(time)) of virtual time")
  }

  fileprivate static func leak(_ leak: SimulationLeak, in check: Check, alternatives: Alternatives)
    -> RuleViolation
  {
    let isSleep: Bool = leak == .realSleep
    let rule: Rule = isSleep ? ForbiddenAPI.timeRule : ForbiddenAPI.threadsRule
    return alternatives.detailing(rule).violation(
      "\(check.call): \(leak.description)" + (isSleep ? " \(ForbiddenAPI.adviceForSleep)" : ""),
      expected: isSleep ? alternatives.sleep : "all work runs in the simulator",
      actual: isSleep ? "a sleep on the real clock" : "work on another thread")
  }
}

/// One line of the report that a child process writes for its parent.
///
/// The report is append-only, so it shows how far the child got even if the child is killed.
enum ReportLine: Codable, Hashable, Sendable {
  /// A check has started. If this is the last line, the code crashed or hung during that check.
  case checking(Rule, call: String)
  /// The remaining checks need the code of later steps, up to this one.
  case needs(step: String)
  case unimplemented(heading: String, path: String, line: Int)
  /// The code is correct, but doesn't do all of an optional step's work.
  case incomplete(measurement: String)
  /// A rule was violated. A later `failed` line, from a shorter run, supersedes this line.
  case failed(RuleViolation)
  /// The call can never return.
  case deadlocked(RuleViolation)
  /// A summary of what a passing check covered.
  case coverage(String)
  /// A `Situation` that a passing check never reached, so it may have tested nothing.
  case unreached(String)
  /// Advice that doesn't affect the result.
  case note(Advice)
  /// Every check passed. `peakMemory` is in bytes.
  case passed(peakMemory: Int)
}

extension ReportLine {
  func write(to report: FileHandle) {
    guard var data = try? JSONEncoder().encode(self) else { return }
    data.append(UInt8(ascii: "\n"))
    try? report.write(contentsOf: data)
  }

  /// Parses a report, ignoring a truncated last line.
  static func read(_ data: Data) -> [ReportLine] {
    data.split(separator: UInt8(ascii: "\n")).compactMap {
      try? JSONDecoder().decode(ReportLine.self, from: Data($0))
    }
  }
}
