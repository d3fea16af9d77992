package import Foundation

extension String {
  /// Reads a UTF-8 file, removing any byte order mark and converting CRLF line endings.
  ///
  /// Windows editors produce both. Swift treats CRLF as a single character that isn't equal to
  /// "\n".
  package init(normalizingContentsOf file: URL) throws {
    var text = try String(contentsOf: file, encoding: .utf8)
    if text.unicodeScalars.first == "\u{FEFF}" { text.unicodeScalars.removeFirst() }
    // Most files have no carriage returns, and searching for one byte is fast.
    guard text.utf8.contains(UInt8(ascii: "\r")) else {
      self = text
      return
    }
    self = text.replacingOccurrences(of: "\r\n", with: "\n")
  }
}
