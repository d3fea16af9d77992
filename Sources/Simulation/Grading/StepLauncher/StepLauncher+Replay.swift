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
        .rule: onlyRule, .unlockedBy: onlyUnlockedBy,
      ])
  }

  /// Starts the runner with the given arguments, and returns what it prints.
  public func output(for arguments: [String]) async throws -> String {
    let child = program.process(arguments, environment: Self.environment)
    let (lines, status) = try await child.output(timeout: Self.timeout)
    let text: String = lines.map { $0 + "\n" }.joined()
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
