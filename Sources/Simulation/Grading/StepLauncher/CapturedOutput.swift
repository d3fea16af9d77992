package import Foundation
package import Simulator

/// The output of a grading process, in which `RunLog` has marked the runs.
package struct CapturedOutput: Sendable {
  private static let separator: UInt8 = 0x1E
  private static let newline: UInt8 = 0x0A
  private static let runPrefix: Data = Data(OutputMarker.runPrefix.utf8)
  /// The length at which a line that's printed in pieces is broken, so that joining stays linear.
  private static let maxJoinedLength: Int = 4_000

  private let data: Data

  package init(_ data: Data) { self.data = data }

  /// Returns a simulation's output without those markers.
  ///
  /// - Parameter keepingForwarded: Whether to keep the marked lines, as for a run that has no
  ///   timeline because it crashed.
  package static func unmarked(_ lines: [String], keepingForwarded: Bool) -> [String] {
    var result: [String] = []
    for line in lines {
      let parts = line.components(separatedBy: OutputMarker.forwardedPrefix)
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
    guard let marker = data.range(of: Data(OutputMarker.marker(run: run).utf8), options: .backwards)
    else { return Data() }
    let rest = data[marker.upperBound...]
    return rest[..<(rest.range(of: Self.runPrefix)?.lowerBound ?? rest.endIndex)]
  }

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
    while let first = bytes.index(of: Self.separator, in: position..<bytes.count),
      let end = bytes.index(of: Self.newline, in: first..<bytes.count)
    {
      position = end + 1
      // The code may have printed separators of its own before the marker.
      var start = first
      while let next = bytes.index(of: Self.separator, in: start + 1..<end) { start = next }
      guard let marker = Self.parse(bytes.strings(in: start + 1..<end, separatedBy: 0x09)) else {
        continue
      }
      let lane = marker.isOutput ? marker.lane : ""
      var pieces = bytes.strings(in: textStart..<start, separatedBy: Self.newline)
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

  private static func parse(_ fields: [String]) -> TranscriptLine? {
    guard fields.count >= 4, fields[0] == "event" || fields[0] == "print",
      let time = Int64(fields[1])
    else { return nil }
    return TranscriptLine(
      time: .nanoseconds(time), lane: fields[2], text: fields[3...].joined(separator: "\t"),
      isOutput: fields[0] == "print")
  }
}

// The output can be many megabytes long, and the generic algorithms are slow in a debug build.
extension [UInt8] {
  fileprivate func index(of byte: UInt8, in range: Range<Int>) -> Int? {
    withUnsafeBytes { buffer in
      guard let base = buffer.baseAddress,
        let found = memchr(base + range.lowerBound, Int32(byte), range.count)
      else { return nil }
      return base.distance(to: found)
    }
  }

  fileprivate func strings(in range: Range<Int>, separatedBy separator: UInt8) -> [String] {
    var (strings, start): ([String], Int) = ([], range.lowerBound)
    while start <= range.upperBound {
      let end: Int = index(of: separator, in: start..<range.upperBound) ?? range.upperBound
      strings.append(String(decoding: self[start..<end], as: UTF8.self))
      start = end + 1
    }
    return strings
  }
}
