internal import Platform

/// The width and color settings for terminal output.
public struct TextStyle: Hashable, Sendable {
  public let width: Int
  public let usesColor: Bool
  /// The directory passed to `--of`, quoted for a shell; nil for the user's own code.
  public var learner: String?
  /// Whether to suggest `swift test` in place of `check`.
  package var suggestsTests: Bool = false

  /// Creates a style that's at least 40 columns wide, since anything narrower is unreadable.
  public init(width: Int, usesColor: Bool) {
    self.width = max(width, 40)
    self.usesColor = usesColor
  }

  /// The style for files, pipes and tests.
  public static let plain = TextStyle(width: 100, usesColor: false)

  public func success(_ text: String) -> String { styled(text, "32") }
  public func failure(_ text: String) -> String { styled(text, "31") }
  public func dim(_ text: String) -> String { styled(text, "2") }
  public func bold(_ text: String) -> String { styled(text, "1") }

  private func styled(_ text: String, _ code: String) -> String {
    usesColor ? "\u{1B}[\(code)m\(text)\u{1B}[0m" : text
  }

  /// Word-wraps text, indenting the first line by `indent` and the rest by `hanging`.
  ///
  /// A shell command is never split, even if it's too wide, so that it can be copied and pasted.
  public func wrapped(_ text: String, indent: Int, hanging: Int? = nil) -> [String] {
    wrapped(words: text.wordsAndCommands, indent: indent, hanging: hanging)
  }

  /// Fills lines with the words, which can contain spaces themselves.
  package func wrapped(words: [String], indent: Int, hanging: Int? = nil) -> [String] {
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
