internal import Grading

extension TextStyle {
  /// A few paragraphs of Markdown, set for a screen: prose is wrapped, code stays as it is.
  func markdown(_ source: [String], indent: Int) -> [String] {
    func isItem(_ line: String) -> Bool { line.firstMatch(of: #/^\s*([-*]|\d+\.)\s/#) != nil }
    var lines: [String] = []
    var paragraph: [String] = []
    var isCode = false
    func close() {
      guard let first = paragraph.first else { return }
      let text = paragraph.map { $0.trimmingPrefix { $0 == " " } }.joined(separator: " ")
      if !isItem(first), !lines.isEmpty { lines.append("") }
      lines += wrapped(text, indent: indent, hanging: isItem(first) ? indent + 2 : indent)
      paragraph = []
    }
    for line in source {
      if line.hasPrefix("```") {
        close()
        isCode.toggle()
        if isCode, !lines.isEmpty { lines.append("") }
      } else if isCode {
        lines += hardWrapped(line, indent: indent + 2)
      } else if line.allSatisfy(\.isWhitespace) {
        close()
      } else {
        if isItem(line) { close() }
        paragraph.append(line)
      }
    }
    close()
    return lines
  }

  /// A line of source, indented; where it is too long, it goes on in the next line.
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
