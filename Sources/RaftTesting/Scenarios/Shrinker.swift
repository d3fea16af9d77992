internal import Grading
internal import Raft
internal import Tracing

/// The search for a smaller run that breaks the same rule, with fewer faults and messages.
///
/// Checks begin with the fewest servers, so the number of servers is not reduced here. The search
/// is bounded by work and not by time, so that the same code gets the same verdict.
struct Shrinker<Scenario: ClusterScenario> {
  typealias Run = ScenarioRun<Scenario>

  /// A run that breaks the rule, with the faults that happened before it did.
  private struct FailingRun {
    let run: Run
    let messageCount: Int

    /// A lost message counts as a fault.
    var faultCount: Int { (run.selection?.numbers.count ?? 0) + run.dropped.numbers.count }
    /// What a person has to read. A fault takes more thought than a message.
    var size: Int { 5 * faultCount + messageCount }
  }

  /// The seeds that are looked at, and those that are tried each time a piece of the plan is left
  /// out: with one fault less, messages take other times.
  private static var seeds: ClosedRange<UInt64> { 1...30 }
  private static var retrySeeds: ClosedRange<UInt64> { 1...6 }
  /// How many messages in a row are lost at once: about as many as leave in one round.
  private static var dropBatchSizes: ClosedRange<Int> { 1...3 }
  /// How many of the simulation's jobs may still be run: a second or two in all.
  private var remainingSteps = 1_000_000

  private let rule: Rule
  private let original: Run

  init(of run: Run, violating rule: Rule) {
    self.rule = rule
    original = run
  }

  mutating func smallest() -> Run {
    var best = failure(in: original)
    for seed in Self.seeds where seed != original.seed {
      var run = original
      run.seed = seed
      best = smaller(of: best, failure(in: run))
    }
    guard let best else { return original }
    return withFewerMessages(withFewerFaults(best)).run
  }

  private func smaller(of one: FailingRun?, _ other: FailingRun?) -> FailingRun? {
    guard let one, let other else { return one ?? other }
    return other.size < one.size ? other : one
  }

  /// Leaves out ever smaller pieces of the plan, as long as the rule still breaks.
  private mutating func withFewerFaults(_ breach: FailingRun) -> FailingRun {
    var best = breach
    var piece = best.faultCount
    while piece > 0 {
      var start = 0
      while let kept = best.run.selection, start < kept.numbers.count {
        var run = best.run
        run.selection = kept.removing(piece, from: start)
        if let fewer = reseeded(run, smallerThan: best.size) {
          best = fewer
        } else {
          start += piece
        }
      }
      piece /= 2
    }
    return best
  }

  /// A smaller breach in this run, or in one that differs from it by chance alone.
  private mutating func reseeded(_ run: Run, smallerThan size: Int) -> FailingRun? {
    for seed in [run.seed] + Self.retrySeeds {
      var run = run
      run.seed = seed
      if let found = failure(in: run), found.size < size { return found }
    }
    return nil
  }

  /// Loses messages that were delivered, as long as each loss spares the reader several others. It
  /// always picks the loss that leaves the least to read.
  private mutating func withFewerMessages(_ breach: FailingRun) -> FailingRun {
    var best = breach
    while let delivered = deliveredMessages(in: best.run) {
      var next = best
      for count in Self.dropBatchSizes {
        for index in delivered.indices.dropLast(count - 1) {
          var run = best.run
          run.dropped.numbers.formUnion(delivered[index..<index + count])
          next = smaller(of: next, self.failure(in: run)) ?? next
        }
      }
      guard next.size < best.size else { break }
      best = next
    }
    return best
  }

  /// The messages that were delivered in a run; nil where losing messages would excuse what is
  /// wrong.
  private mutating func deliveredMessages(in run: Run) -> [Int]? {
    guard remainingSteps > 0, let result = try? run.execute(tracing: true), result.isUnsafe else {
      return nil
    }
    remainingSteps -= result.outcome.steps
    return Set(result.outcome.events.filter { $0.kind == .delivered }.compactMap(\.number)).sorted()
  }

  /// The breach in a run, if it breaks the rule, without the faults that come after it.
  private mutating func failure(in run: Run) -> FailingRun? {
    guard remainingSteps > 0 else { return nil }
    guard let result = try? run.execute(tracing: false) else {
      // The run did not end, or not as it should: the search stops.
      remainingSteps = 0
      return nil
    }
    remainingSteps -= result.outcome.steps
    guard result.outcome.leaks.isEmpty, result.violation?.rule == rule,
      run.dropped.numbers.isEmpty || result.isUnsafe
    else { return nil }
    var run = run
    let plan = run.scenario.faultPlan(
      servers: run.members.count, seed: run.selection?.seed ?? run.seed)
    if !plan.faults.isEmpty {
      run.selection = FaultSelection(
        run.selection, of: plan, seed: run.seed, until: result.outcome.time)
    }
    return FailingRun(run: run, messageCount: result.outcome.liveness.messageCount)
  }
}
