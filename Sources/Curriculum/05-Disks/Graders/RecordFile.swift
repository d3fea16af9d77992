internal import Contracts
internal import Grading
internal import Simulator

/// A file of records in the learner's format.
struct RecordFile {
  private(set) var bytes: [UInt8] = []
  private(set) var changes: [WALChange] = []
  /// The offset of each record, followed by the file's length.
  private(set) var offsets: [Int] = [0]

  var summary: String {
    "\(changes.count) \(changes.count == 1 ? "record" : "records") in \(bytes.count) bytes"
  }

  mutating func append(_ record: [UInt8], for change: WALChange) {
    bytes += record
    changes.append(change)
    offsets.append(bytes.count)
  }

  /// Returns the number of complete records in the first `length` bytes.
  func recordCount(upTo length: Int) -> Int { offsets.count { $0 <= length } - 1 }

  /// Returns an offset that's usually close to the start or end of a record.
  func randomOffset(using rng: inout SeededGenerator) -> Int {
    let nearBoundary = rng.pick(from: offsets) + rng.int(in: -8...16)
    return rng.oneIn(4) ? rng.int(in: 0...bytes.count) : min(max(nearBoundary, 0), bytes.count)
  }

  func facts(tornAt length: Int) -> [Fact] {
    guard length < bytes.count else { return [] }
    let index = recordCount(upTo: length)
    let (written, size) = (length - offsets[index], offsets[index + 1] - offsets[index])
    return [Fact("torn write", "record \(index + 1) has \(written) of its \(size) bytes")]
  }
}

/// A random change to one complete record.
struct Corruption {
  /// CRC-32C's generator polynomial. XORing it into data leaves the data's checksum unchanged.
  private static let polynomial: [UInt8] = [0xF1, 0x76, 0xEC, 0x05, 0x01]

  let index: Int
  private(set) var record: [UInt8]
  private(set) var description: String = ""
  /// Whether the error may come from `WALChange(bytes)`, and so need not be `CorruptionError`.
  private(set) var allowsAnyError: Bool = false
  /// Whether a correct format could be unable to tell this corruption from a torn write.
  private(set) var mayLookTorn: Bool = false

  /// Overwrites every byte of a nonempty file's last record.
  init(erasingLastRecordOf file: RecordFile, fill: UInt8) {
    index = file.changes.count - 1
    record = Array(repeating: fill, count: file.bytes.count - file.offsets[index])
    description = fill == 0 ? "is all zeros" : "is all ones"
    allowsAnyError = true
  }

  init?(of file: RecordFile, tornAt length: Int, fill: UInt8, using rng: inout SeededGenerator) {
    let count = file.recordCount(upTo: length)
    guard count > 0 else { return nil }
    index = rng.pick(count - 1, rng.int(in: 0...count - 1))
    record = Array(file.bytes[file.offsets[index]..<file.offsets[index + 1]])
    guard record.count > 1 else { return nil }
    let payload = file.changes[index].bytes
    // The payload's position is known only if the format stores it verbatim.
    let payloadRange = (0..<min(record.count, 64))
      .last { record[$0...].starts(with: payload) }.map { $0..<$0 + payload.count }
    let isLast = index == count - 1

    if rng.oneIn(6), let payloadRange, payload.count >= Self.polynomial.count {
      // This destroys the change's type. If the format uses another checksum, the record is simply
      // corrupt, which is an error too.
      for (offset, mask) in zip(payloadRange, Self.polynomial) { record[offset] ^= mask }
      (description, allowsAnyError) = (
        "has the same CRC-32C, but WALChange(bytes) rejects it", true
      )
    } else if rng.oneIn(8), !isLast {
      record = Array(repeating: fill, count: record.count)
      (description, allowsAnyError) = (fill == 0 ? "is all zeros" : "is all ones", true)
    } else {
      let end = record.count - 1
      let offset = rng.pick(rng.int(in: 0...min(end, 15)), rng.int(in: 0...end), end)
      let other =
        offset < end && record[offset] != record[offset + 1] && rng.oneIn(3) ? offset + 1 : offset
      if other == offset { record[offset] ^= 1 << rng.int(in: 0...7) }
      let hasChapterHeader = file.bytes[file.offsets[index]...].starts(
        with: recordHeader(length: payload.count))
      record.swapAt(offset, other)
      description =
        other == offset
        ? "has a flipped bit at byte \(offset)" : "has bytes \(offset) and \(other) swapped"
      let isInPayload = [offset, other].allSatisfy { payloadRange?.contains($0) == true }
      mayLookTorn = isLast && !isInPayload && !hasChapterHeader
    }
  }
}
