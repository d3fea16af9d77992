import Curriculum
import Foundation
import Grading
import GradingSupport
import Platform

/// The lines at the very end of a test run, below Swift Testing's summary, where people look first.
package enum ClosingReport {
  /// What this process has found.
  private static let own: Locked<RunRecord> = Locked(RunRecord())
  /// Marks the processes that tests start, such as exit tests, which have nothing to report.
  private static let nestingVariable: String = "WORKBOOK_TEST_IS_NESTED"

  /// Arranges for the report to be printed when the process exits.
  package static func install() { _ = installed }

  /// - Parameter showsBug: Whether the lines show a step that fails, and isn't just unwritten.
  package static func setStepReport(_ lines: [String], showsBug: Bool = false) {
    own.withLock { record in
      record.stepReport = lines
      record.showsBug = showsBug
    }
  }

  package static func noteFailedStep() { own.withLock { $0.hasFailedStep = true } }

  static func noteFailure(ofExperiment name: String) {
    own.withLock { $0.failedExperiments.append(name) }
  }

  private static let installed: Void = {
    guard getenv(nestingVariable) == nil else { return }
    setenv(nestingVariable, "1", 1)
    #if os(Linux)
      on_exit({ status, _ in ClosingReport.processWillExit(status: status) }, nil)
    #else
      atexit { ClosingReport.processWillExit(status: nil) }
    #endif
  }()

  /// - Parameter status: The process's exit code, which macOS doesn't reveal.
  private static func processWillExit(status: Int32?) {
    let arguments = CommandLine.arguments
    guard !arguments.contains("--list-tests") else { return }
    let isSwiftTesting = arguments.contains("--testing-library")
    let file = StepLauncher.products(anchor: Anchor.self).appending(path: "last-test-run.json")
    let process = [arguments[0], "\(isSwiftTesting)"] + arguments.values(ofOption: bundleOption)
    var record = RunRecord.continuing(file, command: parentID, process: process.joined())
    let own = own.value
    if !own.stepReport.isEmpty {
      record.stepReport = own.stepReport
      record.showsBug = own.showsBug
    }
    record.hasFailedStep = record.hasFailedStep || own.hasFailedStep
    record.failedExperiments += own.failedExperiments
    record.hasFailed = record.hasFailed || status == EXIT_FAILURE
    fflush(nil)
    record.mergeOutputs(arguments: arguments)
    record.write(to: file)
    // XCTest runs first, so it leaves the report to Swift Testing.
    guard isSwiftTesting || status == nil else { return }
    // With a process for each chapter, repeat the long report only in the last.
    let selection: TestSelection = .current
    let showsSteps =
      !own.stepReport.isEmpty || selection.hasFilter || selection.chapter != nil
      || record.processCount > Curriculum.chapters.count
    let steps = showsSteps ? record.stepReport : []
    var notes = record.failureLines
    if record.hasFailedStep, record.failedExperiments.isEmpty, !steps.isEmpty { notes = [] }
    if status == nil, !steps.isEmpty, TestSources.hasUnsimulatedTests {
      notes.append("This leaves out your tests that aren't simulated. Their results are above.")
    }
    if !notes.isEmpty { notes.insert("", at: 0) }
    // A step's bug usually breaks the experiments too, so it gets the last screen.
    let lines: [String] = record.showsBug ? notes + steps : steps + notes
    // Use Swift Testing's stream, or SwiftPM may show the two in either order.
    for line in lines { Terminal.standardError.write(line + "\n") }
  }

  /// The option that names the test bundle on macOS, where every target has the same executable.
  private static let bundleOption: String = "--test-bundle-path"

  /// The parent's PID and, on Linux, its start time, since containers tend to repeat their PIDs.
  private static var parentID: String {
    let status = (try? String(contentsOfFile: "/proc/\(getppid())/stat", encoding: .utf8)) ?? ""
    let fields = status.split(separator: ")").last?.split(separator: " ") ?? []
    return "\(getppid()) \(fields.dropFirst(19).first ?? "")"
  }

  private final class Anchor {}
}
