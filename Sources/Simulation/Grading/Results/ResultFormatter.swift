internal import Foundation
internal import Simulator

/// Formats the values in a failure's message. `Feedback` extends it to lay out a whole result.
public enum ResultFormatter {
  /// Formats a duration, such as "0 s", "250 ms" or "1.5 s".
  public static func describe(_ time: Duration) -> String {
    let nanoseconds = time.nanoseconds
    if nanoseconds != 0, abs(nanoseconds) < 1_000 { return "\(nanoseconds) ns" }
    let milliseconds = Double(nanoseconds) / 1_000_000
    if milliseconds != 0, abs(milliseconds) < 1000 { return "\(describe(milliseconds)) ms" }
    return "\(describe(milliseconds / 1000)) s"
  }

  /// Formats a number with at most three decimal places, such as "3", "1.5" or "2.667".
  public static func describe(_ number: Double) -> String {
    guard number.isFinite else { return "\(number)" }
    let rounded = (number * 1000).rounded() / 1000
    return rounded == rounded.rounded() && abs(rounded) < 1e15
      ? String(Int(rounded)) : String(rounded)
  }
}
