internal import Platform

/// A source line with a caret at the position of an error.
package struct SourceExcerpt: Hashable, Sendable {
  /// The line without its indentation.
  private let text: String
  /// The caret's zero-based offset, in characters.
  private let offset: Int

  /// - Parameter column: The compiler's one-based column, in UTF-8 bytes.
  package init(_ line: String, column: Int) {
    let indent = line.prefix(while: \.isWhitespace).count
    let code = String(line.dropFirst(indent).map { $0 == "\t" ? " " : $0 })
    let before: Substring = code.prefix(
      max(0, Self.characterCount(before: column, in: line) - indent))
    text = code.escapingControlCharacters
    offset = String(before).escapingControlCharacters.count
  }

  /// Creates an excerpt whose caret is under the start of the line's code.
  package init(startOf line: String) {
    self.init(line, column: line.prefix(while: \.isWhitespace).utf8.count + 1)
  }

  /// Returns the number of characters before a one-based UTF-8 column.
  package static func characterCount(before column: Int, in line: String) -> Int {
    let bytes = line.utf8
    let point =
      bytes.index(bytes.startIndex, offsetBy: max(0, column - 1), limitedBy: bytes.endIndex)
      ?? bytes.endIndex
    return line[..<point].count
  }

  /// Returns the line and a caret below it. A long line is trimmed to the words around the caret.
  package func lines(width: Int) -> [String] {
    let characters = Array(text)
    guard text.displayWidth > width else { return [text, Self.caret(at: offset, in: text)] }
    // Leave room for an ellipsis on each side.
    let available = width - 2
    let offset: Int = min(offset, characters.count)
    let head: String = String(characters[..<offset])
    let tail: String = String(characters[offset...])
    let shownHead: String = head.suffix(columns: max(available / 2, available - tail.displayWidth))
    var start: Int = offset - shownHead.count
    var end: Int = offset + tail.prefix(columns: available - shownHead.displayWidth).count
    if start > 0 { start = (start..<offset).first { characters[$0] == " " } ?? start }
    if end < characters.count {
      end = (offset + 1..<end).last { characters[$0] == " " }.map { $0 + 1 } ?? end
    }
    let before = start > 0 ? "…" : ""
    let after = end < characters.count ? "…" : ""
    let excerpt = before + String(characters[start..<end]) + after
    return [excerpt, Self.caret(at: offset - start + before.count, in: excerpt)]
  }

  private static func caret(at offset: Int, in line: String) -> String {
    String(repeating: " ", count: String(line.prefix(offset)).displayWidth) + "^"
  }
}
