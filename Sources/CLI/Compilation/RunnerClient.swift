package import Foundation
package import Grading
internal import Platform

/// Runs the learner's code in a child, to show what it does.
package struct RunnerClient: Sendable {
  private let context: CommandContext

  package init(_ surroundings: CommandContext) { self.context = surroundings }

  /// Shows one run.
  ///
  /// - Parameters:
  ///   - words: what the runner is asked to do.
  ///   - again: the command that judges the same code, for when it crashes; `check` if none is
  ///     given.
  /// - Returns: the exit code.
  func show(
    _ words: [String], of chapter: Chapter, target: GradingTarget, checkCommand: String? = nil
  ) async throws -> Int32 {
    let runner = try await Grader(context).runner(for: chapter, target: target).get()
    let said = try await run(words, using: runner, target: target)
    display(said, checkCommand: checkCommand ?? "check \(chapter.number)")
    return said.end == .exited(0) ? 0 : 1
  }

  /// Plays one run of a cluster, and keeps it.
  ///
  /// - Returns: its story, and its trace as a file has it.
  /// - Throws: `WorkbookError`, with a sentence for a person, where the run does not come to its end.
  package func record(
    _ words: [String], of chapter: Chapter, target: GradingTarget
  ) async throws -> (story: [String], trace: Data) {
    let runner = try await Grader(context).runner(for: chapter, target: target).get()
    let file = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-\(UUID().uuidString).jsonl")
    defer { try? FileManager.default.removeItem(at: file) }
    let said = try await run(words + ["--trace", file.path], using: runner, target: target)
    guard said.end == .exited(0), let trace = try? Data(contentsOf: file) else {
      let lines = Self.format(
        said.lines, status: said.end, checkCommand: "check \(chapter.number)", root: context.root,
        style: .plain)
      throw WorkbookError(lines.joined(separator: "\n"))
    }
    return (said.lines, trace)
  }

  /// Shows each part that the chapter has, in a child of its own: if one is not written yet, or
  /// crashes, the others are still shown.
  func showParts(of chapter: Chapter, target: GradingTarget) async throws -> Int32 {
    let runner = try await Grader(context).runner(for: chapter, target: target).get()
    let words = ["simulate", "\(chapter.number)"]
    let list = try await run(words, using: runner, target: target)
    guard list.end == .exited(0) else {
      throw WorkbookError("The runner does not start:\n" + list.lines.joined(separator: "\n"))
    }
    var excuse: [String] = []
    for part in list.lines {
      let said = try await run(words + ["--part", part], using: runner, target: target)
      // Several parts may need the same body that is not written yet: that is said once.
      if said.end != .exited(0), said.lines == excuse { continue }
      excuse = said.end == .exited(0) ? [] : said.lines
      display(said, checkCommand: "check \(chapter.number)")
      context.console.write()
    }
    return 0
  }

  /// Shows what a child said, and if it did not come to its end, why not.
  private func display(_ said: (lines: [String], end: ExitStatus), checkCommand: String) {
    let screen = context.console
    screen.write(
      Self.format(
        said.lines, status: said.end, checkCommand: checkCommand, root: context.root,
        style: screen.style))
  }

  private func run(
    _ words: [String], using runner: ChapterProgram, target: GradingTarget
  ) async throws -> (lines: [String], end: ExitStatus) {
    let screen = context.console
    var environment = context.environment
    environment["SWIFT_DETERMINISTIC_HASHING"] = "1"
    environment["SWIFT_BACKTRACE"] = "enable=no"
    let progress = ProgressIndicator("running …", on: screen)
    defer { progress.end() }
    let options = ["--subject", target.rawValue, "--width", "\(screen.style.width)"]
    let child = runner.process(words + options, environment: environment)
    return try await child.output(timeout: StepRunner.timeout)
  }

  /// What the child wrote, and if it did not come to its end, why not. With exit code 1 the child
  /// has said itself what is wrong, and with 74 that it could not write a file.
  static func format(
    _ lines: [String], status: ExitStatus, checkCommand: String, root: URL, style: TextStyle
  ) -> [String] {
    switch status {
    case .exited(0), .exited(1), .exited(74): return lines
    case .exited(3):
      // The contract's `todo` writes its place last, and ends the process.
      let place = (lines.last ?? "").shorteningPaths(below: root)
      return lines.dropLast() + style.wrapped(place, indent: 0)
    case .exited, .signaled, .timedOut:
      let reason = status == .timedOut ? "came to no end" : "crashed"
      return lines.prefix { !$0.contains("Fatal error") && !$0.hasPrefix("***") }
        + style.advice(
          "Your code \(reason) in this run.", then: [(checkCommand, "says why, and where")])
    }
  }
}

extension String {
  /// Returns the string with paths made relative to the workbook, or to a scratch copy of it.
  package func shorteningPaths(below root: URL) -> String {
    replacing(root.path + "/", with: "").replacing(/\.build\/copy(?:-\d+)?\//, with: "")
  }
}
