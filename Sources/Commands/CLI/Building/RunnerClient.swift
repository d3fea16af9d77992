internal import Curriculum
package import Feedback
package import Foundation
package import Grading
internal import Platform
internal import Simulator

/// Runs a chapter's runner in a child process and shows its output.
package struct RunnerClient: Sendable {
  private let context: CommandContext

  package init(_ context: CommandContext) { self.context = context }

  /// Runs the runner with a request, shows its output, and returns an exit code.
  func show(_ request: RunnerRequest, target: GradingTarget) async throws -> Int32 {
    let runner = try await runner(for: request, target: target)
    let output = try await run(request, using: runner, target: target)
    context.console.write(format(output, of: request, target: target, style: context.console.style))
    return output.status == .exited(0) ? 0 : 1
  }

  /// Simulates a cluster, and returns the run's narration and the contents of its trace file.
  package func record(
    _ request: RunnerRequest, target: GradingTarget
  ) async throws -> (narration: [String], trace: Data) {
    let runner = try await runner(for: request, target: target)
    let file = URL.temporaryDirectory.appendingPathComponent("workbook-\(UUID()).jsonl")
    defer { try? FileManager.default.removeItem(at: file) }
    var request = request
    request.options[.trace] = file.path
    let output = try await run(request, using: runner, target: target)
    guard output.status == .exited(0) else {
      var style: TextStyle = .plain
      style.program = context.console.style.program
      style.actualPaths = context.console.style.actualPaths
      let lines = format(output, of: request, target: target, style: style)
      throw WorkbookError(lines.joined(separator: "\n"))
    }
    return (output.lines, try Data(contentsOf: file))
  }

  /// Shows each part of a simulation in its own process, so that a crash or a `todo` in one part
  /// doesn't hide the others.
  func showParts(of chapter: Chapter, target: GradingTarget) async throws -> Int32 {
    var request = RunnerRequest(.simulate, chapter)
    let runner = try await runner(for: request, target: target)
    let list = try await run(request, using: runner, target: target)
    guard list.status == .exited(0) else {
      throw WorkbookError("The runner failed to start:\n" + list.lines.joined(separator: "\n"))
    }
    var lastError: [String] = []
    for part in list.lines {
      request.options[.part] = part
      let output = try await run(request, using: runner, target: target)
      // Several parts may stop at the same `todo`, so report it only once.
      if output.status != .exited(0), output.lines == lastError { continue }
      lastError = output.status == .exited(0) ? [] : output.lines
      context.console.write(
        format(output, of: request, target: target, style: context.console.style) + [""])
    }
    return 0
  }

  private func runner(
    for request: RunnerRequest, target: GradingTarget
  ) async throws -> ChapterProgram {
    guard let chapter = Curriculum.chapter(request.chapter) else { fatalError("unknown chapter") }
    let pipeline = GradingPipeline(context, hostsServers: request.command == .records)
    return try await pipeline.runner(for: chapter, target: target).get()
  }

  private func run(
    _ request: RunnerRequest, using runner: ChapterProgram, target: GradingTarget
  ) async throws -> ChildProcess.Output {
    var environment = context.environment
    environment["SWIFT_DETERMINISTIC_HASHING"] = "1"
    environment["SWIFT_BACKTRACE"] = "enable=no"
    let progress = ProgressIndicator("running …", console: context.console)
    defer { progress.end() }
    var request = request
    request.options.merge([.subject: target.rawValue, .width: context.console.style.width])
    request.options[.learnerFolder] = context.console.style.code.folders.first
    request.options[.program] = context.console.style.program.rawValue
    let child = runner.process(request.arguments, environment: environment)
    let (lines, status) = try await child.output(timeout: StepLauncher.timeout)
    if status == .timedOut { throw StepLauncher.timeoutError }
    return (CapturedOutput.unmarked(lines, keepingForwarded: status != .exited(0)), status)
  }

  /// Returns the runner's output, with an explanation if it didn't finish.
  ///
  /// The runner prints its own explanation for exit codes 1 (a failure), 69 (an unsupported
  /// command) and 74 (a write error).
  private func format(
    _ output: ChildProcess.Output, of request: RunnerRequest, target: GradingTarget,
    style: TextStyle
  ) -> [String] {
    let (lines, status) = output
    switch status {
    case .exited(0), .exited(1), .exited(69), .exited(74): return lines
    case .exited(3):
      // `todo` prints its source position on the last line before it exits.
      let position = (lines.last ?? "").shorteningPaths(relativeTo: context.root, style: style)
      return lines.dropLast() + style.wrapped(position, indent: 0)
    case .exited, .signaled, .timedOut:
      let limit: ExceededLimit? = ExceededLimit(markedIn: lines.joined(separator: "\n"))
      let reason = limit == nil || limit == .memory ? "crashed" : "timed out"
      // `simulate --checker` can run both a learner's code and the solution.
      let code = CodeSelection(target, folder: context.learnerWork?.path)
      let command = Suggestion(
        "check \(request.selection)", "find out why and where", running: code)
      return Self.abbreviated(lines.prefix { !$0.contains("Fatal error") && !$0.hasPrefix("***") })
        + style.advice("Your code \(reason) in this run.", commands: [command])
    }
  }

  /// Keeps only both ends of a long output, such as that of a `print` in an infinite loop.
  private static func abbreviated(_ lines: [String]) -> [String] {
    let keptAtEachEnd = 20
    let omitted = lines.count - 2 * keptAtEachEnd
    guard omitted > 1 else { return lines }
    return lines.prefix(keptAtEachEnd) + ["… \(omitted) more lines …"] + lines.suffix(keptAtEachEnd)
  }
}

extension String {
  /// Returns a runner's output with the compiler's paths replaced by ones that the reader can open.
  package func shorteningPaths(relativeTo root: URL, style: TextStyle) -> String {
    replacing(root.path + "/", with: "").replacing(/\.build\/copy(?:-\d+)?\//, with: "")
      .replacing(/Chapters\/[^:]+\.swift/) { style.path(String($0.output)) }
  }
}
