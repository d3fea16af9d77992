package import Contracts
package import Grading
internal import Platform
internal import Raft
package import Simulator
internal import Synchronization

/// A chapter whose handlers are graded one transition at a time.
package protocol HandlerChapter: Sendable {
  associatedtype Server: ServerContract

  static var specification: Specification<Server> { get }
  /// The last step that's graded this way.
  static var lastStep: Int { get }

  /// Returns a random next event, using only the handlers implemented in `step` or earlier.
  static func randomEvent(
    after prefix: ExecutionPrefix, upTo step: Int, using rng: inout SeededGenerator
  ) -> HandlerEvent?

  static func generateCases(_ generator: inout TestCaseGenerator<Server>)

  static var randomWalkStarts: [InitialState] { get }
}

/// Builds the checks for one step's transition rules.
package final class HandlerChecks<Chapter: HandlerChapter>: Sendable {
  private typealias Case = HandlerTestCase

  /// The maximum number of generated test cases that a check samples.
  private static var maxCaseCount: Int { 120 }

  private let runner: HandlerRunner<Chapter.Server>
  private var step: Int { runner.step }
  /// The test cases, grouped by rule and then by the latest step they need. Generated on first use.
  private let cachedCases = Mutex<[Rule: [Int: [Case]]]?>(nil)

  /// The outcome of every prefix that has been validated. Many cases and rules share each one.
  private let prefixes: Mutex<[EventPath: ExecutionPrefix?]> = Mutex([:])

  private init(step: Int) {
    runner = HandlerRunner(specification: Chapter.specification, step: step)
  }

  /// Returns the checks for a step.
  ///
  /// Test cases that need only this step and earlier steps come first. The other cases need a later
  /// step's handler, so they run once the learner has implemented that handler.
  package static func checks(forStep step: Int, calling call: String) -> [Check] {
    let builder = HandlerChecks(step: step)
    let rules = builder.runner.specification.rules[step] ?? []
    return (step...Chapter.lastStep).flatMap { requiredStep -> [Check] in
      let chapter: Int = builder.runner.specification.chapter
      func check(_ rule: Rule, _ body: @escaping @Sendable (CheckContext) throws -> Void) -> Check {
        Check(rule, call: call, body)
          .needing(requiredStep > step ? StepID("\(chapter).\(requiredStep)") : nil)
      }
      let checks = (requiredStep == step ? rules : rules.reversed()).unique.map { rule in
        check(rule) { _ in
          let cases = builder.cases(rule, requiredStep)
          try runInOrder { try await builder.grade(cases) }
        }
      }
      guard requiredStep == step || requiredStep == Chapter.lastStep else { return checks }
      let walks = check(rules[0]) { _ in
        try runInOrder { try await builder.runRandomWalks(upTo: requiredStep) }
      }
      return checks + [walks]
    }
  }

  private func grade(_ cases: [Case]) async throws {
    for testCase in cases {
      var path = testCase.path
      let event = path.events.removeLast()
      guard let prefix = await validPrefix(for: path),
        let divergence = await runner.run(event, after: prefix), divergence.failure.step == step
      else { continue }
      throw divergence.violation
    }
  }

  private func validPrefix(for path: EventPath) async -> ExecutionPrefix? {
    if let known = prefixes.withLock({ $0[path] }) { return known }
    let prefix: ExecutionPrefix? = await runner.validPrefix(for: path)
    prefixes.withLock { $0[path] = .some(prefix) }
    return prefix
  }

  /// Runs long random event sequences, which expose bugs in state that the server doesn't report.
  private func runRandomWalks(upTo last: Int) async throws {
    for (index, start) in Chapter.randomWalkStarts.enumerated() {
      for round in 0..<3 {
        let seed = UInt64(index * 3 + round)
        // Make one walk per cluster much longer, since some bugs take many elections to appear.
        let length = round == 0 && start.pastTerms.isEmpty ? 200 : 24
        // Vary the server's ID, to catch code that assumes a particular ID.
        let path = EventPath(start: start).withServerID(
          ServerID((index + round) % start.servers + 1))
        let execution = await runner.execute(path.start) { prefix in
          guard prefix.transitions.count < length else { return nil }
          var rng = SeededGenerator(seed: seed &* 1_000_003 &+ UInt64(prefix.transitions.count))
          for _ in 0..<20 {
            let event = Chapter.randomEvent(after: prefix, upTo: last, using: &rng)
            if let event, prefix.call(for: event) != nil { return event }
          }
          return nil
        }
        if let divergence = await runner.confirmedDivergence(execution),
          divergence.failure.step == step
        {
          throw await runner.shrink(divergence).violation
        }
      }
    }
  }

  /// Returns the rule's test cases that need the handlers up to `requiredStep`, shortest first.
  ///
  /// Call this outside a simulation, or the watchdog will mistake generation for an infinite loop.
  private func cases(_ rule: Rule, _ requiredStep: Int) -> [Case] {
    cachedCases.withLock { cached in
      if cached == nil {
        // Generation takes most of a step's time, and doesn't depend on the learner's code.
        let name = "cases-\(runner.specification.chapter).\(step).json"
        cached = GraderCache.value(named: name) { HandlerTestCaseTable(generateCases()) }.cases
      }
      return cached?[rule]?[requiredStep] ?? []
    }
  }

  private func generateCases() -> [Rule: [Int: [Case]]] {
    var generator = TestCaseGenerator(specification: runner.specification, step: step)
    Chapter.generateCases(&generator)
    return generator.cases.mapValues { cases in
      Dictionary(grouping: cases) { $0.steps.reduce(step, max) }.mapValues { cases in
        let sample = cases.sampled(maxCount: Self.maxCaseCount)
        return sample + casesForOtherServers(sample)
      }
    }
  }

  /// Repeats the shortest cases with the other server IDs, to catch code that hard-codes S1.
  private func casesForOtherServers(_ cases: [Case]) -> [Case] {
    (2...5).flatMap { servers in
      let shortest = cases.lazy.filter { $0.path.start.servers == servers }.prefix(4)
      return (2...servers).flatMap { number in
        shortest.map { Case(path: $0.path.withServerID(ServerID(number)), steps: $0.steps) }
      }
    }
  }
}

/// Runs `body` in a simulation with first-in, first-out scheduling and no step limit.
func runInOrder<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) throws
  -> Value
{
  let simulation = Simulation(
    schedule: .inOrder, limits: .grading(maxSteps: .max))
  simulation.countAppliedEntriesAsProgress()
  let value = try simulation.run { _ in try await body() }
  if let leak = simulation.leaks.first { throw leak }
  return value
}

extension Array {
  /// Returns at most `maxCount` elements, evenly spaced.
  package func sampled(maxCount: Int) -> [Element] {
    count > maxCount ? (0..<maxCount).map { self[$0 * count / maxCount] } : self
  }
}
