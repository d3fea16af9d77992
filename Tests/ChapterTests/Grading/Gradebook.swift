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
  private var gradings: [Int: ChapterGrading] = [:]
  private var scoreboards: [Int: ChapterScoreboard] = [:]
  private var reportedFailures: Set<StepID> = []

  private init() {
    var style = TextStyle.plain
    style.suggestsTests = true
    style.program = WorkbookCommand.Program(
      forCloneAt: StepLauncher.root, environment: ProcessInfo.processInfo.environment)
    style.code = CodeSelection(Self.target)
    let console = Console(
      style: style, printsSlowActivities: true, output: { _ in },
      errors: { Terminal.standardError.write($0) })
    context = CommandContext(
      root: StepLauncher.root, console: console, environment: ProcessInfo.processInfo.environment,
      executable: StepLauncher.products(anchor: Anchor.self).appendingPathComponent("workbook"))
  }

  /// Returns why a step's test should be skipped, if that's known in time.
  ///
  /// Swift Testing asks about every test before it runs any, so this doesn't wait for steps that
  /// the learner has written. An xUnit file is the exception. It would count a test that's canceled
  /// later as passed, and nobody sees it before the end.
  func reasonToSkip(_ id: StepID) async throws -> String? {
    let (step, chapter) = try find(id)
    guard let grading = try grading(of: chapter), !selection.writesXUnit else {
      if case .skipped(let reason) = try await verdict(for: id) { return reason }
      return nil
    }
    let candidates: [Step] =
      selection.includesAllSteps(of: id.chapter) ? skippable(in: grading) : []
    guard candidates.contains(step) else { return nil }
    await grading.start(candidates)
    let result: StepResult = try await grading.unexplainedResult(of: step)
    guard result.status == .todo else { return nil }
    // In another design, a step that looks unwritten can pass, and then it won't fail the run.
    if let next = grading.unwrittenSteps.first(where: { !$0.isOptional }), next != step,
      try await grading.unexplainedResult(of: next).isComplete
    {
      return nil
    }
    return ResultFormatter.unimplementedNote(result)
  }

  /// Returns the steps that are probably blocked, and that wouldn't fail the run if they were.
  private func skippable(in grading: ChapterGrading) -> [Step] {
    let unwritten: [Step] = grading.unwrittenSteps
    let next: Step? = unwritten.first { !$0.isOptional }
    return grading.chapter.steps.filter { step in
      if step == next { return selection.isWholeWorkbook && step.id != "1.1" }
      return unwritten.contains(step) || next.map { $0.id < step.id } == true
    }
  }

  /// Waits for a step and the ones before it, and returns what its test should report.
  func verdict(for id: StepID) async throws -> Verdict {
    let isWholeChapter = selection.includesAllSteps(of: id.chapter)
    let (step, chapter) = try find(id)
    guard let grading = try grading(of: chapter) else {
      guard case .problem(let problem) = scoreboards[id.chapter]?.result,
        !isWholeChapter || step == chapter.steps[0]
      else { return .skipped(reason: "the chapter can't be graded") }
      return .unfinished(reason: problem.message(for: chapter), at: nil)
    }
    var results: [StepResult] =
      isWholeChapter
      ? try await grading.results(through: step) : try await gradeOnly(step, with: grading)
    guard let result = results.first(where: { $0.step == step }) else {
      throw WorkbookError("Step \(id) wasn't graded.")
    }
    guard result.status == .todo else {
      return .graded(result, isFirstFailure: results.first(where: \.isFailure) == result)
    }
    let note = ResultFormatter.unimplementedNote(result)
    if isWholeChapter { results = try await finish(chapter: id.chapter) }
    guard !isWholeChapter || failsRun(result, among: results) else { return .skipped(reason: note) }
    let hint: String = context.console.style.line("hint \(result.nextStepID)")
    let measurement: String = result.measurement.map { " \($0)" } ?? ""
    return .unfinished(
      reason: "\(result.step.heading): \(note).\(measurement)\nIf you're stuck, run `\(hint)`.",
      at: result.position)
  }

  /// Returns whether an unwritten step must fail, since a run with only skipped tests would pass.
  ///
  /// A plain `swift test` covers chapters that the learner hasn't reached, so it tolerates
  /// unwritten steps as long as something has been written.
  private func failsRun(_ result: StepResult, among results: [StepResult]) -> Bool {
    guard results.firstUnfinished == result, !results.contains(where: \.isFailure)
    else { return false }
    return !selection.isWholeWorkbook
      || result.step.id.chapter == 1 && results.allSatisfy { $0.status == .todo }
        && Curriculum.chapters.allSatisfy(isUnwritten)
  }

  /// Returns whether this is the first of a step's tests to report its failure.
  func claimFailure(of id: StepID) -> Bool { reportedFailures.insert(id).inserted }

  /// Waits for all of a chapter's steps, if all were selected, and adds them to the report.
  @discardableResult func finish(chapter number: Int) async throws -> [StepResult] {
    guard selection.includesAllSteps(of: number), let grading = gradings[number],
      let last = grading.chapter.steps.last
    else { return [] }
    let results: [StepResult] = try await grading.results(through: last)
    if scoreboards[number] == nil { record(.graded(results), for: grading.chapter) }
    return results
  }

  /// Grades a step that a filter selects, and returns the results of all such steps so far.
  private func gradeOnly(_ step: Step, with grading: ChapterGrading) async throws -> [StepResult] {
    let new: StepResult = try await grading.result(ofOnly: step)
    let known: [StepResult] = scoreboards[step.id.chapter]?.result.stepResults ?? []
    guard !known.contains(new) else { return known }
    let results: [StepResult] = (known + [new]).sorted { $0.step.id < $1.step.id }
    let isPartial: Bool = results.count < grading.chapter.steps.count
    record(.graded(results), for: grading.chapter, isSingleStep: isPartial)
    return results
  }

  private func find(_ id: StepID) throws -> (Step, Chapter) {
    guard let chapter = context.chapters.first(where: { $0.number == id.chapter }),
      let step = chapter.steps.first(where: { $0.id == id })
    else { throw WorkbookError("There's no step \(id).") }
    return (step, chapter)
  }

  /// Returns the chapter's grading, or records why it can't be graded and returns nil.
  private func grading(of chapter: Chapter) throws -> ChapterGrading? {
    if let grading = gradings[chapter.number] { return grading }
    if case .problem = scoreboards[chapter.number]?.result { return nil }
    if Self.target == .learner,
      let problem = ChapterProblem.findIncludingUnreadable(in: chapter, context: context)
    {
      record(.problem(problem), for: chapter)
      return nil
    }
    gradings[chapter.number] = try ChapterGrading(chapter, target: Self.target, context: context)
    return gradings[chapter.number]
  }

  private func record(_ result: ChapterResult, for chapter: Chapter, isSingleStep: Bool = false) {
    let isLearner = Self.target == .learner
    scoreboards[chapter.number] = ChapterScoreboard(
      chapter: chapter, result: result, style: context.console.style, isSingleStep: isSingleStep,
      carriedFiles: isLearner ? context.carriedFiles(of: chapter, skipsUntouched: true) : [],
      legacyNames: isLearner ? LegacyNames(chapter, context: context) : nil)
    ClosingReport.setStepReport(report)
  }

  private var report: [String] {
    let all = scoreboards.values.sorted { $0.chapter.number < $1.chapter.number }
    let style = context.console.style
    guard Self.target == .learner else {
      let lines = all.flatMap { all.count > 1 && $0.isDone ? [$0.summary] : $0.lines }
      let command = Suggestion(
        "check \(all.first?.chapter.number ?? 1)", "test your own code", running: .own)
      return [""] + lines + [""] + style.advice("That was the solution.", commands: [command])
    }
    guard selection.isWholeWorkbook else {
      return all.flatMap { [""] + $0.lines + [""] + $0.nextSteps }
    }
    return [""] + all.lines(style: style)
  }

  /// Returns whether the learner has written none of the chapter's steps.
  ///
  /// A `todo` status isn't enough to tell, because an implemented step also gets that status if it
  /// depends on an unimplemented step.
  private func isUnwritten(_ chapter: Chapter) -> Bool {
    guard let solution = try? context.solution(of: chapter) else { return false }
    let files = Submission(chapter: chapter, context: context).renamed.sourceFiles
    return chapter.steps.compactMap { solution.state(ofStep: $0.number, in: files) }
      .allSatisfy { $0 == .unwritten }
  }
}

private final class Anchor {}
