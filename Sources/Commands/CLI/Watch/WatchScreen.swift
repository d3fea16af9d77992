internal import Feedback
internal import Grading
internal import Platform
internal import Synchronization

/// What `watch` shows: the latest result, and a hint if the learner has asked for one.
final class WatchScreen: Sendable {
  enum Content: Sendable {
    case result(ChapterResult, carriedFiles: [CarriedFile] = [], legacyNames: LegacyNames? = nil)
    /// What's known while the other steps are still being graded.
    case partial(StepResult?, hangNotice: String? = nil)
    case error(String)

    var isGraded: Bool { if case .result(.graded, _, _) = self { true } else { false } }
  }

  private struct ShownHint {
    let hint: Hint
    let legacyNames: [String]
    /// The step that has to pass for the hint to go away. Its checks may have blamed another step.
    let goal: StepID
  }

  private struct State {
    var content: Content?
    /// The step that the last grade was about. It outlasts a save that doesn't compile.
    var reported: StepResult?
    var hint: ShownHint?
    /// Whether the learner has asked for a hint before it's known which step needs one.
    var wantsHint: Bool = false
    /// Why there's no hint.
    var hintProblem: String?
  }

  private let selection: ChapterSelection
  private let context: CommandContext
  private let readsKeys: @Sendable () -> Bool
  private let state: Mutex<State> = Mutex(State())

  private var console: Console { context.console }

  init(
    _ selection: ChapterSelection, context: CommandContext,
    readsKeys: @escaping @Sendable () -> Bool = { Keyboard.isReading }
  ) {
    self.selection = selection
    self.context = context
    self.readsKeys = readsKeys
  }

  var reportedStep: Step? { state.withLock { $0.reported?.step } }

  func show(_ content: Content) {
    update { state in
      state.content = content
      state.hintProblem = nil
      switch content {
      case .result(.graded(let results), _, _): note(results, in: &state)
      case .partial(let result?, _): note([result], in: &state)
      default: break
      }
    }
  }

  /// Reports a hang, below any result that's already known.
  func show(hangNotice: String) {
    update { state in
      var known: StepResult?
      if case .partial(let result, _) = state.content { known = result }
      state.content = .partial(known, hangNotice: hangNotice)
    }
  }

  func showNextHint() { update { $0.wantsHint = true } }

  /// Removes a result that's out of date.
  func clear() { update { $0.content = nil } }

  func redraw() { state.withLock { if $0.content != nil { draw($0) } } }

  /// Draws the screen again whenever the window is resized, until the task is canceled.
  func followWindow() async throws {
    var drawnSize: [Int?] = []
    while console.isInteractive {
      try await Task.sleep(for: .milliseconds(200))
      let size: [Int?] = [console.width(), console.height()]
      guard size != drawnSize else { continue }
      drawnSize = size
      redraw()
    }
  }

  private func update(_ change: (inout State) -> Void) {
    state.withLock { state in
      change(&state)
      if state.wantsHint, isStepKnown(in: state) {
        state.wantsHint = false
        do { state.hint = try nextHint(in: state) } catch { state.hintProblem = "\(error)" }
      }
      draw(state)
    }
  }

  private func note(_ results: [StepResult], in state: inout State) {
    state.reported = results.reported
    if results.passingSteps.contains(where: { $0.id == state.hint?.goal }) { state.hint = nil }
  }

  private func isStepKnown(in state: State) -> Bool {
    switch state.content {
    case .result, .error: true
    case .partial, nil: state.reported != nil
    }
  }

  private func nextHint(in state: State) throws -> ShownHint {
    guard
      let step = try state.reported?.step ?? selection.step
        ?? ChapterWork(selection.chapter, context: context).firstUnwrittenStep
    else { throw WorkbookError("There's no hint, because no step is known to need one.") }
    let provider = try HintProvider(state.reported?.nextStepID ?? step.id, context: context)
    var lastLevel: Int = provider.seenCount
    if let shown = state.hint?.hint, shown.step == provider.step { lastLevel = shown.level }
    // There's no room for all three, so the first follows the last.
    let hint: Hint = provider.reveal(level: lastLevel % Hint.titles.count + 1)
    return ShownHint(hint: hint, legacyNames: provider.legacyNames(usedIn: [hint]), goal: step.id)
  }

  private func draw(_ state: State) {
    var hint: [String] = []
    if let problem = state.hintProblem {
      hint = console.style.wrapped(problem, indent: 0) + [""]
    } else if let shown = state.hint {
      hint = shown.hint.lines(style: console.style) + shown.legacyNames + [""]
    }
    let layout = WatchLayout(
      selection: selection, hint: hint, readsKeys: readsKeys(), console: console)
    console.clear()
    switch state.content {
    case nil: console.write(hint)
    case .partial(let result, let hangNotice):
      console.write(layout.lines(ofPartial: result, hangNotice: hangNotice))
    case .error(let message):
      console.write(hint)
      console.writeError(message)
      console.write([""] + layout.footer)
    case .result(let result, let carriedFiles, let legacyNames):
      let scoreboard = ChapterScoreboard(
        chapter: selection.chapter, result: result, style: console.style,
        isSingleStep: selection.step != nil, isCompact: true, carriedFiles: carriedFiles,
        legacyNames: legacyNames)
      console.write(layout.lines(of: scoreboard))
    }
  }
}
