package import Foundation

extension String {
  /// The text of a file, read the same whichever system and editor saved it.
  ///
  /// Windows ends a line with two characters, which Swift takes for one that is not "\n". And some
  /// editors there begin a file with a mark of three bytes.
  package init(normalizingContentsOf file: URL) throws {
    var text = try String(contentsOf: file, encoding: .utf8)
    if text.unicodeScalars.first == "\u{FEFF}" { text.unicodeScalars.removeFirst() }
    // Few files have any, and to search for a byte is quick.
    guard text.utf8.contains(UInt8(ascii: "\r")) else {
      self = text
      return
    }
    self = text.replacingOccurrences(of: "\r\n", with: "\n")
  }
}
