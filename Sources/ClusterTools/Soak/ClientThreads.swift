internal import Foundation
internal import Synchronization

/// Clients at work until all is over, each on a thread of its own: asking waits.
package final class ClientThreads: Sendable {
  private let isStopped = Atomic(false)
  private let runningCount = Atomic(0)

  package init() {}

  /// Whether a client may begin something more.
  package var shouldContinue: Bool { !isStopped.load(ordering: .sequentiallyConsistent) }

  /// Lets so many clients begin. The first one has the number 1.
  package func start(_ count: Int, _ work: @escaping @Sendable (_ client: Int) -> Void) {
    runningCount.store(count, ordering: .sequentiallyConsistent)
    for client in 1...count {
      Thread {
        work(client)
        self.runningCount.subtract(1, ordering: .sequentiallyConsistent)
      }.start()
    }
  }

  /// No client begins anything more.
  func stop() { isStopped.store(true, ordering: .sequentiallyConsistent) }

  /// Lets every client finish what it has begun.
  package func finish() async throws {
    stop()
    while runningCount.load(ordering: .sequentiallyConsistent) > 0 {
      try await Task.sleep(for: .milliseconds(20))
    }
  }
}
