package import Grading
package import RaftTesting

/// A named script of faults to inject into a cluster, with the expected results.
///
/// The raw values are the names that `simulate N --faults` accepts, so any failure can be replayed.
package protocol ClusterScenario: RawRepresentable, CaseIterable, Hashable, Sendable
where RawValue == String {
  static var properties: ClusterProperties { get }

  var clusterSizes: ClosedRange<Int> { get }

  /// The scenario with no faults.
  static var none: Self { get }

  /// The fault that the scenario promises, or nil if it promises none that a trace can show.
  var fault: ScenarioFault? { get }

  /// Overrides the default options for hosts, network and disks.
  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64)

  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan

  /// Runs the scenario on a cluster that has just started.
  ///
  /// - Parameter plan: The random faults, or the subset that remains after shrinking.
  /// - Returns: Lines to show at the end of the run's narration.
  /// - Throws: A `RuleViolation` if an expectation fails.
  func run(in harness: ClusterHarness, _ plan: FaultPlan) async throws -> [String]
}

extension ClusterScenario {
  package static var chapter: Int { properties.step.chapter }

  package var clusterSizes: ClosedRange<Int> { 1...5 }

  package var fault: ScenarioFault? { self == .none || isSwarm ? nil : .any }

  package func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {}

  package func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan { .none }
}

/// For each property, the rule to cite when a cluster violates it. Properties can share a rule.
package struct ClusterProperties: Sendable {
  let step: StepID
  /// A leader is elected promptly.
  let election: Rule
  /// The leader accepts commands, and every server applies them promptly.
  let agreement: Rule
  /// The servers converge once all faults are repaired.
  let recovery: Rule
  let linearizability: Rule
  /// Every invariant holds.
  package let safety: Rule
  /// A leader has a quorum of votes. Nil if the `safety` rule covers this property.
  let quorum: Rule?
  /// Servers follow the contract with their host.
  let hostContract: Rule

  /// If `agreement` or `recovery` is omitted, it uses the same rule as the parameter before it.
  package init(
    step: StepID, election: Rule, agreement: Rule? = nil, recovery: Rule? = nil,
    linearizability: Rule? = nil, safety: Rule, quorum: Rule? = nil
  ) {
    (self.step, self.election, self.safety, self.quorum) = (step, election, safety, quorum)
    self.agreement = agreement ?? election
    self.recovery = recovery ?? self.agreement
    self.linearizability = linearizability ?? safety
    hostContract = Rule(
      "\(step).traffic", "A server sends requests only to its peers, and doesn't flood them.",
      section: "chapter \(step.chapter), The cluster")
  }

  /// Every rule that a run can cite, apart from its scenario's own.
  var rules: [Rule] {
    [election, agreement, recovery, linearizability, safety, quorum ?? safety, hostContract]
  }

  func violation(for invariant: InvariantViolation, facts: [Fact] = []) -> RuleViolation {
    // If an Election Safety violation names only one server, that server won without a quorum.
    let rule = invariant.number == 1 && invariant.servers.count == 1 ? quorum ?? safety : safety
    return rule.violation(
      invariant.summary, facts, expected: invariant.expected, actual: invariant.actual)
  }
}
