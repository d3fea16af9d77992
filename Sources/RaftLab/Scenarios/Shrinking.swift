internal import Lab
internal import Raft

/// The search for a smaller run that breaks the same rule, with fewer faults and messages.
///
/// Checks begin with the fewest servers, so the number of servers is not reduced here. The search
/// is bounded by work and not by time, so that the same code gets the same verdict.
struct Shrinking<Scenario: ClusterScenario> {
  typealias Run = ScenarioRun<Scenario>

  /// A run that breaks the rule, with the faults that happened before it did.
  private struct Breach {
    let run: Run
    let messages: Int

    /// A lost message counts as a fault.
    var faults: Int { (run.kept?.numbers.count ?? 0) + run.lost.numbers.count }
    /// What a person has to read. A fault takes more thought than a message.
    var size: Int { 5 * faults + messages }
  }

  /// The seeds that are looked at, and those that are tried each time a piece of the plan is left
  /// out: with one fault less, messages take other times.
  private static var seeds: ClosedRange<UInt64> { 1...30 }
  private static var shakes: ClosedRange<UInt64> { 1...6 }
  /// How many messages in a row are lost at once: about as many as leave in one round.
  private static var losses: ClosedRange<Int> { 1...3 }
  /// How many of the simulation's jobs may still be run: a second or two in all.
  private var workLeft = 1_000_000

  private let rule: Rule
  private let first: Run

  init(of run: Run, breaking rule: Rule) {
    self.rule = rule
    first = run
  }

  mutating func smallest() -> Run {
    var best = breach(in: first)
    for seed in Self.seeds where seed != first.seed {
      var run = first
      run.seed = seed
      best = smaller(of: best, breach(in: run))
    }
    guard let best else { return first }
    return withFewerMessages(withoutNeedless(best)).run
  }

  private func smaller(of one: Breach?, _ other: Breach?) -> Breach? {
    guard let one, let other else { return one ?? other }
    return other.size < one.size ? other : one
  }

  /// Leaves out ever smaller pieces of the plan, as long as the rule still breaks.
  private mutating func withoutNeedless(_ breach: Breach) -> Breach {
    var best = breach
    var piece = best.faults
    while piece > 0 {
      var start = 0
      while let kept = best.run.kept, start < kept.numbers.count {
        var run = best.run
        run.kept = kept.without(piece, from: start)
        if let fewer = shaken(run, than: best.size) {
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
  private mutating func shaken(_ run: Run, than size: Int) -> Breach? {
    for seed in [run.seed] + Self.shakes {
      var run = run
      run.seed = seed
      if let found = breach(in: run), found.size < size { return found }
    }
    return nil
  }

  /// Loses messages that were delivered, as long as each loss spares the reader several others. It
  /// always picks the loss that leaves the least to read.
  private mutating func withFewerMessages(_ breach: Breach) -> Breach {
    var best = breach
    while let delivered = delivered(in: best.run) {
      var next = best
      for count in Self.losses {
        for index in delivered.indices.dropLast(count - 1) {
          var run = best.run
          run.lost.numbers.formUnion(delivered[index..<index + count])
          next = smaller(of: next, self.breach(in: run)) ?? next
        }
      }
      guard next.size < best.size else { break }
      best = next
    }
    return best
  }

  /// The messages that were delivered in a run; nil where losing messages would excuse what is
  /// wrong.
  private mutating func delivered(in run: Run) -> [Int]? {
    guard workLeft > 0, let result = try? run.play(tracing: true), result.isUnsafe else {
      return nil
    }
    workLeft -= result.outcome.steps
    return Set(result.outcome.events.filter { $0.kind == .delivered }.compactMap(\.number)).sorted()
  }

  /// The breach in a run, if it breaks the rule, without the faults that come after it.
  private mutating func breach(in run: Run) -> Breach? {
    guard workLeft > 0 else { return nil }
    guard let result = try? run.play(tracing: false) else {
      // The run did not end, or not as it should: the search stops.
      workLeft = 0
      return nil
    }
    workLeft -= result.outcome.steps
    guard result.outcome.leaks.isEmpty, result.problem?.rule == rule,
      run.lost.numbers.isEmpty || result.isUnsafe
    else { return nil }
    var run = run
    let plan = run.scenario.plan(servers: run.members.count, seed: run.kept?.seed ?? run.seed)
    if !plan.entries.isEmpty {
      run.kept = KeptFaults(
        run.kept, of: plan, seed: run.seed, until: result.outcome.time)
    }
    return Breach(run: run, messages: result.outcome.liveness.messages)
  }
}
