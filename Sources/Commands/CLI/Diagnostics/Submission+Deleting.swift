internal import Feedback
internal import Foundation

extension Submission {
  /// Deletes some bytes of a file, and their line too if it has nothing else.
  mutating func delete(_ range: Range<Int>, in path: String) {
    var bytes: [UInt8] = Array(files[path] ?? Data())
    let isBlank: (UInt8) -> Bool = { " \t\r".utf8.contains($0) }
    let start: Int =
      range.lowerBound - bytes[..<range.lowerBound].reversed().prefix(while: isBlank).count
    let end: Int = range.upperBound + bytes[range.upperBound...].prefix(while: isBlank).count
    let newline: UInt8 = UInt8(ascii: "\n")
    let startsLine: Bool = start == 0 || bytes[start - 1] == newline
    let endsLine: Bool = end < bytes.count && bytes[end] == newline
    bytes.removeSubrange(startsLine && endsLine ? start..<end + 1 : range)
    files[path] = Data(bytes)
  }
}
