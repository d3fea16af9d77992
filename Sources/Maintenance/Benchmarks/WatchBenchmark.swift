internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// Times a running `watch` in a clone that's already built.
struct WatchBenchmark {
  typealias Output = AsyncStream<String>.Iterator

  let bench: Bench
  let clone: CommandContext

  /// Compares how soon a failing step is reported when its chapter is watched, and when only it is.
  func firstResult() async throws -> Metric {
    let answer: TimedAnswer = .wrongAnswer
    let chapter: String = "\(answer.chapter.number)"
    let alone: Duration = try await timeFailure(of: answer, watching: answer.step)
    let first: Duration = try await timeFailure(of: answer, watching: chapter)
    return Metric(
      "`watch \(chapter)`, with a bug in \(answer.step)",
      .ratio(first / alone, to: "that step alone", digits: 2), .seconds(first),
      target: .atMost(1.4), table: "Save to first result")
  }

  /// Runs `watch` for as long as `body` reads its output.
  func watching<Value>(_ selection: String, _ body: (inout Output) async throws -> Value)
    async throws -> Value
  {
    let progress = ProgressIndicator(
      "workbook watch \(selection) …", console: bench.context.console)
    defer { progress.end() }
    let (output, continuation) = AsyncStream<String>.makeStream()
    // Run the executable directly: on Linux, the baseline hangs while a `swift run` is active.
    let executable: String = PathScript(root: clone.root).file.path
    let child = bench.makeProcess(executable, ["watch", selection], in: clone.root)
    let watcher = Task {
      defer { continuation.finish() }
      // Without a timeout, a save that `watch` misses would hang the benchmark.
      return try await child.run(timeout: .seconds(900)) { continuation.yield($0) }
    }
    let value = await Result {
      var lines: Output = output.makeAsyncIterator()
      return try await body(&lines)
    }
    // Stop `watch`, or it would also grade the next benchmark's edits.
    watcher.cancel()
    _ = await watcher.result
    return try value.get()
  }

  private func timeFailure(of answer: TimedAnswer, watching selection: String) async throws
    -> Duration
  {
    let solution: ReferenceSolution = try clone.solution(of: answer.chapter)
    func save() throws {
      let code: String = answer.code(from: solution, marker: FeedbackLoop.uniqueNumber())
      try clone.write(code, to: answer.chapter.statePath)
    }
    try save()
    return try await watching(selection) { lines in
      var times: [Duration] = []
      for _ in 1...5 {
        try await skip(through: "Watching ", in: &lines)
        try save()
        let start: ContinuousClock.Instant = .now
        try await skip(through: "  ✗ \(answer.step) ", in: &lines)
        times.append(start.duration(to: .now))
      }
      return times.median
    }
  }

  private func skip(through prefix: String, in lines: inout Output) async throws {
    while let line = await lines.next() {
      if line.hasPrefix(prefix) { return }
      if line.hasPrefix("Watching ") { break }
    }
    try Task.checkCancellation()
    throw WorkbookError("`watch` didn't print a line that starts with '\(prefix)'.")
  }
}
