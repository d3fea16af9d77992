public import Contracts
public import Simulator
public import Tracing

/// A cluster's run from beginning to end: what is to happen, to whom, and what came of it.
///
/// The members and the seed decide everything; the same run gives the same outcome.
public struct ClusterRun: Sendable {
  public var members: [any RaftServer.Type]
  public var seed: UInt64
  public var plan: FaultPlan
  public var duration: Duration
  public var options: ClusterOptions
  public var limits: SimulationLimits

  public init(
    _ members: [any RaftServer.Type], seed: UInt64, plan: FaultPlan = .none, duration: Duration,
    options: ClusterOptions = ClusterOptions(),
    limits: SimulationLimits = SimulationLimits(maxSteps: 10_000_000)
  ) {
    self.members = members
    self.seed = seed
    self.plan = plan
    self.duration = duration
    self.options = options
    self.limits = limits
  }

  /// Runs the plan for the whole duration, or to the first finding.
  public func outcome() throws -> ClusterOutcome {
    try outcome { await $0.run(for: duration) }
  }

  /// Runs the plan while `body` goes on: it waits, and applies further faults as it likes.
  public func outcome(
    _ body: @escaping @Sendable (Cluster) async throws -> Void
  ) throws -> ClusterOutcome {
    let simulation = Simulation(schedule: .seeded(seed), seed: seed, limits: limits)
    return try simulation.run { [self] simulation in
      let cluster = Cluster(members, in: simulation, seed: seed, options: options)
      cluster.schedule(plan)
      defer { cluster.shutDown() }
      try await body(cluster)
      return ClusterOutcome(cluster, simulation)
    }
  }
}

/// What a run came to.
public struct ClusterOutcome: Hashable, Sendable {
  public let events: [Trace.Event]
  public let violations: [InvariantViolation]
  public let misuses: [HostMisuse]
  public let liveness: Liveness
  /// What its clients asked and were answered.
  public let clientHistory: ClientHistory
  /// What left the simulation, or tried to: real sleeps, real threads.
  public let leaks: [SimulationLeak]
  /// The servers' logs in the end.
  public let logs: LogTable
  public let time: Duration
  /// How often a server has lost its power.
  public let powerFailureCount: Int
  /// The simulation's jobs, for measuring.
  public let steps: Int

  init(_ cluster: Cluster, _ simulation: Simulation) {
    events = cluster.events
    violations = cluster.violations
    misuses = cluster.misuses
    liveness = cluster.liveness
    clientHistory = cluster.clientHistory
    leaks = simulation.leaks
    logs = cluster.logTable
    time = simulation.now
    powerFailureCount = cluster.powerFailureCount
    steps = simulation.steps
  }
}
