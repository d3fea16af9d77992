internal import Foundation
internal import Synchronization

/// Runs each client on its own thread, because requests block.
package final class ClientThreads: Sendable {
  private let isStopped = Atomic(false)
  private let runningCount = Atomic(0)

  package init() {}

  package var shouldContinue: Bool { !isStopped.load(ordering: .sequentiallyConsistent) }

  package func start(_ count: Int, _ work: @escaping @Sendable (_ client: Int) -> Void) {
    runningCount.store(count, ordering: .sequentiallyConsistent)
    for client in 1...count {
      Thread {
        work(client)
        self.runningCount.subtract(1, ordering: .sequentiallyConsistent)
      }.start()
    }
  }

  func stop() { isStopped.store(true, ordering: .sequentiallyConsistent) }

  /// Stops the clients, and waits for their in-flight operations to finish.
  package func finish() async throws {
    stop()
    while runningCount.load(ordering: .sequentiallyConsistent) > 0 {
      try await Task.sleep(for: .milliseconds(20))
    }
  }
}
