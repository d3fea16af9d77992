internal import Platform

extension Simulation {
  /// The longest sleep on a real clock that counts as a yield.
  package static let maxPollingSleep: Duration = .milliseconds(10)

  /// The number of tasks that are waiting by polling.
  package var pollingTaskCount: Int { pollers.parked.count }

  /// The clock for code that may poll with it. See `treatShortSleepsAsYields()`.
  package var injectedClock: VirtualClock { VirtualClock(self, isInjected: true) }

  /// Makes every short sleep on `injectedClock` count as a yield, including any in progress.
  ///
  /// Call this once it's clear that the code has no reason to keep time.
  package func treatShortSleepsAsYields() {
    pollers.areShortSleepsYields = true
    for id in pollers.shortSleeperIDs { sleepers.cancel(id)?(false) }
    pollers.shortSleeperIDs = []
  }

  /// Suspends until the tasks that poll have seen all that has happened. Usually there are none.
  nonisolated(nonsending) package func waitForPollers() async {
    guard !pollers.parked.isEmpty else { return }
    await withUnsafeContinuation { pollers.observers.append($0) }
  }

  /// Stops giving turns to the tasks that are polling on a server that has crashed.
  package func abandonPollers(on actor: any Actor) {
    let id = ObjectIdentifier(actor)
    pollers.abandoned += pollers.parked.filter { $0.actor == id }
    pollers.parked.removeAll { $0.actor == id }
  }

  /// Lets the tasks that earlier test cases left behind finish, and abandons those that only poll.
  package static func finishLeftoverTasks() async {
    await settle()
    guard let simulation = running.value else { return }
    simulation.pollers.abandoned += simulation.pollers.parked
    simulation.pollers.parked = []
  }

  /// Starts parking if tasks have been yielding at this instant for too long to be doing any work.
  ///
  /// - Parameter actor: The actor on which the calling task is running.
  func detectPolling(on actor: (any Actor)?) {
    guard yieldStreak.isPolling(atStep: steps, time: nanoseconds) else { return }
    let stepsSpent: Int = steps - yieldStreak.firstStep
    let isNearLimit: Bool = stepLimit - steps <= stepsSpent / 20
    guard stepsSpent >= limits.maxYieldingSteps || isNearLimit else { return }
    if !isNearLimit, pollers.hasAppliedEntries(actor) { return yieldStreak.end() }
    startParking()
    // The loop was only waiting, so its passes don't count toward the limit.
    steps = yieldStreak.firstStep
  }

  /// Parks every task that yields from now on.
  func startParking() {
    pollers.isParking = true
    if limits.sharesPollingRecord { PollingRecord.current.value?.hasParked = true }
  }

  /// Suspends the calling task until its next turn.
  nonisolated(nonsending) func park() async {
    let actor: (any Actor)? = #isolation
    if pollers.turn?.inspectsServer == true, pollers.hasAppliedEntries(actor) {
      pollers.turn?.hasAppliedEntries = true
    }
    await withUnsafeContinuation { pollers.park($0, on: actor) }
  }

  /// Gives the parked tasks turns until one makes progress, and returns whether anything did.
  func runPollers() -> Bool {
    pollers.nextTick = .max
    if !pollers.parked.isEmpty {
      guard takeIdleTurns(Pollers.rounds * pollers.parked.count) else { return true }
      let isStuck: Bool =
        sleepers.nextDue == .max && pollers.nextTick == .max && pollers.observers.isEmpty
      if isStuck, !isShuttingDown, !takeIdleTurns(Pollers.lastTurns) { return true }
      if !isShuttingDown { PollingRecord.current.value?.hasPolled = true }
      // Count each tick, so that watching the clock forever reaches the step limit.
      if pollers.nextTick < sleepers.nextDue { steps += 1 }
    }
    guard !pollers.observers.isEmpty else { return false }
    pollers.observers.removeFirst().resume()
    return true
  }

  /// Gives the parked tasks `total` turns in rotation, and returns false at one that isn't idle.
  private func takeIdleTurns(_ total: Int) -> Bool {
    let count: Int = pollers.parked.count
    let first: Int = scheduleRNG?.nextIndex(below: count) ?? 0
    var inspectedActor: ObjectIdentifier?
    for number in 0..<total {
      let index: Int = (first + number) % count
      let actor: ObjectIdentifier? = pollers.parked[index].actor
      let inspectsServer: Bool = number >= total - count && actor != inspectedActor
      if inspectsServer { inspectedActor = actor }
      guard takeIdleTurn(index, inspectsServer: inspectsServer) else { return false }
      while pollers.parked[index].idleTurns < Pollers.firstTurns, !isShuttingDown {
        guard takeIdleTurn(index, inspectsServer: false) else { return false }
      }
    }
    return true
  }

  /// Gives a parked task a turn, and returns whether it only yielded again.
  ///
  /// An idle task keeps its place in line, and its turn doesn't count toward the limit on steps.
  private func takeIdleTurn(_ index: Int, inspectsServer: Bool) -> Bool {
    let startStep: Int = steps
    let startTime: Int64 = nanoseconds
    // The task leaves the array for its turn. Swapping it with the last one takes constant time.
    let lastIndex: Int = pollers.parked.count - 1
    pollers.parked.swapAt(index, lastIndex)
    let resumed: Pollers.Poller = pollers.parked.removeLast()
    let turn: Pollers.Turn = takeTurn(of: resumed, inspectsServer: inspectsServer)
    let hasWokenTask: Bool =
      !readyJobs.isEmpty || sleepers.nextDue <= nanoseconds || pollers.parked.count != lastIndex
    guard var poller = turn.poller, !hasWokenTask, !turn.hasAppliedEntries, nanoseconds == startTime
    else {
      if index < lastIndex, pollers.parked.count >= lastIndex {
        pollers.parked.insert(pollers.parked.remove(at: index), at: lastIndex - 1)
      }
      if let poller = turn.poller { pollers.parked.append(poller) }
      return false
    }
    poller.idleTurns = resumed.idleTurns + 1
    pollers.parked.append(poller)
    pollers.parked.swapAt(index, lastIndex)
    steps = startStep
    let tick: Int64 = turn.hasReadClock ? nanoseconds + Pollers.tick : .max
    pollers.nextTick = min(pollers.nextTick, turn.deadline ?? tick)
    return true
  }

  /// Resumes a task, and runs it until it yields again, stops, or makes another task ready.
  private func takeTurn(of poller: Pollers.Poller, inspectsServer: Bool) -> Pollers.Turn {
    let turn = Pollers.Turn(task: poller.task, inspectsServer: inspectsServer)
    let lastStep: Int = steps + Pollers.maxJobsPerTurn
    CallMonitor.beginCall()
    pollers.turn = turn
    poller.continuation.resume()
    while pollers.turn?.poller == nil, readyJobs.count == 1, steps < lastStep {
      runNextJob(recordsDecision: false)
    }
    return pollers.turn.take() ?? turn
  }

  /// Returns the time in nanoseconds, and notes whether a parked task is watching it.
  func readClock() -> Int64 {
    pollers.turn?.hasReadClock = true
    return nanoseconds
  }

  /// Notes that code compared the time with `deadline`, so that a parked task gets a turn then.
  func noteDeadline(_ deadline: Int64) {
    guard let turn = pollers.turn, deadline > nanoseconds else { return }
    pollers.turn?.deadline = min(turn.deadline ?? .max, deadline)
  }
}
