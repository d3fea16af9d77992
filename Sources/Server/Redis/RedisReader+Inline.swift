internal import Contracts

extension RedisReader {
  /// The words of a command as a person types it, with blanks between them.
  ///
  /// A word with blanks or other special bytes stands in quotes: "a \"b\"\n\x00", or 'a b', where a
  /// backslash is one. Redis reads the same (`sdssplitargs`), and `redis-cli` prints values so.
  static func inlineArguments(in line: ArraySlice<UInt8>) throws(MalformedDataError) -> [[UInt8]] {
    var words: [[UInt8]] = []
    var rest = line.drop(while: isWhitespace)
    while !rest.isEmpty {
      guard words.count < maxArrayCount else {
        throw MalformedDataError("a command has at most \(maxArrayCount) words")
      }
      words.append(try parseArgument(&rest))
      rest = rest.drop(while: isWhitespace)
    }
    return words
  }

  private static let quote = UInt8(ascii: "\"")
  private static let apostrophe = UInt8(ascii: "'")
  private static let backslash = UInt8(ascii: "\\")

  private static func isWhitespace(_ byte: UInt8) -> Bool {
    byte == 0x20 || (9...13).contains(byte)
  }

  private static func parseArgument(_ rest: inout ArraySlice<UInt8>) throws(MalformedDataError)
    -> [UInt8]
  {
    var word: [UInt8] = []
    while let byte = rest.first, !isWhitespace(byte) {
      rest.removeFirst()
      // A word ends where its quotes end.
      if byte == quote || byte == apostrophe { return word + (try parseQuoted(&rest, until: byte)) }
      word.append(byte)
    }
    return word
  }

  private static func parseQuoted(
    _ rest: inout ArraySlice<UInt8>, until end: UInt8
  ) throws(MalformedDataError) -> [UInt8] {
    var text: [UInt8] = []
    while let byte = rest.popFirst() {
      if byte == end {
        guard rest.first.map(isWhitespace) ?? true else { break }
        return text
      }
      if byte != backslash {
        text.append(byte)
      } else if end == quote {
        text.append(parseEscape(&rest))
      } else if rest.first == apostrophe {
        text.append(rest.removeFirst())
      } else {
        text.append(backslash)
      }
    }
    throw MalformedDataError("unbalanced quotes in request")
  }

  /// What a backslash and the signs behind it stand for.
  private static func parseEscape(_ rest: inout ArraySlice<UInt8>) -> UInt8 {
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
