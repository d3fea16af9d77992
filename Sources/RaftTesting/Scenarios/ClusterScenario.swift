package import Grading

/// What happens to a cluster while it is watched, and what has to come of it, by name.
///
/// The names are those of `simulate N --faults`, so that whatever fails can be shown again.
package protocol ClusterScenario: RawRepresentable, CaseIterable, Hashable, Sendable
where RawValue == String {
  /// The chapter whose clusters these are.
  static var chapter: Int { get }

  static var properties: ClusterProperties { get }

  /// How many servers it takes.
  var sizes: ClosedRange<Int> { get }

  /// The scenario of that name in which nothing goes wrong.
  static var none: Self { get }

  /// Changes hosts, network and disks, where the usual ones will not do.
  func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64)

  /// The faults that chance brings, where it does.
  func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan

  /// Plays the scenario on a cluster that was just started.
  ///
  /// - Parameter plan: the faults that chance brings, or as many of them as are kept.
  /// - Returns: what the story of the run says last.
  /// - Throws: a `RuleViolation` where a rule is broken.
  func run(in scene: ClusterHarness, _ plan: FaultPlan) async throws -> [String]
}

extension ClusterScenario {
  package var sizes: ClosedRange<Int> { 1...5 }

  package func configure(_ options: inout ClusterOptions, servers count: Int, seed: UInt64) {}

  package func faultPlan(servers count: Int, seed: UInt64) -> FaultPlan { .none }
}

/// What every cluster has to keep, and the chapter's rule for each. One rule may stand for several.
package struct ClusterProperties: Sendable {
  /// There is a leader before long.
  let election: Rule
  /// A leader takes commands, and every server soon applies them.
  let agreement: Rule
  /// All servers agree again when nothing is wrong any more.
  let recovery: Rule
  /// Clients get true answers.
  let linearizability: Rule
  /// No invariant is broken.
  package let safety: Rule
  /// No server leads without the votes of a majority; nil where that is a part of `safe`.
  let quorum: Rule?
  /// A server does not misuse its host.
  let hostContract: Rule

  package init(
    election: Rule, agreement: Rule, recovery: Rule, linearizability: Rule, safety: Rule,
    quorum: Rule? = nil, hostContract: Rule
  ) {
    (self.election, self.agreement, self.recovery) = (election, agreement, recovery)
    (self.linearizability, self.safety, self.hostContract) = (linearizability, safety, hostContract)
    self.quorum = quorum
  }

  func rule(for breach: InvariantViolation) -> Rule {
    // Election Safety names two leaders of a term, or the one that was short of votes.
    breach.number == 1 && breach.servers.count == 1 ? quorum ?? safety : safety
  }
}
