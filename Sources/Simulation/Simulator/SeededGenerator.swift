/// A SplitMix64 generator, which produces the same numbers from a given seed on every machine.
public struct SeededGenerator: RandomNumberGenerator, Sendable {
  private var state: UInt64

  public init(seed: UInt64) { state = seed }

  public mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var mixed = state
    mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
    return mixed ^ (mixed >> 31)
  }

  public mutating func nextIndex(below count: Int) -> Int {
    Int(truncatingIfNeeded: next().multipliedFullWidth(by: UInt64(count)).high)
  }
}

extension SeededGenerator {
  package mutating func int(in range: ClosedRange<Int>) -> Int {
    range.lowerBound + nextIndex(below: range.count)
  }

  /// Returns a number from 0 to `limit`, with every order of magnitude equally likely.
  package mutating func heavyTailed(upTo limit: Int) -> Int {
    let bits = int(in: 0...Int.bitWidth - limit.leadingZeroBitCount)
    return min(limit, int(in: (1 << bits) / 2...(1 << bits) - 1))
  }

  /// Returns one of the values. Repeat a value to make it more likely.
  package mutating func pick<Value>(_ values: Value...) -> Value { pick(from: values) }

  /// Returns an element of `values`, which must not be empty.
  package mutating func pick<Value>(from values: [Value]) -> Value {
    values[nextIndex(below: values.count)]
  }

  /// Repeats each value by a weight that's chosen from `weights`, for use with `pick(from:)`.
  package mutating func weighted<Value>(_ values: [Value], by weights: Int...) -> [Value] {
    values.flatMap { repeatElement($0, count: pick(from: weights)) }
  }

  /// Returns true with a probability of `1 / count`, or never if `count` is 0.
  package mutating func oneIn(_ count: Int) -> Bool { count > 0 && nextIndex(below: count) == 0 }
}
