internal import Foundation
internal import Platform

/// The paths and checksums in a zip file's central directory, which needs no decompressing.
///
/// PKWARE's APPNOTE.TXT describes the format.
struct ZipListing {
  struct Entry {
    let path: String
    let checksum: UInt32
  }

  /// The last bytes of a file.
  private struct Tail {
    let bytes: [UInt8]
    /// The offset of the first of them in the file.
    let start: Int

    /// Reads a little-endian number.
    func number(at offset: Int, size: Int) -> Int {
      bytes[offset..<offset + size].reversed().reduce(0) { $0 << 8 | Int($1) }
    }
  }

  private static let endSignature: Int = 0x0605_4B50
  private static let entrySignature: Int = 0x0201_4B50
  private static let zip64LocatorSignature: Int = 0x0706_4B50
  private static let zip64EndSignature: Int = 0x0606_4B50
  private static let endLength: Int = 22
  private static let zip64LocatorLength: Int = 20
  private static let zip64EndLength: Int = 56
  private static let entryLength: Int = 46
  /// The directory is at the end of the file. This is enough for several thousand entries.
  private static let maxTailLength: Int = 1_000_000

  private(set) var entries: [Entry] = []

  /// Returns nil unless the file is a complete, unencrypted zip file whose directory is within the
  /// limit.
  init?(contentsOf file: URL) {
    guard let tail = Self.tail(of: file), let directory = Self.directory(in: tail) else {
      return nil
    }
    var offset: Int = directory.lowerBound
    while offset < directory.upperBound {
      let pathStart: Int = offset + Self.entryLength
      guard pathStart <= directory.upperBound,
        tail.number(at: offset, size: 4) == Self.entrySignature
      else { return nil }
      let pathEnd: Int = pathStart + tail.number(at: offset + 28, size: 2)
      // An encrypted entry may not record its checksum.
      let isEncrypted: Bool = tail.number(at: offset + 8, size: 2) & 1 == 1
      guard pathEnd <= directory.upperBound, !isEncrypted else { return nil }
      let path = String(decoding: tail.bytes[pathStart..<pathEnd], as: UTF8.self)
      entries.append(Entry(path: path, checksum: UInt32(tail.number(at: offset + 16, size: 4))))
      // An extra field and a comment follow the path.
      offset =
        pathEnd + tail.number(at: offset + 30, size: 2) + tail.number(at: offset + 32, size: 2)
    }
    guard offset == directory.upperBound else { return nil }
  }

  /// Returns where the central directory is within the tail, if all of it is there.
  private static func directory(in tail: Tail) -> Range<Int>? {
    guard tail.bytes.count >= endLength else { return nil }
    // Only a comment of at most 65,535 bytes can follow the end record.
    let positions: [Int] = (0...tail.bytes.count - endLength).suffix(65_536).reversed()
    guard var end = positions.first(where: { tail.number(at: $0, size: 4) == endSignature })
    else { return nil }
    var size: Int = tail.number(at: end + 12, size: 4)
    // Zip64 puts another end record, and a pointer to it, between the directory and the usual one.
    let locator: Int = end - zip64LocatorLength
    if locator >= 0, tail.number(at: locator, size: 4) == zip64LocatorSignature {
      let position: Int = tail.number(at: locator + 8, size: 8)
      guard position >= tail.start, position - tail.start <= locator - zip64EndLength else {
        return nil
      }
      end = position - tail.start
      guard tail.number(at: end, size: 4) == zip64EndSignature else { return nil }
      size = tail.number(at: end + 40, size: 8)
    }
    guard (0...end).contains(size) else { return nil }
    return end - size..<end
  }

  /// Returns the CRC-32 that a zip file would record for these contents.
  static func checksum(of data: Data) -> UInt32 {
    var crc: UInt32 = .max
    for byte in [UInt8](data) { crc = table[Int((crc ^ UInt32(byte)) & 0xFF)] ^ (crc >> 8) }
    return ~crc
  }

  private static let table: [UInt32] = (0..<256).map { (byte: UInt32) in
    var crc: UInt32 = byte
    for _ in 0..<8 { crc = crc & 1 == 1 ? (crc >> 1) ^ 0xEDB8_8320 : crc >> 1 }
    return crc
  }

  private static func tail(of file: URL) -> Tail? {
    // Opening a named pipe could block forever.
    guard let size = FileStamp.size(ofFile: file.path),
      let handle = try? FileHandle(forReadingFrom: file)
    else { return nil }
    defer { try? handle.close() }
    do {
      let start: Int = max(0, size - maxTailLength)
      try handle.seek(toOffset: UInt64(start))
      return try handle.read(upToCount: maxTailLength).map {
        Tail(bytes: [UInt8]($0), start: start)
      }
    } catch {
      return nil
    }
  }
}
