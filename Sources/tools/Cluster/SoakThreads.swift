internal import Foundation
internal import Synchronization

/// Clients at work until all is over, each on a thread of its own: asking waits.
final class SoakThreads: Sendable {
  private let isOver = Atomic(false)
  private let left = Atomic(0)

  /// Whether a client may begin something more.
  var goOn: Bool { !isOver.load(ordering: .sequentiallyConsistent) }

  /// Lets so many clients begin. The first one has the number 1.
  func start(_ count: Int, _ work: @escaping @Sendable (_ client: Int) -> Void) {
    left.store(count, ordering: .sequentiallyConsistent)
    for client in 1...count {
      Thread {
        work(client)
        self.left.subtract(1, ordering: .sequentiallyConsistent)
      }.start()
    }
  }

  /// No client begins anything more.
  func stop() { isOver.store(true, ordering: .sequentiallyConsistent) }

  /// Lets every client finish what it has begun.
  func finish() async throws {
    stop()
    while left.load(ordering: .sequentiallyConsistent) > 0 {
      try await Task.sleep(for: .milliseconds(20))
    }
  }
}
