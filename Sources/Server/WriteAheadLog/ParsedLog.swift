internal import Contracts
internal import Grading
internal import Raft

/// What the bytes of a log file say.
struct ParsedLog {
  let state: PersistentState
  /// Where the last whole frame ends.
  let validLength: Int
  let repairNotice: String?
  /// Whether a file that held the state alone would be much shorter, or there is none yet.
  let isWorthRewriting: Bool

  /// "raft log", the version, the server, and a checksum of these.
  static func header(of id: ServerID, version: UInt32 = WriteAheadLog.version) -> [UInt8] {
    var writer = ByteWriter()
    for byte in Self.magic { writer.put(byte: byte) }
    writer.put(fixed: version)
    writer.put(fixed: UInt32(truncatingIfNeeded: id.number))
    writer.put(fixed: Checksum.of(writer.bytes[...]))
    return writer.bytes
  }

  private static let magic = Array("raft log".utf8)
  static let headerSize = 20

  /// - Throws: `StorageError` where the bytes are another server's, or damaged.
  init(_ bytes: [UInt8], of id: ServerID, path: String, after snapshot: Snapshot? = nil)
    throws(StorageError)
  {
    let isNew = try Self.checkHeader(bytes, of: id, path: path)
    // The log is begun before any snapshot is written, and has the server's vote.
    if isNew, snapshot != nil { throw .missing(file: path) }
    var replay = RecoveredState(after: snapshot)
    var end = isNew ? 0 : Self.headerSize
    var repair: String?
    while end < bytes.count, !isNew {
      guard case .valid(let payload) = WALFrame.parse(at: end, in: bytes) else {
        guard WALFrame.isTornWrite(at: end, in: bytes) else {
          throw .corrupt(file: path, offset: end, reason: "a checksum is wrong")
        }
        repair =
          "The last write to \(path) was cut short by a crash; its \(bytes.count - end) bytes "
          + "were removed. No message that depends on them had left the server."
        break
      }
      do {
        for change in try WALFrame.changes(in: payload) { try replay.apply(change) }
      } catch {
        throw .corrupt(file: path, offset: end, reason: error.description)
      }
      end += WALFrame.headerSize + payload.count
    }
    state = replay.state
    self.validLength = end
    self.repairNotice = repair
    isWorthRewriting = isNew || state.isWorthRewriting(fileSize: end)
  }

  /// Whether the file has still to be begun: a crash may have come before its first bytes.
  private static func checkHeader(
    _ bytes: [UInt8], of id: ServerID, path: String
  ) throws(StorageError) -> Bool {
    let own = header(of: id)
    if bytes.starts(with: own) { return false }
    if bytes.allSatisfy({ $0 == 0 }) && bytes.count <= headerSize { return true }
    if bytes.count < headerSize && own.starts(with: bytes) { return true }
    guard bytes.starts(with: magic), bytes.count >= headerSize else { throw .notALog(file: path) }
    var reader = ByteReader(bytes[magic.count..<headerSize])
    guard let version = try? reader.readFixed(), let number = try? reader.readFixed(),
      let checksum = try? reader.readFixed(), checksum == Checksum.of(bytes[..<(headerSize - 4)])
    else { throw .corrupt(file: path, offset: 0, reason: "the header's checksum is wrong") }
    guard version == WriteAheadLog.version else {
      throw .unknownVersion(file: path, version: version)
    }
    throw .wrongLogOwner(file: path, owner: ServerID(Int(number)), asked: id)
  }
}
