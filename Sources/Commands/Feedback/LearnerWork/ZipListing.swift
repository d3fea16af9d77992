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

  private static let endSignature: Int = 0x0605_4B50
  private static let entrySignature: Int = 0x0201_4B50
  private static let endLength: Int = 22
  private static let entryLength: Int = 46
  /// The directory is at the end of the file. This is enough for several thousand entries.
  private static let maxTailLength: Int = 1_000_000

  private(set) var entries: [Entry] = []

  /// Returns nil unless the file is a complete zip file whose directory is within the limit.
  init?(contentsOf file: URL) {
    guard let bytes = Self.tail(of: file), bytes.count >= Self.endLength else { return nil }
    func number(at offset: Int, size: Int) -> Int {
      bytes[offset..<offset + size].reversed().reduce(0) { $0 << 8 | Int($1) }
    }
    // Only a comment of at most 65,535 bytes can follow the end record.
    let positions: [Int] = (0...bytes.count - Self.endLength).suffix(65_536).reversed()
    guard let end = positions.first(where: { number(at: $0, size: 4) == Self.endSignature })
    else { return nil }
    var offset: Int = end - number(at: end + 12, size: 4)
    while offset < end {
      let pathStart: Int = offset + Self.entryLength
      guard offset >= 0, pathStart <= end, number(at: offset, size: 4) == Self.entrySignature
      else { return nil }
      let pathEnd: Int = pathStart + number(at: offset + 28, size: 2)
      guard pathEnd <= end else { return nil }
      let path: String = String(decoding: bytes[pathStart..<pathEnd], as: UTF8.self)
      entries.append(Entry(path: path, checksum: UInt32(number(at: offset + 16, size: 4))))
      // An extra field and a comment follow the path.
      offset = pathEnd + number(at: offset + 30, size: 2) + number(at: offset + 32, size: 2)
    }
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

  private static func tail(of file: URL) -> [UInt8]? {
    // Opening a named pipe could block forever.
    guard let size = FileStamp.size(ofFile: file.path),
      let handle = try? FileHandle(forReadingFrom: file)
    else { return nil }
    defer { try? handle.close() }
    do {
      try handle.seek(toOffset: UInt64(max(0, size - maxTailLength)))
      return try handle.read(upToCount: maxTailLength).map { [UInt8]($0) }
    } catch {
      return nil
    }
  }
}
