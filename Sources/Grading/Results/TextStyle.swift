/// How text is set on the screen at hand: how wide, and whether in colour.
public struct TextStyle: Hashable, Sendable {
  public let width: Int
  public let usesColor: Bool
  /// The folder of the learner whose code is shown, as it was typed; nil for one's own.
  public var learner: String?

  /// A width below 40 columns is taken as 40: narrower, nothing would be readable.
  public init(width: Int, usesColor: Bool) {
    self.width = max(width, 40)
    self.usesColor = usesColor
  }

  /// A hundred columns without colour: for files, pipes and tests.
  public static let plain = TextStyle(width: 100, usesColor: false)

  public func success(_ text: String) -> String { styled(text, "32") }
  public func failure(_ text: String) -> String { styled(text, "31") }
  public func dim(_ text: String) -> String { styled(text, "2") }
  public func bold(_ text: String) -> String { styled(text, "1") }

  private func styled(_ text: String, _ code: String) -> String {
    usesColor ? "\u{1B}[\(code)m\(text)\u{1B}[0m" : text
  }

  /// `text` in lines of this width, every line indented; from the second on by `hanging`.
  public func wrapped(_ text: String, indent: Int, hanging: Int? = nil) -> [String] {
    var lines: [String] = []
    var line = ""
    var margin = indent
    // Words are parted at single spaces, so that columns set with several keep their places.
    for word in text.split(separator: " ", omittingEmptySubsequences: false) {
      if !line.isEmpty, margin + line.count + 1 + word.count > width {
        lines.append(String(repeating: " ", count: margin) + line)
        margin = hanging ?? indent
        line = String(word)
      } else {
        line +=
          line.isEmpty && lines.isEmpty && word.isEmpty ? "" : (line.isEmpty ? "" : " ") + word
      }
    }
    return lines + [String(repeating: " ", count: margin) + line]
  }
}
