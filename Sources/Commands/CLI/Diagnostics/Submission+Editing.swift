internal import Feedback
internal import SwiftSource

extension Submission {
  /// Deletes some bytes of a file's text, and their line too if it has nothing else.
  mutating func delete(_ range: Range<Int>, in path: String) {
    guard let text = text(at: path) else { return }
    var bytes: [UInt8] = Array(text.utf8)
    let isBlank: (UInt8) -> Bool = { " \t".utf8.contains($0) }
    let start: Int =
      range.lowerBound - bytes[..<range.lowerBound].reversed().prefix(while: isBlank).count
    let end: Int = range.upperBound + bytes[range.upperBound...].prefix(while: isBlank).count
    let newline: UInt8 = UInt8(ascii: "\n")
    let startsLine: Bool = start == 0 || bytes[start - 1] == newline
    let endsLine: Bool = end < bytes.count && bytes[end] == newline
    bytes.removeSubrange(startsLine && endsLine ? start..<end + 1 : range)
    setText(String(decoding: bytes, as: UTF8.self), at: path)
  }

  /// Inserts lines below a one-based line.
  mutating func insert(_ lines: [String], afterLine line: Int, in path: String) {
    guard var all = text(at: path).map(SourceFile.init)?.lines, line < all.count else { return }
    all.insert(contentsOf: lines, at: line)
    setText(all.joined(separator: "\n"), at: path)
  }
}
