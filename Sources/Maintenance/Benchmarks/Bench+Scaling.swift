internal import Grading
internal import Platform

extension Bench {
  private typealias Cost = (microseconds: Double, memory: Int)

  func scalingMetrics() async throws -> [Metric] {
    var metrics = try [2, 3, 4].map { tasks in
      let start = ContinuousClock.now
      let coverage = try SchedulerBenchmark.exploreSchedules(tasks: tasks)
      let time = ContinuousClock.now - start
      return Metric("explorer, \(tasks) increments, \(coverage)", .milliseconds(time))
    }
    for servers in [3, 7] {
      let cost = try await replicate(10_000, serverCount: servers)
      metrics.append(metric(for: cost, commands: 10_000, servers: servers))
    }
    return metrics + (try await logGrowth())
  }

  /// Checks that a command doesn't get more expensive as the log grows.
  private func logGrowth() async throws -> [Metric] {
    let counts = [1_000, 10_000, 50_000]
    var lowestCosts = [Cost](repeating: (.infinity, 0), count: counts.count)
    // Take the best of three runs, so that one slow run can't cause a missed target.
    for _ in 1...3 {
      for (index, count) in counts.enumerated() {
        let cost = try await replicate(count, serverCount: 5)
        if cost.microseconds < lowestCosts[index].microseconds { lowestCosts[index] = cost }
      }
    }
    let ratios = [1, 2].map { index in
      Metric(
        "time per command, \(counts[index]) vs. \(counts[index - 1]) commands",
        .ratio(lowestCosts[index].microseconds / lowestCosts[index - 1].microseconds, digits: 2),
        target: .under(1.5))
    }
    let costs = zip(lowestCosts, counts).map { metric(for: $0, commands: $1, servers: 5) }
    let memory = Metric.Value.megabytes(lowestCosts[2].memory)
    return costs + ratios + [Metric("peak memory for 50000 commands", memory, target: .under(200))]
  }

  private func metric(for cost: Cost, commands: Int, servers: Int) -> Metric {
    Metric(
      "time per command, \(commands) commands on \(servers) servers",
      .init(number: cost.microseconds, unit: "µs"))
  }

  /// Replicates commands in the simulator and returns the time per command and the peak memory.
  private func replicate(_ commands: Int, serverCount servers: Int) async throws -> Cost {
    let (time, lines) = try await timeRunner(chapter: 4, [.commands: commands, .servers: servers])
    guard let memory = lines.last.flatMap({ Int($0) }) else {
      throw WorkbookError("The runner didn't report its memory use.")
    }
    return (time.inSeconds / Double(commands) * 1_000_000, memory)
  }
}
