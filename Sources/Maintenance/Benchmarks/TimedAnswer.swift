internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// Code such as learners run all day: only the required steps, with a mistake or a `print`.
struct TimedAnswer: Sendable {
  /// Three functions differ from the solution's, so locating the bug takes reruns.
  static let wrongAnswer = TimedAnswer(
    summary: "a wrong answer", chapter: Bench.replicationChapter, step: "4.6",
    insertions: ["4.2": "", "4.5": "", "4.6": "commitIndex = log.lastIndex"], status: .failed,
    target: 10.9)

  static let awaitingLoop = TimedAnswer(
    summary: "a loop that awaits", chapter: Curriculum.chapters[0], step: "1.1",
    insertions: ["1.1": "while let name = names.first { _ = try await files.read(name) }"],
    status: .timeout, target: 9)

  static let printing = TimedAnswer(
    summary: "an answer that prints", chapter: Bench.replicationChapter, step: "4.10",
    insertions: ["4.4": "print(request)"], status: .passed, target: 33)

  let summary: String
  let chapter: Chapter
  /// The step to check.
  let step: String
  /// The code to put at the start of some steps' functions.
  let insertions: [String: String]
  let status: StepResult.Status
  /// The limit on the time, as a multiple of the baseline.
  let target: Double

  /// - Parameter marker: A number that makes the edited functions new to every cache.
  func code(from solution: ReferenceSolution, marker: Int) -> String {
    solution.replacingBodies { region in
      let body: [String] = region.requiredLines(including: nil)
      guard let insertion = insertions[region.step] else { return body }
      return ["_ = \(marker)", insertion] + body
    }
  }

  /// Throws unless the output of `check --json` has the expected verdict.
  ///
  /// Otherwise, a compile error would look like a very fast result.
  func requireVerdict(in lines: [String]) throws {
    struct Verdict: Decodable { let status: String }
    struct Report: Decodable { let steps: [Verdict] }
    let report = try? JSONDecoder().decode(Report.self, from: Data((lines.last ?? "").utf8))
    guard report?.steps.map(\.status) != [status.rawValue] else { return }
    throw WorkbookError(
      "`check \(step)` should report “\(status.rawValue)” for \(summary):\n"
        + Bench.relevantLines(lines).joined(separator: "\n"))
  }
}
