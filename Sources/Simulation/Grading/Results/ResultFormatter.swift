internal import Foundation
internal import Simulator

/// Formats the values in a failure's message. `Feedback` extends it to lay out a whole result.
public enum ResultFormatter {
  /// Formats a duration, such as "0 s", "250 ms" or "1.5 s".
  ///
  /// It's never rounded, so times that differ can't look equal, and a late one can't look early.
  public static func describe(_ time: Duration) -> String {
    let nanoseconds: Int64 = time.nanoseconds
    let (unit, name): (UInt64, String) =
      switch nanoseconds.magnitude {
      case 1..<1_000: (1, "ns")
      case 1_000..<1_000_000_000: (1_000_000, "ms")
      default: (1_000_000_000, "s")
      }
    let (whole, rest) = nanoseconds.magnitude.quotientAndRemainder(dividingBy: unit)
    // The unit's leading 1 preserves the fraction's leading zeros.
    var fraction: Substring = String(unit + rest).dropFirst()
    while fraction.last == "0" { fraction.removeLast() }
    return "\(nanoseconds < 0 ? "-" : "")\(whole)\(fraction.isEmpty ? "" : ".")\(fraction) \(name)"
  }

  /// Formats a duration that nothing is compared with, using at most three decimal places.
  package static func describeRounded(_ time: Duration) -> String {
    let nanoseconds: Int64 = time.nanoseconds
    guard nanoseconds >= 1_000 else { return describe(time) }
    let precision: Int64 = nanoseconds < 1_000_000_000 ? 1_000 : 1_000_000
    return describe(.nanoseconds((nanoseconds + precision / 2) / precision * precision))
  }

  /// Formats a number with at most three decimal places, such as "3", "1.5" or "2.667".
  public static func describe(_ number: Double) -> String {
    guard number.isFinite else { return "\(number)" }
    let rounded = (number * 1000).rounded() / 1000
    return rounded == rounded.rounded() && abs(rounded) < 1e15
      ? String(Int(rounded)) : String(rounded)
  }
}
