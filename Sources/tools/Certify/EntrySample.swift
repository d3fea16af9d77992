internal import Commands
internal import Simulator

/// How many entries are judged, and the seed that decides which.
struct EntrySample: Hashable {
  let count: Int
  let seed: UInt64

  /// `count` of them, or all where there are fewer, in the order that they had.
  func drawn<Element>(from all: [Element]) -> [Element] {
    var generator = SeededGenerator(seed: seed)
    let drawn = Set(all.indices.shuffled(using: &generator).prefix(count))
    return all.indices.filter(drawn.contains).map { all[$0] }
  }
}

extension Arguments {
  /// What `--sample` and `--seed` ask for; nil where it is all, or the one that `--only` names.
  func sample() throws -> EntrySample? {
    let count = try number("--sample", in: 1...Int.max)
    let seed = try seed()
    guard let count else {
      guard seed == nil else { throw UsageError("--seed goes with --sample.", command: "certify") }
      return nil
    }
    guard values["--only"] == nil else {
      throw UsageError("--only and --sample do not go together.", command: "certify")
    }
    return EntrySample(count: count, seed: seed ?? 1)
  }
}
