internal import Contracts
internal import Raft

/// The result of parsing a write-ahead log file.
struct ParsedLog {
  let state: PersistentState
  /// The offset at which the last valid frame ends.
  let validLength: Int
  let repairNotice: String?
  /// Whether the file is new or would shrink substantially if it were rewritten.
  let isWorthRewriting: Bool

  /// Returns the file header: "raft log", the version, the server ID, and their checksum.
  static func header(server id: ServerID, version: Int = FormatVersion.original.rawValue) -> [UInt8]
  {
    let fields: [UInt8] =
      magic + UInt32(version).bytes + UInt32(truncatingIfNeeded: id.number).bytes
    return fields + checksum(fields).bytes
  }

  static let magic = Array("raft log".utf8)
  static let headerSize = 20

  /// - Throws: `StorageError` if the log is corrupt or belongs to another server.
  init(
    _ bytes: [UInt8], server id: ServerID, version: FormatVersion = .original, path: String,
    snapshot: Snapshot? = nil
  ) throws(StorageError) {
    let isNew = try Self.checkHeader(bytes, server: id, version: version, path: path)
    // The log is created before any snapshot. A lone snapshot means the log and vote were lost.
    if isNew, snapshot != nil { throw .unreadable(path: path, reason: "it's missing or empty") }
    var recoveredState = RecoveredState(snapshot: snapshot)
    var end = isNew ? 0 : Self.headerSize
    var notice: String?
    while end < bytes.count, !isNew {
      guard case .valid(let payload) = WALFrame.parse(at: end, in: bytes) else {
        guard WALFrame.isTornWrite(at: end, in: bytes) else {
          throw .corrupt(file: path, offset: end, reason: "checksum mismatch")
        }
        notice =
          "Discarded a torn write of \(bytes.count - end) bytes at the end of \(path). "
          + "The server never sent a message that depended on it."
        break
      }
      do {
        for change in try WALFrame.changes(in: payload) { try recoveredState.apply(change) }
      } catch {
        throw .corrupt(file: path, offset: end, reason: error.description)
      }
      end += WALFrame.headerSize + payload.count
    }
    state = recoveredState.state
    validLength = end
    repairNotice = notice
    isWorthRewriting = isNew || state.isWorthRewriting(fileSize: end)
  }

  /// Validates the header. Returns true if the file is new or a crash interrupted its creation.
  private static func checkHeader(
    _ bytes: [UInt8], server id: ServerID, version: FormatVersion, path: String
  ) throws(StorageError) -> Bool {
    let versions: [Int] = version.readableVersions.map(\.rawValue)
    for expectedHeader in versions.map({ header(server: id, version: $0) }) {
      if bytes.starts(with: expectedHeader) { return false }
      if expectedHeader.starts(with: bytes) { return true }
    }
    if bytes.allSatisfy({ $0 == 0 }) && bytes.count <= headerSize { return true }
    guard bytes.starts(with: magic), bytes.count >= headerSize else { throw .notALog(file: path) }
    var reader = ByteReader(bytes[magic.count..<headerSize])
    guard let stored = try? reader.readFixed32(), let number = try? reader.readFixed32(),
      let checksum = try? reader.readFixed32(), checksum == Checksum.of(bytes[..<(headerSize - 4)])
    else { throw .corrupt(file: path, offset: 0, reason: "header checksum mismatch") }
    guard versions.contains(Int(stored)) else {
      throw .unknownVersion(file: path, version: stored)
    }
    throw .wrongOwner(path: path, owner: "\(ServerID(Int(number)))", opener: "\(id)")
  }
}
