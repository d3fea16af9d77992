package import Contracts
internal import Grading
internal import Raft

/// A chapter's handlers: how to call each one, and the rules that it must satisfy.
package struct Specification<Server: ServerContract>: Sendable {
  struct Handler<Call: HandlerCall>: Sendable {
    let transitionRules: [TransitionRule<Call>]
    /// The step that implements the handler, or 0 if the chapter starts with it implemented.
    let step: @Sendable (Transition<Call>) -> Int
    /// The functions to name in a failure report. If empty, the step's first function is used.
    let functions: [String]
    /// The functions from chapter 3 that the call runs.
    let carried: [String]
    let invoke: @Sendable (Call, isolated Server) -> Call.Output
  }

  let chapter: Int
  private var handlers: [ObjectIdentifier: any Sendable] = [:]
  /// Each step's rules, in the order they're checked.
  private(set) var rules: [Int: [Rule]] = [:]

  var hasLog: Bool { chapter > 3 }

  package init(chapter: Int) { self.chapter = chapter }

  /// Returns this specification with a handler added or replaced.
  ///
  /// - Parameters:
  ///   - step: The step of this chapter that implements the handler.
  ///   - functions: The functions to name in a failure report, most likely first.
  ///   - carried: The functions from chapter 3 that the call runs. They're named first if the
  ///     term, vote, role, or a timer is wrong.
  package func withHandler<Call: HandlerCall>(
    _ transitionRules: [TransitionRule<Call>], step: @escaping @Sendable (Transition<Call>) -> Int,
    functions: [String] = [], carried: [String] = [],
    _ invoke: @escaping @Sendable (Call, isolated Server) -> Call.Output
  ) -> Self {
    let transitionRules = transitionRules.map { $0.scoped(toChapter: chapter) }
    var copy = self
    copy.handlers[ObjectIdentifier(Call.self)] = Handler(
      transitionRules: transitionRules, step: step, functions: functions, carried: carried,
      invoke: invoke)
    for newRule in transitionRules
    where !rules[newRule.step, default: []].contains(where: { $0.id == newRule.rule.id }) {
      copy.rules[newRule.step, default: []].append(newRule.rule)
    }
    return copy
  }

  package func withHandler<Call: HandlerCall>(
    _ transitionRules: [TransitionRule<Call>], step: Int, functions: [String] = [],
    carried: [String] = [],
    _ invoke: @escaping @Sendable (Call, isolated Server) -> Call.Output
  ) -> Self {
    withHandler(
      transitionRules, step: { _ in step }, functions: functions, carried: carried, invoke)
  }

  /// Returns the handler for a call, or nil if this chapter's servers don't have one.
  func handler<Call: HandlerCall>(for _: Call) -> Handler<Call>? {
    handlers[ObjectIdentifier(Call.self)] as? Handler<Call>
  }
}

/// A type-erased transition and its rules. It's a class so that paths can share transitions.
final class AnyTransition: Sendable {
  let call: any HandlerCall
  let before, after: ServerReport
  private let output: any Sendable
  /// The step that implements the handler.
  let step: Int
  private let functions, carried: [String]
  /// Returns the first failure among the rules up to and including `step`.
  let firstFailure: @Sendable (_ step: Int) -> RuleFailure?
  /// Returns the rules of `step` that apply to this transition.
  let rules: @Sendable (_ step: Int) -> [Rule]

  init<Server, Call>(_ transition: Transition<Call>, handler: Specification<Server>.Handler<Call>) {
    let handlerStep = handler.step(transition)
    (call, output) = (transition.call, transition.output)
    (before, after) = (transition.before, transition.after)
    (step, functions) = (handlerStep, handler.functions)
    carried = handler.carried
    firstFailure = { step in
      // The handler ran, so it's implemented. Check its rules even if it belongs to a later step.
      var failure = handler.transitionRules.firstFailure(
        in: transition, throughStep: max(step, handlerStep))
      // Attribute an earlier chapter's rule to the step that last changed the handler.
      if failure?.step == 0 { failure?.step = handlerStep }
      return failure
    }
    rules = { [all = handler.transitionRules] step in
      all.indices.filter { all[$0].step == step && all[$0].applies(transition) }.map {
        all[$0].rule
      }
    }
  }

  /// Returns the functions that could have caused `failure`, most likely first.
  func suspects(for failure: RuleFailure) -> [String] {
    // A request from a stale term never gets past chapter 3's handler.
    let isStale = (call as? any RaftRequest).map { $0.term < before.currentTerm } ?? false
    let isCarriedFirst = failure.concernsElections || isStale
    return failure.suspects + (isCarriedFirst ? carried + functions : functions + carried)
  }

  var outputDescription: String? { (output as? any Describable)?.shortDescription }
}

/// Generates test cases by running the model, so that bugs in the learner's code can't affect them.
package struct TestCaseGenerator<Server: ServerContract>: Sendable {
  let specification: Specification<Server>
  /// The step whose rules are being tested.
  package let step: Int
  /// Each case, with the rules that apply to its last event.
  var candidates: [(case: HandlerTestCase, rules: [Rule])] = []

  /// Returns the prefix extended by `event`, or nil if the event is impossible in a real cluster.
  package func apply(_ event: HandlerEvent, after prefix: ExecutionPrefix) -> ExecutionPrefix? {
    var next = prefix
    return next.begin(event).flatMap { perform($0, after: next) }
  }

  /// Applies `event`, and keeps it as a test case if one of this step's rules covers it.
  @discardableResult
  package mutating func addCase(
    _ event: HandlerEvent, after prefix: ExecutionPrefix
  ) -> ExecutionPrefix? {
    guard let next = apply(event, after: prefix) else { return nil }
    if let rules = next.transitions.last?.rules(step), !rules.isEmpty {
      candidates.append(
        (HandlerTestCase(path: next.path, steps: next.transitions.map { $0.step }), rules))
    }
    return next
  }

  private func perform(_ call: some HandlerCall, after prefix: ExecutionPrefix) -> ExecutionPrefix?
  {
    guard let handler = specification.handler(for: call) else { return nil }
    var next = prefix
    var server = ModelServer(prefix.history.serverID, peers: prefix.history.peers)
    server.report = prefix.report
    let output = call.perform(on: &server)
    next.record(
      call, handler: handler, output: output, after: server.report, election: server.electionTimer,
      heartbeat: server.heartbeatTimer)
    return next
  }

  /// The test cases, shortest first. If several rules apply, a case goes to the least tested one.
  var cases: [Rule: [HandlerTestCase]] {
    var counts: [String: Int] = [:]
    for candidate in candidates {
      for id in Set(candidate.rules.map(\.id)) { counts[id, default: 0] += 1 }
    }
    let sorted = candidates.sorted { $0.case.steps.count < $1.case.steps.count }
    return Dictionary(grouping: sorted) { candidate in
      candidate.rules.min { counts[$0.id] ?? 0 < counts[$1.id] ?? 0 } ?? candidate.rules[0]
    }.mapValues { $0.map { $0.case } }
  }
}
