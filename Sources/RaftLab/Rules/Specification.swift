package import Contracts
internal import Lab
internal import Raft
internal import Simulator

/// What a chapter's servers are asked to do: how each of their rules is called, and what must come
/// of it.
package struct Specification<Server: RaftServer>: Sendable {
  /// One rule of a server.
  struct Part<Got: Call>: Sendable {
    let clauses: [Clause<Got>]
    /// The step in which a learner writes it; 0 for what is written before the chapter begins.
    let step: @Sendable (Turn<Got>) -> Int
    /// The learner's functions that decide what comes of it, where that is not the step's first.
    let functions: [String]
    let make: @Sendable (Got, isolated Server) -> Got.Said
  }

  let chapter: Int
  private var parts: [ObjectIdentifier: any Sendable] = [:]
  /// What the clauses of each step demand, in the order in which they are checked.
  private(set) var rules: [Int: [Rule]] = [:]

  package init(of chapter: Int) { self.chapter = chapter }

  /// The same specification with one rule of the server more, or with another in its place.
  ///
  /// - Parameters:
  ///   - step: the step in which a learner writes it, by its place in the chapter.
  ///   - functions: those to which a verdict points, where that is not the step's first; each step
  ///     takes its own of them.
  package func with<Got: Call>(
    _ clauses: [Clause<Got>], step: @escaping @Sendable (Turn<Got>) -> Int,
    in functions: [String] = [],
    _ make: @escaping @Sendable (Got, isolated Server) -> Got.Said
  ) -> Self {
    let clauses = clauses.map { $0.asked(in: chapter) }
    var whole = self
    whole.parts[ObjectIdentifier(Got.self)] = Part(
      clauses: clauses, step: step, functions: functions, make: make)
    for clause in clauses
    where !rules[clause.step, default: []].contains(where: { $0.id == clause.rule.id }) {
      whole.rules[clause.step, default: []].append(clause.rule)
    }
    return whole
  }

  package func with<Got: Call>(
    _ clauses: [Clause<Got>], step: Int, in functions: [String] = [],
    _ make: @escaping @Sendable (Got, isolated Server) -> Got.Said
  ) -> Self {
    with(clauses, step: { _ in step }, in: functions, make)
  }

  /// The rule that such a call is of; nil where this chapter's servers have none.
  func part<Got: Call>(for _: Got) -> Part<Got>? { parts[ObjectIdentifier(Got.self)] as? Part<Got> }
}

/// A turn of any rule, with what its clauses say of it. It is an object, since many paths share it.
final class JudgedTurn: Sendable {
  let call: any Call
  let had, has: ServerReport
  private let answer: any Sendable
  /// The step in which a learner writes the rule.
  let step: Int
  /// Where in the learner's file a verdict points; nothing for the step's first function.
  let functions: [String]
  /// The first rule that is broken, of that step or an earlier one.
  let breach: @Sendable (_ step: Int) -> Breach?
  /// The rules of that step that apply.
  let rules: @Sendable (_ step: Int) -> [Rule]

  init<Server, Got>(_ turn: Turn<Got>, of part: Specification<Server>.Part<Got>) {
    let own = part.step(turn)
    (call, had, has, answer) = (turn.got, turn.had, turn.has, turn.said)
    (step, functions) = (own, part.functions)
    breach = { step in
      // A rule that is called has been written, even if it belongs to a later step than the judged
      // one.
      var breach = part.clauses.breach(by: turn, upTo: max(step, own))
      // A clause of an earlier chapter is laid to the step that wrote this rule last.
      if breach?.step == 0 { breach?.step = own }
      return breach
    }
    rules = { [clauses = part.clauses] step in
      clauses.indices.filter { clauses[$0].step == step && clauses[$0].applies(turn) }
        .map { clauses[$0].rule }
    }
  }

  /// What the rule returned, in words.
  var said: String { (answer as? any Describable)?.told ?? "nothing" }
}

/// What can happen to a server, found with a model: so mistakes in a learner's code cannot disturb
/// the search.
package struct Situations<Server: RaftServer>: Sendable {
  let specification: Specification<Server>
  /// The step whose rules the cases are for.
  package let step: Int
  /// Each case, with the rules that apply to its last event.
  var found: [(case: RuleCase, rules: [Rule])] = []

  /// What comes of `event`, or nil where no cluster could lead to it.
  package func go(_ event: Event, from place: Played) -> Played? {
    var next = place
    return next.happen(event).flatMap { make($0, after: next) }
  }

  /// Notes `event` as a case, if a rule of this step speaks of it.
  ///
  /// - Returns: what comes of it.
  @discardableResult
  package mutating func judge(_ event: Event, at place: Played) -> Played? {
    guard let next = go(event, from: place) else { return nil }
    if let rules = next.turns.last?.rules(step), !rules.isEmpty {
      found.append((RuleCase(path: next.path, steps: next.turns.map { $0.step }), rules))
    }
    return next
  }

  private func make(_ call: some Call, after place: Played) -> Played? {
    guard let part = specification.part(for: call) else { return nil }
    var next = place
    var server = ModelServer(place.history.me, peers: place.history.peers)
    server.report = place.report
    let said = call.make(on: &server)
    next.note(
      call, of: part, said: said, has: server.report, election: server.electionTimer,
      heartbeat: server.heartbeatTimer)
    return next
  }

  /// The cases that were found, shortest paths first. Each is tried for one of the rules that
  /// apply: the one that fewest cases are about.
  var cases: [Rule: [RuleCase]] {
    var counts: [String: Int] = [:]
    for one in found { for id in Set(one.rules.map(\.id)) { counts[id, default: 0] += 1 } }
    return Dictionary(grouping: found.sorted { $0.case.steps.count < $1.case.steps.count }) { one in
      one.rules.min { counts[$0.id] ?? 0 < counts[$1.id] ?? 0 } ?? one.rules[0]
    }.mapValues { $0.map { $0.case } }
  }
}
