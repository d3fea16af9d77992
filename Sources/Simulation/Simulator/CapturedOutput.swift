package import Foundation

/// One line of a run's transcript: an event, or a line that the code printed.
package struct TranscriptLine: Hashable, Sendable {
  package let time: Duration
  /// The server or task, or an empty string if it's unknown.
  package let lane: String
  package let text: String
  package let isOutput: Bool

  package init(time: Duration, lane: String, text: String, isOutput: Bool) {
    (self.time, self.lane, self.text, self.isOutput) = (time, lane, text, isOutput)
  }

  /// The virtual time to the millisecond, as in "1.204 s".
  package var timestamp: String {
    let (seconds, milliseconds) = (time.nanoseconds / 1_000_000)
      .quotientAndRemainder(dividingBy: 1_000)
    return "\(seconds).\(String(1_000 + milliseconds).dropFirst()) s"
  }

  /// The event as it's shown in a debugger's console.
  var liveDescription: String { "[\(timestamp)] \(lane.isEmpty ? "" : lane + ": ")\(text)" }
}

/// The output of a grading process, in which `RunLog` has marked the runs.
///
/// A marker starts with a record separator, has tab-separated fields, and ends with a newline.
package struct CapturedOutput: Sendable {
  private static let separator: UInt8 = 0x1E
  private static let newline: UInt8 = 0x0A
  private static let runPrefix: Data = Data("\u{1E}run\t".utf8)
  private static let forwardedPrefix: String = "\u{1E}forwarded\t"
  /// The length at which a line that's printed in pieces is broken, so that joining stays linear.
  private static let maxJoinedLength: Int = 4_000

  private let data: Data

  package init(_ data: Data) { self.data = data }

  static func marker(run: Int) -> String { "\u{1E}run\t\(run)\n" }

  static func marker(event: TranscriptLine) -> String {
    let text =
      event.text.utf8.contains(newline) ? event.text.replacing("\n", with: " ") : event.text
    return "\u{1E}event\t\(event.time.nanoseconds)\t\(event.lane)\t\(text)\n"
  }

  /// Returns the marker that follows the text of a `print`.
  static func marker(printedBy lane: String, at nanoseconds: Int64) -> String {
    "\u{1E}print\t\(nanoseconds)\t\(lane)\t\n"
  }

  /// Returns the marker that follows a `print` which the run's timeline repeats.
  static func marker(forwardedLines count: Int) -> String { "\(forwardedPrefix)\(count)\n" }

  /// Returns a simulation's output without those markers.
  ///
  /// - Parameter keepingForwarded: Whether to keep the marked lines, as for a run that has no
  ///   timeline because it crashed.
  package static func unmarked(_ lines: [String], keepingForwarded: Bool) -> [String] {
    var result: [String] = []
    for line in lines {
      let parts = line.components(separatedBy: forwardedPrefix)
      guard parts.count == 2, let count = UInt32(parts[1]) else {
        result.append(line)
        continue
      }
      if !keepingForwarded {
        result.removeLast(min(Int(count), result.count))
      } else if !parts[0].isEmpty {
        result.append(parts[0])
      }
    }
    return result
  }

  /// The run that was in progress when the process ended.
  package var lastRun: Int? {
    guard let prefix = data.range(of: Self.runPrefix, options: .backwards) else { return nil }
    let digits = data[prefix.upperBound...].prefix { $0 != Self.newline }
    return Int(String(decoding: digits, as: UTF8.self))
  }

  /// Returns one run's output. If no runs are marked, that's all of the output.
  package func output(ofRun run: Int?) -> Data {
    guard let run = run ?? lastRun else { return data }
    guard let marker = data.range(of: Data(Self.marker(run: run).utf8), options: .backwards)
    else { return Data() }
    let rest = data[marker.upperBound...]
    return rest[..<(rest.range(of: Self.runPrefix)?.lowerBound ?? rest.endIndex)]
  }

  /// The output of the last run that printed anything.
  package var latestOutput: Data {
    let last = output(ofRun: nil)
    // Only the last marker can belong to a silent run.
    guard last.isEmpty, let marker = data.range(of: Self.runPrefix, options: .backwards) else {
      return last
    }
    return CapturedOutput(data[..<marker.lowerBound]).output(ofRun: nil)
  }

  /// Returns a replayed run's events and output in order, and whatever follows the last of them.
  ///
  /// Text that didn't come from `print`, such as that of `dump`, has no lane.
  package func transcript(ofRun run: Int) -> (lines: [TranscriptLine], rest: Data) {
    let bytes = [UInt8](output(ofRun: run))
    var lines: [TranscriptLine] = []
    var (textStart, position) = (0, 0)
    // Whether the last line is output that hasn't reached its newline.
    var isLineOpen = false
    while let first = bytes[position...].firstIndex(of: Self.separator),
      let end = bytes[first...].firstIndex(of: Self.newline)
    {
      position = end + 1
      // The code may have printed separators of its own before the marker.
      let start = bytes[first..<end].lastIndex(of: Self.separator) ?? first
      guard let marker = Self.parse(bytes[start + 1..<end]) else { continue }
      let lane = marker.isOutput ? marker.lane : ""
      var pieces = bytes[textStart..<start]
        .split(separator: Self.newline, omittingEmptySubsequences: false)
        .map { String(decoding: $0, as: UTF8.self) }
      if isLineOpen, let open = lines.last, open.lane == lane,
        open.text.utf8.count < Self.maxJoinedLength
      {
        pieces[0] = lines.removeLast().text + pieces[0]
      }
      isLineOpen = pieces.last?.isEmpty == false
      lines += pieces.dropLast(isLineOpen ? 0 : 1).map {
        TranscriptLine(time: marker.time, lane: lane, text: $0, isOutput: true)
      }
      if !marker.isOutput {
        lines.append(marker)
        isLineOpen = false
      }
      textStart = position
    }
    return (lines, Data(bytes[textStart...]))
  }

  private static func parse(_ marker: ArraySlice<UInt8>) -> TranscriptLine? {
    let fields =
      marker
      .split(separator: UInt8(ascii: "\t"), maxSplits: 3, omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    guard fields.count == 4, fields[0] == "event" || fields[0] == "print",
      let time = Int64(fields[1])
    else { return nil }
    return TranscriptLine(
      time: .nanoseconds(time), lane: fields[2], text: fields[3], isOutput: fields[0] == "print")
  }
}
