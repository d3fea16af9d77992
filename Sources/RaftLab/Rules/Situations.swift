package import Contracts
internal import Lab
package import Raft

/// What can happen to a server, found with a model: so mistakes in a learner's code cannot disturb
/// the search.
package struct Situations<Server: RaftServer>: Sendable {
  /// A situation: the way into it, and what is known there.
  package struct Reached: Sendable {
    package fileprivate(set) var path: Path
    /// The steps of the rules on the way.
    fileprivate(set) var steps: [Int] = []
    package var server: ModelServer
    package fileprivate(set) var history: History

    package init(_ start: Start) {
      path = Path(start: start)
      history = History(start.cluster)
      server = history.cluster[start.me]
    }

    package var report: ServerReport { server.report }
  }

  /// A way into a situation, with the event that is judged there at its end.
  struct Case: Sendable {
    var path: Path
    /// The steps of the rules on the way, and of the one at its end.
    let steps: [Int]
    /// The rule for which it is tried: of those that apply, the one that fewest cases are about.
    fileprivate(set) var rule: Rule
    fileprivate let rules: [Rule]
    /// The latest step whose rule must be written for the way to lead here.
    var needs: Int { steps.max() ?? 0 }
  }

  let specification: Specification<Server>
  /// The step whose rules the cases are for.
  package let step: Int
  private var found: [Case] = []

  init(for step: Int, of specification: Specification<Server>) {
    (self.step, self.specification) = (step, specification)
  }

  /// The call that `event` comes to; nil where no cluster could lead to it.
  package func call(for event: any Event, at place: Reached) -> (any Call)? {
    var history = place.history
    return event.call(at: place.report, in: &history)
  }

  /// What comes of `event`, or nil where no cluster could lead to it.
  package func go(_ event: any Event, from place: Reached) -> Reached? {
    turn(event, from: place)?.0
  }

  /// Notes `event` as a case, if a rule of this step speaks of it.
  ///
  /// - Returns: what comes of it.
  @discardableResult
  package mutating func judge(_ event: any Event, at place: Reached) -> Reached? {
    guard let (next, turn) = turn(event, from: place) else { return nil }
    let rules = turn.rules(of: step)
    if let rule = rules.first {
      found.append(Case(path: next.path, steps: next.steps, rule: rule, rules: rules))
    }
    return next
  }

  private func turn<Happening: Event>(
    _ event: Happening, from place: Reached
  ) -> (Reached, any JudgedTurn)? {
    var next = place
    guard let part = specification.part(for: Happening.Got.self),
      let got = event.call(at: place.report, in: &next.history)
    else { return nil }
    next.server.forgetTimers()
    let said = got.make(on: &next.server)
    let turn = Turn(
      me: next.server.id, had: place.report, got: got, said: said, has: next.report,
      electionTimer: next.server.electionTimer, heartbeatTimer: next.server.heartbeatTimer,
      known: next.history)
    next.history.note(turn)
    let judged = Specification.Judged(turn: turn, part: part)
    next.path = place.path + event
    next.steps.append(judged.step)
    return (next, judged)
  }

  /// The cases that were found, shortest paths first, each for the rule that fewest cases are
  /// about.
  var cases: [Case] {
    var counts: [String: Int] = [:]
    for one in found { for id in Set(one.rules.map(\.id)) { counts[id, default: 0] += 1 } }
    return found.map { one in
      var one = one
      one.rule = one.rules.min { counts[$0.id] ?? 0 < counts[$1.id] ?? 0 } ?? one.rule
      return one
    }.enumerated().sorted {
      ($0.element.path.events.count, $0.offset) < ($1.element.path.events.count, $1.offset)
    }.map(\.element)
  }
}
