import Contracts
import Foundation
import Grading
import Platform
import RunnerCore
import Simulator
import TestSupport
import Testing

/// The part of a simulated test that runs in the child process.
package final class ChildRun: Sendable {
  typealias Body = @Sendable () async throws -> Void

  /// This process's run, or nil in the process that started the tests.
  package static let current: ChildRun? = ChildRequest.current.map(ChildRun.init)

  /// The number of issues of each kind to report.
  private static let maxIssues: Int = 10

  private let request: ChildRequest
  private let report: Locked<TestReport> = Locked(TestReport())
  private let isCanceled: Locked<Bool> = Locked(false)

  private init(_ request: ChildRequest) { self.request = request }

  /// Runs the requested case with each seed, and exits. For any other case, it throws.
  func run(_ test: Test, _ testCase: Test.Case, _ body: Body) async throws {
    // A test can both declare the trait and inherit it.
    guard SimulatedRun.current == nil else { return try await body() }
    guard "\(test.id)" == request.testID else { throw RunsInAnotherProcess() }
    let index = report.withLock { report in
      report.caseLabels.append(testCase.label)
      return report.caseLabels.count - 1
    }
    guard index == request.caseIndex else { throw RunsInAnotherProcess() }
    let seeds = test.seeds.prefix(request.runsOnlyFirstSeed ? 1 : .max)
    let handler = IssueHandlingTrait.compactMapIssues { [self] in record($0) }
    // The simulation has finished with the body by the time that `simulate` returns.
    try await withoutActuallyEscaping(body) { body in
      try await handler.provideScope(for: test, testCase: testCase) {
        await withTaskCancellationHandler {
          await setLimits()
          for seed in seeds { await simulate(seed: seed, body) }
        } onCancel: {
          isCanceled.withLock { $0 = true }
        }
      }
    }
    exit { $0.isFinished = true }
  }

  /// Exits if this is the requested test, none of whose cases has run.
  func finishListingCases(of test: Test) {
    guard "\(test.id)" == request.testID else { return }
    if request.caseIndex != nil { record(RunFailure.changingArguments) }
    exit { $0.isFinished = true }
  }

  /// Runs the body once, and exits if it fails. The watchdog needs every run on the same thread.
  @MainActor private func simulate(seed: Int, _ body: @escaping Body) {
    update { $0.seed = seed }
    markOutput(ofSeed: seed)
    let run = SimulatedRun(seed: UInt64(truncatingIfNeeded: seed), isTrial: request.isTrial)
    SimulatedRun.active.withLock { $0 = run }
    defer { SimulatedRun.active.withLock { $0 = nil } }
    do {
      try run.simulation.run { [self] _ in
        do { try await body() } catch { record(error) }
        conclude(run)
      }
    } catch {
      switch error as? SimulationError {
      case .stepLimitExceeded, .endlessPolling: update { $0.reachedJobLimit = true }
      default: break
      }
      record(Test.current?.mayUseExitTest == true ? RunFailure.exitTest(causing: error) : error)
      conclude(run)
    }
  }

  @MainActor private func setLimits() {
    ErrorBacktraces.disable()
    ProcessGuard.enableLineBuffering()
    ProcessGuard.exitWhenOrphaned()
    ProcessGuard.limit(memory: 2 << 30, fileSize: StepLauncher.outputLimit)
    Watchdog.start(cpuLimit: TimeLimit.step)
    RunLog.start(.simulating)
    Todo.onReached { [self] label, path, line in
      exit {
        $0.unimplementedStep = label
        $0.todoPosition = "\(path.fileName):\(line)"
      }
    }
  }

  /// Marks the start of a run in the log, dropping earlier runs if they leave too little room.
  private func markOutput(ofSeed seed: Int) {
    fflush(nil)
    let log = FileHandle.standardOutput
    if let size = try? log.offset(), size > StepLauncher.outputLimit / 2 {
      try? log.truncate(atOffset: 0)
    }
    try? log.write(contentsOf: Data(SeedMarker.line(for: seed).utf8))
  }

  /// Checks the run's invariants, and then either stops its clusters or exits.
  private func conclude(_ run: SimulatedRun) {
    let clusters = run.clusters.value
    for violation in clusters.compactMap(\.violation)
    where !report.value.issues.contains(where: { $0.text.contains(violation) }) {
      record(RunFailure(violation))
    }
    if run.simulation.leaks.contains(.realThread) { record(SimulationLeak.realThread) }
    guard report.value.failures.isEmpty, !isCanceled.value else {
      exit { report in
        report.isFinished = true
        if isCanceled.value { report.cancellation = report.cancellation ?? "" }
      }
    }
    if !report.value.issues.contains(where: { $0.kind == .warning }),
      let warning = clusters.compactMap(\.warning).first
    {
      add(TestReport.Issue(kind: .warning, text: warning))
    }
    for cluster in clusters { cluster.shutDown() }
  }

  /// Notes an issue, and returns it with a comment by which the parent finds its full description.
  private func record(_ issue: Issue) -> Issue? {
    let marker = "issue \(report.value.issues.count) of \(request.testID)"
    let isAdded = add(
      TestReport.Issue(
        kind: issue.isFailure ? .failure : issue.severity == .warning ? .warning : .known,
        text: "\(issue)", location: issue.sourceLocation, marker: marker))
    var issue = issue
    issue.comments.append(Comment(rawValue: marker))
    return isAdded ? issue : nil
  }

  private func record(_ error: any Error) {
    guard !isCanceled.value else {
      // `Test.cancel` throws an opaque error, so its comment is only a best effort.
      let comment = Mirror(reflecting: error).children.compactMap { $0.value as? Comment }.first
      return update { $0.cancellation = comment?.rawValue }
    }
    // `#require` records an issue before it throws.
    if error is ExpectationFailedError, !report.value.issues.isEmpty { return }
    let failure = error as? RunFailure ?? RunFailure("Caught error: \(error)")
    add(TestReport.Issue(text: failure.description, location: failure.location))
  }

  /// Adds an issue unless there are enough of its kind, and returns whether it did.
  @discardableResult private func add(_ issue: TestReport.Issue) -> Bool {
    guard report.value.issues.count(where: { $0.kind == issue.kind }) < Self.maxIssues else {
      return false
    }
    let clusters = SimulatedRun.current?.clusters.value ?? []
    var issue = issue
    if !clusters.isEmpty { issue.time = ResultFormatter.describe(elapsedTime) }
    update { report in
      if issue.kind == .failure, report.failures.isEmpty {
        report.timeline = clusters.flatMap(\.failureContext)
      }
      report.issues.append(issue)
    }
    return true
  }

  /// Changes the report and writes it right away, because the process may crash at any time.
  private func update(_ change: (inout TestReport) -> Void) {
    report.withLock(change)
    guard let data = try? JSONEncoder().encode(report.value) else { return }
    try? data.write(to: request.reportFile)
  }

  private func exit(after change: (inout TestReport) -> Void) -> Never {
    update(change)
    fflush(nil)
    // `HostedProcess` expects every child to fail, so that one condition also covers a crash.
    _exit(1)
  }
}

extension RunFailure {
  static let changingArguments: RunFailure = RunFailure(
    "A simulated test runs in a process of its own, so its arguments must be the same every time.")

  fileprivate static func exitTest(causing error: any Error) -> RunFailure {
    RunFailure("\(error)\nThe simulator can't wait for an exit test. Run it without `.simulated`.")
  }
}

extension Test {
  /// Whether the test's file has an exit test, which looks like a deadlock to the simulator.
  fileprivate var mayUseExitTest: Bool {
    let source = try? String(contentsOfFile: sourceLocation.filePath, encoding: .utf8)
    return source?.contains("processExitsWith") == true
  }
}
