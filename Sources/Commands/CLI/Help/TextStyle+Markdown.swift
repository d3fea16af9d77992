internal import Grading

extension TextStyle {
  /// Formats Markdown for a terminal, reflowing prose and preserving the lines of code blocks.
  func markdown(_ source: [String], indent: Int) -> [String] {
    func isItem(_ line: String) -> Bool { line.firstMatch(of: #/^\s*([-*]|\d+\.)\s/#) != nil }
    var lines: [String] = []
    var paragraph: [String] = []
    var isCode = false
    func endParagraph() {
      guard let first = paragraph.first else { return }
      let text = paragraph.map { $0.trimmingPrefix { $0 == " " } }.joined(separator: " ")
      if !isItem(first), !lines.isEmpty { lines.append("") }
      lines += wrapped(text, indent: indent, hanging: isItem(first) ? indent + 2 : indent)
      paragraph = []
    }
    for line in source {
      if line.hasPrefix("```") {
        endParagraph()
        isCode.toggle()
        if isCode, !lines.isEmpty { lines.append("") }
      } else if isCode {
        lines += hardWrapped(line, indent: indent + 2)
      } else if line.allSatisfy(\.isWhitespace) {
        endParagraph()
      } else {
        if isItem(line) { endParagraph() }
        paragraph.append(line)
      }
    }
    endParagraph()
    return lines
  }

  /// Indents a line of code and breaks it at the console's width, ignoring word boundaries.
  func hardWrapped(_ line: String, indent: Int) -> [String] {
    let margin = String(repeating: " ", count: indent)
    var rest = line[...]
    var lines: [String] = []
    repeat {
      lines.append(margin + rest.prefix(width - indent))
      rest = rest.dropFirst(width - indent)
    } while !rest.isEmpty
    return lines
  }
}
