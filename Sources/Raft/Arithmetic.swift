/// A term or a log index: a number that you can offset by an `Int`, as the paper does.
///
/// `index + 1` is an index, and `last - first` is an `Int`. Mixing a term with an index is a
/// compile error.
public protocol Ordinal {
  /// The conforming type.
  associatedtype OrdinalType = Self

  /// The term or index as an integer.
  var number: Int { get }
  /// Creates a term or an index from an integer.
  init(_ number: Int)
}

extension Term: Ordinal {}
extension LogIndex: Ordinal {}

/// Lets a `for` loop iterate over a range of indexes.
extension LogIndex: Strideable {
  public func advanced(by count: Int) -> LogIndex { LogIndex(number + count) }

  public func distance(to other: LogIndex) -> Int { other.number - number }

  // The default from `Strideable` subtracts, which could overflow on a number from the network.
  public static func == (left: LogIndex, right: LogIndex) -> Bool { left.number == right.number }
}

// These are disfavored so that they never conflict with operators that a learner has defined.
extension Ordinal {
  /// Returns the term or index that's `count` after `value`.
  @_disfavoredOverload
  public static func + (value: Self, count: Int) -> Self { Self(value.number + count) }

  /// Returns the term or index that's `count` after `value`.
  @_disfavoredOverload
  public static func + (count: Int, value: Self) -> Self { Self(value.number + count) }

  /// Returns the term or index that's `count` before `value`.
  @_disfavoredOverload
  public static func - (value: Self, count: Int) -> Self { Self(value.number - count) }

  /// Returns the distance from `start` to `end`, which is negative if `start` is higher.
  @_disfavoredOverload
  public static func - <Start: Ordinal>(end: Self, start: Start) -> Int
  where Start.OrdinalType == OrdinalType {
    // If `start` were a `Self`, it could be a literal, and `index - 1 > 0` would be ambiguous.
    end.number - start.number
  }

  /// Increases `value` by `count`.
  @_disfavoredOverload
  public static func += (value: inout Self, count: Int) { value = Self(value.number + count) }

  /// Decreases `value` by `count`.
  @_disfavoredOverload
  public static func -= (value: inout Self, count: Int) { value = Self(value.number - count) }
}
