internal import Raft
package import Simulator
internal import Synchronization
internal import Tracing

/// The runs behind one rule: under every schedule, under seeds, or once.
///
/// A run in which every task waits is a finding here, with the table of how it came about: where
/// code waits for locks or for answers, that is the most instructive mistake.
package struct CheckContext: Sendable {
  /// What it means if a run never ends because all tasks wait.
  package enum DeadlockPolicy: Sendable {
    case violatesRule
    /// It breaks the rule, and this is what happened; and the functions that may be wrong, where
    /// the check does not call them itself.
    case violatesRuleBecause(String, in: [String] = [])
    /// Another check of the step reports it.
    case ignored
  }

  package let rule: Rule
  package let call: String

  package init(rule: Rule, call: String) {
    self.rule = rule
    self.call = call
  }

  /// Returns a violation of the rule being checked.
  package func violation(
    _ summary: String, _ facts: [Fact] = [], expected: String, actual: String
  ) -> RuleViolation {
    rule.violation(summary, facts, expected: expected, actual: actual)
  }

  /// Throws a violation unless the condition is true.
  package func expect(
    _ condition: Bool, _ summary: @autoclosure () -> String,
    _ facts: @autoclosure () -> [Fact] = [], expected: @autoclosure () -> String,
    actual: @autoclosure () -> String
  ) throws {
    if !condition { throw violation(summary(), facts(), expected: expected(), actual: actual()) }
  }

  /// Throws a violation that lists the values that differ, if any do.
  package func expect(
    _ summary: @autoclosure () -> String, _ facts: @autoclosure () -> [Fact] = [],
    equal values: ComparedValue...
  ) throws {
    let mismatches = values.compactMap(\.mismatch)
    try expect(
      mismatches.isEmpty, summary(), facts(),
      expected: mismatches.map(\.expected).joined(separator: ", "),
      actual: mismatches.map(\.actual).joined(separator: ", "))
  }

  /// Runs `body` under every schedule, or under random ones if there are too many.
  ///
  /// The reference needs at most 1,680 schedules, but code that suspends more often can need
  /// millions. A depth-first search that can't finish varies only the end of the run, so it's
  /// abandoned early in favor of seeds, which vary all of it.
  package func runEverySchedule(
    onDeadlock: DeadlockPolicy = .violatesRule,
    _ body: @escaping @Sendable (Simulation) async throws -> Void
  ) throws {
    // A watchdog is a thread. One run of it is enough to catch a loop; thousands would be slow.
    try runOnce(onDeadlock: onDeadlock, body)
    var limits = SimulationLimits.grading
    limits.jobTimeout = nil
    var explored = 0.0
    let coverage = try Simulation.explore(maxSchedules: 5_000, limits: limits, body) {
      run, result in
      try grade(run, result, onDeadlock: onDeadlock)
      explored += 1
      // The estimate is rough, so give up only if it's a hundred times the limit.
      return explored < 300 || explored / run.decisions.exploredFraction < 500_000
    }
    if !coverage.isComplete { try runSeeds(400, onDeadlock: onDeadlock, body) }
  }

  /// Runs `body` under seeds 1 to `count`.
  package func runSeeds(
    _ count: UInt64, onDeadlock: DeadlockPolicy = .violatesRule,
    replay: ((UInt64) -> String)? = nil,
    _ body: @escaping @Sendable (Simulation) async throws -> Void
  ) throws {
    for seed in 1...count {
      let simulation = Simulation(schedule: .seeded(seed), seed: seed, limits: .grading)
      do {
        try grade(simulation, Result { try simulation.run(body) }, onDeadlock: onDeadlock)
      } catch var finding as RuleViolation {
        if finding.replayCommand == nil { finding.replayCommand = replay?(seed) }
        throw finding
      }
    }
  }

  /// Runs `body` once, in the plain order of arrival.
  package func runOnce(
    onDeadlock: DeadlockPolicy = .violatesRule,
    _ body: @escaping @Sendable (Simulation) async throws -> Void
  ) throws {
    let simulation = Simulation(schedule: .inOrder, limits: .grading)
    try grade(simulation, Result { try simulation.run(body) }, onDeadlock: onDeadlock)
  }

  private func grade(
    _ simulation: Simulation, _ result: Result<Void, any Error>, onDeadlock: DeadlockPolicy
  ) throws {
    do {
      try result.get()
    } catch var finding as RuleViolation {
      if finding.trace.isEmpty { finding.trace = simulation.trace }
      finding.recording = recording(of: simulation, endingIn: finding)
      throw finding
    } catch SimulationError.deadlock(let time) {
      let happened: String
      var functions: [String] = []
      switch onDeadlock {
      case .ignored: return
      case .violatesRuleBecause(let sentence, let named): (happened, functions) = (sentence, named)
      case .violatesRule:
        happened =
          "\(call) never came back: everything waits, and nothing is left that could wake it."
      }
      var finding = violation(
        happened, [Fact("it waits", "since \(ResultFormatter.describe(time)) of virtual time")])
      finding.functions = functions
      finding.trace = simulation.trace
      finding.recording = recording(of: simulation, endingIn: finding)
      throw finding
    }
    if let leak = simulation.leaks.first { throw leak }
  }

  /// The run, for a picture; nil where it has no servers.
  private func recording(of simulation: Simulation, endingIn finding: RuleViolation) -> Trace? {
    guard let own = simulation.events.first?.server, let chapter = Int(rule.id.prefix { $0 != "." })
    else {
      return nil
    }
    // A message to a server that is not a peer needs a lane as well.
    let last = simulation.events.compactMap(\.server).max() ?? own
    var trace = Trace(
      header: Trace.Header(
        chapter: chapter, servers: last.number, seed: nil,
        scenario: "\(call): \(own) is yours, its peers follow a script"),
      events: simulation.events)
    trace.fail(finding.rule.id, finding.summary, at: simulation.now, by: own)
    return trace
  }
}

/// Runs tasks 1 to `count` at once, and waits for all of them.
///
/// `task` makes the body of each: best, one call of a method of the actor and nothing after it.
/// Each further job multiplies the number of schedules without adding different ones.
package func runConcurrently(_ count: Int, _ task: (Int) -> @Sendable () async -> Void) async {
  await withDiscardingTaskGroup { group in
    for number in 1...count { group.addTask(operation: task(number)) }
  }
}

/// What each of several tasks came to, by its number.
package final class TaskResults<Value: Sendable>: Sendable {
  private let values = Mutex<[Int: Value]>([:])

  package init() {}

  package subscript(number: Int) -> Value? {
    get { values.withLock { $0[number] } }
    set { values.withLock { $0[number] = newValue } }
  }

  /// The values, in the order of the tasks' numbers.
  package var inOrder: [Value] {
    values.withLock { values in values.sorted { $0.key < $1.key }.map(\.value) }
  }
}
