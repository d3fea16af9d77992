internal import Raft
package import Simulator
internal import Synchronization
internal import Tracing

/// Runs a check's scenario in the simulator, and reports violations of its rule.
///
/// A deadlock counts as a violation, and is reported with the events that led to it.
package struct CheckContext: Sendable {
  /// How to report a run in which every task is waiting.
  package enum DeadlockPolicy: Sendable {
    case violatesRule
    /// Reports a violation with this summary, and blames these functions if any are given.
    case violatesRuleBecause(String, in: [String] = [])
    /// Ignores the deadlock, because another check in the step reports it.
    case ignored
  }

  package let rule: Rule
  package let call: String

  package func violation(
    _ summary: String, _ facts: [Fact] = [], expected: String, actual: String,
    at time: Duration? = nil
  ) -> RuleViolation {
    rule.violation(summary, facts, expected: expected, actual: actual, at: time)
  }

  /// Throws a violation unless the condition is true.
  ///
  /// - Parameter time: When the rule was broken, if the run has gone on since.
  package func expect(
    _ condition: Bool, _ summary: @autoclosure () -> String,
    _ facts: @autoclosure () -> [Fact] = [], expected: @autoclosure () -> String,
    actual: @autoclosure () -> String, at time: Duration? = nil
  ) throws {
    if condition { return }
    throw violation(summary(), facts(), expected: expected(), actual: actual(), at: time)
  }

  /// Throws a violation if any expected and actual values differ, and lists the differences.
  package func expect(
    _ summary: @autoclosure () -> String, _ facts: @autoclosure () -> [Fact] = [],
    at time: Duration? = nil, equal values: ComparedValue...
  ) throws {
    guard let mismatch = values.mismatch else { return }
    throw violation(
      summary(), facts(), expected: mismatch.expected, actual: mismatch.actual, at: time)
  }

  /// Runs `body` under every schedule, or under a random sample if there are too many.
  ///
  /// The solution needs at most 1,680 schedules, but code that suspends more often can need
  /// millions. A depth-first search of that many would only ever vary the end of the run. In that
  /// case, this method switches to random schedules, which vary the whole run.
  package func runEverySchedule(
    onDeadlock: DeadlockPolicy = .violatesRule,
    _ body: @escaping @Sendable (Simulation) async throws -> Void
  ) throws {
    var exploredCount = 0.0
    let coverage = try Simulation.explore(maxSchedules: 5_000, limits: .grading, body) {
      run, result in
      try grade(run, result, onDeadlock: onDeadlock)
      exploredCount += 1
      // The estimated total is rough, so give up only if it reaches 100 times `maxSchedules`.
      return exploredCount < 300 || exploredCount / run.decisions.exploredFraction < 500_000
    }
    if !coverage.isComplete { try runSeeds(400, onDeadlock: onDeadlock, body) }
  }

  package func runSeeds(
    _ count: UInt64, onDeadlock: DeadlockPolicy = .violatesRule,
    replay: ((UInt64) -> WorkbookCommand)? = nil,
    _ body: @escaping @Sendable (Simulation) async throws -> Void
  ) throws {
    let limits: SimulationLimits = replay == nil ? .grading : .replayable
    for seed in 1...count {
      let simulation = Simulation(schedule: .seeded(seed), seed: seed, limits: limits)
      do {
        try grade(simulation, Result { try simulation.run(body) }, onDeadlock: onDeadlock)
      } catch var violation as RuleViolation {
        if violation.replayCommand == nil { violation.replayCommand = replay?(seed) }
        throw violation
      }
    }
  }

  /// Runs `body` once, with jobs scheduled in FIFO order.
  package func runOnce(
    onDeadlock: DeadlockPolicy = .violatesRule,
    _ body: @escaping @Sendable (Simulation) async throws -> Void
  ) throws {
    let simulation = Simulation(schedule: .inOrder, limits: .grading)
    try grade(simulation, Result { try simulation.run(body) }, onDeadlock: onDeadlock)
  }

  func grade(
    _ simulation: Simulation, _ result: Result<Void, any Error>, onDeadlock: DeadlockPolicy
  ) throws {
    do {
      try result.get()
    } catch var violation as RuleViolation {
      violation.attachTrace(of: simulation)
      violation.recording = recording(of: simulation, violation: violation)
      throw violation
    } catch SimulationError.deadlock(let time) {
      var violation = RuleViolation.deadlock(in: call, violating: rule, at: time)
      switch onDeadlock {
      case .ignored: return
      case .violatesRule: break
      case .violatesRuleBecause(let summary, let functions):
        (violation.summary, violation.functions) = (summary, functions)
      }
      violation.attachTrace(of: simulation)
      violation.recording = recording(of: simulation, violation: violation)
      throw violation
    } catch SimulationError.livelock(let time) {
      // It takes too long to be sure of a livelock for a check to ignore one in each of its runs.
      var violation = RuleViolation.livelock(in: call, violating: rule, at: time)
      violation.attachTrace(of: simulation)
      violation.recording = recording(of: simulation, violation: violation)
      throw violation
    }
    if let leak = simulation.leaks.first { throw leak }
  }

  /// Returns the run's trace for an HTML page, or nil if it has no servers.
  private func recording(of simulation: Simulation, violation: RuleViolation) -> Trace? {
    let events: [Trace.Event] = simulation.events
    guard let server = events.first?.server, let step = StepID(prefixOf: rule.id)
    else { return nil }
    // The diagram needs a lane for every recipient, even one that isn't in the cluster.
    let lastServer = events.compactMap(\.server).max() ?? server
    var trace = Trace(
      header: Trace.Header(
        chapter: step.chapter, servers: lastServer.number, seed: nil,
        scenario: "\(call): \(server) runs your code, and its peers are scripted"),
      events: events)
    trace.header.testedServer = server
    trace.recordFailure(violation.rule.id, violation.summary, at: simulation.now, server: server)
    return trace.tail(RuleViolation.maxEvents)
  }
}

/// Runs tasks 1 through `count` concurrently, and waits for all of them.
///
/// Limit each task to a single actor call. Every extra job multiplies the number of schedules to
/// explore, without producing any new interleaving of the calls.
package func runConcurrently(_ count: Int, _ task: (Int) -> @Sendable () async -> Void) async {
  await withDiscardingTaskGroup { group in
    for number in 1...count { group.addTask(operation: task(number)) }
  }
}

/// The results of concurrent tasks, keyed by task number.
package final class TaskResults<Value: Sendable>: Sendable {
  private let values = Mutex<[Int: Value]>([:])

  package init() {}

  package subscript(number: Int) -> Value? {
    get { values.withLock { $0[number] } }
    set { values.withLock { $0[number] = newValue } }
  }

  /// The results, sorted by task number.
  package var inOrder: [Value] {
    values.withLock { values in values.sorted { $0.key < $1.key }.map(\.value) }
  }
}
