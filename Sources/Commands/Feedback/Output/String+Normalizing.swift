package import Foundation

extension String {
  /// Decodes UTF-8, or returns nil if the data isn't valid. Foundation drops any byte order mark.
  ///
  /// CRLF line endings become LF, because to Swift, CRLF is one character that doesn't match "\n".
  package init?(normalizing data: Data) {
    guard let text = String(data: data, encoding: .utf8) else { return nil }
    self = text.replacing("\r\n", with: "\n")
  }
}
