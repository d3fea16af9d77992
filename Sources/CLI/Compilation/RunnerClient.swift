package import Foundation
package import Grading
internal import Platform

/// Runs a chapter's runner in a child process and shows its output.
package struct RunnerClient: Sendable {
  private let context: CommandContext

  package init(_ context: CommandContext) { self.context = context }

  /// Runs the runner with a request, shows its output, and returns an exit code.
  ///
  /// - Parameter checkCommand: The command to suggest if the code crashes. By default, it checks
  ///   the whole chapter.
  func show(
    _ request: RunnerRequest, of chapter: Chapter, target: GradingTarget,
    checkCommand: String? = nil
  ) async throws -> Int32 {
    let runner = try await Grader(context).runner(for: chapter, target: target).get()
    let output = try await run(request, using: runner, target: target)
    display(output, checkCommand: checkCommand ?? "check \(chapter.number)")
    return output.status == .exited(0) ? 0 : 1
  }

  /// Simulates a cluster, and returns the run's narration and the contents of its trace file.
  ///
  /// - Throws: `WorkbookError` if the run doesn't finish.
  package func record(
    _ request: RunnerRequest, of chapter: Chapter, target: GradingTarget
  ) async throws -> (narration: [String], trace: Data) {
    let runner = try await Grader(context).runner(for: chapter, target: target).get()
    let file = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-\(UUID().uuidString).jsonl")
    defer { try? FileManager.default.removeItem(at: file) }
    var request = request
    request.options[.trace] = file.path
    let output = try await run(request, using: runner, target: target)
    guard output.status == .exited(0), let trace = try? Data(contentsOf: file) else {
      let lines = Self.format(
        output.lines, status: output.status, checkCommand: "check \(chapter.number)",
        root: context.root,
        style: .plain)
      throw WorkbookError(lines.joined(separator: "\n"))
    }
    return (output.lines, trace)
  }

  /// Shows each part of a simulation in its own process, so that a crash or a `todo` in one part
  /// doesn't hide the others.
  func showParts(of chapter: Chapter, target: GradingTarget) async throws -> Int32 {
    let runner = try await Grader(context).runner(for: chapter, target: target).get()
    let request = RunnerRequest(.simulate, chapter)
    let list = try await run(request, using: runner, target: target)
    guard list.status == .exited(0) else {
      throw WorkbookError("The runner failed to start:\n" + list.lines.joined(separator: "\n"))
    }
    var lastError: [String] = []
    for part in list.lines {
      let output = try await run(
        RunnerRequest(.simulate, chapter, [.part: part]), using: runner, target: target)
      // Several parts may stop at the same `todo`, so report it only once.
      if output.status != .exited(0), output.lines == lastError { continue }
      lastError = output.status == .exited(0) ? [] : output.lines
      display(output, checkCommand: "check \(chapter.number)")
      context.console.write()
    }
    return 0
  }

  private func display(_ output: (lines: [String], status: ProcessExit), checkCommand: String) {
    let console = context.console
    console.write(
      Self.format(
        output.lines, status: output.status, checkCommand: checkCommand, root: context.root,
        style: console.style))
  }

  private func run(
    _ request: RunnerRequest, using runner: ChapterProgram, target: GradingTarget
  ) async throws -> (lines: [String], status: ProcessExit) {
    let console = context.console
    var environment = context.environment
    environment["SWIFT_DETERMINISTIC_HASHING"] = "1"
    environment["SWIFT_BACKTRACE"] = "enable=no"
    let progress = ProgressIndicator("running …", on: console)
    defer { progress.end() }
    var request = request
    request.options.merge([.subject: target.rawValue, .width: console.style.width])
    let child = runner.process(request.arguments, environment: environment)
    return try await child.output(timeout: StepRunner.timeout)
  }

  /// Returns the runner's output, with an explanation if it didn't finish.
  ///
  /// The runner explains exit codes 1 (a failure) and 74 (an unwritable file) itself.
  static func format(
    _ lines: [String], status: ProcessExit, checkCommand: String, root: URL, style: TextStyle
  ) -> [String] {
    switch status {
    case .exited(0), .exited(1), .exited(74): return lines
    case .exited(3):
      // `todo` prints its source position on the last line before it exits.
      let position = (lines.last ?? "").shorteningPaths(below: root)
      return lines.dropLast() + style.wrapped(position, indent: 0)
    case .exited, .signaled, .timedOut:
      let reason = status == .timedOut ? "timed out" : "crashed"
      return lines.prefix { !$0.contains("Fatal error") && !$0.hasPrefix("***") }
        + style.advice(
          "Your code \(reason) in this run.", then: [(checkCommand, "find out why and where")])
    }
  }
}

extension String {
  /// Returns the string with paths made relative to the workbook, or to a scratch copy of it.
  package func shorteningPaths(below root: URL) -> String {
    replacing(root.path + "/", with: "").replacing(/\.build\/copy(?:-\d+)?\//, with: "")
  }
}
