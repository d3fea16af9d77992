package import Foundation

extension String {
  /// Reads a UTF-8 file, removing any byte order mark and converting CRLF line endings.
  ///
  /// Windows editors produce both. To Swift, CRLF is a single character that doesn't match "\n".
  package init(normalizingContentsOf file: URL) throws {
    var text = try String(contentsOf: file, encoding: .utf8)
    if text.unicodeScalars.first == "\u{FEFF}" { text.unicodeScalars.removeFirst() }
    // Most files have no carriage returns, and searching for one byte is fast.
    let hasCarriageReturn = text.contains(byte: UInt8(ascii: "\r"))
    self = hasCarriageReturn ? text.replacingOccurrences(of: "\r\n", with: "\n") : text
  }

  /// Returns the same result as `utf8.contains`, which is slow in a debug build.
  package func contains(byte: UInt8) -> Bool {
    withCString { memchr($0, Int32(byte), utf8.count) != nil }
  }
}
