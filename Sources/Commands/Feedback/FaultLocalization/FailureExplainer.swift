package import Grading
internal import Platform
internal import Simulator

/// Adds the likely location and the compiler's warnings to each of a chapter's failures, and moves
/// a failure to a later step if that step's code causes it.
package actor FailureExplainer {
  /// The number of events to show before a crash or hang.
  private static let lastEventCount: Int = 10

  private let submission: Submission
  private let launcher: StepLauncher
  private let context: CommandContext
  private var hasSeenFailure: Bool = false
  /// The failures that earlier steps' checks found, by the step that owns the faulty code.
  private var movedFailures: [Step: StepResult] = [:]
  private var warnings: [Diagnostic]?
  // The verdict stands without these details, so an error here isn't worth reporting.
  private lazy var localizer: FaultLocalizer? =
    (try? SolutionComparison(submission, context: context)).map(FaultLocalizer.init)

  package init(_ submission: Submission, launcher: StepLauncher, context: CommandContext) {
    self.submission = submission
    self.launcher = launcher
    self.context = context
  }

  /// Returns the result with its explanation. Pass the results one at a time, in step order.
  ///
  /// A step that fails because of a later one passes "so far", and the later one fails instead.
  package func explain(_ result: StepResult) async -> StepResult {
    guard result.isFailure else {
      guard var moved = movedFailures[result.step] else { return result }
      (moved.notes, hasSeenFailure) = (result.notes, true)
      return moved
    }
    let explained: StepResult = await explainInPlace(result)
    // A step that still has a placeholder counts as unwritten, so it can't fail.
    guard let owner = explained.blamedStep, owner.id > result.step.id,
      !launcher.unwrittenSteps(of: submission.chapter, target: .learner).contains(owner)
    else {
      hasSeenFailure = true
      return explained
    }
    let (interrupted, failure) = explained.moved(to: owner)
    if movedFailures[owner] == nil { movedFailures[owner] = failure }
    return interrupted
  }

  /// Returns the result with its explanation, whichever step's code causes it.
  ///
  /// Only the first failure is shown in full, so no later one is rerun.
  package func explainInPlace(_ result: StepResult) async -> StepResult {
    guard result.isFailure else { return result }
    let isFirst: Bool = !hasSeenFailure
    async let events: [Fact] = isFirst ? lastEvents(before: result) : []
    var explained: StepResult = await locate(result, byRerunning: isFirst)
    let facts: [Fact] = await events
    explained.violation?.facts += facts
    if warnings == nil { warnings = await submission.warnings(for: launcher.program, in: context) }
    explained.warnings = submission.describe(warnings ?? [], relevantTo: explained)
    return explained
  }

  private func locate(_ result: StepResult, byRerunning reruns: Bool) async -> StepResult {
    var result: StepResult = result
    if let missing = MissingFunction(of: result.step, in: submission, context: context) {
      result.blame(missing)
    } else if let guess = result.location,
      let location = try? await localizer?.locate(
        guess, in: result.step, compiler: reruns ? compiler : nil, launcher: launcher)
    {
      result.relocate(to: location)
      result.blamedStep = submission.chapter.steps.first { $0.number == location.owner }
    }
    return result
  }

  private var compiler: SubmissionCompiler? {
    SubmissionCompiler(runner: launcher.program.executable, context: context)
      ?? SubmissionCompiler(portableFor: launcher.program.executable, context: context)
  }

  /// Replays a crash or hang in a Raft server, whose process ended before it could list any events.
  private func lastEvents(before result: StepResult) async -> [Fact] {
    let chapter: Chapter = submission.chapter
    guard result.status != .failed, result.location?.check != nil,
      chapter.features.contains(.cluster), let run = result.violation?.run,
      let transcript = try? await launcher.transcript(
        ofRun: run, in: result.step, of: chapter, target: .learner)
    else { return [] }
    let events = Array(transcript.lines.filter { !$0.isOutput }.enumerated())
    return events.suffix(Self.lastEventCount).map { index, event in
      let text = event.text.printable(maxLength: 300)
      // A random history numbers its own events, which are only some of these.
      let lane: String = event.lane.hasPrefix("event ") ? "" : event.lane
      return Fact("event \(index + 1)", "\(lane) \(text)".trimmed)
    }
  }
}
