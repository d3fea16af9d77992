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
    wholeMatch(of: #/[-A-Za-z0-9_./]+/#) != nil ? self : "'\(replacing("'", with: #"'\''"#))'"
  }

  /// Returns the string left-aligned in a column of the given width.
  package func padded(to width: Int) -> String { self + padding(to: width) }

  package func rightAligned(to width: Int) -> String { padding(to: width) + self }

  private func padding(to width: Int) -> String {
    String(repeating: " ", count: max(0, width - withoutANSICodes.count))
  }
}
