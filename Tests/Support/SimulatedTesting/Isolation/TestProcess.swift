package import Foundation
import Grading
import GradingSupport
import Platform
import Simulator
package import Testing

/// Runs one case of a test by starting the test executable again.
package struct TestProcess: Sendable {
  /// The error for a test host under which a child can't be started.
  package struct UnsupportedHost: Error {
    package static let advice: String = "Run this test with `swift test`."
  }

  /// Whether SwiftPM started this process, so that we know which arguments a child needs.
  static let isUnderSwiftPM: Bool =
    CommandLine.arguments.contains("--testing-library") && HostedProcess.override == nil

  /// Whether it's worth trying to start a child.
  package static let isSupported: Bool = isUnderSwiftPM || HostedProcess.hasEntryPoint

  private let test: Test
  private let plugin: URL?

  /// - Parameter plugin: A compiled submission for `underTest` to use instead of the learner's.
  package init(_ test: Test, plugin: URL? = nil) {
    self.test = test
    self.plugin = plugin
  }

  /// Returns the test's cases, without running any.
  func listCases() async throws -> CaseList {
    CaseList(labels: test.isParameterized ? try await run(case: nil).caseLabels : [""])
  }

  /// Runs the case at this position, or lists the cases if `index` is nil.
  package func run(case index: Int? = 0, onlyFirstSeed: Bool = false, isTrial: Bool = false)
    async throws -> TestReport
  {
    let request = ChildRequest(
      testID: "\(test.id)", caseIndex: index, runsOnlyFirstSeed: onlyFirstSeed, isTrial: isTrial,
      plugin: plugin, folder: URL.temporaryDirectory.appendingPathComponent("workbook-\(UUID())"))
    try FileManager.default.createDirectory(
      at: request.attachmentsFolder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: request.folder) }
    try Data().write(to: request.logFile)
    let status =
      Self.isUnderSwiftPM
      ? try await relaunch(request) : try await HostedProcess.run(request, for: test)
    try Task.checkCancellation()
    if status == .timedOut { throw StepLauncher.timeoutError }
    let log = StepLauncher.tail(of: try Data(contentsOf: request.logFile))
    guard let data = try? Data(contentsOf: request.reportFile) else {
      guard Self.isUnderSwiftPM else { throw UnsupportedHost() }
      throw RunFailure("The test's process didn't start:\n\(log)")
    }
    var report = try JSONDecoder().decode(TestReport.self, from: data)
    report.add(EventStream((try? Data(contentsOf: request.eventsFile)) ?? Data()))
    var lines = CapturedOutput.unmarked(log.components(separatedBy: "\n"), keepingForwarded: true)
    if lines.last == "" { lines.removeLast() }
    if !report.isFinished, report.unimplementedStep == nil {
      let crash: CrashLog = crash(in: log, status: status)
      report.issues.append(issue(for: crash))
      report.reachedJobLimit = crash.exceededLimit?.isStepLimit == true
      lines = CrashLog.printedLines(in: Data(lines.joined(separator: "\n").utf8))
    }
    report.output = SeedMarker.output(in: lines, onlyLastSeed: !report.failures.isEmpty)
    return report
  }

  /// Returns the ID of every test in this executable, whatever the command's filters.
  package static func listTests() async throws -> [String] {
    // The higher verbosity adds each test's position, which is part of its ID.
    let child = ChildProcess(
      executable: URL(fileURLWithPath: CommandLine.arguments[0]),
      arguments: loadingArguments + ["--list-tests", "--verbosity", "1"],
      environment: StepLauncher.environment)
    return try await child.output(timeout: StepLauncher.timeout).lines
  }

  /// The arguments that load the tests, without those that select tests or write results.
  private static var loadingArguments: [String] {
    zip(CommandLine.arguments, CommandLine.arguments.dropFirst())
      .filter { option, _ in ["--test-bundle-path", "--testing-library"].contains(option) }
      .flatMap { [$0, $1] }
  }

  private func relaunch(_ request: ChildRequest) async throws -> ProcessExit {
    let options: [(String, String)] = [
      ("--filter", request.filter), ("--verbosity", "\(Int.min)"),
      ("--event-stream-output-path", request.eventsFile.path),
      ("--event-stream-version", EventStream.version),
      ("--attachments-path", request.attachmentsFolder.path),
    ]
    var environment = StepLauncher.environment
    environment[ChildRequest.variable] = try request.json
    let child = ChildProcess(
      executable: URL(fileURLWithPath: CommandLine.arguments[0]),
      arguments: Self.loadingArguments + options.flatMap { [$0, $1] }, environment: environment)
    return try await child.run(
      output: FileHandle(forWritingTo: request.logFile), timeout: StepLauncher.timeout)
  }

  private func crash(in log: String, status: ProcessExit) -> CrashLog {
    let signal: Int32? = if case .signaled(let number) = status { number } else { nil }
    // Without a backtrace, which a Mac may not provide, the error message names a file.
    let paths = TargetFiles(in: StepLauncher.root.appending(path: "Chapters"), path: "Chapters")
    return CrashLog(log, signal: signal, paths: paths.swiftFiles, testPaths: testPaths)
  }

  private func issue(for crash: CrashLog) -> TestReport.Issue {
    let position = crash.position.map { " at \($0)" } ?? ""
    let text =
      if let reason = crash.exceededLimit?.hangReason {
        "The test hung\(position): \(reason)."
      } else if crash.exceededLimit == .cpuTime {
        "The test reached its limit on CPU time. Try fewer seeds."
      } else {
        "The test crashed\(position): \(crash.reason)."
      }
    return TestReport.Issue(text: text)
  }

  /// The test's own file, and the helper files beside it.
  private var testPaths: [String] {
    let folder: URL = URL(filePath: test.sourceLocation.filePath).deletingLastPathComponent()
    let path: Substring = folder.path.trimmingPrefix(StepLauncher.root.path + "/")
    return TargetFiles(in: folder, path: String(path)).swiftFiles
  }
}
