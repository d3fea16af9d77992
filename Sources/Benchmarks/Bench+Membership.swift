internal import ClusterTools
internal import Curriculum
internal import Grading
internal import Platform

extension Bench {
  /// Measures how long a server with a round trip of 200 ms takes to join while clients write.
  func highLatencyJoin() async throws -> Metric {
    try await withCluster(of: 3, Curriculum.withMembership[0]) { fleet in
      let counter = SoakCounter(ports: fleet.clientPorts)
      counter.start()
      defer { counter.stop() }
      guard try await counter.longestPause(within: .seconds(30), while: {}) != nil else {
        throw WorkbookError("No server has acknowledged a write within 30 s.")
      }
      let server = try await fleet.startSpare()
      try fleet.slow(server, by: 200)
      let start = ContinuousClock.now
      try await fleet.addToConfiguration(server)
      let time = ContinuousClock.now - start
      _ = try await counter.verify(fleet)
      return Metric("adding a server 100 ms away, under steady writes", .seconds(time))
    }
  }
}
