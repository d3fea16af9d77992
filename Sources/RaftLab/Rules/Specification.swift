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

  private let chapter: Int
  private var parts: [ObjectIdentifier: any Sendable] = [:]
  /// What the clauses demand, each rule once, in the order in which they are checked.
  private(set) var rules: [Rule] = []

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
    where clause.step > 0 && !rules.contains(where: { $0.id == clause.rule.id }) {
      whole.rules.append(clause.rule)
    }
    return whole
  }

  package func with<Got: Call>(
    _ clauses: [Clause<Got>], step: Int, in functions: [String] = [],
    _ make: @escaping @Sendable (Got, isolated Server) -> Got.Said
  ) -> Self {
    with(clauses, step: { _ in step }, in: functions, make)
  }

  /// The same for a rule that returns nothing.
  package func with<Got: Call>(
    _ clauses: [Clause<Got>], step: Int, in functions: [String] = [],
    _ make: @escaping @Sendable (Got, isolated Server) -> Void
  ) -> Self where Got.Said == Nothing {
    with(clauses, step: step, in: functions) { call, server -> Nothing in
      make(call, server)
      return Nothing()
    }
  }

  /// The rule that such a call is of; nil where this chapter's servers have none.
  func part<Got: Call>(for _: Got.Type) -> Part<Got>? {
    parts[ObjectIdentifier(Got.self)] as? Part<Got>
  }
}

/// A turn of any rule, with what its clauses say of it.
protocol JudgedTurn: Sendable {
  var had: ServerReport { get }
  var has: ServerReport { get }
  /// The step in which a learner writes the rule.
  var step: Int { get }
  /// Where in the learner's file a verdict points; nothing for the step's first function.
  var functions: [String] { get }

  /// The first rule that is broken, of that step or an earlier one.
  func breach(in step: Int) -> Breach?
  /// The rules of that step that apply.
  func rules(of step: Int) -> [Rule]

  // In words.
  var happened: String { get }
  var call: String { get }
  var said: String { get }
}

extension Specification {
  struct Judged<Got: Call>: JudgedTurn {
    let turn: Turn<Got>
    let part: Part<Got>

    var had: ServerReport { turn.had }
    var has: ServerReport { turn.has }
    var step: Int { part.step(turn) }
    var functions: [String] { part.functions }

    func breach(in step: Int) -> Breach? {
      // A rule that is called has been written, even if it belongs to a later step than the judged
      // one.
      var breach = part.clauses.breach(by: turn, upTo: Swift.max(step, self.step))
      // A clause of an earlier chapter is laid to the step that wrote this rule last.
      if breach?.step == 0 { breach?.step = self.step }
      return breach
    }

    func rules(of step: Int) -> [Rule] { part.clauses.rules(of: step, applyingTo: turn) }

    var happened: String { turn.got.happened(to: turn.me) }
    var call: String { turn.got.told }
    var said: String { turn.said.told }
  }
}

extension Rule {
  /// The place in the chapter of the step that it belongs to: 10 for "4.10.safe".
  var step: Int {
    let parts = id.split(separator: ".", maxSplits: 2)
    return parts.count > 1 ? Int(parts[1]) ?? 0 : 0
  }
}
