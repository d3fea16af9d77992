/// Losslessly converts Redis keys and values, which are bytes, to the strings that the store holds.
///
/// Ordinary UTF-8 is stored unchanged. In any other data, each non-ASCII byte is escaped as a
/// private-use scalar. Text that isn't in NFC is escaped too, because Swift considers both forms of
/// "é" equal, whereas Redis treats them as different keys. Two stored strings are therefore equal
/// only if their original bytes were equal.
///
/// Conversion blocks the event loop and delays heartbeats, so it works on raw bytes for speed.
enum BinarySafeString {
  /// The first three UTF-8 bytes of U+10FE80...U+10FEFF, which stand for the bytes 0x80...0xFF.
  ///
  /// The low bit of the third byte varies.
  private static let escapePrefix: (UInt8, UInt8, UInt8) = (0xF4, 0x8F, 0xBA)

  static func encode(_ bytes: [UInt8], comparison: KeyComparison = .exact) -> String {
    if let text = String(validating: bytes, as: UTF8.self), canStoreVerbatim(text, comparison) {
      return text
    }
    let escaped = [UInt8](unsafeUninitializedCapacity: 4 * bytes.count) { escaped, count in
      // Always write four bytes and let the next iteration overwrite the excess. On random data,
      // branching on every byte is several times slower.
      let buffer = UnsafeMutableRawBufferPointer(escaped)
      for byte in bytes {
        let isASCII = byte < 0x80
        let scalar = isASCII ? UInt32(byte) : Self.escapeScalar(for: byte)
        buffer.storeBytes(of: scalar.littleEndian, toByteOffset: count, as: UInt32.self)
        count += isASCII ? 1 : 4
      }
    }
    return String(uncheckedUTF8: escaped)
  }

  /// Returns the four UTF-8 bytes that escape `byte`, packed in little-endian order.
  private static func escapeScalar(for byte: UInt8) -> UInt32 {
    let third = UInt32(escapePrefix.2 | (byte >> 6) & 1)
    return UInt32(0x80 | byte & 0x3F) << 24 | third << 16 | UInt32(escapePrefix.1) << 8
      | UInt32(escapePrefix.0)
  }

  static func decode(_ text: String) -> [UInt8] {
    var text = text
    return text.withUTF8 { text in
      // In an escaped string, every non-ASCII scalar is an escape, so checking the first is enough.
      guard let first = firstIndex(ofByteFrom: 0x80, in: text), isEscape(text, at: first) else {
        return Array(text)
      }
      var bytes = Array(text[..<first])
      var index = first
      while index < text.count {
        if isEscape(text, at: index) {
          bytes.append(0x80 | (text[index + 2] & 1) << 6 | text[index + 3] & 0x3F)
          index += 4
        } else {
          bytes.append(text[index])
          index += 1
        }
      }
      return bytes
    }
  }

  /// Finds a byte that's at least `minimum`. In a debug build, a closure is many times slower.
  private static func firstIndex(ofByteFrom minimum: UInt8, in text: UnsafeBufferPointer<UInt8>)
    -> Int?
  {
    guard let bytes = text.baseAddress else { return nil }
    var index: Int = 0
    let count: Int = text.count
    while index < count, bytes[index] < minimum { index += 1 }
    return index < count ? index : nil
  }

  private static func isEscape(_ text: UnsafeBufferPointer<UInt8>, at index: Int) -> Bool {
    text[index] == escapePrefix.0 && text[index + 1] == escapePrefix.1
      && text[index + 2] & 0xFE == escapePrefix.2
  }

  private static func canStoreVerbatim(_ text: String, _ comparison: KeyComparison) -> Bool {
    var text = text
    let (mayHaveCombiningMarks, hasEscapes) = text.withUTF8 { text in
      // A string with only scalars below U+0300, such as "é", is always in NFC.
      guard firstIndex(ofByteFrom: 0xCC, in: text) != nil else { return (false, false) }
      return (true, text.indices.contains { text[$0] == escapePrefix.0 && isEscape(text, at: $0) })
    }
    guard !hasEscapes else { return false }
    guard mayHaveCombiningMarks else { return true }
    return comparison == .exact ? text.isCanonicalSpelling : text.isNFCForFoundation
  }
}

extension String {
  /// Creates a string from bytes that are known to be valid UTF-8.
  ///
  /// For a large value, validating again would take longer than all the other work combined.
  fileprivate init(uncheckedUTF8 bytes: [UInt8]) {
    if #available(macOS 26, *) {
      self.init(copying: UTF8Span(unchecked: bytes.span))
    } else {
      self.init(decoding: bytes, as: UTF8.self)
    }
  }
}
