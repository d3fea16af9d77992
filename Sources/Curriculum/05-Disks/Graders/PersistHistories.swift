internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 5.5: `persist` calls that overlap, fail, and are canceled at random, while the state keeps
/// changing.
extension DisksChecks {
  static var persistHistories: [Check] {
    let kinds: [(overlaps: Bool, hasFaults: Bool, count: Int, length: Int)] = [
      (false, false, 20, 12), (true, false, 70, 24), (true, true, 150, 24), (false, false, 1, 240),
    ]
    return kinds.map { overlaps, hasFaults, count, length in
      .randomHistories(
        step: "5.5",
        "However persist() calls overlap or fail, one that returns has made its state durable.",
        call: "persist()", count: count, length: length,
        properties: [.durableOnReturn, .overlappingSaves, .keepsDurableState, .failsForGood]
      ) { history in
        let saves = PersistHistory<State>(history)
        try await overlaps ? saves.run(hasFaults: hasFaults) : saves.runOneAtATime()
      }
    }
  }
}

/// One random history of `persist` calls. It's confined to the simulation's thread.
private final class PersistHistory<State: DisksContract>: @unchecked Sendable {
  private enum Event: CaseIterable { case change, save, wait, awaitPersist, cancel, diskError }

  /// The disk at a moment when the power might have failed.
  private struct Moment {
    let disk: DiskContents
    /// The index in `harness.states` of the state that had to be durable by then.
    let stateIndex: Int
    let isLatestState: Bool
    let hasDiskFailed: Bool
    let property: RandomHistory.Property
    let summary: String
  }

  private let history: RandomHistory
  private let harness: DiskHarness<State>
  private var model: EvolvingState
  private var saves: [Task<Void, Never>] = []
  private var unfinishedSaves: Set<Int> = []
  private var uncheckedMoments: [Moment] = []
  private var violation: (any Error)?
  /// The number of state changes that have begun.
  private var changeCount: Int = 0
  /// The number of state changes that preceded a `persist` call that has returned.
  private var durableCount: Int = 0
  /// Whether the server has had time to learn of a disk error.
  private var isErrorKnown: Bool = false
  private var hasOverlapped: Bool = false
  private var hasCanceled: Bool = false

  init(_ history: RandomHistory) {
    self.history = history
    harness = DiskHarness(history.simulation)
    model = EvolvingState(history, maxBatch: 8, canShrink: false)
    harness.folder.onSync = {}
    harness.folder.onFault = { _ in history.record("the disk reports an error") }
    harness.folder.onOperation = { [weak self] operation, isDone in
      if isDone { return history.record("the disk finishes \(operation)") }
      guard let self, uncheckedMoments.count < SimulatedFolder.maxCrashPoints else { return }
      noteMoment(
        .keepsDurableState, "Losing power while \(operation) would destroy durable state.")
    }
  }

  /// Persists after every change, and waits for each `persist` call.
  func runOneAtATime() async throws {
    _ = await harness.recordState()
    for var rng in history.events {
      await changeState(using: &rng)
      await startSave().value
      // Each moment costs a copy and a replay of the file, so keep only the end of a long history.
      if saves.count > 12 { uncheckedMoments = uncheckedMoments.suffix(6) }
    }
    try await checkMoments()
  }

  func run(hasFaults: Bool) async throws {
    var setup = history.setup
    var events: [Event] = [.change, .change, .change]
    for event in Event.allCases {
      let isFault = event == .cancel || event == .diskError
      if isFault, !hasFaults { continue }
      events += repeatElement(event, count: isFault ? setup.pick(0, 0, 1) : setup.pick(1, 2, 5))
    }
    harness.folder.syncLatency = setup.pick(500...4_000, 100...200, 100...40_000)
    _ = await harness.recordState()
    for var rng in history.events {
      switch rng.pick(from: events) {
      case .change:
        await changeState(using: &rng)
        if !rng.oneIn(4) { startSave() }
      case .save: startSave()
      case .wait: await harness.base.wait(for: .microseconds(rng.pick(10, 50, 1_000, 4_000)))
      case .awaitPersist:
        // Act at the very moment when a `persist` call ends, while the next one may be taking its
        // turn.
        if let index = unfinishedSaves.min() { await saves[index].value }
        if rng.oneIn(2) { startSave() }
      case .cancel: cancelPersist(using: &rng)
      case .diskError:
        harness.folder.faults[harness.folder.operationCount + rng.int(in: 1...4)] = .ioError
      }
      // Checking takes turns with the `persist` calls, so doing it every time would hide their
      // races.
      if rng.oneIn(3) { try await checkMoments() }
    }
    for save in saves { await save.value }
    await harness.base.wait(for: .milliseconds(100))
    try await checkMoments()
    isErrorKnown = harness.folder.hasFailed
    await startSave().value
    try await checkMoments()
  }

  /// Changes the model, and calls the handlers that bring the server to the same state.
  private func changeState(using rng: inout SeededGenerator) async {
    model.change(using: &rng)
    changeCount += 1
    await harness.server.advance(to: model.state)
    _ = await harness.recordState()
  }

  @discardableResult
  private func startSave() -> Task<Void, Never> {
    let number = saves.count + 1
    hasOverlapped = hasOverlapped || !unfinishedSaves.isEmpty
    unfinishedSaves.insert(number - 1)
    let save = Task { [self] in
      defer { unfinishedSaves.remove(number - 1) }
      let (stateIndex, mustThrow) = (harness.states.count - 1, isErrorKnown)
      history.record("persist() call \(number) starts")
      let result = await Result.awaiting { try await harness.server.persist() }
      history.record("persist() call \(number) \(result.isFailure ? "throws" : "returns")")
      do {
        if case .failure(let error) = result {
          isErrorKnown = isErrorKnown || error is SimulatedFolder.Failure
          try history.expect(
            harness.folder.hasFailed || hasCanceled, .durableOnReturn,
            "persist() call \(number) threw, although the disk works.",
            expected: "persist() returns",
            actual: "persist() throws \(error)")
        } else {
          durableCount = max(durableCount, stateIndex)
          noteReturn(ofSave: number)
          try history.expect(
            !mustThrow, .failsForGood, "persist() call \(number) succeeded after a disk error.",
            expected: "persist() throws", actual: "persist() returns")
        }
      } catch { violation = violation ?? error }
    }
    saves.append(save)
    return save
  }

  private func cancelPersist(using rng: inout SeededGenerator) {
    if saves.isEmpty || rng.oneIn(2) { startSave() }
    let index = rng.pick(from: Array(saves.indices.suffix(3)))
    history.record("the task that makes persist() call \(index + 1) is canceled")
    hasCanceled = true
    saves[index].cancel()
  }

  private func noteReturn(ofSave number: Int) {
    if harness.folder.hasFailed {
      noteMoment(
        .failsForGood, "persist() call \(number) returned instead of throwing after a disk error.")
    } else if hasOverlapped {
      noteMoment(
        .overlappingSaves,
        "After several persist() calls were in flight, call \(number) returned before its state "
          + "was durable.")
    } else {
      noteMoment(.durableOnReturn, "persist() returned, but a power failure would lose state.")
    }
  }

  private func noteMoment(_ property: RandomHistory.Property, _ summary: String) {
    uncheckedMoments.append(
      Moment(
        disk: harness.folder.contents, stateIndex: durableCount,
        isLatestState: durableCount == changeCount, hasDiskFailed: harness.folder.hasFailed,
        property: property, summary: summary))
  }

  /// Verifies what a power failure would have left at each moment since the last call.
  private func checkMoments() async throws {
    while !uncheckedMoments.isEmpty {
      let moment = uncheckedMoments.removeFirst()
      let required = harness.states[moment.stateIndex]
      // A failed fsync leaves garbage in the unsynced part of the file, whatever the server does.
      let tornWrites = DiskContents.SurvivingWrites.partial(UInt64(harness.folder.operationCount))
      for writes in moment.hasDiskFailed ? [.nothing] : [.nothing, tornWrites] {
        let reading = await harness.recoverState(from: moment.disk, survivingWrites: writes)
        let state = reading.state
        let isDurable =
          moment.isLatestState && writes == .nothing
          ? state == required
          : state?.covers(stateAt: moment.stateIndex, in: harness.states) == true
        try history.expect(
          isDurable, moment.hasDiskFailed ? .failsForGood : moment.property, moment.summary,
          expected: DiskReading.success(required).diskDescription, actual: reading.diskDescription)
      }
    }
    if let violation { throw violation }
  }
}

extension RandomHistory.Property {
  fileprivate static let durableOnReturn: Self = Self(
    "When persist() returns, the state at the time of the call is durable.", section: "Figure 2",
    ids: ["5.5.on-disk"], in: "persist")
  fileprivate static let overlappingSaves: Self = Self(
    "Calls to persist() can overlap. Each returns only when its state is durable, even if it has "
      + "nothing new to write.", section: "chapter 2, reentrancy", ids: ["5.5.concurrent"],
    in: "persist")
  fileprivate static let keepsDurableState: Self = Self(
    "A power failure during a persist() call never destroys durable state.",
    section: "chapter 5, step 5.5",
    ids: ["5.5.power-failure"], in: "persist")
  fileprivate static let failsForGood: Self = Self(
    "After a disk error, persist() throws, and so does every later call. A later fsync may "
      + "succeed, but it doesn't bring back the lost data.", section: "chapter 5, step 5.5",
    ids: ["5.5.disk-error"],
    in: "persist")
}
