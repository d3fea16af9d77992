package import Simulator

/// One rule of a step, and the runs that tell whether the learner's code keeps it.
public struct Check: Sendable {
  public private(set) var rule: Rule
  /// The call that is judged, as a learner would write it: shown when the call does not return.
  private(set) var call: String
  /// Calls the rules of later steps that this check needs, to see whether they are written and
  /// return.
  package let preparation: (@Sendable (CheckContext) throws -> Void)?
  private let body: @Sendable (CheckContext) throws -> String?

  /// `body` throws a `RuleViolation` when the rule is broken. Any other error comes from the learner's
  /// code. What `Checks.all` says for a whole list need not be said here.
  ///
  /// - Parameter preparation: calls the rules of later steps that the check needs. If the process
  ///   ends there, the step is taken as far as it could be judged. Checks with a preparation come
  ///   last in their step.
  package init(
    _ id: String, _ sentence: String, section: String = "", calling call: String = "",
    preparing preparation: (@Sendable (CheckContext) throws -> Void)? = nil,
    _ body: @escaping @Sendable (CheckContext) throws -> Void
  ) {
    rule = Rule(id, sentence, section: section)
    self.call = call
    self.preparation = preparation
    self.body = { runs in
      try body(runs)
      return nil
    }
  }

  /// A check that may say how much it has tried. Where the step passes, its line shows these words.
  package init(
    _ rule: Rule, calling call: String,
    reportingCoverage body: @escaping @Sendable () throws -> String?
  ) {
    self.rule = rule
    self.call = call
    preparation = nil
    self.body = { _ in try body() }
  }

  /// Returns a check that prints `note` instead of failing the step.
  ///
  /// Use it for behavior that a released chapter didn't ask for, so that answers to that edition
  /// keep passing. Give it the ID of a rule that's checked earlier in the same step.
  package func advising(_ note: String) -> Check {
    Check(rule, calling: call) {
      do {
        return try run()
      } catch is RuleViolation, is ShrinkableViolation {
        throw Advice(note: note)
      }
    }
  }

  /// Returns a check that reports every failure under its own rule.
  ///
  /// A cluster run otherwise blames the rules of the chapter's cluster step.
  package func claimingFailures() -> Check {
    @Sendable func claimed(_ finding: RuleViolation) -> RuleViolation {
      var finding = finding
      finding.rule = rule
      return finding
    }
    return Check(rule, calling: call) {
      do {
        return try run()
      } catch let found as ShrinkableViolation {
        throw ShrinkableViolation(violation: claimed(found.violation)) {
          try found.shrink().map(claimed)
        }
      }
    }
  }

  private var runs: CheckContext { CheckContext(rule: rule, call: call) }

  func prepare() throws { try preparation?(runs) }

  @discardableResult
  func run() throws -> String? { try body(runs) }

  func calling(_ call: String, section: String) -> Check {
    var check = self
    if check.call.isEmpty { check.call = call }
    if rule.section.isEmpty {
      check.rule = Rule(rule.id, rule.statement, section: section)
    }
    return check
  }
}

/// Something that a passing answer could do better.
struct Advice: Error {
  let note: String
}

/// The limits for runs in a process that judges one step and ends.
extension SimulationLimits {
  package static var grading: SimulationLimits {
    SimulationLimits(maxSteps: 200_000, trapsAtStepLimit: true, jobTimeout: 1)
  }
}

/// Runs `body` under `count` seeds, beginning with the plain order of arrival.
///
/// A finding gets the trace of its run, unless it brought one.
package func runWithSeeds<Value: Sendable>(
  _ count: Int, _ body: @escaping @Sendable (Simulation) async throws -> Value
) throws {
  for seed in 0..<UInt64(count) {
    let simulation = Simulation(
      schedule: seed == 0 ? .inOrder : .seeded(seed), seed: seed, limits: .grading)
    do {
      _ = try simulation.run(body)
    } catch var finding as RuleViolation {
      if finding.trace.isEmpty { finding.trace = simulation.trace }
      throw finding
    }
    if let leak = simulation.leaks.first { throw leak }
  }
}

/// Something wrong in a long run, and how to find it again in a shorter one.
package struct ShrinkableViolation: Error {
  package let violation: RuleViolation
  /// A finding of the same rule, in as short a run as is found with so much work; nil for none.
  package let shrink: @Sendable () throws -> RuleViolation?

  package init(violation: RuleViolation, shrink: @escaping @Sendable () throws -> RuleViolation?) {
    self.violation = violation
    self.shrink = shrink
  }
}

/// Makes a list of what is written one below the other: single elements, and lists of them.
@resultBuilder package enum ListBuilder<Element> {
  package static func buildExpression(_ element: Element) -> [Element] { [element] }
  package static func buildExpression(_ elements: [Element]) -> [Element] { elements }
  package static func buildBlock(_ parts: [Element]...) -> [Element] { parts.flatMap(\.self) }
}

/// The checks of a step, in the order in which they are made.
package typealias Checks = ListBuilder<Check>

extension ListBuilder<Check> {
  package typealias Defaults = (call: String, section: String)

  /// As the first line of a list: the call that its checks judge, and where their rules come from.
  /// A check that names its own call or section keeps it.
  package static func defaults(calling call: String = "", section: String = "") -> Defaults {
    (call, section)
  }

  package static func buildExpression(_ defaults: Defaults) -> Defaults { defaults }

  package static func buildBlock(_ defaults: Defaults, _ parts: [Check]...) -> [Check] {
    parts.joined().map { $0.calling(defaults.call, section: defaults.section) }
  }
}
