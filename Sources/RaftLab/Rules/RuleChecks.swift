package import Contracts
package import Lab
package import Raft
package import Simulator
internal import Synchronization

/// A chapter whose servers' rules are judged one turn at a time.
package protocol RuleChapter: Sendable {
  associatedtype Server: RaftServer

  static var specification: Specification<Server> { get }
  /// The last step whose rules are judged like that.
  static var lastStep: Int { get }

  /// Something that can happen next, for a rule of one of the steps up to `step`.
  static func draw(
    at server: ServerReport, in history: History, upTo step: Int,
    from generator: inout SeededGenerator
  ) -> (any Event)?

  /// Finds what can happen to a server that the rules of one step speak of.
  static func search(_ situations: inout Situations<Server>)

  /// Where long walks begin.
  static var beginnings: [Start] { get }
}

/// The checks of a chapter's rules.
package enum RuleChecks<Chapter: RuleChapter> {
  typealias Case = Situations<Chapter.Server>.Case

  /// The checks of the rules of one step.
  ///
  /// First come the situations that the steps up to this one lead to. The others need a rule that
  /// a learner writes later; they are judged once it is there.
  package static func rules(of step: Int, calling call: String) -> [Check] {
    let lockstep = Lockstep(specification: Chapter.specification, step: step)
    let rules = lockstep.specification.rules.filter { $0.step == step }
    let cases = CaseList<Chapter>(of: step)
    let last = Chapter.lastStep
    return (step...last).flatMap { needed -> [Check] in
      // A later step's rule makes a candidate or a leader of the server: the cases that need most
      // come last.
      var checks = (needed == step ? rules : rules.reversed()).map { rule in
        check(rule, needed, call) { _ in
          let cases = cases.list(rule, needed)
          try inOrder { await go(cases, by: lockstep) }
        } judging: { _ in
          let cases = cases.list(rule, needed)
          try inOrder { try await judge(cases, by: lockstep) }
        }
      }
      if needed == step || needed == last {
        checks.append(
          check(rules[0], needed, call) { _ in
            try inOrder { await walk(upTo: needed, by: lockstep) { _ in } }
          } judging: { _ in
            try inOrder {
              try await walk(upTo: needed, by: lockstep) { played in
                guard let found = await lockstep.lasting(lockstep.judge(played)),
                  found.breach.step == step
                else { return }
                throw await lockstep.shrink(found).finding
              }
            }
          })
      }
      return checks
    }
  }

  private static func check(
    _ rule: Rule, _ needed: Int, _ call: String,
    going preparation: @escaping @Sendable (CheckRuns) throws -> Void,
    judging body: @escaping @Sendable (CheckRuns) throws -> Void
  ) -> Check {
    Check(
      rule.id, rule.sentence, section: rule.section, calling: call,
      preparing: needed > rule.step ? preparation : nil, body)
  }

  private static func inOrder(_ body: @escaping @Sendable () async throws -> Void) throws {
    let simulation = Simulation(schedule: .inOrder, limits: Limits(steps: .max, watchdog: 1))
    try simulation.run { _ in try await body() }
    if let leak = simulation.leaks.first { throw leak }
  }

  /// Goes the paths alone, so that unwritten code or a crash on the way is not counted against this
  /// step.
  ///
  /// Each path ends where the step's own rule would be called after a later step's: a crash in that
  /// call does count against this step.
  private static func go(_ cases: [Case], by lockstep: Lockstep<Chapter.Server>) async {
    var paths: Set<Path> = []
    for one in cases {
      var (path, steps) = (one.path, one.steps[...])
      if let last = steps.last, last <= lockstep.step {
        path.events.removeLast()
        steps.removeLast()
      }
      if let first = steps.firstIndex(where: { $0 > lockstep.step }),
        let own = steps[first...].firstIndex(where: { $0 == lockstep.step })
      {
        path.events.removeSubrange(own...)
      }
      if paths.insert(path).inserted { _ = await lockstep.go(path) }
    }
  }

  private static func judge(
    _ cases: [Case], by lockstep: Lockstep<Chapter.Server>
  ) async throws {
    // Many events are tried at the end of the same path, so each path is judged once.
    var ways: [Path: Lockstep<Chapter.Server>.Played?] = [:]
    for one in cases {
      var path = one.path
      let event = path.events.removeLast()
      if ways[path] == nil { ways[path] = .some(await lockstep.arrive(at: path)) }
      guard let way = ways[path] ?? nil, let found = await lockstep.run(event, after: way),
        found.breach.step == lockstep.step
      else { continue }
      throw found.finding
    }
  }

  /// Long paths drawn from seeds: they find mistakes in state that the server keeps and does not
  /// report.
  private static func walk(
    upTo last: Int, by lockstep: Lockstep<Chapter.Server>,
    _ body: (Lockstep<Chapter.Server>.Played) async throws -> Void
  ) async rethrows {
    for (index, start) in Chapter.beginnings.enumerated() {
      for round in 0..<3 {
        let seed = UInt64(index * 3 + round)
        // One server of each cluster grows old: a mistake may need many elections.
        let length = round == 0 && start.past.isEmpty ? 200 : 24
        // Each round plays another server of the cluster, to find code that relies on one number.
        let path = Path(start: start).around(ServerID((index + round) % start.servers + 1))
        try await body(
          lockstep.walk(from: path, length) { history, server, index in
            var generator = SeededGenerator(seed: seed &* 1_000_003 &+ UInt64(index))
            for _ in 0..<20 {
              let event = Chapter.draw(at: server, in: history, upTo: last, from: &generator)
              if let event, event.isPossible(at: server, in: history) { return event }
            }
            return nil
          })
      }
    }
  }
}

/// The cases of a step, searched for once, when the first check asks.
private final class CaseList<Chapter: RuleChapter>: Sendable {
  typealias Case = Situations<Chapter.Server>.Case

  /// What a check judges together: the rule at stake, and the latest rule on the way.
  private struct Kind: Hashable {
    let rule: Rule
    let needed: Int
  }

  /// How many cases of a kind are tried, spread over all of them.
  private static var most: Int { 120 }

  private let step: Int
  private let known = Mutex<[Kind: [Case]]?>(nil)

  init(of step: Int) { self.step = step }

  /// The cases for this rule whose way needs the rules up to `needed`, shortest ways first.
  func list(_ rule: Rule, _ needed: Int) -> [Case] {
    known.withLock { known in
      let cases = known ?? search()
      known = cases
      return cases[Kind(rule: rule, needed: needed)] ?? []
    }
  }

  private func search() -> [Kind: [Case]] {
    var situations = Situations(for: step, of: Chapter.specification)
    Chapter.search(&situations)
    return Dictionary(grouping: situations.cases) {
      Kind(rule: $0.rule, needed: max($0.needs, step))
    }.mapValues { cases in
      let some = cases.spread(most: Self.most)
      return some + elsewhere(some)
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

extension Array {
  /// So many of the elements at the most, from all over the array.
  package func spread(most: Int) -> [Element] {
    count > most ? (0..<most).map { self[$0 * count / most] } : self
  }
}
