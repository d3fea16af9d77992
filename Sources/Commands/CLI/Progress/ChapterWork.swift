internal import Curriculum
internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// A learner's code for one chapter, and how far it has come.
struct ChapterWork: Sendable {
  let code: Submission
  /// The result for `code`, if it has had to be graded.
  private(set) var result: ChapterResult?
  private var lastGrade: LastGrade?
  private let states: [Step: ImplementationState]
  private let context: CommandContext

  var chapter: Chapter { code.chapter }

  init(_ chapter: Chapter, context: CommandContext) throws {
    self.context = context
    code = Submission(chapter: chapter, context: context)
    lastGrade = LastGrade(of: code, context: context)
    let solution: ReferenceSolution = try context.solution(of: chapter)
    let files: [String: SourceFile] = code.renamed.sourceFiles
    var states: [Step: ImplementationState] = [:]
    for step in chapter.steps { states[step] = solution.state(ofStep: step.number, in: files) }
    self.states = states
  }

  /// Returns the chapter that `check`, `hint` and `watch` take if they aren't given one.
  ///
  /// That's the last one that the learner has started, unless it's done. Only that chapter is ever
  /// graded here, and only if it's fully written and has changed since its last grade.
  static func current(in context: CommandContext) async throws -> ChapterWork {
    let all: [ChapterWork] = try context.chapters.map { try ChapterWork($0, context: context) }
    guard var latest = all.last(where: \.isStarted) else { return all[0] }
    if latest.seemsDone { try await latest.gradeIfChanged() }
    guard latest.seemsDone else { return latest }
    let unfinished: [ChapterWork] = all.filter { !$0.seemsDone }
    guard let next = unfinished.last(where: \.isStarted) ?? unfinished.first else { return latest }
    if let result = latest.result {
      // The learner hasn't heard this yet, or seen what the chapter suggests trying.
      let scoreboard = ChapterScoreboard(
        chapter: latest.chapter, result: result, style: context.console.style)
      context.console.writeError((scoreboard.nextSteps + [""]).joined(separator: "\n"))
    }
    return next
  }

  var announcement: String { "You're on chapter \(chapter.number), \(chapter.title)." }

  private var isStarted: Bool { states.values.contains(where: \.isStarted) }

  private var seemsDone: Bool {
    if case .problem = result { return false }
    if let lastGrade { return lastGrade.isDone }
    return isStarted && !chapter.requiredSteps.contains { states[$0]?.hasUnwrittenFunction == true }
  }

  /// The first step that still has a `todo` or a placeholder, required steps first.
  var firstUnwrittenStep: Step? {
    (chapter.requiredSteps + chapter.steps).first { states[$0, default: .written] != .written }
  }

  /// Returns the step that's failing, or else the next one to write.
  mutating func stepNeedingHint() async -> StepID? {
    // Hints have to work even if the grader doesn't.
    if isStarted { try? await gradeIfChanged() }
    return lastGrade?.nextStep.flatMap(Curriculum.step)?.step.id ?? firstUnwrittenStep?.id
  }

  private mutating func gradeIfChanged() async throws {
    guard lastGrade == nil, result == nil else { return }
    result = try await GradingPipeline(context).grade(chapter)
    if case .graded(let results) = result { lastGrade = LastGrade(results, of: code) }
  }
}
