/// A line of source, and the place in it at which the compiler points.
struct SourceExcerpt: Hashable, Sendable {
  /// Without the space before it.
  private let text: String
  /// In characters, from 0.
  private let offset: Int

  /// - Parameter column: as the compiler counts it, in bytes and from 1.
  init(_ line: String, column: Int) {
    let indent = line.prefix(while: \.isWhitespace).count
    text = String(line.dropFirst(indent).map { $0 == "\t" ? " " : $0 })
    offset = max(0, Self.characterCount(before: column, in: line) - indent)
  }

  /// How many characters stand before a column that is counted in bytes, and from 1.
  static func characterCount(before column: Int, in line: String) -> Int {
    let bytes = line.utf8
    let point =
      bytes.index(bytes.startIndex, offsetBy: max(0, column - 1), limitedBy: bytes.endIndex)
      ?? bytes.endIndex
    return line[..<point].count
  }

  /// The line, and below it a caret. Of a line that is too long, the words around the caret.
  func lines(width: Int) -> [String] {
    let characters = Array(text)
    guard characters.count > width else { return [text, Self.caret(at: offset)] }
    // On either side there may be an ellipsis.
    let room = width - 2
    var start = min(max(0, offset - room / 2), characters.count - room)
    var end = start + room
    if start > 0 { start = (start..<offset).first { characters[$0] == " " } ?? start }
    if end < characters.count {
      end = (offset + 1..<end).last { characters[$0] == " " }.map { $0 + 1 } ?? end
    }
    let before = start > 0 ? "…" : ""
    let after = end < characters.count ? "…" : ""
    return [
      before + String(characters[start..<end]) + after,
      Self.caret(at: offset - start + before.count),
    ]
  }

  private static func caret(at offset: Int) -> String {
    String(repeating: " ", count: offset) + "^"
  }
}
