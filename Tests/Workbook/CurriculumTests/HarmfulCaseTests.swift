import Contracts
import Raft
import Testing

@testable import Curriculum04
@testable import Grading
@testable import ModelVariants
@testable import RaftTesting

/// Tests that the classic safety bugs are reported with a case that loses an entry.
@Suite(.concurrent) struct HarmfulCaseTests {
  /// Returns the violation that a step finds first, and the one that it reports.
  private func violations<Bug: ModelVariant>(of _: Bug.Type, at step: StepID) throws
    -> (found: RuleViolation, reported: RuleViolation)
  {
    let failure = try #require(
      #expect(throws: ShrinkableViolation.self) {
        for check in ReplicationChecks<VariantNode<Bug>>.checks(for: step) { try check.run() }
      })
    return (failure.violation, try failure.shrink() ?? failure.violation)
  }

  private func expectHarm(of bug: (some ModelVariant).Type, at step: StepID, _ harm: String) throws
  {
    let (found, reported) = try violations(of: bug, at: step)
    #expect(reported.summary.hasSuffix(harm), "\(bug): \(reported.summary)")
    #expect(reported.rule == found.rule && reported.functions == found.functions)
    #expect(reported.facts.first == Fact("cluster", "3 servers"))
  }

  @Test func `a failure says how the mistake loses an entry`() throws {
    try expectHarm(of: SkipsUpToDateCheck.self, at: "4.1", "S2 wins and overwrites that entry.")
    try expectHarm(of: IgnoresPrevLogTerm.self, at: "4.4", "so one crash can lose it.")
    try expectHarm(of: KeepsConflictingEntries.self, at: "4.4", "so one crash can lose it.")
    try expectHarm(of: CommitsOldTerms.self, at: "4.6", "and S3 overwrites that entry.")
  }

  @Test func `any other mistake keeps its own example`() throws {
    let (found, reported) = try violations(of: NeverCommits.self, at: "4.6")
    #expect(reported == found)
  }

  @Test func `a correct server makes none of the mistakes`() throws {
    typealias Case = HarmfulCase<ModelNode>
    let original = RuleViolation(interruptedRule: Rule("", "", section: ""), "")
    for harmful in Case.voting + Case.following + Case.committing {
      #expect(try harmful.violation(replacing: original) == nil, "\(harmful.summary)")
    }
  }
}
