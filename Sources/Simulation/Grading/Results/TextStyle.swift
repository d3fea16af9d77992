internal import Platform

/// How to present output: its width and colors, and whose code it's about.
public struct TextStyle: Hashable, Sendable {
  public private(set) var width: Int
  public private(set) var usesColor: Bool
  /// The code that suggested commands should run.
  package var code: CodeSelection = .own
  /// Where someone else's files and folders are, by their usual paths, escaped for printing.
  package var actualPaths: [String: String] = [:]
  /// How suggested commands start the workbook.
  package var program: WorkbookCommand.Program = .swiftRun
  /// The form of `swift test` to suggest in place of `check`, if any.
  package var testCommand: TestCommand?
  /// Nil unless the output is a screen of `watch`.
  package var watching: Watching?

  /// Anything narrower is unreadable.
  private static let minWidth: Int = 40

  /// Creates a style that's at least 40 columns wide.
  public init(width: Int, usesColor: Bool) {
    self.width = max(width, Self.minWidth)
    self.usesColor = usesColor
  }

  /// The style for files, pipes and tests.
  public static let plain = TextStyle(width: 100, usesColor: false)

  package var withoutColor: TextStyle {
    var style: TextStyle = self
    style.usesColor = false
    return style
  }

  package func resized(to width: Int) -> TextStyle {
    var style: TextStyle = self
    style.width = max(width, Self.minWidth)
    return style
  }

  public func success(_ text: String) -> String { styled(text, "32") }
  public func failure(_ text: String) -> String { styled(text, "31") }
  public func dim(_ text: String) -> String { styled(text, "2") }
  public func bold(_ text: String) -> String { styled(text, "1") }

  private func styled(_ text: String, _ code: String) -> String {
    usesColor ? "\u{1B}[\(code)m\(text)\u{1B}[0m" : text
  }

  /// Word-wraps text, indenting the first line by `indent` and the rest by `hanging`.
  ///
  /// Code in backticks and a learner's paths are never split, even if they're too wide, so that
  /// they can be pasted or clicked.
  public func wrapped(_ text: String, indent: Int, hanging: Int? = nil) -> [String] {
    wrapped(words: words(in: text), indent: indent, hanging: hanging)
  }

  /// Returns `line` unchanged if its visible text fits. Otherwise, strips its colors and wraps it.
  package func fitted(_ line: String) -> [String] {
    let visible: String = line.withoutANSICodes
    guard visible.displayWidth > width else { return [line] }
    let indent: Int = visible.prefix { $0 == " " }.count
    return wrapped(String(visible.dropFirst(indent)), indent: indent, hanging: indent + 2)
  }

  /// Splits text wherever a line may end. A run of spaces gives empty words, so columns survive.
  private func words(in text: String) -> [String] {
    var unbreakable: Set<String.Index> = []
    let backticks: [String.Index] = text.indices.filter { text[$0] == "`" }
    for closing in stride(from: 1, to: backticks.count, by: 2) {
      unbreakable.formUnion(text[backticks[closing - 1]..<backticks[closing]].indices)
    }
    for path in actualPaths.values where path.contains(" ") {
      for range in text.ranges(of: path) { unbreakable.formUnion(text[range].indices) }
    }
    var words: [String] = [""]
    for index in text.indices {
      if text[index] == " ", !unbreakable.contains(index) {
        words.append("")
      } else {
        words[words.count - 1].append(text[index])
      }
    }
    return words
  }

  /// Fills lines with the words, which can contain spaces themselves.
  private func wrapped(words: [String], indent: Int, hanging: Int? = nil) -> [String] {
    var lines: [String] = []
    var line: String = ""
    var margin: Int = indent
    for word in words {
      if !line.isEmpty, margin + line.displayWidth + 1 + word.displayWidth > width {
        lines.append(String(repeating: " ", count: margin) + line)
        margin = hanging ?? indent
        line = word
      } else {
        line += (line.isEmpty ? "" : " ") + word
      }
    }
    return lines + [String(repeating: " ", count: margin) + line]
  }
}
