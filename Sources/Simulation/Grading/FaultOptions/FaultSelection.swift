/// A subset of a seed's random fault plan. For example, "7:2,5" keeps faults 2 and 5 of seed 7.
///
/// The recovery at the end of a plan is always included.
public struct FaultSelection: Hashable, Sendable, CustomStringConvertible {
  public let seed: UInt64
  public let numbers: Set<Int>

  public init(seed: UInt64, _ numbers: Set<Int>) {
    self.seed = seed
    self.numbers = numbers
  }

  /// Parses a seed, a colon, and either a list of numbers or "none".
  public init?(_ text: String) {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 2, let seed = UInt64(parts[0]) else { return nil }
    let items = parts[1].split(separator: ",", omittingEmptySubsequences: false)
    let numbers = items.compactMap { Int($0) }.filter { $0 > 0 }
    guard parts[1] == "none" || numbers.count == items.count else { return nil }
    self.init(seed: seed, Set(numbers))
  }

  public var description: String {
    let list = numbers.sorted().map(String.init).joined(separator: ",")
    return "\(seed):\(list.isEmpty ? "none" : list)"
  }

  /// Returns the selection without `count` consecutive faults, starting at offset `start`.
  public func removing(_ count: Int, from start: Int) -> FaultSelection {
    let sorted = numbers.sorted()
    return FaultSelection(seed: seed, Set(sorted[..<start] + sorted.dropFirst(start + count)))
  }
}
