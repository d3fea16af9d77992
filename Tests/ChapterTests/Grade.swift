import Curriculum
import Foundation
import Grading
import GradingSupport
import Platform
import Testing

/// Whether the run names a chapter, as in `CHAPTER=1 swift test` or `--filter Chapter1`.
///
/// Such a run fails until all of that chapter's required steps pass. An unfiltered run grades every
/// chapter, cancels the tests for unimplemented steps, and lets `Summary` report the totals.
private let requiresEveryStep = CommandLine.arguments.contains("--filter") || isSingleChapterBuild

private let isSingleChapterBuild =
  ProcessInfo.processInfo.environment["CHAPTER"].flatMap(Int.init) != nil

/// The chapters that `--filter` options name in full, such as `--filter Chapter3`.
private let filteredChapters = zip(CommandLine.arguments, CommandLine.arguments.dropFirst())
  .compactMap { option, value in
    option == "--filter" ? value.wholeMatch(of: /Chapter(\d+)/).flatMap { Int($0.1) } : nil
  }

/// Whether every step of a chapter will be graded, in which case the next step can start early.
private let gradesWholeChapter =
  !filteredChapters.isEmpty || isSingleChapterBuild && !CommandLine.arguments.contains("--filter")

/// Returns whether to run a chapter. Without this, `--filter Chapter1` would also run chapter 10.
func isSelected(_ chapter: Int) -> Bool {
  filteredChapters.isEmpty || filteredChapters.contains(chapter)
}

/// A step that didn't pass. It's an error because Swift Testing prints errors most compactly.
struct StepFailure: Error, CustomStringConvertible {
  let description: String
}

private final class Anchor {}

/// Grades each step once. While a test waits for its result, grading of the next step begins.
///
/// Two steps are graded at a time, but the tests still report in the chapter's order.
actor StepResults {
  private var tasks: [String: Task<StepResult, any Error>] = [:]

  func result(for step: Step, chapter: Chapter) async throws -> StepResult {
    let task = startGrading(step, chapter: chapter)
    let next = chapter.steps.drop { $0 != step }.dropFirst().first
    if gradesWholeChapter, let next { _ = startGrading(next, chapter: chapter) }
    return try await task.value
  }

  private func startGrading(_ step: Step, chapter: Chapter) -> Task<StepResult, any Error> {
    if let task = tasks[step.number] { return task }
    let task = Task { try await runner(for: chapter).grade(step, of: chapter, target: .learner) }
    tasks[step.number] = task
    return task
  }
}

/// Returns a runner that scans the same files as `check`, including any that the learner added.
private func runner(for chapter: Chapter) throws -> StepRunner {
  let root = StepRunner.root()
  let folder = "Chapters/\(chapter.folder)"
  var files: [String: String] = [:]
  for path in TargetFiles(in: root.appendingPathComponent(folder), path: folder).swiftFiles {
    files[path] = try String(contentsOf: root.appendingPathComponent(path), encoding: .utf8)
  }
  let program = StepRunner.forTests(chapter: chapter, anchor: Anchor.self).program
  return StepRunner(program: program, root: root, files: files)
}

let results = StepResults()

/// Grades the learner's code for one step, and fails the current test unless it passes.
func grade(_ number: String) async throws {
  let (chapter, step) = try #require(Curriculum.step(number))
  let result = try await results.result(for: step, chapter: chapter)
  let message = ResultFormatter.testOutput(for: result)
  switch result.status {
  case .passed: if !result.notes.isEmpty { print(message) }
  case .todo where !requiresEveryStep || result.isComplete:
    try Test.cancel(Comment(rawValue: message))
  case .todo, .failed, .crashed, .timeout:
    let error = StepFailure(description: message)
    // Record an issue if possible, because a thrown error can't point to the learner's code.
    guard let position = result.position else { throw error }
    Issue.record(error, sourceLocation: SourceLocation(position))
  }
}

extension SourceLocation {
  fileprivate init(_ position: SourcePosition) {
    self.init(
      fileID: "Chapters/\(position.file.split(separator: "/").last ?? "")",
      filePath: StepRunner.root().appendingPathComponent(position.file).path,
      // Backtraces use line 0 for compiler-generated code, which no editor can show.
      line: max(1, position.line), column: 1)
  }
}
