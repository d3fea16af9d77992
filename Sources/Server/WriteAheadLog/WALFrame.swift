internal import Contracts

/// A checksummed group of changes that one fsync makes durable.
///
/// The header has three four-byte fields: the payload's length, the payload's checksum, and a
/// header checksum. The header checksum covers the first two fields and the frame's offset in the
/// file, so a header is valid only where it was written. A client's command therefore can't imitate
/// a header.
///
/// Each frame is durable before the next is written, so a torn write can occur only at the end of
/// the file. Invalid data anywhere else is corruption.
enum WALFrame {
  static let headerSize = 12
  /// The maximum size of a frame. A larger save is split into several frames.
  static let maxSize = 64 << 20
  /// The size at which a save starts a new frame.
  static let targetSize = 4 << 20

  /// Encodes a frame that will be written at `offset`.
  static func encode(_ changes: [WALChange], at offset: Int) -> [UInt8] {
    var writer = ByteWriter()
    for _ in 0..<3 { writer.put(fixed: 0) }
    for change in changes { writer.put(change) }
    let length = UInt32(writer.count - headerSize)
    let checksum = Checksum.of(writer.bytes[headerSize...])
    writer.set(fixed: length, at: 0)
    writer.set(fixed: checksum, at: 4)
    writer.set(fixed: headerChecksum(writer.bytes[0..<8], offset: offset), at: 8)
    return writer.bytes
  }

  private static func headerChecksum(_ fields: ArraySlice<UInt8>, offset: Int) -> UInt32 {
    var checksum = Checksum()
    checksum.add(UInt64(offset))
    checksum.add(fields)
    return checksum.value
  }

  enum ParseResult {
    case valid(payload: ArraySlice<UInt8>)
    /// The header is valid but the payload isn't. The frame would have ended at `end`.
    case invalidPayload(end: Int)
    case invalidHeader
  }

  static func parse(at offset: Int, in bytes: [UInt8]) -> ParseResult {
    guard offset + headerSize <= bytes.count else { return .invalidHeader }
    var reader = ByteReader(bytes[offset..<offset + headerSize])
    guard let length = try? reader.readFixed32(), let checksum = try? reader.readFixed32(),
      let storedHeaderChecksum = try? reader.readFixed32(), length <= maxSize,
      storedHeaderChecksum == headerChecksum(bytes[offset..<offset + 8], offset: offset)
    else { return .invalidHeader }
    let start = offset + headerSize
    let end = start + Int(length)
    guard end <= bytes.count, Checksum.of(bytes[start..<end]) == checksum else {
      return .invalidPayload(end: end)
    }
    return .valid(payload: bytes[start..<end])
  }

  static func changes(in payload: ArraySlice<UInt8>) throws(MalformedDataError) -> [WALChange] {
    var reader = ByteReader(payload)
    var changes: [WALChange] = []
    while reader.count > 0 { changes.append(try reader.readChange()) }
    return changes
  }

  /// Returns whether a crash during the last write explains the invalid data at `offset`.
  ///
  /// A torn frame is incomplete or has an unwritten (all-zero) sector, and no valid frame follows
  /// it. A flipped bit doesn't fit that description, so it's reported as corruption.
  static func isTornWrite(at offset: Int, in bytes: [UInt8]) -> Bool {
    let end: Int
    switch parse(at: offset, in: bytes) {
    case .valid: return false
    case .invalidPayload(let declaredEnd): end = declaredEnd
    case .invalidHeader: end = bytes.count
    }
    let isIncomplete = end > bytes.count || bytes.count - offset < headerSize
    guard isIncomplete || hasZeroedSector(in: offset..<end, bytes: bytes) else { return false }
    return !(offset + 1..<max(offset + 1, bytes.count - headerSize)).contains { index in
      if case .valid = parse(at: index, in: bytes) { true } else { false }
    }
  }

  private static func hasZeroedSector(in range: Range<Int>, bytes: [UInt8]) -> Bool {
    var start = range.lowerBound
    while start < range.upperBound {
      let end = min((start / 512 + 1) * 512, range.upperBound)
      if bytes[start..<end].allSatisfy({ $0 == 0 }) { return true }
      start = end
    }
    return false
  }
}
