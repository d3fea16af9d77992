package import CLI
internal import Curriculum
package import Feedback
internal import Foundation
internal import Grading
internal import Platform

/// The benchmarks that the `bench` command runs.
final class Bench: Sendable {
  let context: CommandContext
  /// The runners built so far, by chapter number.
  private let runners: Locked<[Int: URL]> = Locked([:])
  /// How many measurements have failed and been repeated.
  let retryCount: Locked<Int> = Locked(0)

  init(context: CommandContext) { self.context = context }

  /// Returns the chapter's runner, building it on first use.
  func runner(for chapter: Chapter) async throws -> URL {
    if let runner = runners.value[chapter.number] { return runner }
    let program = try await GradingPipeline(context, hostsServers: true)
      .runner(for: chapter, target: .solution).get()
    runners.withLock { $0[chapter.number] = program.executable }
    return program.executable
  }

  /// Chapter 4. Most benchmarks run its reference solution.
  static var replicationChapter: Chapter { Curriculum.chapters[3] }

  /// Runs the benchmarks that `bench` includes by default.
  func defaultSections() async throws -> [BenchReport.Section] {
    [
      .init(title: "graders", figures: try await graderMetrics()),
      .init(title: "simulator", figures: try await simulatorSpeed()),
      .init(title: "trace viewer", figures: try await tracePageMetrics()),
      .init(title: "scaling", figures: try await scalingMetrics()),
    ]
  }

  func clusterSections(includingSnapshots: Bool) async throws -> [BenchReport.Section] {
    var parts = [BenchReport.Section(title: "real servers", figures: try await clusterMetrics())]
    guard hasRedisBenchmark else {
      context.console.writeError(
        "redis-benchmark isn't installed, so the rows that need it are skipped.")
      return parts
    }
    let title = "throughput with `redis-benchmark -c 1000 -d 3 -n 100000`"
    let throughput: [Metric] = try await writeThroughput() + readThroughput()
    let snapshots: [Metric]? = includingSnapshots ? try await snapshotMetrics() : nil
    parts.append(.init(title: title, figures: throughput + [retryMetric]))
    if let snapshots { parts.append(.init(title: "snapshots", figures: snapshots)) }
    return parts
  }

  /// Returns the compiler's version, such as "Swift 6.3.1".
  func toolchain() async throws -> String {
    let lines = try await run("swift", ["--version"])
    let version = lines.lazy.compactMap { $0.firstMatch(of: /Swift version (\S+)/) }.first
    guard let version else { throw WorkbookError("swift didn't report its version.") }
    return "Swift \(version.1)"
  }

  /// Runs a workload on a reference solution, and returns the time (including startup) and output.
  func timeRunner(chapter number: Int, _ workload: RunOptions) async throws -> (Duration, [String])
  {
    guard let chapter = Curriculum.chapter(number) else { return (.zero, []) }
    let runner = try await runner(for: chapter)
    let start = ContinuousClock.now
    var request = RunnerRequest(.pace, chapter, workload)
    request.options[.subject] = GradingTarget.solution.rawValue
    let lines = try await run(runner.path, request.arguments)
    return (ContinuousClock.now - start, lines)
  }

  /// Runs a program to completion and returns its output.
  ///
  /// - Throws: `WorkbookError` with the relevant lines of output if the program fails.
  @discardableResult
  func run(_ program: String, _ arguments: [String], in folder: URL? = nil) async throws -> [String]
  {
    let name = URL(fileURLWithPath: program).lastPathComponent
    let command = ([name] + arguments).joined(separator: " ")
    let progress = ProgressIndicator("\(command) …", console: context.console)
    defer { progress.end() }
    let (lines, status) = try await makeProcess(program, arguments, in: folder).output()
    guard status == .exited(0) else {
      if let crash = SwiftPMCrash(command: command, output: lines) { throw crash }
      throw WorkbookError(
        "`\(command)` failed:\n" + Self.relevantLines(lines).joined(separator: "\n"))
    }
    return lines
  }

  /// Tries a measurement three times, and reports and counts each failure of the given type.
  ///
  /// On a busy machine, a leader change can abort `redis-benchmark` with a `WorkbookError`.
  func retrying<Value, Failure: Error>(
    after _: Failure.Type = WorkbookError.self, _ attempt: () async throws -> Value
  ) async throws -> Value {
    for _ in 1..<3 {
      do { return try await attempt() } catch let error as Failure {
        retryCount.withLock { $0 += 1 }
        context.console.writeError("\(error)\nRetrying.")
      }
    }
    return try await attempt()
  }

  /// Prepares a program to run in the environment that a learner would have.
  func makeProcess(_ program: String, _ arguments: [String], in folder: URL?) -> ChildProcess {
    var child = context.program(program, arguments, in: folder)
    // SwiftPM's build plan depends on the environment, so these variables would skew results.
    for name in ["CHAPTER", "OWN_TESTS", "SOLUTION", "NO_COLOR"] { child.environment[name] = nil }
    return child
  }

  /// Returns up to 20 lines that report errors or failed tests, or else the last 20 lines.
  static func relevantLines(_ lines: [String]) -> [String] {
    let errors = lines.filter { $0.contains("error:") || $0.contains("✘") }
    return errors.isEmpty ? lines.suffix(20) : Array(errors.prefix(20))
  }
}

package enum BenchCommand {
  package static func run(_ arguments: Arguments, _ context: CommandContext) async throws -> Int32 {
    let selection = ["--cluster", "--feedback", "--all"].filter(arguments.has)
    guard selection.count <= 1 else {
      throw UsageError("Choose only one of --cluster, --feedback and --all.")
    }
    let isAll = arguments.has("--all")
    // Get the revision first, because the results don't cover edits made during the run.
    let revision: Revision? = arguments.has("--record") ? try await Revision(context: context) : nil
    let bench = Bench(context: context)
    var parts: [BenchReport.Section] = []
    if isAll || selection.isEmpty { parts += try await bench.defaultSections() }
    if isAll || arguments.has("--cluster") {
      parts += try await bench.clusterSections(includingSnapshots: isAll)
    }
    // This takes by far the longest, so it runs last, where no other failure can waste it.
    if isAll || arguments.has("--feedback") {
      let feedback: [BenchReport.Section] = try await withTemporaryFolder {
        try await FeedbackLoop(bench: bench, folder: $0).sections()
      }
      parts.insert(contentsOf: feedback, at: 0)
    }
    let report = BenchReport(
      machine: .current, toolchain: try await bench.toolchain(), build: BenchReport.currentBuild,
      parts: parts)
    context.console.write(
      arguments.has("--json") ? [try report.json] : report.lines(style: context.console.style))
    if arguments.has("--record") {
      let recorded: [String] = try RecordedTable.lines(in: context)
      try RecordedTable.write(report.markdown(at: revision, mergingInto: recorded), in: context)
    }
    if arguments.has("--strict") { try report.requireTargets() }
    return 0
  }
}
