internal import ClusterTools
internal import Curriculum
internal import Grading
internal import Platform

extension Bench {
  /// Measures how long it takes to add a server with a 200 ms round trip while clients write.
  func highLatencyJoin() async throws -> Metric {
    try await withCluster(serverCount: 3, Curriculum.chapters(with: .membership)[0]) { cluster in
      let counter = SoakCounter(ports: cluster.clientPorts)
      counter.start()
      defer { counter.stop() }
      guard try await counter.longestPause(timeout: .seconds(30), during: {}) != nil else {
        throw WorkbookError("No server acknowledged a write within 30 s.")
      }
      let spare = try await cluster.startSpare()
      try cluster.slow(spare, milliseconds: 200)
      let clock = ContinuousClock()
      let time = try await clock.measure { try await cluster.addToConfiguration(spare) }
      _ = try await counter.verify(cluster)
      return Metric("adding a server 100 ms away, under steady writes", .seconds(time))
    }
  }
}
