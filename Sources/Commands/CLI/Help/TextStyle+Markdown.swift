internal import Grading
internal import Platform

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
        lines += wrappedCode(line, indent: indent + 2)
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

  /// Indents a line of code and breaks it between words. A comment continues as a comment.
  private func wrappedCode(_ line: String, indent: Int) -> [String] {
    let margin = String(repeating: " ", count: indent + line.prefix { $0 == " " }.count)
    let whole: String = margin + line.drop { $0 == " " }
    guard whole.displayWidth > width else { return [whole] }
    var lines: [String] = []
    var current: String = margin
    var isComment: Bool = false
    for word in line.drop(while: { $0 == " " }).split(separator: " ") {
      isComment = isComment || current.hasSuffix(" //")
      if current == margin {
        current += word
      } else if current.displayWidth + 1 + word.count <= width {
        current += " " + word
      } else {
        lines.append(current)
        current = margin + (isComment ? "// " : "  ") + word
      }
    }
    return lines + [current]
  }

  /// Indents a line of code and breaks it at the console's width, ignoring word boundaries.
  private func hardWrapped(_ line: String, indent: Int) -> [String] {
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
