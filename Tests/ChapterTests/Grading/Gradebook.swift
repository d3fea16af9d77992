import Curriculum
import Feedback
import Foundation
import Grading
import GradingSupport
import Platform
import SimulatedTesting
import SwiftSource

/// Grades the selected steps as `check` would, and prepares `check`'s report for the end of the
/// run.
actor Gradebook {
  /// What a step's test should report.
  enum Verdict {
    case graded(StepResult, isFirstFailure: Bool)
    case skipped(reason: String)
    /// The step can't be graded, and it's what keeps the run from passing.
    case unfinished(reason: String, at: SourcePosition?)
  }

  static let shared: Gradebook = Gradebook()

  #if SOLUTION
    static let target: GradingTarget = .solution
  #else
    static let target: GradingTarget = .learner
  #endif

  private let selection: TestSelection = .current
  private let context: CommandContext
  /// The grading that has begun, by chapter number or step number.
  private var tasks: [String: Task<Void, any Error>] = [:]
  private var scoreboards: [Int: ChapterScoreboard] = [:]

  private init() {
    var style = TextStyle.plain
    style.suggestsTests = true
    let console = Console(
      style: style, printsSlowActivities: true, output: { _ in },
      errors: { Terminal.standardError.write($0) })
    context = CommandContext(
      root: StepLauncher.root, console: console, environment: ProcessInfo.processInfo.environment,
      executable: StepLauncher.products(anchor: Anchor.self).appendingPathComponent("workbook"))
  }

  func verdict(for id: StepID) async throws -> Verdict {
    let isWholeChapter = selection.includesAllSteps(of: id.chapter)
    let name = isWholeChapter ? "\(id.chapter)" : "\(id)"
    guard let chapter = context.chapters.first(where: { $0.number == id.chapter }),
      let step = chapter.steps.first(where: { $0.id == id })
    else { throw WorkbookError("There's no step \(id).") }
    let task = tasks[name] ?? Task { try await grade(isWholeChapter ? nil : step, of: chapter) }
    tasks[name] = task
    try await task.value
    if let scoreboard = scoreboards[id.chapter], case .problem(let problem) = scoreboard.result {
      return !isWholeChapter || id == scoreboard.chapter.steps[0].id
        ? .unfinished(reason: problem.message(for: scoreboard.chapter), at: nil)
        : .skipped(reason: "the chapter can't be graded")
    }
    let results = results(in: id.chapter)
    guard let result = results.first(where: { $0.step.id == id }) else {
      throw WorkbookError("Step \(id) wasn't graded.")
    }
    guard result.status == .todo else {
      return .graded(result, isFirstFailure: results.first(where: \.isFailure) == result)
    }
    let note = ResultFormatter.unimplementedNote(result)
    guard !isWholeChapter || failsRun(result, among: results) else { return .skipped(reason: note) }
    let hint = Invocation.of("hint \(result.unimplementedStepID ?? id)")
    return .unfinished(
      reason: "\(result.step.heading): \(note).\nIf you're stuck, run `\(hint)`.",
      at: result.position)
  }

  /// Returns whether an unwritten step must fail, since a run with only skipped tests would pass.
  ///
  /// A plain `swift test` covers chapters that the learner hasn't reached, so it tolerates
  /// unwritten steps as long as something has been written.
  private func failsRun(_ result: StepResult, among results: [StepResult]) -> Bool {
    guard results.first(where: { !$0.isComplete }) == result, !results.contains(where: \.isFailure)
    else { return false }
    return !selection.isWholeWorkbook
      || result.step.id.chapter == 1 && results.allSatisfy { $0.status == .todo }
        && Curriculum.chapters.allSatisfy(hasEveryTodo)
  }

  private func results(in chapter: Int) -> [StepResult] {
    scoreboards[chapter]?.result.stepResults ?? []
  }

  /// Grades one step, or the whole chapter if `step` is nil.
  private func grade(_ step: Step?, of chapter: Chapter) async throws {
    let isLearner = Self.target == .learner
    let result: ChapterResult
    if isLearner,
      let problem = ChapterProblem.findIncludingUnreadable(in: chapter, context: context)
    {
      result = .problem(problem)
    } else {
      // `swift test` has just linked the latest code into the runner.
      let runner = context.products.appendingPathComponent(chapter.runnerName)
      let new = try await GradingSession(
        ChapterProgram(executable: runner), running: Submission(chapter: chapter, context: context),
        target: Self.target, context: context
      ).grade(step)
      result = .graded((results(in: chapter.number) + new).sorted { $0.step.id < $1.step.id })
    }
    scoreboards[chapter.number] = ChapterScoreboard(
      chapter: chapter, result: result, style: context.console.style,
      isSingleStep: step != nil && result.stepResults.count < chapter.steps.count,
      carriedFiles: isLearner ? context.carriedFiles(of: chapter, skipsUntouched: true) : [],
      legacyNames: isLearner ? LegacyNames(chapter, context: context) : nil)
    ClosingReport.setStepReport(report)
  }

  private var report: [String] {
    let all = scoreboards.values.sorted { $0.chapter.number < $1.chapter.number }
    let style = context.console.style
    guard Self.target == .learner else {
      let lines = all.flatMap { all.count > 1 && $0.isDone ? [$0.summary] : $0.lines }
      let command = ("check \(all.first?.chapter.number ?? 1)", "test your own code")
      return [""] + lines + [""] + style.advice("That was the solution.", commands: [command])
    }
    guard selection.isWholeWorkbook else {
      return all.flatMap { [""] + $0.lines + [""] + $0.nextSteps }
    }
    return [""] + all.lines(style: style)
  }

  /// Returns whether the chapter still has all of its `todo` calls.
  ///
  /// A `todo` status isn't enough to tell, because an implemented step also gets that status if it
  /// depends on an unimplemented step.
  private func hasEveryTodo(_ chapter: Chapter) -> Bool {
    func todoCount(_ text: String?) -> Int { text?.ranges(of: "todo(\"").count ?? 0 }
    return todoCount(try? context.read(chapter.statePath))
      >= todoCount(try? context.solution(of: chapter).skeleton)
  }
}

private final class Anchor {}
