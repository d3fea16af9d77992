internal import Commands
internal import Curriculum
internal import Lab

extension Bench {
  /// Measures how long a server with a round trip of 200 ms takes to join while clients write.
  func distantJoin() async throws -> Figure {
    try await withFleet(of: 3, Curriculum.withMembership[0]) { fleet in
      let counter = SoakCounter(ports: fleet.clientPorts)
      counter.start()
      defer { counter.abandon() }
      guard try await counter.longestPause(within: .seconds(30), while: {}) != nil else {
        throw Trouble("No server has acknowledged a write within 30 s.")
      }
      let server = try await fleet.startSpare()
      try fleet.slow(server, by: 200)
      let start = ContinuousClock.now
      try await fleet.admit(server)
      let time = ContinuousClock.now - start
      _ = try await counter.judge(fleet)
      return Figure("adding a server 100 ms away, under steady writes", .seconds(time))
    }
  }
}
