package import Simulator

extension CheckContext {
  /// Runs `body` once for every point at which the task that it passes to the canceler can be
  /// canceled: before the task's call, after each job, and whenever the clock has just advanced.
  ///
  /// Each seed chooses a schedule, and whatever `body` draws from the simulation's `rng`. Its runs
  /// are identical up to the cancellation, and in the last one the task finishes without it.
  package func runCancelingAtEveryPoint(
    seeds: UInt64, onDeadlock: DeadlockPolicy = .violatesRule,
    _ body: @escaping @Sendable (Simulation, Canceler) async throws -> Void
  ) throws {
    for seed in 0..<seeds {
      // In a very long run, trying every point would take quadratic time.
      for point in sequence(first: 0, next: { $0 + 1 + $0 / 100 }) {
        let simulation = Simulation(
          schedule: seed == 0 ? .inOrder : .seeded(seed), seed: seed, limits: .grading)
        let canceler = Canceler(simulation: simulation, point: point)
        let result = Result { try simulation.run { try await body($0, canceler) } }
        try grade(simulation, result, onDeadlock: onDeadlock)
        if canceler.time == nil { break }
      }
    }
  }
}

/// Cancels one task at a chosen point in a simulation.
package struct Canceler: Sendable {
  fileprivate let simulation: Simulation
  /// How many steps the simulation takes between the start of the task and its cancellation.
  fileprivate let point: Int
  fileprivate let cancellationTime: SharedVariable<Duration?> = SharedVariable(nil)

  /// When the task was canceled, or nil if it hasn't been.
  package var time: Duration? { cancellationTime.value }

  /// What happened to the task, such as "was canceled at 1 s".
  package var summary: String {
    guard let time else { return "wasn't canceled" }
    return "was canceled "
      + (point == 0 ? "before the call" : "at \(ResultFormatter.describe(time))")
  }

  /// Runs `body` in the task to cancel, and returns its result. Call this once per run.
  ///
  /// - Parameters:
  ///   - lane: The task's name in the trace.
  ///   - willCancel: Runs just before the task is canceled.
  package func run<Value: Sendable>(
    as lane: String, willCancel: @escaping @Sendable () -> Void = {},
    _ body: @escaping @Sendable () async -> Value
  ) async -> Value {
    let task = SharedVariable<Task<Void, Never>?>(nil)
    let stepCount = SharedVariable(0)
    @Sendable func cancelIfDue() {
      defer { stepCount.value += 1 }
      guard stepCount.value == point else { return }
      cancellationTime.value = simulation.now
      simulation.record(lane, "is canceled")
      willCancel()
      task.value?.cancel()
    }
    return await withUnsafeContinuation { continuation in
      task.value = simulation.spawn {
        cancelIfDue()
        simulation.willStep = cancelIfDue
        let value = await body()
        simulation.willStep = nil
        continuation.resume(returning: value)
      }
    }
  }
}
