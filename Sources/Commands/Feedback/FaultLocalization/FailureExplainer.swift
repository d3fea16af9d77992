package import Grading
internal import Platform
internal import Simulator

/// Adds the likely location and the compiler's warnings to each of a chapter's failures.
package actor FailureExplainer {
  /// The number of events to show before a crash or hang.
  private static let lastEventCount: Int = 10

  private let submission: Submission
  private let launcher: StepLauncher
  private let context: CommandContext
  private var hasSeenFailure: Bool = false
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
  /// Only the first failure is shown in full, so only that one is rerun.
  package func explain(_ result: StepResult) async -> StepResult {
    guard result.isFailure else { return result }
    let isFirst: Bool = !hasSeenFailure
    hasSeenFailure = true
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
      // A random history has its own labels, and anything else is labeled with a server.
      return event.lane.wholeMatch(of: /S\d+/) == nil && !event.lane.isEmpty
        ? Fact(event.lane, text) : Fact("event \(index + 1)", "\(event.lane) \(text)".trimmed)
    }
  }
}
