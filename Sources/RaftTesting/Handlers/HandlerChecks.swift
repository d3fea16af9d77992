package import Contracts
package import Grading
internal import Platform
internal import Raft
package import Simulator
internal import Synchronization

/// A chapter whose servers' rules are judged one turn at a time.
package protocol HandlerChapter: Sendable {
  associatedtype Server: RaftServer

  static var specification: Specification<Server> { get }
  /// The last step whose rules are judged like that.
  static var lastStep: Int { get }

  /// Something that can happen next, for a rule of one of the steps up to `step`.
  static func randomEvent(
    after place: ExecutionPrefix, upTo step: Int, using generator: inout SeededGenerator
  )
    -> HandlerEvent?

  /// Finds what can happen to a server that the rules of one step speak of.
  static func generateCases(_ situations: inout TestCaseGenerator<Server>)

  /// Where long walks begin.
  static var randomWalkStarts: [InitialState] { get }
}

/// The checks of the rules of one step.
package final class HandlerChecks<Chapter: HandlerChapter>: Sendable {
  private typealias Case = HandlerTestCase

  /// How many cases a check tries, spread over all that there are for it.
  private static var maxCaseCount: Int { 120 }

  private let runner: HandlerRunner<Chapter.Server>
  private var step: Int { runner.step }
  /// The cases by their rule, and by the latest step whose rule their way needs. They are searched
  /// for once, when the first check asks.
  private let cachedCases = Mutex<[Rule: [Int: [Case]]]?>(nil)

  private init(of step: Int) {
    runner = HandlerRunner(specification: Chapter.specification, step: step)
  }

  /// First come the situations that the steps up to this one lead to. The others need a rule that
  /// a learner writes later; they are judged once it is there.
  package static func checks(forStep step: Int, calling call: String) -> [Check] {
    let own = HandlerChecks(of: step)
    let rules = own.runner.specification.rules[step] ?? []
    return (step...Chapter.lastStep).flatMap { needed -> [Check] in
      func check(
        _ rule: Rule, going: @escaping @Sendable (CheckContext) throws -> Void,
        judging: @escaping @Sendable (CheckContext) throws -> Void
      ) -> Check {
        Check(
          rule.id, rule.statement, section: rule.section, calling: call,
          preparing: needed > step ? going : nil, judging)
      }
      // A later step's rule makes a candidate or a leader of the server: the cases that need most
      // come last.
      let checks = (needed == step ? rules : rules.reversed()).unique.map { rule in
        check(rule) { _ in
          let cases = own.cases(rule, needed)
          try runInOrder { await own.runPrefixes(cases) }
        } judging: { _ in
          let cases = own.cases(rule, needed)
          try runInOrder { try await own.grade(cases) }
        }
      }
      guard needed == step || needed == Chapter.lastStep else { return checks }
      let walks = check(rules[0]) { _ in
        try runInOrder { try await own.runRandomWalks(upTo: needed, isGraded: false) }
      } judging: { _ in
        try runInOrder { try await own.runRandomWalks(upTo: needed, isGraded: true) }
      }
      return checks + [walks]
    }
  }

  /// Goes the paths alone, so that unwritten code or a crash on the way is not counted against this
  /// step.
  ///
  /// Each path ends where the step's own rule would be called after a later step's: a crash in that
  /// call does count against this step.
  private func runPrefixes(_ cases: [Case]) async {
    var paths: Set<EventPath> = []
    for one in cases {
      var (path, steps) = (one.path, one.steps[...])
      if let last = steps.last, last <= step {
        path.events.removeLast()
        steps.removeLast()
      }
      if let first = steps.firstIndex(where: { $0 > step }),
        let own = steps[first...].firstIndex(where: { $0 == step })
      {
        path.events.removeSubrange(own...)
      }
      if paths.insert(path).inserted { _ = await runner.execute(path) }
    }
  }

  private func grade(_ cases: [Case]) async throws {
    // Many events are tried at the end of the same path, so each path is judged once.
    var ways: [EventPath: ExecutionPrefix?] = [:]
    for one in cases {
      var path = one.path
      let event = path.events.removeLast()
      if ways[path] == nil { ways[path] = .some(await runner.validPrefix(for: path)) }
      guard let way = ways[path] ?? nil, let found = await runner.run(event, after: way),
        found.breach.step == step
      else { continue }
      throw found.violation
    }
  }

  /// Long paths drawn from seeds: they find mistakes in state that the server keeps and does not
  /// report.
  private func runRandomWalks(upTo last: Int, isGraded: Bool) async throws {
    for (index, start) in Chapter.randomWalkStarts.enumerated() {
      for round in 0..<3 {
        let seed = UInt64(index * 3 + round)
        // One server of each cluster grows old: a mistake may need many elections.
        let length = round == 0 && start.pastTerms.isEmpty ? 200 : 24
        // Each round plays another server of the cluster, to find code that relies on one number.
        let path = EventPath(start: start).relocated(
          to: ServerID((index + round) % start.servers + 1))
        let played = await runner.execute(path.start) { place in
          guard place.transitions.count < length else { return nil }
          var generator = SeededGenerator(
            seed: seed &* 1_000_003 &+ UInt64(place.transitions.count))
          for _ in 0..<20 {
            let event = Chapter.randomEvent(after: place, upTo: last, using: &generator)
            if let event, place.call(for: event) != nil { return event }
          }
          return nil
        }
        if isGraded, let found = await runner.confirmedDivergence(played), found.breach.step == step
        {
          throw await runner.shrink(found).violation
        }
      }
    }
  }

  /// The cases for this rule whose way needs the rules up to `needed`, shortest ways first.
  ///
  /// To be called outside a simulation, whose watchdog would take the search for an endless loop.
  private func cases(_ rule: Rule, _ needed: Int) -> [Case] {
    cachedCases.withLock { known in
      if known == nil {
        // The search takes most of a step's time, and it uses the model, not the learner's code.
        let name = "cases-\(runner.specification.chapter).\(step).json"
        known = GraderCache.value(named: name) { HandlerTestCaseTable(generateCases()) }.cases
      }
      return known?[rule]?[needed] ?? []
    }
  }

  private func generateCases() -> [Rule: [Int: [Case]]] {
    var situations = TestCaseGenerator(specification: runner.specification, step: step)
    Chapter.generateCases(&situations)
    return situations.cases.mapValues { cases in
      Dictionary(grouping: cases) { $0.steps.reduce(step, max) }.mapValues { cases in
        let some = cases.sampled(maxCount: Self.maxCaseCount)
        return some + relocated(some)
      }
    }
  }

  /// The shortest of these cases for the other servers of their clusters: there, the server's own
  /// number is not the lowest, nor 1.
  private func relocated(_ cases: [Case]) -> [Case] {
    (2...5).flatMap { servers in
      let few = cases.lazy.filter { $0.path.start.servers == servers }.prefix(4)
      return (2...servers).flatMap { number in
        few.map { one in
          var there = one
          there.path = one.path.relocated(to: ServerID(number))
          return there
        }
      }
    }
  }
}

/// Runs `body` in a simulation that runs jobs in order, and takes as many steps as it needs.
func runInOrder<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) throws
  -> Value
{
  let simulation = Simulation(
    schedule: .inOrder, limits: SimulationLimits(maxSteps: .max, jobTimeout: 1))
  let value = try simulation.run { _ in try await body() }
  if let leak = simulation.leaks.first { throw leak }
  return value
}

extension Array {
  /// So many of the elements at the most, from all over the array.
  package func sampled(maxCount: Int) -> [Element] {
    count > maxCount ? (0..<maxCount).map { self[$0 * count / maxCount] } : self
  }
}
