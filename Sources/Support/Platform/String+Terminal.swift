extension String {
  /// The string without its ANSI color codes, which take up no columns.
  package var withoutANSICodes: String {
    utf8.contains(0x1B) ? replacing(#/\x{1B}\[[0-9;]*m/#, with: "") : self
  }

  /// The string with its control characters escaped, so that it's safe to print to a terminal.
  package var escapingControlCharacters: String {
    unicodeScalars.map {
      [.control, .format].contains($0.properties.generalCategory) && $0 != "\u{200D}"
        ? "\\u{\(String($0.value, radix: 16, uppercase: true))}" : String($0)
    }.joined()
  }

  /// The string as one word of a shell command, with quotes only if it needs them.
  package var shellQuoted: String {
    let isPlain: Bool = allSatisfy { character in
      character.isASCII
        && (character.isLetter || character.isNumber || "-_./:,".contains(character))
    }
    return isPlain && !isEmpty ? self : "'\(replacing("'", with: #"'\''"#))'"
  }

  /// Returns the string left-aligned in a column of the given width.
  package func padded(to width: Int) -> String { self + padding(to: width) }

  package func rightAligned(to width: Int) -> String { padding(to: width) + self }

  private func padding(to width: Int) -> String {
    String(repeating: " ", count: max(0, width - displayWidth))
  }

  /// The number of columns that the string takes up in a terminal.
  package var displayWidth: Int {
    let visible: String = withoutANSICodes
    guard visible.utf8.contains(where: { $0 >= 0x80 }) else { return visible.utf8.count }
    return visible.reduce(0) { $0 + $1.displayWidth }
  }

  /// Returns the longest prefix that fits in some columns.
  package func prefix(columns: Int) -> String {
    var used: Int = 0
    return String(
      prefix { character in
        used += character.displayWidth
        return used <= columns
      })
  }

  /// Returns the longest suffix that fits in some columns.
  package func suffix(columns: Int) -> String {
    String(String(reversed()).prefix(columns: columns).reversed())
  }
}

extension Character {
  /// The blocks of wide and fullwidth characters in Unicode Standard Annex #11, apart from emoji.
  private static let wideRanges: [ClosedRange<UInt32>] = [
    0x1100...0x115F, 0x2E80...0x303E, 0x3041...0x4DBF, 0x4E00...0xA4CF, 0xA960...0xA97F,
    0xAC00...0xD7A3, 0xF900...0xFAFF, 0xFE10...0xFE19, 0xFE30...0xFE6F, 0xFF01...0xFF60,
    0xFFE0...0xFFE6, 0x20000...0x3FFFD,
  ]

  fileprivate var displayWidth: Int {
    guard let first = unicodeScalars.first, first.value >= 0x1100 else { return 1 }
    let isWide: Bool =
      first.properties.isEmojiPresentation || Self.wideRanges.contains { $0.contains(first.value) }
    // In halfwidth katakana, a voicing mark belongs to the character but has a column of its own.
    let hasMark: Bool = unicodeScalars.dropFirst().contains { (0xFF9E...0xFF9F).contains($0.value) }
    return isWide || hasMark ? 2 : 1
  }
}
