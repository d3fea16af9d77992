/// Keys and values of clients are bytes, and the store keeps texts.
///
/// A text is kept as it is. Bytes that are no text become signs that no text has (private ones of
/// Unicode), one for each byte that is not ASCII. So do texts that Swift takes for equal to others:
/// "é" may be one sign or two, and these are different keys for clients of Redis. So two stored
/// texts are equal only if the bytes were the same.
///
/// On bytes, since a leader sends no heartbeat while it works on a value of a megabyte.
enum BinarySafeString {
  /// The signs from U+10FE80 to U+10FEFF stand for the bytes from 0x80 to 0xFF. In UTF-8 they have
  /// four bytes, which begin with these; the last bit here may be set.
  private static let escapePrefix: (UInt8, UInt8, UInt8) = (0xF4, 0x8F, 0xBA)

  static func encode(_ bytes: [UInt8]) -> String {
    if let text = String(validating: bytes, as: UTF8.self), canStoreVerbatim(text) { return text }
    let signs = [UInt8](unsafeUninitializedCapacity: 4 * bytes.count) { signs, count in
      // Always four bytes, and the next ones over what was too much: where bytes have no order, a
      // decision for each takes several times as long.
      let text = UnsafeMutableRawBufferPointer(signs)
      for byte in bytes {
        let isPlain = byte < 0x80
        let sign = isPlain ? UInt32(byte) : Self.escapeScalar(for: byte)
        text.storeBytes(of: sign.littleEndian, toByteOffset: count, as: UInt32.self)
        count += isPlain ? 1 : 4
      }
    }
    return String(uncheckedUTF8: signs)
  }

  /// The four bytes of a sign, the first one lowest.
  private static func escapeScalar(for byte: UInt8) -> UInt32 {
    let third = UInt32(escapePrefix.2 | (byte >> 6) & 1)
    return UInt32(0x80 | byte & 0x3F) << 24 | third << 16 | UInt32(escapePrefix.1) << 8
      | UInt32(escapePrefix.0)
  }

  static func decode(_ text: String) -> [UInt8] {
    var text = text
    return text.withUTF8 { text in
      // All signs of such a text that are not ASCII stand for bytes: so the first one tells.
      guard let first = text.firstIndex(where: { $0 >= 0x80 }), isEscape(text, at: first) else {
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

  private static func isEscape(_ text: UnsafeBufferPointer<UInt8>, at index: Int) -> Bool {
    text[index] == escapePrefix.0 && text[index + 1] == escapePrefix.1
      && text[index + 2] & 0xFE == escapePrefix.2
  }

  /// Whether a text is stored as it is.
  private static func canStoreVerbatim(_ text: String) -> Bool {
    var text = text
    let (hasMarks, hasSigns) = text.withUTF8 { text in
      // Signs before U+0300, such as "é", are never put together from others.
      guard text.contains(where: { $0 >= 0xCC }) else { return (false, false) }
      return (true, text.indices.contains { text[$0] == escapePrefix.0 && isEscape(text, at: $0) })
    }
    return !hasSigns && (!hasMarks || text.isNFC)
  }
}

extension String {
  /// The text of bytes that are known to be one: where each was part of a text before.
  ///
  /// Otherwise Swift looks at them again. For a large value, this takes longer than all the rest.
  fileprivate init(uncheckedUTF8 bytes: [UInt8]) {
    if #available(macOS 26, *) {
      self.init(copying: UTF8Span(unchecked: bytes.span))
    } else {
      self.init(decoding: bytes, as: UTF8.self)
    }
  }
}
