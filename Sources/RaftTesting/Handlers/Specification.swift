package import Contracts
internal import Grading
internal import Raft
internal import Simulator

/// What a chapter's servers are asked to do: how each of their rules is called, and what must come
/// of it.
package struct Specification<Server: RaftServer>: Sendable {
  /// One rule of a server.
  struct Handler<Got: HandlerCall>: Sendable {
    let transitionRules: [TransitionRule<Got>]
    /// The step in which a learner writes it; 0 for what is written before the chapter begins.
    let step: @Sendable (Transition<Got>) -> Int
    /// The learner's functions that decide what comes of it, where that is not the step's first.
    let functions: [String]
    let invoke: @Sendable (Got, isolated Server) -> Got.Output
  }

  let chapter: Int
  private var handlers: [ObjectIdentifier: any Sendable] = [:]
  /// What the clauses of each step demand, in the order in which they are checked.
  private(set) var rules: [Int: [Rule]] = [:]

  package init(of chapter: Int) { self.chapter = chapter }

  /// The same specification with one rule of the server more, or with another in its place.
  ///
  /// - Parameters:
  ///   - step: the step in which a learner writes it, by its place in the chapter.
  ///   - functions: those to which a verdict points, where that is not the step's first; each step
  ///     takes its own of them.
  package func with<Got: HandlerCall>(
    _ clauses: [TransitionRule<Got>], step: @escaping @Sendable (Transition<Got>) -> Int,
    in functions: [String] = [],
    _ make: @escaping @Sendable (Got, isolated Server) -> Got.Output
  ) -> Self {
    let clauses = clauses.map { $0.scoped(toChapter: chapter) }
    var whole = self
    whole.handlers[ObjectIdentifier(Got.self)] = Handler(
      transitionRules: clauses, step: step, functions: functions, invoke: make)
    for clause in clauses
    where !rules[clause.step, default: []].contains(where: { $0.id == clause.rule.id }) {
      whole.rules[clause.step, default: []].append(clause.rule)
    }
    return whole
  }

  package func with<Got: HandlerCall>(
    _ clauses: [TransitionRule<Got>], step: Int, in functions: [String] = [],
    _ make: @escaping @Sendable (Got, isolated Server) -> Got.Output
  ) -> Self {
    with(clauses, step: { _ in step }, in: functions, make)
  }

  /// The rule that such a call is of; nil where this chapter's servers have none.
  func handler<Got: HandlerCall>(for _: Got) -> Handler<Got>? {
    handlers[ObjectIdentifier(Got.self)] as? Handler<Got>
  }
}

/// A turn of any rule, with what its clauses say of it. It is an object, since many paths share it.
final class AnyTransition: Sendable {
  let call: any HandlerCall
  let before, after: ServerReport
  private let output: any Sendable
  /// The step in which a learner writes the rule.
  let step: Int
  /// Where in the learner's file a verdict points; nothing for the step's first function.
  let functions: [String]
  /// The first rule that is broken, of that step or an earlier one.
  let breach: @Sendable (_ step: Int) -> RuleBreach?
  /// The rules of that step that apply.
  let rules: @Sendable (_ step: Int) -> [Rule]

  init<Server, Got>(_ turn: Transition<Got>, of part: Specification<Server>.Handler<Got>) {
    let own = part.step(turn)
    (call, before, after, output) = (turn.call, turn.before, turn.after, turn.output)
    (step, functions) = (own, part.functions)
    breach = { step in
      // A rule that is called has been written, even if it belongs to a later step than the judged
      // one.
      var breach = part.transitionRules.breach(by: turn, upTo: max(step, own))
      // A clause of an earlier chapter is laid to the step that wrote this rule last.
      if breach?.step == 0 { breach?.step = own }
      return breach
    }
    rules = { [clauses = part.transitionRules] step in
      clauses.indices.filter { clauses[$0].step == step && clauses[$0].applies(turn) }
        .map { clauses[$0].rule }
    }
  }

  /// What the rule returned, in words.
  var outputDescription: String { (output as? any Describable)?.shortDescription ?? "nothing" }
}

/// What can happen to a server, found with a model: so mistakes in a learner's code cannot disturb
/// the search.
package struct TestCaseGenerator<Server: RaftServer>: Sendable {
  let specification: Specification<Server>
  /// The step whose rules the cases are for.
  package let step: Int
  /// Each case, with the rules that apply to its last event.
  var candidates: [(case: HandlerTestCase, rules: [Rule])] = []

  /// What comes of `event`, or nil where no cluster could lead to it.
  package func apply(_ event: HandlerEvent, after place: ExecutionPrefix) -> ExecutionPrefix? {
    var next = place
    return next.begin(event).flatMap { perform($0, after: next) }
  }

  /// Notes `event` as a case, if a rule of this step speaks of it.
  ///
  /// - Returns: what comes of it.
  @discardableResult
  package mutating func addCase(_ event: HandlerEvent, after place: ExecutionPrefix)
    -> ExecutionPrefix?
  {
    guard let next = apply(event, after: place) else { return nil }
    if let rules = next.transitions.last?.rules(step), !rules.isEmpty {
      candidates.append(
        (HandlerTestCase(path: next.path, steps: next.transitions.map { $0.step }), rules))
    }
    return next
  }

  private func perform(_ call: some HandlerCall, after place: ExecutionPrefix) -> ExecutionPrefix? {
    guard let part = specification.handler(for: call) else { return nil }
    var next = place
    var server = ModelServer(place.history.serverID, peers: place.history.peers)
    server.report = place.report
    let said = call.perform(on: &server)
    next.record(
      call, of: part, output: said, after: server.report, election: server.electionTimer,
      heartbeat: server.heartbeatTimer)
    return next
  }

  /// The cases that were found, shortest paths first. Each is tried for one of the rules that
  /// apply: the one that fewest cases are about.
  var cases: [Rule: [HandlerTestCase]] {
    var counts: [String: Int] = [:]
    for one in candidates { for id in Set(one.rules.map(\.id)) { counts[id, default: 0] += 1 } }
    return Dictionary(grouping: candidates.sorted { $0.case.steps.count < $1.case.steps.count }) {
      one in
      one.rules.min { counts[$0.id] ?? 0 < counts[$1.id] ?? 0 } ?? one.rules[0]
    }.mapValues { $0.map { $0.case } }
  }
}
