/// Bytes that are not what they should be.
package struct MalformedDataError: Error, Hashable, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}

/// Takes numbers and texts out of bytes that any program may have sent or written.
///
/// Every length is compared with what is there before anything is made of it, so that no input
/// traps, and none takes more memory than its own size allows.
package struct ByteReader {
  private var remaining: ArraySlice<UInt8>

  /// No number here is larger, so that a server may add to a number that it receives without a
  /// trap.
  package static let maxMagnitude = 1 << 60

  package init(_ bytes: ArraySlice<UInt8>) { remaining = bytes }

  package var count: Int { remaining.count }

  package mutating func readByte() throws(MalformedDataError) -> UInt8 {
    guard let byte = remaining.popFirst() else { throw MalformedDataError("it ends too early") }
    return byte
  }

  package mutating func readUnsigned() throws(MalformedDataError) -> UInt64 {
    var number: UInt64 = 0
    var shift: UInt64 = 0
    while true {
      let byte = try readByte()
      let bits = UInt64(byte & 0x7F)
      // The tenth byte has room for one bit.
      guard shift < 63 || (shift == 63 && bits <= 1) else {
        throw MalformedDataError("a number is too long")
      }
      number |= bits << shift
      if byte < 0x80 { return number }
      shift += 7
    }
  }

  package mutating func readInt() throws(MalformedDataError) -> Int {
    let bits = try readUnsigned()
    let number = Int(bits >> 1) ^ -Int(bits & 1)
    guard number.magnitude <= Self.maxMagnitude else {
      throw MalformedDataError("a number is too large")
    }
    return number
  }

  /// How many things follow, each of which takes at least `size` bytes.
  package mutating func readCount(minElementSize size: Int) throws(MalformedDataError) -> Int {
    let number = try readUnsigned()
    guard number <= UInt64(remaining.count / size) else {
      throw MalformedDataError("it says that more follows than there is")
    }
    return Int(number)
  }

  package mutating func readBool() throws(MalformedDataError) -> Bool {
    switch try readByte() {
    case 0: return false
    case 1: return true
    default: throw MalformedDataError("what should be 0 or 1 is neither")
    }
  }

  package mutating func readBytes() throws(MalformedDataError) -> [UInt8] {
    Array(try readLengthPrefixed())
  }

  package mutating func readString() throws(MalformedDataError) -> String {
    guard let text = String(validating: try readLengthPrefixed(), as: UTF8.self) else {
      throw MalformedDataError("a text is not UTF-8")
    }
    return text
  }

  /// What stands behind its own length.
  private mutating func readLengthPrefixed() throws(MalformedDataError) -> ArraySlice<UInt8> {
    let count = try readCount(minElementSize: 1)
    defer { remaining = remaining.dropFirst(count) }
    return remaining.prefix(count)
  }

  package mutating func readFixed() throws(MalformedDataError) -> UInt32 {
    var number: UInt32 = 0
    for shift in [0, 8, 16, 24] as [UInt32] { number |= UInt32(try readByte()) << shift }
    return number
  }

  /// Throws unless everything has been read.
  package func expectEnd() throws(MalformedDataError) {
    guard remaining.isEmpty else { throw MalformedDataError("\(remaining.count) bytes too many") }
  }
}
