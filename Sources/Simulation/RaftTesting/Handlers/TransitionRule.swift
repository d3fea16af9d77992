package import Grading
package import Raft

/// A Raft rule that can be checked against a single handler call.
///
/// Rules are checked in order, and the first rule that applies and fails is reported. Behavior that
/// Raft leaves open either has no rule or is explicitly permitted with `allow`.
package struct TransitionRule<Call: HandlerCall>: Sendable {
  package typealias Condition = @Sendable (Transition<Call>) -> Bool

  package let rule: Rule
  /// The step that introduces the rule: 10 for "4.10.safe", or 0 if it's from an earlier chapter.
  private(set) var step: Int
  /// Whether the rule covers a transition, regardless of its outcome.
  private(set) var applies: Condition = { _ in true }
  fileprivate var outcomeFilter: Condition?
  fileprivate var requirements: [@Sendable (Transition<Call>) -> RuleFailure?] = []
  fileprivate var makeSummary: (@Sendable (Transition<Call>) -> String)?
  /// The statement for the requirements that are added next, or nil to use the rule's own.
  private var clause: String?
  private var suspects: [String] = []

  package init(_ id: String, _ section: String, _ statement: String) {
    self.init(Rule(id, statement, section: section))
  }

  package init(_ rule: Rule) {
    self.rule = rule
    step = rule.step?.position ?? 0
  }

  /// Returns an exception, which permits a behavior that a later rule would otherwise reject.
  package static func allow(_ section: String, _ statement: String) -> Self {
    Self("", section, statement)
  }

  /// Returns a copy of this rule whose step is 0 if the rule comes from another chapter.
  func scoped(toChapter chapter: Int) -> Self {
    var copy = self
    if !rule.id.hasPrefix("\(chapter).") { copy.step = 0 }
    return copy
  }

  /// Restricts the rule to the situations that satisfy `condition`.
  package func when(_ condition: @escaping Condition) -> Self {
    var copy = self
    copy.applies = { [applies] in applies($0) && condition($0) }
    return copy
  }

  /// Restricts the rule to certain outcomes. This lets the rule identify a specific bug before a
  /// later rule checks the general case.
  package func whenOutcome(_ outcome: @escaping Condition) -> Self {
    var copy = self
    copy.outcomeFilter = outcome
    return copy
  }

  /// Replaces the default failure summary, which only names the incorrect field.
  package func summary(_ makeSummary: @escaping @Sendable (Transition<Call>) -> String) -> Self {
    var copy = self
    copy.makeSummary = makeSummary
    return copy
  }

  /// Names a function that's more likely to be at fault than the handler that calls it.
  package func blaming(_ function: String) -> Self {
    var copy = self
    copy.suspects.append(function)
    return copy
  }

  /// Quotes `statement` instead of the rule's own if one of the following requirements fails.
  ///
  /// A failure must quote a statement about the value that's wrong, so call this before requiring
  /// anything that the rule's statement doesn't mention.
  package func stating(_ statement: String) -> Self {
    var copy = self
    copy.clause = statement
    return copy
  }

  /// Shows another field if the last requirement fails, because its expected value is derived from
  /// the learner's own value for that field. Either one may be the mistake.
  package func given<Value: Describable>(_ field: TransitionField<Call, Value>) -> Self {
    var copy = self
    guard let requirement = copy.requirements.popLast() else { return self }
    copy.requirements.append { transition in
      guard var failure = requirement(transition) else { return nil }
      failure.premise = (field.name, field.value(transition).shortDescription)
      return failure
    }
    return copy
  }

  /// Adds requirements that apply only when `condition` is true.
  package func then(where condition: @escaping Condition, _ addRequirements: (Self) -> Self) -> Self
  {
    var rest = self
    rest.requirements = []
    return addRequirements(rest).requirements.reduce(self) { copy, requirement in
      copy.adding { condition($0) ? requirement($0) : nil }
    }
  }

  private func adding(
    stating statement: String? = nil,
    _ requirement: @escaping @Sendable (Transition<Call>) -> RuleFailure?
  ) -> Self {
    var copy = self
    copy.requirements.append { [clause] transition in
      guard var failure = requirement(transition) else { return nil }
      failure.statement = failure.statement ?? statement ?? clause
      return failure
    }
    return copy
  }

  fileprivate func firstFailure(in transition: Transition<Call>) -> RuleFailure? {
    for requirement in requirements {
      guard var failure = requirement(transition) else { continue }
      if failure.statement == nil { failure.summary = makeSummary?(transition) }
      let statement = failure.statement ?? rule.statement
      // An enclosing rule replaces the ID, but keeps this more specific statement.
      failure.statement = statement
      // An earlier chapter's rule isn't among this step's, so only the statement that matters is
      // quoted.
      failure.rule =
        step == 0 ? Rule(rule.id, statement, section: rule.section) : rule.detailed(by: statement)
      failure.step = step
      failure.suspects += suspects
      return failure
    }
    return nil
  }
}

// MARK: - Requirements

extension TransitionRule {
  package func then<Value: Equatable & Describable>(
    _ field: TransitionField<Call, Value>,
    is expected: @escaping @Sendable (Transition<Call>) -> Value
  ) -> Self {
    adding { transition in
      let expected = expected(transition)
      return field.value(transition) == expected
        ? nil : field.failure(in: transition, expected: expected)
    }
  }

  package func then<Value: Equatable & Describable>(
    _ field: TransitionField<Call, Value>, is expected: Value
  ) -> Self {
    then(field) { _ in expected }
  }

  package func then<Value: Comparable & Describable>(
    _ field: TransitionField<Call, Value>,
    in range: @escaping @Sendable (Transition<Call>) -> ClosedRange<Value>
  ) -> Self {
    adding { transition in
      let range = range(transition)
      return range.contains(field.value(transition))
        ? nil : field.failure(in: transition, expected: range)
    }
  }

  package func keeps<Value: Equatable & Describable>(_ field: TransitionField<Call, Value>) -> Self
  {
    adding { transition in
      guard let before = field.previousValue?(transition) else { return nil }
      return field.value(transition) == before
        ? nil : field.failure(in: transition, expected: before)
    }
  }

  /// Requires a condition that isn't about a single field.
  ///
  /// On failure, `description` is the expected value. The actual value is the handler's result, or
  /// the server's state if the handler returns nothing.
  package func then(expecting description: String, _ condition: @escaping Condition) -> Self {
    adding { transition in
      if condition(transition) { return nil }
      let actual = transition.output as? any Describable ?? transition.after
      return RuleFailure(source: nil, name: "", expected: description, actual: actual)
    }
  }

  package func then<Value: Equatable & Describable>(
    _ field: TransitionField<Call, Value>,
    isOneOf values: @escaping @Sendable (Transition<Call>) -> [Value]
  ) -> Self {
    adding { transition in
      let values = values(transition)
      return values.contains(field.value(transition))
        ? nil : field.failure(in: transition, expected: values)
    }
  }

  /// Requires the transition to satisfy another set of rules as well.
  package func then(_ rules: [TransitionRule], where applies: @escaping Condition = { _ in true })
    -> Self
  {
    adding { applies($0) ? rules.firstFailure(in: $0, throughStep: .max) : nil }
  }

  /// Requires the state listed in Figure 2 to be unchanged.
  package func keepsState() -> Self {
    adding { transition in
      transition.after.firstChange(since: transition.before).map {
        RuleFailure(source: .state, name: $0.name, expected: $0.old, actual: $0.new)
      }
    }
  }

  /// Requires that the server's `leader` be nil or a leader that it has heard from.
  package func keepsLeader() -> Self { then(.leader, isOneOf: \.acceptableLeaders) }

  /// Requires the election timer to be running, unless the server is the leader.
  package func keepsElectionTimerRunning() -> Self {
    adding(stating: "Every server except the leader keeps its election timer running.") {
      $0.keepsElectionTimerRunning ? nil : RuleFailure(electionTimerIn: $0, expected: "running")
    }
  }

  /// Requires the election timer to keep running with its current deadline.
  package func leavesElectionTimerUnchanged() -> Self {
    adding {
      $0.leavesElectionTimerUnchanged
        ? nil : RuleFailure(electionTimerIn: $0, expected: "unchanged")
    }
  }

  /// Requires that the handler neither trigger nor postpone a heartbeat.
  package func leavesHeartbeatTimerUnchanged() -> Self {
    adding(stating: "Heartbeats start when a server wins, and then keep to their schedule.") {
      $0.leavesHeartbeatTimerUnchanged
        ? nil : TransitionField.heartbeatTimer.failure(in: $0, expected: "unchanged")
    }
  }

  /// Requires the server to become a follower in a higher term, with no vote cast.
  package func becomesFollower(inTerm term: @escaping @Sendable (Transition<Call>) -> Term) -> Self
  {
    stating("A server adopts a higher term as soon as it sees one, even in a reply.")
      .then(.currentTerm, is: term)
      .stating("A candidate or leader that sees a higher term immediately becomes a follower.")
      .then(.role, is: .follower)
      .stating("A vote lasts for one term, so adopting a higher term clears votedFor.")
      .then(.votedFor, is: nil)
      .keepsElectionTimerRunning().leavesHeartbeatTimerUnchanged()
  }

  package func changesNothing() -> Self {
    keepsState().keepsLeader().leavesElectionTimerUnchanged().leavesHeartbeatTimerUnchanged()
  }
}

/// A failed requirement of a transition rule.
struct RuleFailure: Sendable {
  /// Where the incorrect value was found.
  enum Source: Sendable { case state, output, timer }

  fileprivate(set) var rule = Rule("", "", section: "")
  /// The step that the failure is attributed to.
  var step = 0
  /// Nil if the requirement isn't about a single field.
  let source: Source?
  /// The field's name, or an empty string for the entire return value.
  let name: String
  let expected, actual: String
  fileprivate(set) var summary: String?
  /// The field that the expected value is derived from, if the learner's code set that too.
  fileprivate(set) var premise: (name: String, value: String)?
  /// The statement about the incorrect value, once a requirement or rule has supplied it.
  fileprivate var statement: String?
  /// The functions that the rule itself blames.
  fileprivate(set) var suspects: [String] = []

  /// Whether the incorrect value is one that chapter 3's handlers maintain.
  var concernsElections: Bool {
    source == .timer || ["currentTerm", "votedFor", "role", "votes"].contains(name)
  }

  fileprivate init(
    source: Source?, name: String, expected: any Describable, actual: any Describable
  ) {
    (self.source, self.name) = (source, name)
    (self.expected, self.actual) = describeDifference(expected, actual)
  }

  fileprivate init<Call>(electionTimerIn transition: Transition<Call>, expected: String) {
    // If the handler didn't touch the timer, the rule failed because the timer wasn't running.
    let effect = transition.electionTimer
    self.init(
      source: .timer, name: "election timer", expected: effect == nil ? "running" : expected,
      actual: effect?.rawValue ?? "not running")
  }
}

extension TransitionField where Value: Describable {
  fileprivate func failure(in transition: Transition<Call>, expected: any Describable)
    -> RuleFailure
  {
    RuleFailure(source: source, name: name, expected: expected, actual: value(transition))
  }
}

// MARK: - Rule lists

extension Array {
  /// Returns the first failure among the rules up to and including `step`.
  func firstFailure<Call>(in transition: Transition<Call>, throughStep step: Int) -> RuleFailure?
  where Element == TransitionRule<Call> {
    for candidate in self where candidate.step <= step && candidate.applies(transition) {
      if let filter = candidate.outcomeFilter, !filter(transition) { continue }
      // Only an `allow` has an empty ID.
      if candidate.rule.id.isEmpty { return nil }
      if let failure = candidate.firstFailure(in: transition) { return failure }
    }
    return nil
  }
}

package func transitionRules<Call>(
  @ListBuilder<TransitionRule<Call>> _ rules: () -> [TransitionRule<Call>]
) -> [TransitionRule<Call>] {
  rules()
}

/// Returns the rules, each restricted to the situations that satisfy `condition`.
package func given<Call>(
  _ condition: @escaping TransitionRule<Call>.Condition,
  @ListBuilder<TransitionRule<Call>> _ rules: () -> [TransitionRule<Call>]
) -> [TransitionRule<Call>] {
  rules().map { $0.when(condition) }
}
