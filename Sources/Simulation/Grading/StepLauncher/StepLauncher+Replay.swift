internal import Foundation
internal import Platform
internal import Simulator

extension StepLauncher {
  /// The maximum size of a replay's output, which includes every event of a long run.
  package static let replayOutputLimit: Int = 128 << 20

  package func request(for step: Step, of chapter: Chapter, target: GradingTarget) -> RunnerRequest
  {
    RunnerRequest(
      .check, chapter, step: step,
      [
        .subject: target.rawValue, .runs: extraRuns, .engines: runsEnginesOnly ? "only" : nil,
        .rule: onlyRule,
      ])
  }

  /// Starts the runner with the given arguments, and returns what it prints.
  public func output(for arguments: [String]) async throws -> String {
    let file = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-\(UUID().uuidString)")
    _ = FileManager.default.createFile(atPath: file.path, contents: nil)
    defer { try? FileManager.default.removeItem(at: file) }
    let child = program.process(arguments, environment: Self.environment)
    let status = try await child.run(output: FileHandle(forWritingTo: file), timeout: Self.timeout)
    let text = try String(contentsOf: file, encoding: .utf8)
    guard status == .exited(0) else { throw RunnerError(output: text) }
    return text
  }

  /// Grades a step again up to the end of one run, and returns that run's transcript.
  ///
  /// Returns nil if the run is never reached, which means that the code isn't deterministic.
  package func transcript(ofRun run: Int, in step: Step, of chapter: Chapter, target: GradingTarget)
    async throws -> Transcript?
  {
    var request = request(for: step, of: chapter, target: target)
    request.options.merge([.replay: run])
    let output = try await execute(request).output
    guard output.lastRun == run else { return nil }
    let (lines, rest) = output.transcript(ofRun: run)
    // A crash report follows the last event, and it may be preceded by unlabeled output.
    let time = lines.last?.time ?? .zero
    return Transcript(
      lines
        + CrashLog.printedLines(in: rest).map {
          TranscriptLine(time: time, lane: "", text: $0, isOutput: true)
        })
  }
}
