/// A word, symbol, or literal in Swift source.
public struct Token: Hashable, Sendable {
  /// The `text` of every string and regex literal, so that a search never matches their contents.
  static let literal: String = "\"\""

  public let text: String
  /// The one-based line number.
  public let line: Int
  /// The number of characters before the token on its line.
  public let column: Int
  /// The token's position in the file's UTF-8 bytes.
  package internal(set) var bytes: Range<Int>
  var lastLine: Int
  /// The source of a string or regex literal, without its indentation.
  var contents: String?
  /// False if the token is in an `#if` branch that's known not to be compiled.
  package internal(set) var isActive: Bool = true
}

extension ArraySlice<Token> {
  /// The bytes that these tokens span, or nil if there are none.
  ///
  /// They may not end with the last token, since a string comes before those that it interpolates.
  package var byteRange: Range<Int>? {
    guard let first, let end = map(\.bytes.upperBound).max() else { return nil }
    return first.bytes.lowerBound..<end
  }

  /// The code in a form that's the same however it's commented, indented, or wrapped.
  package var code: [String] {
    indices.compactMap { index in
      let token = self[index]
      let isTrailingComma =
        token.text == "," && index + 1 < endIndex && ["]", ")"].contains(self[index + 1].text)
      return isTrailingComma || token.text == ";" ? nil : token.contents ?? token.text
    }
  }
}
