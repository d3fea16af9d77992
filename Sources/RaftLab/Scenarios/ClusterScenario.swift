internal import Contracts
package import Lab
package import Raft

/// What happens to a cluster while it is watched, and what has to come of it, by name.
///
/// The names are those of `simulate N --faults`, so that whatever fails can be shown again.
package protocol ClusterScenario: RawRepresentable, CaseIterable, Hashable, Sendable
where RawValue == String {
  associatedtype Promise: ClusterPromise

  /// The chapter whose clusters these are.
  static var chapter: Int { get }

  /// How many servers it takes.
  var sizes: ClosedRange<Int> { get }

  /// The scenario of that name in which nothing goes wrong.
  static var none: Self { get }

  /// Hosts, network and disks, for `count` servers.
  func setting(servers count: Int, seed: UInt64) -> ClusterSetting

  /// The faults that chance brings, where it does.
  func plan(servers count: Int, seed: UInt64) -> FaultPlan

  /// Plays the scenario on a cluster that was just started.
  ///
  /// - Parameter plan: the faults that chance brings, or as many of them as are kept.
  /// - Returns: what the story of the run says last.
  /// - Throws: a `ClusterProblem` where a promise is broken.
  func play(in scene: ClusterScene<Promise>, _ plan: FaultPlan) async throws -> [String]
}

extension ClusterScenario {
  package var sizes: ClosedRange<Int> { 1...5 }

  package func setting(servers count: Int, seed: UInt64) -> ClusterSetting { ClusterSetting() }

  package func plan(servers count: Int, seed: UInt64) -> FaultPlan { .none }
}

/// What a scenario begins with.
package struct ClusterSetting: Sendable {
  package var options = ClusterOptions()
  package var disks: [PersistentState] = []

  package init() {}
}

/// What a cluster has to keep, by name: each promise is a rule with an id.
///
/// A chapter need not have a rule of its own for each of those below.
package protocol ClusterPromise: Hashable, Sendable {
  var rule: Rule { get }

  /// That a leader takes commands, and every server soon applies them.
  static var agrees: Self { get }
  /// That there is a leader before long.
  static var elects: Self { get }
  /// That all servers agree again when nothing is wrong any more.
  static var catchesUp: Self { get }
  /// That clients get true answers.
  static var linearizable: Self { get }
  /// That no invariant is broken.
  static var safe: Self { get }
  /// That a server does not misuse its host.
  static var manners: Self { get }

  /// The promise that a broken invariant breaks.
  static func broken(by breach: InvariantBroken) -> Self
}

extension ClusterPromise {
  package static func broken(by breach: InvariantBroken) -> Self { .safe }
}

/// What was wrong in a cluster, and which promise that breaks.
package struct ClusterProblem<Promise: ClusterPromise>: Error {
  package let promise: Promise
  package let happened: String
  package var facts: [Fact] = []
  /// When it happened, if that was before the run ended.
  package var time: Duration?
  /// Whether its picture shows what clients asked, and no messages between servers.
  package var isAboutClients = false

  package init(
    promise: Promise, happened: String, facts: [Fact] = [], time: Duration? = nil,
    isAboutClients: Bool = false
  ) {
    self.promise = promise
    self.happened = happened
    self.facts = facts
    self.time = time
    self.isAboutClients = isAboutClients
  }
}
