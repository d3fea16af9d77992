internal import Grading
internal import RaftTesting
internal import Tracing

/// Searches for a run that violates the same rule with fewer faults and messages.
///
/// It doesn't reduce the cluster's size, because checks already try the smallest size first. The
/// search is bounded by simulation steps rather than time, so it's deterministic.
struct Shrinker<Scenario: ClusterScenario> {
  typealias Run = ScenarioRun<Scenario>

  /// A run that violates the rule, with only the faults that precede the violation.
  private struct FailingRun {
    let run: Run
    let messageCount: Int

    /// The number of faults, including dropped messages.
    var faultCount: Int { (run.selection?.numbers.count ?? 0) + run.dropped.numbers.count }
    /// An estimate of how hard the run is to follow. A fault adds more than a message does.
    var size: Int { 5 * faultCount + messageCount }
  }

  private static var seeds: ClosedRange<UInt64> { 1...30 }
  /// Other seeds to try. Removing a fault changes message timing, which can hide the failure.
  private static var retrySeeds: ClosedRange<UInt64> { 1...6 }
  /// How many consecutive messages to drop at once: up to about one round of RPCs.
  private static var dropBatchSizes: ClosedRange<Int> { 1...3 }
  /// The remaining budget of simulation steps. The full budget takes a second or two.
  private var remainingSteps = 1_000_000

  private let rule: Rule
  private let original: Run

  init(run: Run, rule: Rule) {
    self.rule = rule
    original = run
  }

  mutating func smallestRun() -> Run {
    var best = failingRun(from: original)
    for seed in Self.seeds where seed != original.seed {
      var run = original
      run.seed = seed
      best = smaller(of: best, failingRun(from: run))
    }
    guard let best else { return original }
    return withFewerMessages(withFewerFaults(best)).run
  }

  private func smaller(of first: FailingRun?, _ second: FailingRun?) -> FailingRun? {
    guard let first, let second else { return first ?? second }
    return second.size < first.size ? second : first
  }

  /// Removes progressively smaller chunks of the plan, as long as the run still fails.
  private mutating func withFewerFaults(_ failing: FailingRun) -> FailingRun {
    var best = failing
    var chunkSize = best.faultCount
    while chunkSize > 0 {
      var start = 0
      while let selection = best.run.selection, start < selection.numbers.count {
        var run = best.run
        run.selection = selection.removing(chunkSize, from: start)
        if let smallerRun = reseeded(run, smallerThan: best.size) {
          best = smallerRun
        } else {
          start += chunkSize
        }
      }
      chunkSize /= 2
    }
    return best
  }

  /// Tries the run with several seeds, and returns the first failing run that's small enough.
  private mutating func reseeded(_ run: Run, smallerThan size: Int) -> FailingRun? {
    for seed in [run.seed] + Self.retrySeeds {
      var run = run
      run.seed = seed
      if let found = failingRun(from: run), found.size < size { return found }
    }
    return nil
  }

  /// Greedily drops delivered messages, as long as each drop makes the run easier to read.
  private mutating func withFewerMessages(_ failing: FailingRun) -> FailingRun {
    var best = failing
    while let delivered = deliveredMessages(in: best.run) {
      var next = best
      for count in Self.dropBatchSizes {
        for index in delivered.indices.dropLast(count - 1) {
          var run = best.run
          run.dropped.numbers.formUnion(delivered[index..<index + count])
          next = smaller(of: next, failingRun(from: run)) ?? next
        }
      }
      guard next.size < best.size else { break }
      best = next
    }
    return best
  }

  /// Lists the delivered messages, but only for a safety failure. Drops alone can break liveness.
  private mutating func deliveredMessages(in run: Run) -> [Int]? {
    guard remainingSteps > 0, let result = try? run.execute(tracing: true), result.isUnsafe else {
      return nil
    }
    remainingSteps -= result.outcome.stepCount
    return Set(result.outcome.events.filter { $0.kind == .delivered }.compactMap(\.number)).sorted()
  }

  /// Executes the run and removes any faults after the violation. Returns nil if the rule holds.
  private mutating func failingRun(from run: Run) -> FailingRun? {
    guard remainingSteps > 0 else { return nil }
    guard let result = try? run.execute(tracing: false) else {
      // The run hung or ended abnormally, so stop searching.
      remainingSteps = 0
      return nil
    }
    remainingSteps -= result.outcome.stepCount
    guard result.outcome.leaks.isEmpty, result.violation?.rule == rule,
      run.dropped.numbers.isEmpty || result.isUnsafe
    else { return nil }
    var run = run
    let plan = run.scenario.faultPlan(
      servers: run.members.count, seed: run.selection?.seed ?? run.seed)
    if !plan.faults.isEmpty {
      run.selection = FaultSelection(
        run.selection, plan: plan, seed: run.seed, endTime: result.outcome.time)
    }
    return FailingRun(run: run, messageCount: result.outcome.liveness.messageCount)
  }
}
