internal import CLI
internal import Curriculum
internal import Feedback
internal import Grading
internal import Platform

extension Bench {
  func graderMetrics() async throws -> [Metric] {
    [try explorerThroughput(), try await gradingMemory(), try await linearizabilityCheck()]
  }

  /// Measures the explorer's throughput with empty jobs. The result is the median of five runs.
  private func explorerThroughput() throws -> Metric {
    let rates = try (0..<5).map { _ -> Double in
      let start = ContinuousClock.now
      let jobCount = try SchedulerBenchmark.countJobs(calls: 300_000)
      return Double(jobCount) / (ContinuousClock.now - start).inSeconds / 1_000_000
    }
    return Metric("explorer throughput", .init(number: rates.median, unit: "M jobs/s", digits: 2))
  }

  /// Finds the step whose grading process uses the most memory on the reference solution.
  private func gradingMemory() async throws -> Metric {
    var peak = (bytes: 0, step: "")
    for chapter in Curriculum.chapters {
      let pipeline = GradingPipeline(context, hostsServers: true)
      for result in try await pipeline.grade(chapter, target: .solution).stepResults
      where result.peakMemory ?? 0 > peak.bytes {
        peak = (result.peakMemory ?? 0, result.step.number)
      }
    }
    guard peak.bytes > 0 else { throw WorkbookError("No grading process reported its memory use.") }
    // Round to whole megabytes, like the target, so that a few extra pages don't exceed it.
    let memory = Metric.Value(number: (Double(peak.bytes) / 1_000_000).rounded(), unit: "MB")
    let name = "peak memory of a grading process (step \(peak.step))"
    // Tests/Measurements.md explains the limit.
    return Metric(name, memory, target: .atMost(100), table: "Memory")
  }

  private func linearizabilityCheck() async throws -> Metric {
    let (_, lines) = try await timeRunner(chapter: 6, [.operations: 1000])
    guard let milliseconds = lines.last.flatMap({ Double($0) }) else {
      throw WorkbookError("The runner didn't report how long the linearizability check took.")
    }
    return Metric(
      "linearizability check, 1,000 operations by 10 clients",
      .init(number: milliseconds, unit: "ms"))
  }
}
