public import Raft

extension KeyValue.Operation {
  /// The operation encoded as a human-readable command, such as "put color dark%20blue".
  public var command: Command {
    switch self {
    case .put(let key, let value): Self.encodeWords(["put", key, value])
    case .get(let key): Self.encodeWords(["get", key])
    case .delete(let key): Self.encodeWords(["delete", key])
    case .compareAndSet(let key, nil, let value): Self.encodeWords(["create", key, value])
    case .compareAndSet(let key, let expected?, let value):
      Self.encodeWords(["swap", key, expected, value])
    }
  }

  /// Decodes an operation from a command, or returns nil if the command isn't an operation.
  public init?(_ command: Command) {
    var text = command.text
    guard let words = text.withUTF8(Self.words(in:)), let verb = words.first else { return nil }
    switch (verb, words.count - 1) {
    case ("put", 2): self = .put(key: words[1], value: words[2])
    case ("get", 1): self = .get(key: words[1])
    case ("delete", 1): self = .delete(key: words[1])
    case ("create", 2): self = .compareAndSet(key: words[1], expected: nil, value: words[2])
    case ("swap", 3):
      self = .compareAndSet(key: words[1], expected: words[2], value: words[3])
    default: return nil
    }
  }

  /// Splits a command into at most four unescaped words, or returns nil if it's invalid.
  ///
  /// This makes a single pass over the bytes, because recovery decodes every command in the log.
  private static func words(in bytes: UnsafeBufferPointer<UInt8>) -> [String]? {
    var words: [String] = []
    var start = 0
    for offset in 0...bytes.count where offset == bytes.count || bytes[offset] == 0x20 {
      let field = UnsafeBufferPointer(rebasing: bytes[start..<offset])
      // None of the verbs needs escaping.
      guard words.count < 4,
        let word = words.isEmpty ? String(decoding: field, as: UTF8.self) : unescape(field)
      else { return nil }
      words.append(word)
      start = offset + 1
    }
    return words
  }

  /// Joins words with spaces, percent-encoding any spaces, control characters, and percent signs.
  ///
  /// Encoding a one-megabyte value delays the leader's heartbeats, so this method saves time by
  /// filling a single buffer.
  static func encodeWords(_ words: [String]) -> Command {
    var words = words
    let count = words.indices.reduce(words.count - 1) { count, index in
      words[index].withUTF8 { count + $0.count + 2 * $0.count(where: needsEscaping) }
    }
    let text = String(unsafeUninitializedCapacity: count) { line in
      var end = 0
      for index in words.indices {
        if index > 0 {
          line[end] = 0x20
          end += 1
        }
        words[index].withUTF8 { escape($0, into: line, &end) }
      }
      return end
    }
    return Command(text)
  }

  private static func needsEscaping(_ byte: UInt8) -> Bool {
    byte <= 0x20 || byte == 0x25 || byte == 0x7F
  }

  private static func escape(
    _ word: UnsafeBufferPointer<UInt8>, into line: UnsafeMutableBufferPointer<UInt8>,
    _ end: inout Int
  ) {
    for byte in word {
      if needsEscaping(byte) {
        line[end] = 0x25
        line[end + 1] = hexDigit(byte >> 4)
        line[end + 2] = hexDigit(byte & 15)
        end += 3
      } else {
        line[end] = byte
        end += 1
      }
    }
  }

  /// Decodes a percent-encoded word, or returns nil if a "%" isn't followed by two hex digits.
  static func unescape(_ field: UnsafeBufferPointer<UInt8>) -> String? {
    guard field.contains(0x25) else { return String(decoding: field, as: UTF8.self) }
    var isValid = true
    let text = String(unsafeUninitializedCapacity: field.count) { text in
      var offset = 0
      var end = 0
      while offset < field.count {
        if field[offset] != 0x25 {
          text[end] = field[offset]
          offset += 1
        } else if offset + 2 < field.count, let high = hexValue(field[offset + 1]),
          let low = hexValue(field[offset + 2])
        {
          text[end] = high << 4 | low
          offset += 3
        } else {
          isValid = false
          return 0
        }
        end += 1
      }
      return end
    }
    return isValid ? text : nil
  }

  /// Returns the uppercase hexadecimal digit for a number from 0 to 15.
  private static func hexDigit(_ number: UInt8) -> UInt8 {
    number < 10 ? UInt8(ascii: "0") + number : UInt8(ascii: "A") - 10 + number
  }

  private static func hexValue(_ digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
    case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
    default: nil
    }
  }
}
