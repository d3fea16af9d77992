internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// A situation on three servers in which breaking a rule would lose a committed entry.
///
/// The checks find the smallest case that breaks a rule, which is often harmless, and so makes the
/// rule look arbitrary. If the server makes the same mistake here, its failure shows this instead.
struct HarmfulCase<State: ReplicationContract>: Sendable {
  /// What the server should have done, and what it did.
  typealias Mistake = (expected: String, actual: String)

  let ruleID: String
  /// What S1 did wrong, and how that loses an entry.
  let summary: String
  let facts: [Fact]
  /// S1's term, and the terms of its entries.
  let term: Term
  let log: [Term]
  /// Plays the situation, and returns nil if S1 doesn't make the mistake.
  let play: @Sendable (ServerHarness<State>) async -> Mistake?

  /// Returns a step's checks, changed to prefer these cases to their own examples.
  static func preferred(in checks: [Check], of step: StepID) -> [Check] {
    let cases: [Self] = (voting + following + committing).filter {
      StepID(prefixOf: $0.ruleID) == step
    }
    guard !cases.isEmpty else { return checks }
    return checks.map { check in
      check.preferring { original in
        for candidate in cases where candidate.ruleID == original.rule.id {
          if let violation = try candidate.violation(replacing: original) { return violation }
        }
        return nil
      }
    }
  }

  /// Plays this case, and returns nil if the server doesn't make the mistake.
  func violation(replacing original: RuleViolation) throws -> RuleViolation? {
    let saved = PersistentState(currentTerm: term, log: Log(Self.entries(log)))
    let mistake: Mistake? = try Simulation(schedule: .inOrder, limits: .grading).run { simulation in
      await play(ServerHarness(simulation, servers: 3, saved: saved))
    }
    guard let mistake else { return nil }
    var violation: RuleViolation = original.rule.violation(
      summary, [Fact("cluster", "3 servers")] + facts, expected: mistake.expected,
      actual: mistake.actual)
    violation.facts += original.facts.filter { $0 == CommitRule.noOpCaveat }
    violation.functions = original.functions
    return violation
  }

  /// Returns entries that have these terms.
  static func entries(_ terms: [Term]) -> [LogEntry] {
    terms.map { LogEntry(term: $0, command: Command("x\($0)")) }
  }
}
