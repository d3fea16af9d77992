internal import Contracts

/// Splits a byte stream into length-prefixed peer messages.
///
/// To bound memory use, a message larger than `limit` is rejected as soon as its length is read.
struct FrameReader {
  private var bytes: [UInt8] = []
  private var readOffset = 0
  /// The maximum message size. A change takes effect with the next message.
  var limit: Int

  init(limit: Int = PeerMessage.maxSize) { self.limit = limit }

  /// The number of buffered bytes that haven't been parsed yet.
  var bufferedByteCount: Int { bytes.count - readOffset }

  mutating func add(_ newBytes: some Collection<UInt8>) {
    if readOffset == bytes.count {
      bytes.removeAll(keepingCapacity: bytes.capacity < 1 << 20)
      readOffset = 0
    } else if readOffset > 1 << 16, readOffset > bytes.count / 2 {
      bytes.removeFirst(readOffset)
      readOffset = 0
    }
    bytes.append(contentsOf: newBytes)
  }

  /// Returns the next message, or nil if it's incomplete.
  ///
  /// - Throws: If the input is malformed. The reader can't recover, so close the connection.
  mutating func next() throws(MalformedDataError) -> PeerMessage? {
    guard bufferedByteCount >= PeerMessage.lengthSize else { return nil }
    let bodyStart = readOffset + PeerMessage.lengthSize
    let length = Int(UInt32(bytes[readOffset..<bodyStart]))
    guard length <= limit else {
      throw MalformedDataError("a message of \(length) bytes exceeds the limit of \(limit)")
    }
    guard bufferedByteCount >= PeerMessage.lengthSize + length else { return nil }
    let message = try PeerMessage(bytes[bodyStart..<bodyStart + length])
    readOffset = bodyStart + length
    return message
  }
}
