public import Foundation

/// A source of the current date, for backup names and progress output. Grading never depends on it.
public struct WallClock: Sendable {
  private let read: @Sendable () -> Date

  public static let system = WallClock { Date() }

  /// Returns a clock that always returns `date`, for tests.
  public static func fixed(at date: Date) -> WallClock { WallClock { date } }

  public var now: Date { read() }

  /// Returns the local date and time in a form that's safe in a file name: "2026-11-20T21-15-07".
  public func timestamp(in zone: TimeZone = .current) -> String {
    var calendar = Calendar(identifier: .gregorian)
    calendar.timeZone = zone
    let parts = calendar.dateComponents([.year, .month, .day, .hour, .minute, .second], from: now)
    let fields = [parts.year, parts.month, parts.day, parts.hour, parts.minute, parts.second]
    return String(format: "%04d-%02d-%02dT%02d-%02d-%02d", arguments: fields.map { $0 ?? 0 })
  }
}
