package import Grading
package import Raft
internal import Simulator

/// A rule of Raft that can be asked about one turn of a server.
///
/// A specification is an array of clauses. The first that applies and does not hold is the verdict.
/// Where Raft leaves something open, no clause speaks of it, or an allowance (`may`) grants it.
package struct TransitionRule<Call: HandlerCall>: Sendable {
  package typealias Condition = @Sendable (Transition<Call>) -> Bool

  package let rule: Rule
  /// The step that asks for it, by its place in the chapter: 10 for "4.10.safe", and 0 for one of
  /// an earlier chapter.
  private(set) var step: Int
  /// Whether the clause speaks of the situation, whatever comes of it.
  private(set) var applies: Condition = { _ in true }
  fileprivate var outcomeFilter: Condition?
  fileprivate var requirements: [@Sendable (Transition<Call>) -> RuleBreach?] = []
  /// What happened, in a sentence of the clause's own.
  fileprivate var makeSummary: (@Sendable (Transition<Call>) -> String)?

  package init(_ id: String, _ section: String, _ sentence: String) {
    rule = Rule(id, sentence, section: section)
    step = id.split(separator: ".").dropFirst().first.flatMap { Int($0) } ?? 0
  }

  /// What a server may do, although a clause after this one says otherwise.
  package static func allow(_ section: String, _ sentence: String) -> Self {
    Self("", section, sentence)
  }

  /// The same clause, as a chapter sees it.
  func scoped(toChapter chapter: Int) -> Self {
    var clause = self
    if !rule.id.hasPrefix("\(chapter).") { clause.step = 0 }
    return clause
  }

  /// The clause speaks of such situations alone.
  package func when(_ situation: @escaping Condition) -> Self {
    var clause = self
    clause.applies = { [applies] in applies($0) && situation($0) }
    return clause
  }

  /// Of those situations, the clause speaks of such outcomes alone: it names one mistake, and a
  /// clause after it may demand the whole.
  package func whenOutcome(_ outcome: @escaping Condition) -> Self {
    var clause = self
    clause.outcomeFilter = outcome
    return clause
  }

  /// Says what happened in its own words, where that is clearer than the value that is wrong.
  package func summary(_ story: @escaping @Sendable (Transition<Call>) -> String) -> Self {
    var clause = self
    clause.makeSummary = story
    return clause
  }

  /// Demands more of some of the situations that the clause speaks of.
  package func then(where situation: @escaping Condition, _ more: (Self) -> Self) -> Self {
    var rest = self
    rest.requirements = []
    return more(rest).requirements.reduce(self) { clause, demand in
      clause.adding { situation($0) ? demand($0) : nil }
    }
  }

  private func adding(_ demand: @escaping @Sendable (Transition<Call>) -> RuleBreach?) -> Self {
    var clause = self
    clause.requirements.append(demand)
    return clause
  }

  fileprivate func breach(by turn: Transition<Call>) -> RuleBreach? {
    for demand in requirements {
      guard var breach = demand(turn) else { continue }
      (breach.rule, breach.step) = (rule, step)
      breach.summary = makeSummary?(turn) ?? breach.summary
      return breach
    }
    return nil
  }
}

// MARK: - What a clause demands

extension TransitionRule {
  /// Demands a value.
  package func then<Value: Equatable & Describable>(
    _ field: TransitionField<Call, Value>, is right: @escaping @Sendable (Transition<Call>) -> Value
  ) -> Self {
    adding { turn in
      let (value, right) = (field.value(turn), right(turn))
      return value == right ? nil : RuleBreach(of: field, in: turn, right: right)
    }
  }

  package func then<Value: Equatable & Describable>(
    _ field: TransitionField<Call, Value>, is right: Value
  )
    -> Self
  {
    then(field) { _ in right }
  }

  /// Demands one of several values: which one is open.
  package func then<Value: Comparable & Describable>(
    _ field: TransitionField<Call, Value>,
    in range: @escaping @Sendable (Transition<Call>) -> ClosedRange<Value>
  ) -> Self {
    adding { turn in
      let range = range(turn)
      return range.contains(field.value(turn)) ? nil : RuleBreach(of: field, in: turn, right: range)
    }
  }

  /// Demands that the field is as it was.
  package func keeps<Value: Equatable & Describable>(_ field: TransitionField<Call, Value>) -> Self
  {
    adding { turn in
      guard let before = field.previousValue?(turn) else { return nil }
      return field.value(turn) == before ? nil : RuleBreach(of: field, in: turn, right: before)
    }
  }

  /// Demands something that is not one value.
  package func then(_ holds: @escaping Condition) -> Self {
    adding { holds($0) ? nil : RuleBreach() }
  }

  /// Demands one of a few values: which one is open.
  package func then<Value: Equatable & Describable>(
    _ field: TransitionField<Call, Value>,
    isOneOf values: @escaping @Sendable (Transition<Call>) -> [Value]
  ) -> Self {
    adding { turn in
      let values = values(turn)
      return values.contains(field.value(turn))
        ? nil : RuleBreach(of: field, in: turn, right: values)
    }
  }

  /// Demands all that another specification says.
  package func then(_ clauses: [TransitionRule], where applies: @escaping Condition = { _ in true })
    -> Self
  {
    adding { applies($0) ? clauses.breach(by: $0, upTo: .max) : nil }
  }

  /// Demands that nothing of Figure 2 changes.
  package func keepsState() -> Self {
    adding { turn in
      turn.after.firstChange(since: turn.before).map {
        RuleBreach(place: .state, name: $0.name, was: $0.is, right: $0.was)
      }
    }
  }

  /// Demands that the server names the same leader, or the one that it has heard of.
  package func keepsLeader() -> Self { then(.leader, isOneOf: \.acceptableLeaders) }

  /// Demands that the server has its election timer running, unless it leads.
  package func keepsElectionTimerRunning() -> Self {
    adding {
      $0.keepsElectionTimerRunning ? nil : RuleBreach(of: .electionTimer, in: $0, right: "running")
    }
  }

  /// Demands that the election timer is left alone.
  package func leavesElectionTimerAlone() -> Self {
    adding {
      $0.leavesElectionTimerAlone
        ? nil : RuleBreach(of: .electionTimer, in: $0, right: "left alone")
    }
  }

  /// Demands that the heartbeat timer is left alone.
  package func leavesHeartbeatTimerAlone() -> Self {
    adding {
      $0.leavesHeartbeatTimerAlone
        ? nil : RuleBreach(of: .heartbeatTimer, in: $0, right: "left alone")
    }
  }

  /// Demands that the server follows in a later term: without a vote given, and waiting.
  package func becomesFollower(in term: @escaping @Sendable (Transition<Call>) -> Term) -> Self {
    then(.currentTerm, is: term).then(.role, is: .follower).then(.votedFor, is: nil)
      .keepsElectionTimerRunning()
      .leavesHeartbeatTimerAlone()
  }

  /// Demands that nothing happens.
  package func changesNothing() -> Self {
    keepsState().keepsLeader().leavesElectionTimerAlone().leavesHeartbeatTimerAlone()
  }
}

/// A rule that is broken, and by what, where the clause can say it.
struct RuleBreach: Sendable {
  /// Whether it is something that the server has, said, or did to a timer.
  enum Source: Sendable { case state, output, timer }

  fileprivate(set) var rule = Rule("", "", section: "")
  /// The step to which it is laid.
  var step = 0
  /// Nil where no single value is wrong.
  private(set) var source: Source?
  /// The name of what is wrong; empty for all that was said.
  private(set) var name = ""
  private(set) var actual = ""
  private(set) var expected: String?
  fileprivate(set) var summary: String?

  fileprivate init() {}

  fileprivate init(place: Source, name: String, was: any Describable, right: (any Describable)?) {
    (self.source, self.name) = (place, name)
    // Two logs may look the same until their commands are shown as well.
    let isAlike = was.shortDescription == right?.shortDescription
    self.actual = isAlike ? was.fullDescription : was.shortDescription
    self.expected = isAlike ? right?.fullDescription : right?.shortDescription
  }

  fileprivate init<Got, Value: Describable>(
    of field: TransitionField<Got, Value>, in turn: Transition<Got>, right: (any Describable)?
  ) {
    self.init(place: field.source, name: field.name, was: field.value(turn), right: right)
  }
}

// MARK: - Specifications

extension Array {
  /// The first clause up to that step that applies and does not hold.
  func breach<Got>(by turn: Transition<Got>, upTo step: Int) -> RuleBreach?
  where Element == TransitionRule<Got> {
    // Most clauses don't apply, so copy one out of the array only if it does.
    for index in indices where self[index].step <= step && self[index].applies(turn) {
      let clause = self[index]
      if let speaks = clause.outcomeFilter, !speaks(turn) { continue }
      // An allowance has no name.
      if clause.rule.id.isEmpty { return nil }
      if let breach = clause.breach(by: turn) { return breach }
    }
    return nil
  }
}

package func transitionRules<Got>(
  @ListBuilder<TransitionRule<Got>> _ clauses: () -> [TransitionRule<Got>]
) -> [TransitionRule<Got>] {
  clauses()
}

/// Clauses that speak of such situations alone.
package func given<Got>(
  _ situation: @escaping TransitionRule<Got>.Condition,
  @ListBuilder<TransitionRule<Got>> _ clauses: () -> [TransitionRule<Got>]
) -> [TransitionRule<Got>] {
  clauses().map { $0.when(situation) }
}
