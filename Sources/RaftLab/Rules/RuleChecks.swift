package import Contracts
package import Lab
internal import Raft
package import Simulator
internal import Synchronization

/// A chapter whose servers' rules are judged one turn at a time.
package protocol RuleChapter: Sendable {
  associatedtype Server: RaftServer

  static var specification: Specification<Server> { get }
  /// The last step whose rules are judged like that.
  static var lastStep: Int { get }

  /// Something that can happen next, for a rule of one of the steps up to `step`.
  static func draw(at place: Played, upTo step: Int, from generator: inout SeededGenerator)
    -> Event?

  /// Finds what can happen to a server that the rules of one step speak of.
  static func search(_ situations: inout Situations<Server>)

  /// Where long walks begin.
  static var beginnings: [Start] { get }
}

/// The checks of the rules of one step.
package final class RuleChecks<Chapter: RuleChapter>: Sendable {
  private typealias Case = RuleCase

  /// How many cases a check tries, spread over all that there are for it.
  private static var most: Int { 120 }

  private let lockstep: Lockstep<Chapter.Server>
  private var step: Int { lockstep.step }
  /// The cases by their rule, and by the latest step whose rule their way needs. They are searched
  /// for once, when the first check asks.
  private let known = Mutex<[Rule: [Int: [Case]]]?>(nil)

  private init(of step: Int) {
    lockstep = Lockstep(specification: Chapter.specification, step: step)
  }

  /// First come the situations that the steps up to this one lead to. The others need a rule that
  /// a learner writes later; they are judged once it is there.
  package static func rules(of step: Int, calling call: String) -> [Check] {
    let own = RuleChecks(of: step)
    let rules = own.lockstep.specification.rules[step] ?? []
    return (step...Chapter.lastStep).flatMap { needed -> [Check] in
      func check(
        _ rule: Rule, going: @escaping @Sendable (CheckRuns) throws -> Void,
        judging: @escaping @Sendable (CheckRuns) throws -> Void
      ) -> Check {
        Check(
          rule.id, rule.sentence, section: rule.section, calling: call,
          preparing: needed > step ? going : nil, judging)
      }
      // A later step's rule makes a candidate or a leader of the server: the cases that need most
      // come last.
      let checks = (needed == step ? rules : rules.reversed()).unique.map { rule in
        check(rule) { _ in
          let cases = own.cases(rule, needed)
          try runInOrder { await own.go(cases) }
        } judging: { _ in
          let cases = own.cases(rule, needed)
          try runInOrder { try await own.judge(cases) }
        }
      }
      guard needed == step || needed == Chapter.lastStep else { return checks }
      let walks = check(rules[0]) { _ in
        try runInOrder { try await own.walk(upTo: needed, isJudged: false) }
      } judging: { _ in
        try runInOrder { try await own.walk(upTo: needed, isJudged: true) }
      }
      return checks + [walks]
    }
  }

  /// Goes the paths alone, so that unwritten code or a crash on the way is not counted against this
  /// step.
  ///
  /// Each path ends where the step's own rule would be called after a later step's: a crash in that
  /// call does count against this step.
  private func go(_ cases: [Case]) async {
    var paths: Set<Path> = []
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
      if paths.insert(path).inserted { _ = await lockstep.go(path) }
    }
  }

  private func judge(_ cases: [Case]) async throws {
    // Many events are tried at the end of the same path, so each path is judged once.
    var ways: [Path: Played?] = [:]
    for one in cases {
      var path = one.path
      let event = path.events.removeLast()
      if ways[path] == nil { ways[path] = .some(await lockstep.arrive(at: path)) }
      guard let way = ways[path] ?? nil, let found = await lockstep.run(event, after: way),
        found.breach.step == step
      else { continue }
      throw found.finding
    }
  }

  /// Long paths drawn from seeds: they find mistakes in state that the server keeps and does not
  /// report.
  private func walk(upTo last: Int, isJudged: Bool) async throws {
    for (index, start) in Chapter.beginnings.enumerated() {
      for round in 0..<3 {
        let seed = UInt64(index * 3 + round)
        // One server of each cluster grows old: a mistake may need many elections.
        let length = round == 0 && start.past.isEmpty ? 200 : 24
        // Each round plays another server of the cluster, to find code that relies on one number.
        let path = Path(start: start).around(ServerID((index + round) % start.servers + 1))
        let played = await lockstep.play(path.start) { place in
          guard place.turns.count < length else { return nil }
          var generator = SeededGenerator(seed: seed &* 1_000_003 &+ UInt64(place.turns.count))
          for _ in 0..<20 {
            let event = Chapter.draw(at: place, upTo: last, from: &generator)
            if let event, place.call(for: event) != nil { return event }
          }
          return nil
        }
        if isJudged, let found = await lockstep.judge(played), found.breach.step == step {
          throw await lockstep.shrink(found).finding
        }
      }
    }
  }

  /// The cases for this rule whose way needs the rules up to `needed`, shortest ways first.
  ///
  /// To be called outside a simulation, whose watchdog would take the search for an endless loop.
  private func cases(_ rule: Rule, _ needed: Int) -> [Case] {
    known.withLock { known in
      if known == nil {
        // The search takes most of a step's time, and it uses the model, not the learner's code.
        let name = "cases-\(lockstep.specification.chapter).\(step).json"
        known = GraderCache.value(named: name) { RuleCaseTable(search()) }.cases
      }
      return known?[rule]?[needed] ?? []
    }
  }

  private func search() -> [Rule: [Int: [Case]]] {
    var situations = Situations(specification: lockstep.specification, step: step)
    Chapter.search(&situations)
    return situations.cases.mapValues { cases in
      Dictionary(grouping: cases) { $0.steps.reduce(step, max) }.mapValues { cases in
        let some = cases.spread(most: Self.most)
        return some + elsewhere(some)
      }
    }
  }

  /// The shortest of these cases for the other servers of their clusters: there, the server's own
  /// number is not the lowest, nor 1.
  private func elsewhere(_ cases: [Case]) -> [Case] {
    (2...5).flatMap { servers in
      let few = cases.lazy.filter { $0.path.start.servers == servers }.prefix(4)
      return (2...servers).flatMap { number in
        few.map { one in
          var there = one
          there.path = one.path.around(ServerID(number))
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
  let simulation = Simulation(schedule: .inOrder, limits: Limits(steps: .max, watchdog: 1))
  let value = try simulation.run { _ in try await body() }
  if let leak = simulation.leaks.first { throw leak }
  return value
}

extension Array {
  /// So many of the elements at the most, from all over the array.
  package func spread(most: Int) -> [Element] {
    count > most ? (0..<most).map { self[$0 * count / most] } : self
  }
}
