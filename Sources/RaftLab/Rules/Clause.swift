package import Lab
package import Raft
internal import Simulator

/// A rule of Raft that can be asked about one turn of a server.
///
/// A specification is an array of clauses. The first that applies and does not hold is the verdict.
/// Where Raft leaves something open, no clause speaks of it, or an allowance (`may`) grants it.
package struct Clause<Got: Call>: Sendable {
  package typealias Condition = @Sendable (Turn<Got>) -> Bool

  package let rule: Rule
  /// The step that asks for it, by its place in the chapter: 10 for "4.10.safe", and 0 for one of
  /// an earlier chapter.
  private(set) var step: Int
  /// Whether the clause speaks of the situation, whatever comes of it.
  private(set) var applies: Condition = { _ in true }
  fileprivate var speaksOfOutcome: Condition?
  fileprivate var demands: [@Sendable (Turn<Got>) -> Breach?] = []
  /// What happened, in a sentence of the clause's own.
  fileprivate var story: (@Sendable (Turn<Got>) -> String)?

  package init(_ id: String, _ section: String, _ sentence: String) {
    rule = Rule(id, sentence, section: section)
    step = id.split(separator: ".").dropFirst().first.flatMap { Int($0) } ?? 0
  }

  /// What a server may do, although a clause after this one says otherwise.
  package static func may(_ section: String, _ sentence: String) -> Self {
    Self("", section, sentence)
  }

  /// The same clause, as a chapter sees it.
  func asked(in chapter: Int) -> Self {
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
  package func ifThen(_ outcome: @escaping Condition) -> Self {
    var clause = self
    clause.speaksOfOutcome = outcome
    return clause
  }

  /// Says what happened in its own words, where that is clearer than the value that is wrong.
  package func told(_ story: @escaping @Sendable (Turn<Got>) -> String) -> Self {
    var clause = self
    clause.story = story
    return clause
  }

  /// Demands more of some of the situations that the clause speaks of.
  package func then(where situation: @escaping Condition, _ more: (Self) -> Self) -> Self {
    var rest = self
    rest.demands = []
    return more(rest).demands.reduce(self) { clause, demand in
      clause.demanding { situation($0) ? demand($0) : nil }
    }
  }

  private func demanding(_ demand: @escaping @Sendable (Turn<Got>) -> Breach?) -> Self {
    var clause = self
    clause.demands.append(demand)
    return clause
  }

  fileprivate func breach(by turn: Turn<Got>) -> Breach? {
    for demand in demands {
      guard var breach = demand(turn) else { continue }
      (breach.rule, breach.step) = (rule, step)
      breach.story = story?(turn) ?? breach.story
      return breach
    }
    return nil
  }
}

// MARK: - What a clause demands

extension Clause {
  /// Demands a value.
  package func then<Value: Equatable & Describable>(
    _ field: Field<Got, Value>, is right: @escaping @Sendable (Turn<Got>) -> Value
  ) -> Self {
    demanding { turn in
      let (value, right) = (field.value(turn), right(turn))
      return value == right ? nil : Breach(of: field, in: turn, right: right)
    }
  }

  package func then<Value: Equatable & Describable>(_ field: Field<Got, Value>, is right: Value)
    -> Self
  {
    then(field) { _ in right }
  }

  /// Demands one of several values: which one is open.
  package func then<Value: Comparable & Describable>(
    _ field: Field<Got, Value>, in range: @escaping @Sendable (Turn<Got>) -> ClosedRange<Value>
  ) -> Self {
    demanding { turn in
      let range = range(turn)
      return range.contains(field.value(turn)) ? nil : Breach(of: field, in: turn, right: range)
    }
  }

  /// Demands that the field is as it was.
  package func keeps<Value: Equatable & Describable>(_ field: Field<Got, Value>) -> Self {
    demanding { turn in
      guard let before = field.before?(turn) else { return nil }
      return field.value(turn) == before ? nil : Breach(of: field, in: turn, right: before)
    }
  }

  /// Demands something that is not one value.
  package func then(_ holds: @escaping Condition) -> Self {
    demanding { holds($0) ? nil : Breach() }
  }

  /// Demands one of a few values: which one is open.
  package func then<Value: Equatable & Describable>(
    _ field: Field<Got, Value>, isOneOf values: @escaping @Sendable (Turn<Got>) -> [Value]
  ) -> Self {
    demanding { turn in
      let values = values(turn)
      return values.contains(field.value(turn)) ? nil : Breach(of: field, in: turn, right: values)
    }
  }

  /// Demands all that another specification says.
  package func then(_ clauses: [Clause], where applies: @escaping Condition = { _ in true }) -> Self
  {
    demanding { applies($0) ? clauses.breach(by: $0, upTo: .max) : nil }
  }

  /// Demands that nothing of Figure 2 changes.
  package func keepsState() -> Self {
    demanding { turn in
      turn.has.firstChange(since: turn.had).map {
        Breach(place: .has, name: $0.name, was: $0.is, right: $0.was)
      }
    }
  }

  /// Demands that the server names the same leader, or the one that it has heard of.
  package func keepsLeader() -> Self { then(.leader, isOneOf: \.sameLeader) }

  /// Demands that the server has its election timer running, unless it leads.
  package func waits() -> Self {
    demanding { $0.isWaiting ? nil : Breach(of: .electionTimer, in: $0, right: "running") }
  }

  /// Demands that the election timer is left alone.
  package func keepsWaiting() -> Self {
    demanding { $0.keepsWaiting ? nil : Breach(of: .electionTimer, in: $0, right: "left alone") }
  }

  /// Demands that the heartbeat timer is left alone.
  package func keepsBeating() -> Self {
    demanding { $0.keepsBeating ? nil : Breach(of: .heartbeatTimer, in: $0, right: "left alone") }
  }

  /// Demands that the server follows in a later term: without a vote given, and waiting.
  package func follows(in term: @escaping @Sendable (Turn<Got>) -> Term) -> Self {
    then(.currentTerm, is: term).then(.role, is: .follower).then(.votedFor, is: nil).waits()
      .keepsBeating()
  }

  /// Demands that nothing happens.
  package func changesNothing() -> Self {
    keepsState().keepsLeader().keepsWaiting().keepsBeating()
  }
}

/// A rule that is broken, and by what, where the clause can say it.
struct Breach: Sendable {
  /// Whether it is something that the server has, said, or did to a timer.
  enum Place: Sendable { case has, said, timer }

  fileprivate(set) var rule = Rule("", "", section: "")
  /// The step to which it is laid.
  var step = 0
  /// Nil where no single value is wrong.
  private(set) var place: Place?
  /// The name of what is wrong; empty for all that was said.
  private(set) var name = ""
  private(set) var was = ""
  private(set) var right: String?
  fileprivate(set) var story: String?

  fileprivate init() {}

  fileprivate init(place: Place, name: String, was: any Describable, right: (any Describable)?) {
    (self.place, self.name) = (place, name)
    // Two logs may look the same until their commands are shown as well.
    let isAlike = was.told == right?.told
    self.was = isAlike ? was.toldInFull : was.told
    self.right = isAlike ? right?.toldInFull : right?.told
  }

  fileprivate init<Got, Value: Describable>(
    of field: Field<Got, Value>, in turn: Turn<Got>, right: (any Describable)?
  ) {
    self.init(place: field.place, name: field.name, was: field.value(turn), right: right)
  }
}

// MARK: - Specifications

extension Array {
  /// The first clause up to that step that applies and does not hold.
  func breach<Got>(by turn: Turn<Got>, upTo step: Int) -> Breach? where Element == Clause<Got> {
    // Most clauses don't apply, so copy one out of the array only if it does.
    for index in indices where self[index].step <= step && self[index].applies(turn) {
      let clause = self[index]
      if let speaks = clause.speaksOfOutcome, !speaks(turn) { continue }
      // An allowance has no name.
      if clause.rule.id.isEmpty { return nil }
      if let breach = clause.breach(by: turn) { return breach }
    }
    return nil
  }
}

package func clauses<Got>(@ListBuilder<Clause<Got>> _ clauses: () -> [Clause<Got>]) -> [Clause<Got>]
{
  clauses()
}

/// Clauses that speak of such situations alone.
package func given<Got>(
  _ situation: @escaping Clause<Got>.Condition,
  @ListBuilder<Clause<Got>> _ clauses: () -> [Clause<Got>]
) -> [Clause<Got>] {
  clauses().map { $0.when(situation) }
}
