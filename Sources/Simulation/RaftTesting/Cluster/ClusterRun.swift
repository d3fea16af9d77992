public import Contracts
public import Simulator
public import Tracing

/// The servers, faults and options for one run of a cluster.
///
/// A run is deterministic: the same values always produce the same outcome.
public struct ClusterRun: Sendable {
  public var members: [any ServerContract.Type]
  public var seed: UInt64
  public var plan: FaultPlan
  public var duration: Duration
  public var options: ClusterOptions
  public var limits: SimulationLimits

  public init(
    _ members: [any ServerContract.Type], seed: UInt64, plan: FaultPlan = .none, duration: Duration,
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

  /// Runs the cluster for the whole duration, or until the first failure.
  public func outcome() throws -> ClusterOutcome { try outcome { await $0.run(for: duration) } }

  /// Runs the cluster until `body` returns. The body advances time, and may inject more faults.
  public func outcome(
    _ body: @escaping @Sendable (Cluster) async throws -> Void
  ) throws -> ClusterOutcome {
    let simulation = Simulation(schedule: .seeded(seed), seed: seed, limits: limits)
    return try simulation.run { [self] simulation in
      let cluster = Cluster(members, simulation: simulation, seed: seed, options: options)
      cluster.schedule(plan)
      defer { cluster.shutDown() }
      try await body(cluster)
      return ClusterOutcome(cluster, simulation)
    }
  }
}

public struct ClusterOutcome: Hashable, Sendable {
  public let events: [Trace.Event]
  package let printedLines: PrintedLines
  public let violations: [InvariantViolation]
  public let misuses: [HostMisuse]
  public let liveness: Liveness
  public let clientHistory: ClientHistory
  /// Attempts to escape the simulation, such as real sleeps and threads.
  public let leaks: [SimulationLeak]
  public let finalLogs: LogTable
  public let time: Duration
  public let powerFailureCount: Int
  /// The number of jobs that the simulation ran.
  public let stepCount: Int

  init(_ cluster: Cluster, _ simulation: Simulation) {
    events = cluster.events
    printedLines = cluster.printedLines
    violations = cluster.violations
    misuses = cluster.misuses
    liveness = cluster.liveness
    clientHistory = cluster.clientHistory
    leaks = simulation.leaks
    finalLogs = cluster.logTable
    time = simulation.now
    powerFailureCount = cluster.powerFailureCount
    stepCount = simulation.steps
  }
}
