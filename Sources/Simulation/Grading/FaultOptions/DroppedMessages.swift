/// The numbers of the messages to drop in a run, written like "3,7-9".
public struct DroppedMessages: Hashable, Sendable, CustomStringConvertible {
  public var numbers: Set<Int> = []

  /// The highest message number allowed. A run that's short enough to read stays far below it.
  private static let maxNumber = 100_000

  public init(_ numbers: Set<Int> = []) { self.numbers = numbers }

  /// Parses a comma-separated list of numbers and ranges.
  public init?(_ text: String) {
    for item in text.split(separator: ",", omittingEmptySubsequences: false) {
      let bounds = item.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
      guard (1...2).contains(bounds.count), let first = bounds[0],
        let last = bounds[bounds.count - 1], 1 <= first, first <= last, last <= Self.maxNumber
      else { return nil }
      numbers.formUnion(first...last)
    }
  }

  public var description: String {
    var ranges: [ClosedRange<Int>] = []
    for number in numbers.sorted() {
      if let last = ranges.last, last.upperBound + 1 == number {
        ranges[ranges.count - 1] = last.lowerBound...number
      } else {
        ranges.append(number...number)
      }
    }
    return ranges.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }
      .joined(separator: ",")
  }
}
