internal import Contracts
internal import Grading
internal import Simulator

/// Steps 2.2 and 2.3: random series of increments, whose waits end in any order.
extension CounterChecks {
  static var pausingHistories: Check {
    let statement = "The same rules hold in any series of calls, whichever pause ends first."
    let property = RandomHistory.Property(statement, section: "chapter 2, Atomic updates")
    return .randomHistories(
      step: "2.2", statement, call: "increment(pausing: pause)", count: 20, length: 16
    ) { history in
      let state = makeState()
      var pending: [PendingCall<Void, Int>] = []
      defer { for call in pending { call.gate.open(with: ()) } }
      var callCount = 0
      var returned: Set<Int> = []
      func finish(_ call: PendingCall<Void, Int>) async throws {
        let result: Int = try await call.finish(with: (), in: history, property, at: "2.2")
        try history.expect(
          (1...callCount).contains(result) && returned.insert(result).inserted, property,
          "Task \(call.number) returned a value that it didn't produce.",
          expected: "a value in 1...\(callCount) that no other call returned",
          actual: "returns \(result)")
      }
      for var rng in history.events {
        if !pending.isEmpty, rng.int(in: 1...5) <= 3 {
          let call = pending.remove(at: rng.nextIndex(below: pending.count))
          history.record("task \(call.number)'s pause ends")
          try await finish(call)
          continue
        }
        let count: Int = rng.oneIn(30) ? 130 : 1
        history.record("\(tasks(callCount + 1, count: count)) increment(pausing:)")
        for _ in 1...count {
          callCount += 1
          pending.append(PendingCall(callCount) { await state.increment(pausing: $0) })
        }
        await history.simulation.waitUntilIdle()
      }
      history.record("the remaining pauses end, newest first")
      while let call = pending.popLast() { try await finish(call) }
      let value: Int = await state.value
      try history.expect(
        property, "The counter doesn't match the number of calls.",
        equal: ComparedValue("value", expected: callCount, actual: value))
    }
  }

  static var askingHistories: Check {
    let statement =
      "In any series of calls, each compares the counter with its own limit when its approval "
      + "arrives."
    let property = RandomHistory.Property(statement, section: "chapter 2, Reentrancy")
    return .randomHistories(
      step: "2.3", statement, call: "increment(upTo: limit, asking: permission)", count: 40,
      length: 24
    ) { history in
      let state = makeState()
      var pending: [(call: PendingCall<Bool, Bool>, limit: Int)] = []
      defer { for (call, _) in pending { call.gate.open(with: false) } }
      var callCount = 0
      var value = 0
      var setup: SeededGenerator = history.setup
      let denialOdds: Int = setup.pick(0, 2, 3, 3)
      for var rng in history.events {
        if rng.oneIn(10) {
          history.record("increment(pausing:) is called and returns")
          _ = await state.increment(pausing: SimulatedWait(simulation: history.simulation, task: 0))
          value += 1
        } else if rng.oneIn(30) {
          history.record("12 calls in a row are denied")
          for _ in 1...12 {
            let denial = SimulatedWait(simulation: history.simulation, task: 0, answer: false)
            _ = await state.increment(upTo: value + 1, asking: denial)
          }
        } else if pending.isEmpty || rng.oneIn(2) {
          let limit: Int = rng.pick(-1, 0, value, value + 1, value + 1, value + 2, value + 3, .max)
          callCount += 1
          history.record("task \(callCount) calls increment(upTo: \(limit))")
          let call = PendingCall<Bool, Bool>(callCount) {
            await state.increment(upTo: limit, asking: $0)
          }
          pending.append((call, limit))
          await history.simulation.waitUntilIdle()
        } else {
          let (call, limit) = pending.remove(at: rng.nextIndex(below: pending.count))
          let isGranted: Bool = !rng.oneIn(denialOdds)
          history.record("task \(call.number) \(isGranted ? "gets" : "is denied") permission")
          let result: Bool = try await call.finish(
            with: isGranted, in: history, property, at: "2.3")
          try history.expect(
            property, "The counter was \(value), and task \(call.number) gave the wrong result.",
            equal: ComparedValue("returns", expected: isGranted && value < limit, actual: result))
          if result { value += 1 }
        }
        let actual: Int = await state.value
        try history.expect(
          property, "The counter doesn't match the number of increments so far.",
          equal: ComparedValue("value", expected: value, actual: actual))
      }
    }
  }

  /// Returns the start of a sentence, such as "task 3 calls" or "tasks 3 to 9 call".
  static func tasks(_ first: Int, count: Int) -> String {
    count == 1 ? "task \(first) calls" : "tasks \(first) to \(first + count - 1) call"
  }
}

/// A call that runs in its own task, and waits for a gate.
private struct PendingCall<Answer: Sendable, Value: Sendable>: Sendable {
  let number: Int
  let gate = Gate<Answer>()
  private let result = SharedVariable<Value?>(nil)

  init(_ number: Int, _ call: @escaping @Sendable (Gate<Answer>) async -> Value) {
    self.number = number
    Task { [gate, result] in result.value = await call(gate) }
  }

  /// Ends the call's wait, and returns its result.
  func finish(
    with answer: Answer, in history: RandomHistory, _ property: RandomHistory.Property,
    at step: StepID
  )
    async throws -> Value
  {
    gate.open(with: answer)
    await history.simulation.waitUntilIdle()
    if let value = result.value { return value }
    throw property.violation(
      at: step,
      "Task \(number)'s own wait is over, but it's still waiting for something else.", [],
      expected: "returns", actual: "keeps waiting")
  }
}
