internal import Contracts
internal import Foundation
internal import Platform
internal import Simulator

/// The child's side of grading: one step's checks, in order, up to the first broken rule.
public enum Examination {
  /// Runs `checks` and ends the process. Whatever the code under test does, the report stays.
  ///
  /// - Parameter draw: makes a picture of a run that broke a rule, and says where it is.
  public static func run(
    _ checks: [Check], reportPath: String, draw: (Trace) -> String? = { _ in nil }
  ) -> Never {
    precondition(!checks.isEmpty, "a step without checks would pass whatever it holds")
    guard let report = try? ReportWriter(path: reportPath) else {
      FileHandle.standardError.write(Data("cannot write the report \(reportPath)\n".utf8))
      exit(74)
    }
    Todo.onReached { heading, path, line in
      report.add(.unwritten(heading: heading, path: path, line: line))
      _exit(0)
    }
    for check in checks {
      if check.preparation != nil {
        report.add(.preparing)
        // If this fails, the step's own checks say which rule is broken.
        try? check.prepare()
      }
      report.add(.checking(check.rule, call: check.call))
      if let line = outcome(of: check, report.add, draw) {
        report.add(line)
        exit(0)
      }
    }
    report.add(.passed(peakMemory: ProcessGuard.peakMemory))
    exit(0)
  }

  /// The line for the report if the rule is broken; nil if it is kept.
  ///
  /// - Parameter report: called with how much was tried, and with a finding before a shorter run is
  ///   looked for. That runs the learner's code again, and if it crashes then, this finding is
  ///   already in the report.
  private static func outcome(
    of check: Check, _ report: (ReportLine) -> Void, _ draw: (Trace) -> String?
  ) -> ReportLine? {
    do {
      if let words = try check.run() { report(.tried(words)) }
      return nil
    } catch let found as ShrinkableFinding {
      report(.failed(found.finding))
      var finding = (try? found.shrink()) ?? found.finding
      finding.picture = finding.recording.flatMap(draw)
      return .failed(finding)
    } catch var finding as Finding {
      finding.picture = finding.recording.flatMap(draw)
      return .failed(finding)
    } catch SimulationError.stuck(let time) {
      return .stuck(Messages.neverCameBack(check, after: time))
    } catch let error as SimulationError {
      return .stuck(Finding(check.rule, error.description))
    } catch let leak as Leak {
      return .failed(Messages.leaked(leak, in: check))
    } catch {
      return .failed(Messages.threw(error, in: check))
    }
  }
}
