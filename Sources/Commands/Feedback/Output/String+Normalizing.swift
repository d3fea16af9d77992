package import Foundation

extension String {
  /// Decodes UTF-8, or returns nil if the data isn't valid. Foundation drops any byte order mark.
  ///
  /// Every line ending becomes LF. To Swift, CRLF is one character that doesn't match "\n".
  package init?(normalizing data: Data) {
    guard let text = String(data: data, encoding: .utf8) else { return nil }
    self = text.replacing("\r\n", with: "\n").replacing("\r", with: "\n")
  }
}
