package import Grading

/// Which chapter to report, and which step is next. Every command gets its answer from here.
package struct LearnerPosition: Sendable {
  /// The started chapter that was saved last, or the first chapter if none is started.
  package let reported: ChapterState
  /// The chapter to go on with, or nil if `reported` is unfinished or nothing else is left. A
  /// skipped chapter comes up only when nothing later is left.
  package let following: ChapterState?
  /// The chapters whose results were used.
  package let consulted: [ChapterState]

  /// - Parameters:
  ///   - chapters: The chapters to choose from, in order. There must be at least one.
  ///   - named: The chapter to report, if the learner has named one.
  package init(_ chapters: [ChapterState], named: Chapter? = nil) {
    let started: [ChapterState] = chapters.filter(\.isStarted)
    let lastSave: Duration? = started.compactMap(\.savedAt).max()
    let reported: ChapterState =
      chapters.first { $0.number == named?.number }
      ?? started.last { $0.savedAt == lastSave } ?? chapters[0]
    self.reported = reported
    guard reported.isFinished else {
      following = nil
      consulted = [reported]
      return
    }
    let later: [ChapterState] = chapters.filter { $0.number > reported.number }
    let earlier: [ChapterState] = chapters.filter { $0.number < reported.number }
    let route: [ChapterState] = later + earlier
    let finished: [ChapterState] = route.prefix(while: \.isFinished)
    let unfinished: ChapterState? = route.dropFirst(finished.count).first
    // A failing optional step doesn't hold anyone back, so it waits until nothing else is left.
    following = unfinished ?? finished.first { $0.nextStep != nil }
    consulted = [reported] + route.prefix(finished.count + 1)
  }

  /// Creates the position after a run that has graded only some of the chapters.
  ///
  /// It reports one of those. The way on stops at any other chapter that may be failing.
  ///
  /// - Parameter all: Reads every chapter's state. That takes a moment, so it's called only if the
  ///   reported chapter is finished.
  package init(graded: [ChapterState], among all: () throws -> [ChapterState]) rethrows {
    self.init(graded)
    guard reported.isFinished, !reported.isSelection else { return }
    // An unfinished earlier chapter that was asked about may be why the run fails.
    if let following, following.number < reported.number { return }
    // A few steps that pass say nothing about the rest of their chapter.
    let known: [ChapterState] = graded.filter { !($0.isSelection && $0.isFinished) }
    let others: [ChapterState] = try all().filter { !known.map(\.number).contains($0.number) }
    self.init((known + others).sorted { $0.number < $1.number }, named: reported.chapter)
  }

  /// The chapter that has the next step, or nil if nothing is left to do.
  package var active: ChapterState? { reported.nextStep == nil ? following : reported }

  package var nextStep: NextStep? { active?.nextStep }
}

/// What to do next within one chapter.
///
/// A compile error comes first, then a required step that fails, then an optional one that fails,
/// and then a required step that isn't written. An unsolved puzzle waits for the unwritten steps.
package enum NextStep: Equatable, Sendable {
  /// The chapter can't be graded.
  case repair(ChapterProblem)
  case fix(StepResult)
  case write(StepResult)

  /// Returns nil if nothing is left to do.
  ///
  /// - Parameter isSelection: Whether the learner has picked these steps. If so, even the optional
  ///   ones have to be written.
  package init?(in result: ChapterResult, isSelection: Bool = false) {
    if case .problem(let problem) = result {
      self = .repair(problem)
      return
    }
    let unwritten: [StepResult] = result.stepResults.filter {
      $0.status == .todo && (isSelection || !$0.step.isOptional)
    }
    // The puzzles are played early, but no other step needs them, so an unsolved one can wait.
    let failures: [StepResult] = result.stepResults.filter {
      $0.isFailure && (!$0.step.isPuzzle || unwritten.isEmpty)
    }
    if let failure = failures.first(where: { !$0.step.isOptional }) ?? failures.first {
      self = .fix(failure)
      return
    }
    // A step that already calls a later step's code only has to wait for it, so the unwritten steps
    // in between come first.
    let first: StepResult? = unwritten.first { waiting in
      !unwritten.contains {
        $0.step.id > waiting.step.id && $0.step.id == waiting.unfinishedStep?.id
      }
    }
    guard let first else { return nil }
    self = .write(first)
  }

  /// The result that leads to the step. Its checks may have traced a bug to another step's code.
  package var result: StepResult? {
    switch self {
    case .repair: nil
    case .fix(let result), .write(let result): result
    }
  }

  /// The step to work on, or nil for a problem that doesn't belong to exactly one step.
  package var id: StepID? {
    switch self {
    case .repair(let problem): problem.steps.count == 1 ? problem.steps[0].id : nil
    case .fix(let result), .write(let result): result.nextStepID
    }
  }
}
