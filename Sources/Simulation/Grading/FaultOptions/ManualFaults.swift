internal import Platform

/// Console commands that a user schedules for a simulated cluster, in milliseconds of virtual time.
///
/// For example: "179.5 kill leader; 500 partition 1,2 | 3; 600 heal; 700 put color blue".
/// Until the first command, the run is identical to an ordinary run with the same seed.
public struct ManualFaults: Hashable, Sendable, CustomStringConvertible {
  package struct Entry: Hashable, Sendable {
    package let time: Duration
    package let command: ClusterCommand
    /// The time and the command, as the user wrote them.
    package let text: String
  }

  public let description: String
  package let entries: [Entry]

  /// The syntax, for error messages.
  private static let usage: String =
    "Give each fault or client command a time in milliseconds (up to 20000), as in \"179.5 kill "
    + "leader; 500 partition 1,2 | 3; 550 slow 3 100; 700 heal; 900 put color blue\"."

  private static let maxCount: Int = 100
  /// The latest time allowed for a fault. This bounds the run, which lasts past its final fault.
  private static let maxTime: Duration = .seconds(20)

  /// Parses the commands for `serverCount` servers.
  ///
  /// - Throws: `WorkbookError` that quotes the invalid command and explains the syntax.
  public init(_ text: String, serverCount: Int) throws {
    // The replay command repeats this text, and should stay easy to read and paste.
    guard !text.utf8.contains(UInt8(ascii: "'")),
      text.unicodeScalars.allSatisfy({ $0.value >= 0x20 })
    else { throw WorkbookError("Faults can't contain single quotes or control characters.") }
    let lines = text.split(separator: ";").map(\.trimmed).filter { !$0.isEmpty }
    guard (1...Self.maxCount).contains(lines.count) else {
      throw WorkbookError("Expected 1 to \(Self.maxCount) faults. \(Self.usage)")
    }
    entries = try lines.map { line in
      do {
        return try Self.parseEntry(line, servers: 1...serverCount)
      } catch {
        throw WorkbookError("Can't parse '\(line)'. \(error)")
      }
    }
    description = text
  }

  private static func parseEntry(_ line: String, servers: ClosedRange<Int>) throws -> Entry {
    let parts = line.split(separator: " ", maxSplits: 1).map(String.init)
    guard parts.count == 2, let time = parseTime(parts[0]), time <= maxTime,
      let command = try ClusterCommand(parts[1], servers: servers, help: usage)
    else { throw WorkbookError(usage) }
    switch command {
    case .add, .remove, .log, .status, .waitForLeader, .help, .quit:
      throw WorkbookError("That command works only in the `cluster` console.")
    default: return Entry(time: time, command: command, text: line)
    }
  }

  /// Parses a number of milliseconds with up to six decimal places.
  private static func parseTime(_ word: String) -> Duration? {
    let parts = word.split(separator: ".", omittingEmptySubsequences: false)
    let fraction = parts.count == 2 ? String(parts[1]) : ""
    guard (1...2).contains(parts.count), parts.last?.isEmpty == false, fraction.count <= 6,
      let whole = Int64(parts[0]), (0...1_000_000).contains(whole),
      let nanoseconds = UInt32(fraction + String(repeating: "0", count: 6 - fraction.count))
    else { return nil }
    return .milliseconds(whole) + .nanoseconds(Int64(nanoseconds))
  }
}
