/// Maps keys to the 16,384 hash slots of a Redis cluster. Here, the leader serves every slot.
///
/// See redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec.
enum HashSlot {
  static let all = 0...16_383

  static func slot(forKey key: [UInt8]) -> Int { Int(crc16(hashTag(of: key)) & 16_383) }

  /// Returns the key's hash tag (the bytes in its first pair of braces), or else the whole key.
  private static func hashTag(of key: [UInt8]) -> ArraySlice<UInt8> {
    guard let open = key.firstIndex(of: UInt8(ascii: "{")),
      let close = key[open...].firstIndex(of: UInt8(ascii: "}")), close > open + 1
    else { return key[...] }
    return key[(open + 1)..<close]
  }

  /// Computes CRC-16/XMODEM.
  private static func crc16(_ bytes: ArraySlice<UInt8>) -> UInt16 {
    bytes.reduce(into: 0) { crc, byte in
      crc ^= UInt16(byte) << 8
      for _ in 0..<8 { crc = crc & 0x8000 == 0 ? crc << 1 : crc << 1 ^ 0x1021 }
    }
  }
}
