internal import Simulator

/// One round of a soak test: a quiet period, a period of faults, and then a full recovery.
///
/// The recovery lets the cluster make progress between rounds, even after severe faults.
struct SoakRound: Hashable, Sendable {
  enum Target: Hashable, Sendable {
    case leader
    /// An index into the servers that this round hasn't affected yet.
    case other(Int)
  }

  enum Fault: Hashable, Sendable {
    case kill(Target)
    case pause(Target)
    /// Partitions a running server from the healthy servers.
    case isolate(Target)
    /// Delays the server's outgoing messages.
    case slow(Target, milliseconds: Int)
    /// Kills every server at once, as in a power failure.
    case killAll
  }

  let quietTime: Duration
  let faults: [Fault]
  let faultTime: Duration

  /// Generates enough rounds to fill `duration`.
  ///
  /// The seed determines only the faults. Real processes and networks aren't deterministic, so two
  /// runs with the same seed are similar but not identical.
  static func generate(seed: UInt64, servers: Int, duration: Duration) -> [SoakRound] {
    var rng = SeededGenerator(seed: seed)
    func milliseconds(_ range: ClosedRange<Int>) -> Duration {
      .milliseconds(Int.random(in: range, using: &rng))
    }
    var rounds: [SoakRound] = []
    var totalTime = Duration.zero
    while totalTime < duration {
      let quietTime = milliseconds(300...1_000)
      let isPowerFailure = Int.random(in: 0..<12, using: &rng) == 0
      let count = min(Int.random(in: 1...2, using: &rng), servers)
      let faults =
        isPowerFailure
        ? [.killAll] : (0..<count).map { _ in randomFault(servers: servers, using: &rng) }
      let faultTime = milliseconds(300...1_500)
      rounds.append(SoakRound(quietTime: quietTime, faults: faults, faultTime: faultTime))
      totalTime += quietTime + faultTime
    }
    return rounds
  }

  private static func randomFault(servers: Int, using rng: inout SeededGenerator) -> Fault {
    let targetsLeader = Int.random(in: 0..<3, using: &rng) == 0
    let target = targetsLeader ? .leader : Target.other(Int.random(in: 0..<servers, using: &rng))
    switch Int.random(in: 0..<12, using: &rng) {
    case 0..<5: return .kill(target)
    case 5..<8: return .isolate(target)
    case 8..<10: return .slow(target, milliseconds: Int.random(in: 20...800, using: &rng))
    default: return .pause(target)
    }
  }
}
