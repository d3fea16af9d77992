/// Some of the faults that chance brings with a seed, by their numbers in its plan: "7:2,5".
///
/// What a plan has at its very end puts everything right, and is always kept.
public struct FaultSelection: Hashable, Sendable, CustomStringConvertible {
  public let seed: UInt64
  public let numbers: Set<Int>

  public init(seed: UInt64, _ numbers: Set<Int>) {
    self.seed = seed
    self.numbers = numbers
  }

  /// Nil where it is no seed with numbers after a colon, or "none".
  public init?(_ text: String) {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 2, let seed = UInt64(parts[0]) else { return nil }
    let words = parts[1].split(separator: ",", omittingEmptySubsequences: false)
    let numbers = words.compactMap { Int($0) }.filter { $0 > 0 }
    guard parts[1] == "none" || numbers.count == words.count else { return nil }
    self.init(seed: seed, Set(numbers))
  }

  public var description: String {
    let words = numbers.sorted().map(String.init).joined(separator: ",")
    return "\(seed):\(words.isEmpty ? "none" : words)"
  }

  /// All but `count` of them, in order from the one after the first `start` on.
  public func removing(_ count: Int, from start: Int) -> FaultSelection {
    let sorted = numbers.sorted()
    return FaultSelection(seed: seed, Set(sorted[..<start] + sorted.dropFirst(start + count)))
  }
}
