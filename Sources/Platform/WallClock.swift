public import Foundation

/// The date and time of day: for names of backups and for the seconds of a progress line, never for
/// anything that is graded.
public struct WallClock: Sendable {
  private let read: @Sendable () -> Date

  public static let system = WallClock { Date() }

  /// A clock that stands still, for tests.
  public static func fixed(at date: Date) -> WallClock { WallClock { date } }

  public var now: Date { read() }

  /// The local date and time, as it can stand in the name of a file: "2026-11-20T21-15-07".
  public func timestamp(in zone: TimeZone = .current) -> String {
    var calendar = Calendar(identifier: .gregorian)
    calendar.timeZone = zone
    let parts = calendar.dateComponents(
      [.year, .month, .day, .hour, .minute, .second], from: now)
    func two(_ number: Int?) -> String { String(format: "%02d", number ?? 0) }
    let date = [String(format: "%04d", parts.year ?? 0), two(parts.month), two(parts.day)]
    let time = [two(parts.hour), two(parts.minute), two(parts.second)]
    return date.joined(separator: "-") + "T" + time.joined(separator: "-")
  }
}
