internal import Grading

extension Bench {
  func simulatorSpeed() async throws -> [Metric] {
    var metrics: [Metric] = []
    for count in [3, 5, 7] {
      let (time, _) = try await timeRunner(chapter: 3, [.runs: 1, .seconds: 400, .servers: count])
      metrics.append(Metric("\(count) servers, invariants checked", speed(elapsed: time)))
    }
    let (timeWithFaults, _) = try await timeRunner(chapter: 4, [.runs: 20, .seconds: 20])
    let (timeForSeeds, _) = try await timeRunner(chapter: 3, [.runs: 1000, .seconds: 10])
    return metrics + [
      Metric("5 servers with clients and faults", speed(elapsed: timeWithFaults)),
      Metric("1,000 seeds of 10 virtual seconds each", .seconds(timeForSeeds)),
      try await tracingOverhead(),
    ]
  }

  /// Returns the speed of a workload that simulates 400 seconds in total.
  private func speed(elapsed time: Duration) -> Metric.Value {
    .init(number: 400 / time.inSeconds, unit: "virtual s/s")
  }

  /// Measures the overhead of tracing, using the best of three runs with and without it.
  private func tracingOverhead() async throws -> Metric {
    var best = [Double.infinity, .infinity]
    for _ in 1...3 {
      for (index, trace) in [nil, "all"].enumerated() {
        let (time, _) = try await timeRunner(chapter: 3, [.runs: 60, .seconds: 10, .trace: trace])
        best[index] = min(best[index], time.inSeconds)
      }
    }
    return Metric(
      "overhead of tracing every event", .init(number: (best[1] / best[0] - 1) * 100, unit: "%"))
  }
}
