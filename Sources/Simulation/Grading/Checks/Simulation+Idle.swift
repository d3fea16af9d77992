package import Simulator

extension Simulation {
  /// Waits until all ready tasks have run, including any tasks that they wake.
  package func waitUntilIdle() async { try? await clock.sleep(for: .nanoseconds(1)) }
}
