// Declarations that the examples in chapter 1 depend on.

import Contracts

actor Examples {
  let clock: any Clock<Duration>
  let threads: any BlockingExecutor

  init(clock: any Clock<Duration>, threads: any BlockingExecutor) {
    self.clock = clock
    self.threads = threads
  }

  func ping(_ server: String, delay: Duration) async throws -> String {
    try await clock.sleep(for: delay)
    return "\(server) is up"
  }
}
