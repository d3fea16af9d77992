internal import Grading
internal import Platform
internal import Simulator

/// Adds the likely location and the compiler's warnings to each of a chapter's failures.
///
/// It never changes a step's status.
actor FailureExplainer {
  /// The number of events to show before a crash or hang.
  private static let lastEventCount: Int = 10

  private let investigation: Investigation
  /// The failure that's shown in full, which is the only one that's searched for. A required step's
  /// failure takes the place of an optional one's, as in `NextStep`.
  private var firstFailure: StepResult?
  private var hybrid: HybridProgram?
  private var warnings: [Diagnostic]?
  // The verdict stands without these details, so an error here isn't worth reporting.
  private lazy var localizer: FaultLocalizer? =
    (try? SolutionComparison(submission, context: context)).map(FaultLocalizer.init)

  private var submission: Submission { investigation.submission }
  private var launcher: StepLauncher { investigation.launcher }
  private var context: CommandContext { investigation.context }

  init(_ investigation: Investigation) { self.investigation = investigation }

  /// Returns the result with its explanation. Pass the results one at a time, in step order.
  func explain(_ result: StepResult) async -> StepResult {
    guard result.isFailure else { return result }
    if firstFailure?.step.isOptional == true, !result.step.isOptional { firstFailure = nil }
    let isFirst: Bool = firstFailure == nil
    async let events: [Fact] = isFirst ? lastEvents(before: result) : []
    var explained: StepResult = await locate(result)
    let facts: [Fact] = await events
    explained.violation?.facts += facts
    if warnings == nil { warnings = await submission.warnings(for: launcher.program, in: context) }
    explained.warnings = submission.describe(
      warnings ?? [], relevantTo: explained, style: context.console.style)
    if isFirst { firstFailure = explained }
    return explained
  }

  private func locate(_ result: StepResult) async -> StepResult {
    var result: StepResult = result
    if result.puzzleReport?.isCurrentStarted != true,
      let missing = MissingFunction(of: result.step, in: submission, context: context)
    {
      result.blame(missing)
      return result
    }
    // Each puzzle's moves come from one function, so there's nothing to search for.
    if result.step.isPuzzle, result.status == .failed,
      let function = result.location?.suspects.first
    {
      result.location?.suspects = [function]
      result.location?.evidence = .line
      return result
    }
    guard let guess = result.location, let localizer else { return result }
    let location: FaultLocation?
    if let first = firstFailure {
      location = try? await localizer.locate(
        guess, in: result.step, suspecting: first.location, using: hybrid)
    } else {
      if hybrid == nil {
        hybrid = try? await localizer.program(
          for: guess, launcher: launcher, fastPath: investigation.fastPath)
      }
      location = try? await localizer.locate(guess, in: result.step, using: hybrid)
    }
    guard var location else { return result }
    let ownership: StepOwnership? = localizer.ownership(at: location)
    // A rule lists carried code first only if it's about an earlier chapter's behavior.
    let isNamedByRule: Bool =
      result.violation?.functions.isEmpty == false
      && location.suspects.first?.key == guess.suspects.first?.key
    if isNamedByRule, location.owner == nil, let owner = ownership?.owner(otherThan: result.step),
      owner.id.chapter < result.step.id.chapter
    {
      location.owner = owner
    }
    result.relocate(to: location)
    if let first = firstFailure, let cause = first.location, cause.isConfirmed,
      location.isConfirmed,
      cause.suspects.first?.key == location.suspects.first?.key
    {
      result.diagnosis = .sameCause(as: first.step)
    } else {
      result.diagnosis = localizer.diagnosis(of: result)
    }
    if let ownership, location.isConfirmed || location.owner != nil {
      await blameFirstFailing(of: ownership.startedWriters, for: &result)
    }
    return result
  }

  /// Chooses among the steps that share the faulty function, since only their checks can tell whose
  /// part of it is wrong.
  private func blameFirstFailing(of writers: [Step], for result: inout StepResult) async {
    guard writers.count > 1 else { return }
    let step: Step = result.step
    let earlier: [Step] = writers.prefix { $0 != step }
    let other: Step? = await investigation.otherSteps.firstFailing(of: earlier)
    guard other != nil || writers.contains(step) else { return }
    result.location?.owner = other
    if case .sameCause = result.diagnosis { return }
    // A crash in any step's part can stop the checks of the first.
    if result.status == .failed || other ?? step != writers[0] {
      result.diagnosis = other.map(StepResult.Diagnosis.bugInStep)
    }
  }

  /// Replays a crash or hang in a Raft server, whose process ended before it could list any events.
  private func lastEvents(before result: StepResult) async -> [Fact] {
    let chapter: Chapter = submission.chapter
    guard result.status != .failed, result.location?.check != nil,
      result.location?.isSlowToRerun == false,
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
