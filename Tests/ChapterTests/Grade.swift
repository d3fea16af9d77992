import Curriculum
import Foundation
import Lab
import Testing

/// Whether a verdict on a chapter is wanted.
///
/// A plain `swift test` grades every chapter. An unwritten step doesn't fail it: its test is
/// canceled, and `Summary` reports the totals. When a chapter is named, as in `CHAPTER=1 swift test`
/// or `--filter Chapter1`, the run fails until all of that chapter's required steps pass.
private let isVerdictAskedFor =
  CommandLine.arguments.contains("--filter") || isOnlyChapter

/// Whether `CHAPTER` has left out all others.
private let isOnlyChapter =
  ProcessInfo.processInfo.environment["CHAPTER"].flatMap(Int.init) != nil

/// Whether all steps of a chapter are to be judged: `--filter Chapter3`, and nothing narrower.
private let isChapterAskedFor =
  zip(CommandLine.arguments, CommandLine.arguments.dropFirst())
  .contains { $0 == "--filter" && $1.wholeMatch(of: /Chapter\d+/) != nil }
  || isOnlyChapter && !CommandLine.arguments.contains("--filter")

/// Whether the tests of a chapter are wanted: `--filter Chapter1` finds those of chapter 10, too.
func isWanted(_ chapter: Int) -> Bool {
  let words = zip(CommandLine.arguments, CommandLine.arguments.dropFirst())
  let named = words.compactMap { word, value in
    word == "--filter" ? value.wholeMatch(of: /Chapter(\d+)/).flatMap { Int($0.1) } : nil
  }
  return named.isEmpty || named.contains(chapter)
}

/// A verdict that is not "passed". An error, because the test's output has it in one line.
struct NotPassed: Error, CustomStringConvertible {
  let description: String
}

private final class Anchor {}

/// Verdicts that are being made: while a test waits for its own, the next step's is begun.
///
/// So two steps are judged at a time, and their tests still report in the chapter's order.
actor Verdicts {
  private var begun: [String: Task<Verdict, any Error>] = [:]

  func verdict(on step: Step, of chapter: Chapter) async throws -> Verdict {
    let verdict = begin(step, of: chapter)
    let following = chapter.steps.drop { $0.number != step.number }.dropFirst().first
    if isChapterAskedFor, let following { _ = begin(following, of: chapter) }
    return try await verdict.value
  }

  private func begin(_ step: Step, of chapter: Chapter) -> Task<Verdict, any Error> {
    if let task = begun[step.number] { return task }
    let examiner = Examiner.forTests(of: chapter, anchor: Anchor.self)
    let task = Task { try await examiner.verdict(on: step, of: chapter, subject: .learner) }
    begun[step.number] = task
    return task
  }
}

let verdicts = Verdicts()

/// Grades the learner's code for one step, and fails the test where it does not pass.
func grade(_ number: String) async throws {
  let (chapter, step) = try #require(Curriculum.step(number))
  let verdict = try await verdicts.verdict(on: step, of: chapter)
  let text = Messages.testLines(for: verdict)
  switch verdict.status {
  case .passed: break
  case .todo where !isVerdictAskedFor || verdict.isSettled: try Test.cancel(Comment(rawValue: text))
  case .todo, .failed, .crashed, .timeout:
    let problem = NotPassed(description: text)
    // What is thrown is marked at the test, and what is recorded at the learner's own line.
    guard let place = verdict.place else { throw problem }
    Issue.record(problem, sourceLocation: SourceLocation(place))
  }
}

extension SourceLocation {
  /// Where an editor finds a place of a verdict.
  fileprivate init(_ place: Place) {
    self.init(
      fileID: "Chapters/\(place.file.split(separator: "/").last ?? "")",
      filePath: Examiner.root().appendingPathComponent(place.file).path,
      // A backtrace has line 0 for code that the compiler made, and no editor has such a line.
      line: max(1, place.line), column: 1)
  }
}
