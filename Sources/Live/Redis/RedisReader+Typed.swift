internal import Contracts

extension RedisReader {
  /// The words of a command as a person types it, with blanks between them.
  ///
  /// A word with blanks or other special bytes stands in quotes: "a \"b\"\n\x00", or 'a b', where a
  /// backslash is one. Redis reads the same (`sdssplitargs`), and `redis-cli` prints values so.
  static func words(in line: ArraySlice<UInt8>) throws(Malformed) -> [[UInt8]] {
    var words: [[UInt8]] = []
    var rest = line.drop(while: isBlank)
    while !rest.isEmpty {
      guard words.count < mostOfItems else {
        throw Malformed("a command has at most \(mostOfItems) words")
      }
      words.append(try word(&rest))
      rest = rest.drop(while: isBlank)
    }
    return words
  }

  private static let quote = UInt8(ascii: "\"")
  private static let apostrophe = UInt8(ascii: "'")
  private static let backslash = UInt8(ascii: "\\")

  private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || (9...13).contains(byte) }

  private static func word(_ rest: inout ArraySlice<UInt8>) throws(Malformed) -> [UInt8] {
    var word: [UInt8] = []
    while let byte = rest.first, !isBlank(byte) {
      rest.removeFirst()
      // A word ends where its quotes end.
      if byte == quote || byte == apostrophe { return word + (try quoted(&rest, until: byte)) }
      word.append(byte)
    }
    return word
  }

  private static func quoted(
    _ rest: inout ArraySlice<UInt8>, until end: UInt8
  ) throws(Malformed) -> [UInt8] {
    var text: [UInt8] = []
    while let byte = rest.popFirst() {
      if byte == end {
        guard rest.first.map(isBlank) ?? true else { break }
        return text
      }
      if byte != backslash {
        text.append(byte)
      } else if end == quote {
        text.append(escaped(&rest))
      } else if rest.first == apostrophe {
        text.append(rest.removeFirst())
      } else {
        text.append(backslash)
      }
    }
    throw Malformed("unbalanced quotes in request")
  }

  /// What a backslash and the signs behind it stand for.
  private static func escaped(_ rest: inout ArraySlice<UInt8>) -> UInt8 {
    let sign = rest.popFirst() ?? backslash
    switch sign {
    case UInt8(ascii: "n"): return 10
    case UInt8(ascii: "r"): return 13
    case UInt8(ascii: "t"): return 9
    case UInt8(ascii: "b"): return 8
    case UInt8(ascii: "a"): return 7
    case UInt8(ascii: "x"):
      let digits = rest.prefix(2).compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
      guard digits.count == 2 else { return sign }
      rest.removeFirst(2)
      return UInt8(digits[0] << 4 | digits[1])
    default: return sign
    }
  }
}
