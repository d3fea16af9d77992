internal import Platform

extension Simulation {
  /// The number of tasks that are waiting by polling.
  package var pollingTaskCount: Int { pollers.parked.count }

  /// Suspends until the tasks that poll have seen all that has happened. Usually there are none.
  nonisolated(nonsending) func waitForPollers() async {
    guard !pollers.parked.isEmpty else { return }
    await withUnsafeContinuation { pollers.observers.append($0) }
  }

  /// Stops giving turns to the tasks that poll on an actor, such as a server that has crashed.
  package func abandonPollers(on actor: any Actor) {
    guard pollers.hasParked else { return }
    let id = ObjectIdentifier(actor)
    pollers.goneActors[id] = actor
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

  /// Suspends the calling task until its next turn.
  nonisolated(nonsending) func park(_ task: UInt64) async {
    let actor: (any Actor)? = #isolation
    if pollers.turn?.inspectsActor == true, let actor, hasProgressed?(actor) == true {
      pollers.turn?.hasProgressed = true
    }
    await withUnsafeContinuation { pollers.park(task, on: actor, $0) }
  }

  /// Lets the schedule make a parked task ready, and returns whether it did.
  ///
  /// Turns come after all other work, and nothing interrupts one. Without this, a race between
  /// another task and the code that follows a loop could never happen.
  func wakePollerEarly() -> Bool {
    guard !pollers.parked.isEmpty, pollers.earlyWakeupsLeft > 0, decide(among: 2) == 1 else {
      return false
    }
    pollers.earlyWakeupsLeft -= 1
    var poller: Pollers.Poller = pollers.parked.remove(at: decide(among: pollers.parked.count))
    poller.streak.yieldsLeft = Pollers.rounds
    pollers.streaks[poller.task] = poller.streak
    poller.continuation.resume()
    return true
  }

  /// Gives the parked tasks turns until one makes progress, and returns whether anything did.
  func runPollers() -> Bool {
    pollers.nextTick = .max
    if !pollers.parked.isEmpty {
      let first: Int = decide(among: pollers.parked.count)
      guard takeIdleTurns(Pollers.rounds * pollers.parked.count, from: first) else { return true }
      if isShuttingDown { return false }
      guard takeIdleTurns(extraTurns, from: first) else { return true }
      pollers.hasPolled = true
      PollingRecord.current.value?.hasPolled = true
      // Count each tick, so that watching the clock forever reaches the step limit.
      if pollers.nextTick < sleepers.nextDue { steps += 1 }
    }
    guard !pollers.observers.isEmpty else { return false }
    pollers.observers.removeFirst().resume()
    return true
  }

  /// The further turns that it takes to be sure that the parked tasks are only waiting.
  private var extraTurns: Int {
    let isStuck: Bool =
      sleepers.nextDue == .max && pollers.nextTick == .max && pollers.observers.isEmpty
    if isStuck { return Pollers.lastTurns }
    if pollers.hasPolled { return 0 }
    // If only one run of a check pays for finding out, it can take longer.
    return limits.sharesPollingRecord ? Pollers.lastTurns : Pollers.lastTurns / 20
  }

  /// Gives the parked tasks `total` turns in rotation, and returns false at one that isn't idle.
  private func takeIdleTurns(_ total: Int, from first: Int) -> Bool {
    let count: Int = pollers.parked.count
    var inspectedActor: ObjectIdentifier?
    for number in 0..<total {
      let index: Int = (first + number) % count
      let actor: ObjectIdentifier? = pollers.parked[index].actor
      let inspectsActor: Bool = number >= total - count && actor != inspectedActor
      if inspectsActor { inspectedActor = actor }
      guard takeIdleTurn(index, inspectsActor: inspectsActor) else { return false }
      while pollers.parked[index].streak.idleTurns < Pollers.firstTurns, !isShuttingDown {
        guard takeIdleTurn(index, inspectsActor: false) else { return false }
      }
    }
    return true
  }

  /// Gives a parked task a turn, and returns whether it only yielded again.
  ///
  /// An idle task keeps its place in line, and its passes don't count toward the limit on steps.
  /// Any other task is no longer parked.
  private func takeIdleTurn(_ index: Int, inspectsActor: Bool) -> Bool {
    let startStep: Int = steps
    let startTime: Int64 = nanoseconds
    // The task leaves the array for its turn. Swapping it with the last one takes constant time.
    let lastIndex: Int = pollers.parked.count - 1
    pollers.parked.swapAt(index, lastIndex)
    let resumed: Pollers.Poller = pollers.parked.removeLast()
    let turn: Pollers.Turn = takeTurn(of: resumed, inspectsActor: inspectsActor)
    let hasWokenTask: Bool =
      !readyJobs.isEmpty || sleepers.nextDue <= nanoseconds || pollers.parked.count != lastIndex
    guard var poller = turn.poller, !hasWokenTask, !turn.hasProgressed, nanoseconds == startTime
    else {
      if index < lastIndex, pollers.parked.count >= lastIndex {
        pollers.parked.insert(pollers.parked.remove(at: index), at: lastIndex - 1)
      }
      turn.poller?.continuation.resume()
      return false
    }
    poller.streak.idleTurns = resumed.streak.idleTurns + 1
    pollers.parked.append(poller)
    pollers.parked.swapAt(index, lastIndex)
    steps = startStep - resumed.streak.passes * (steps - startStep)
    pollers.busyPasses -= resumed.streak.passes
    let tick: Int64 = turn.hasReadClock ? nanoseconds + Pollers.tick : .max
    pollers.nextTick = min(pollers.nextTick, turn.deadline ?? tick)
    return true
  }

  /// Resumes a task, and runs it until it yields again, stops, or makes another task ready.
  private func takeTurn(of poller: Pollers.Poller, inspectsActor: Bool) -> Pollers.Turn {
    let turn = Pollers.Turn(task: poller.task, inspectsActor: inspectsActor)
    let lastStep: Int = steps + Pollers.maxJobsPerTurn
    CallMonitor.beginCall()
    pollers.turn = turn
    poller.continuation.resume()
    while pollers.turn?.poller == nil, readyJobs.count == 1, steps < lastStep { runNextJob() }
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
