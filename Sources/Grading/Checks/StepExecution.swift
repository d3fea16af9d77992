internal import Contracts
internal import Foundation
internal import Platform
internal import Simulator
public import Tracing

/// The child's side of grading: one step's checks, in order, up to the first broken rule.
extension [Check] {
  /// Runs the checks and ends the process. Whatever the code under test does, the report stays.
  ///
  /// - Parameter draw: makes a picture of a run that broke a rule, and says where it is.
  public func runAndExit(reportPath: String, writePage: (Trace) -> String?) -> Never {
    precondition(!isEmpty, "a step without checks would pass whatever it holds")
    if !FileManager.default.fileExists(atPath: reportPath) {
      _ = FileManager.default.createFile(atPath: reportPath, contents: nil)
    }
    guard let file = FileHandle(forWritingAtPath: reportPath), (try? file.seekToEnd()) != nil else {
      FileHandle.standardError.write(Data("cannot write the report \(reportPath)\n".utf8))
      exit(74)
    }
    @Sendable func report(_ line: ReportLine) { line.write(to: file) }
    Todo.onReached { heading, path, line in
      report(.unimplemented(heading: heading, path: path, line: line))
      _exit(0)
    }
    for check in self {
      if check.preparation != nil {
        report(.preparing)
        // If this fails, the step's own checks say which rule is broken.
        try? check.prepare()
      }
      report(.checking(check.rule, call: check.call))
      if let line = outcome(of: check, report, writePage) {
        report(line)
        exit(0)
      }
    }
    report(.passed(peakMemory: ProcessGuard.peakMemory))
    exit(0)
  }

  /// The line for the report if the rule is broken; nil if it is kept.
  ///
  /// - Parameter report: called with how much was tried, and with a finding before a shorter run is
  ///   looked for. That runs the learner's code again, and if it crashes then, this finding is
  ///   already in the report.
  private func outcome(
    of check: Check, _ report: (ReportLine) -> Void, _ draw: (Trace) -> String?
  ) -> ReportLine? {
    do {
      if let words = try check.run() { report(.coverage(words)) }
      return nil
    } catch let advice as Advice {
      report(.note(advice.note))
      return nil
    } catch let found as ShrinkableViolation {
      report(.failed(found.violation))
      var finding = (try? found.shrink()) ?? found.violation
      finding.pagePath = finding.recording.flatMap(draw)
      return .failed(finding)
    } catch var finding as RuleViolation {
      finding.pagePath = finding.recording.flatMap(draw)
      return .failed(finding)
    } catch SimulationError.deadlock(let time) {
      return .deadlocked(ResultFormatter.deadlock(check, after: time))
    } catch let error as SimulationError {
      return .deadlocked(RuleViolation(check.rule, error.description))
    } catch let leak as SimulationLeak {
      return .failed(ResultFormatter.leaked(leak, in: check))
    } catch {
      return .failed(ResultFormatter.threw(error, in: check))
    }
  }
}

/// A line of a child's report.
///
/// The report is append-only and written line by line, so whatever ends the child, the lines
/// before that say how far it came.
enum ReportLine: Codable, Hashable, Sendable {
  /// A check begins: if this is the last line, the code crashed or never returned in it.
  case checking(Rule, call: String)
  /// Rules of later steps are called, to get to what is judged next. If this is the last line,
  /// or the last but "unwritten", nothing is held against the step.
  case preparing
  case unimplemented(heading: String, path: String, line: Int)
  /// The last one counts: a later one shows the same breach in a shorter run.
  case failed(RuleViolation)
  /// Nothing is left to run, and the call has not come back.
  case deadlocked(RuleViolation)
  /// How much a check has tried that passed, in words.
  case coverage(String)
  /// Advice that doesn't affect the verdict.
  case note(String)
  /// Every check passed; the most memory that took, in bytes.
  case passed(peakMemory: Int)
}

extension ReportLine {
  func write(to report: FileHandle) {
    guard var data = try? JSONEncoder().encode(self) else { return }
    data.append(UInt8(ascii: "\n"))
    try? report.write(contentsOf: data)
  }

  /// The lines of a report; a last line that was cut off is left out.
  static func read(_ data: Data) -> [ReportLine] {
    data.split(separator: UInt8(ascii: "\n")).compactMap {
      try? JSONDecoder().decode(ReportLine.self, from: Data($0))
    }
  }
}
