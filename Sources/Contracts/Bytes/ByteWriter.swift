/// Encodes integers, strings, and bytes in a compact binary format.
package struct ByteWriter {
  package private(set) var bytes: [UInt8] = []

  package init() {}

  package var count: Int { bytes.count }

  package mutating func reserve(_ count: Int) { bytes.reserveCapacity(bytes.count + count) }

  package mutating func put(byte: UInt8) { bytes.append(byte) }

  /// Writes an LEB128 varint: seven bits per byte, low bits first, plus a continuation bit.
  package mutating func put(unsigned number: UInt64) {
    var remaining = number
    while remaining >= 0x80 {
      bytes.append(UInt8(truncatingIfNeeded: remaining) | 0x80)
      remaining >>= 7
    }
    bytes.append(UInt8(remaining))
  }

  /// Writes a signed integer in zigzag encoding, which keeps values near zero short.
  ///
  /// A learner's server might send -1, so negative values have to survive the round trip.
  package mutating func put(_ number: Int) {
    put(unsigned: UInt64(bitPattern: Int64((number << 1) ^ (number >> 63))))
  }

  package mutating func put(_ value: Bool) { bytes.append(value ? 1 : 0) }

  /// Writes a length-prefixed UTF-8 string.
  package mutating func put(_ string: String) {
    var string = string
    string.withUTF8 {
      put(unsigned: UInt64($0.count))
      bytes.append(contentsOf: $0)
    }
  }

  /// Writes a length-prefixed byte array.
  package mutating func put(_ payload: [UInt8]) {
    put(unsigned: UInt64(payload.count))
    bytes += payload
  }

  /// Writes a fixed-width, little-endian 32-bit integer.
  package mutating func put(fixed number: UInt32) {
    for shift in [0, 8, 16, 24] { bytes.append(UInt8(truncatingIfNeeded: number >> shift)) }
  }

  /// Overwrites the fixed-width integer at `offset`.
  package mutating func set(fixed number: UInt32, at offset: Int) {
    for byte in 0..<4 {
      bytes[offset + byte] = UInt8(truncatingIfNeeded: number >> (8 * UInt32(byte)))
    }
  }
}
