internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// The code fences that were pasted into a chapter's files along with some code.
struct MarkdownFences {
  private struct Fence {
    let position: SourcePosition
    let line: String
    /// Where the fence and its language tag are in the file.
    let bytes: Range<Int>
  }

  private let code: Submission
  private var fences: [Fence] = []

  init(in code: Submission) {
    self.code = code
    for (path, file) in code.sourceFiles.sorted(by: { $0.key < $1.key }) {
      fences += Self.fences(in: file, path: path)
    }
  }

  /// Looks at the tokens, because a fence in a comment or a string does no harm.
  private static func fences(in file: SourceFile, path: String) -> [Fence] {
    var fences: [Fence] = []
    for token in file.tokens where token.isActive && ["``", "~"].contains(token.text) {
      let line: String = file.lines[token.line - 1]
      guard fences.last?.bytes.contains(token.bytes.lowerBound) != true,
        let fence = line.dropFirst(token.column).prefixMatch(of: /(`{3,}|~{3,})((?i:swift))?/)
      else { continue }
      // Within a line, tildes could be an operator.
      let isWholeLine: Bool = line.trimmed.wholeMatch(of: /(?:`{3,}|~{3,}) ?\w*/) != nil
      guard isWholeLine || token.text == "``" else { continue }
      let length: Int = isWholeLine ? line.trimmed.utf8.count : fence.0.utf8.count
      let start: Int = token.bytes.lowerBound
      fences.append(
        Fence(
          position: SourcePosition(file: path, line: token.line), line: line,
          bytes: start..<start + length))
    }
    return fences
  }

  /// The code without its fences. A line that has nothing else goes too.
  var removed: Submission {
    var result: Submission = code
    for fence in fences.reversed() {
      result.delete(fence.bytes, in: fence.position.file)
    }
    return result
  }

  /// Returns a phrase such as "the Markdown fences on lines 68 and 78", or nil if there are none.
  func description(style: TextStyle) -> String? {
    guard let first = fences.first else { return nil }
    let subject: String = fences.count == 1 ? "the Markdown fence" : "the Markdown fences"
    let positions: [SourcePosition] = fences.map(\.position).unique
    guard positions.allSatisfy({ $0.file == first.position.file }) else {
      return "\(subject) at \(positions.map(style.shortLocation).joined(conjunction: "and"))"
    }
    let lines: String = positions.map(\.line).joined(conjunction: "and")
    return "\(subject) on \(positions.count == 1 ? "line" : "lines") \(lines)"
  }

  func error(style: TextStyle) -> CompileError? {
    guard let first = fences.first, let description = description(style: style) else { return nil }
    let start: String.Index? = first.line.firstIndex { $0 == "`" || $0 == "~" }
    let column: Int = first.line[..<(start ?? first.line.startIndex)].utf8.count + 1
    var error = CompileError(
      position: first.position, message: "Delete \(description).",
      excerpt: SourceExcerpt(first.line, column: column),
      explanation:
        "A fence marks code in a chat or a README, and isn't Swift. Keep the code itself."
    )
    error.remedy = "delete \(description), starting at \(style.location(first.position))."
    return error
  }
}
