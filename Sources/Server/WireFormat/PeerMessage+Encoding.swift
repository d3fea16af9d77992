internal import Contracts
internal import Raft

// A frame is a four-byte length, a one-byte kind, and the message's fields in order. Integers have
// variable length and field names are omitted, so a heartbeat takes about 15 bytes.

extension PeerMessage {
  private enum Kind: UInt8 {
    case hello = 1
    case welcome, rejection
  }

  /// The kind byte of the first Raft message type. The rest follow the order of `AnyMessage.kinds`.
  private static let firstRaftKind = 4

  /// The size of the largest message that's sent or accepted. A snapshot must fit in one message.
  static let maxSize = 256 << 20
  /// The size limit that applies until the other side has identified itself. It has room for the
  /// folder IDs of 99 servers.
  static let maxHelloSize = 2 << 10
  static let lengthSize = 4

  private static let magic = Array("raft".utf8)

  /// The encoded message with its length prefix, or nil if it exceeds `maxSize`.
  var frame: [UInt8]? {
    var writer = ByteWriter()
    writer.put(fixed: 0)
    write(to: &writer)
    let length = writer.count - Self.lengthSize
    guard length <= Self.maxSize else { return nil }
    writer.set(fixed: UInt32(length), at: 0)
    return writer.bytes
  }

  private func write(to writer: inout ByteWriter) {
    switch self {
    case .hello(let hello):
      writer.put(byte: Kind.hello.rawValue)
      for byte in Self.magic { writer.put(byte: byte) }
      for number in [hello.version, hello.from.number, hello.to.number, hello.serverCount] {
        writer.put(number)
      }
      hello.folderIDs.write(to: &writer)
    case .welcome(let folderIDs):
      writer.put(byte: Kind.welcome.rawValue)
      folderIDs.write(to: &writer)
    case .rejection(let reason):
      writer.put(byte: Kind.rejection.rawValue)
      writer.put(reason)
    case .raft(let requestID, let message):
      writer.put(byte: UInt8(Self.firstRaftKind + message.kind.tag))
      writer.put(requestID)
      writer.put(encoding: message.base)
    }
  }

  /// Decodes a frame without its length prefix.
  init(_ bytes: ArraySlice<UInt8>) throws(MalformedDataError) {
    var reader = ByteReader(bytes)
    let kind = try reader.readByte()
    switch Kind(rawValue: kind) {
    case .hello:
      for expected in Self.magic where try reader.readByte() != expected {
        throw MalformedDataError("the sender is not a workbook server")
      }
      let version = try reader.readInt()
      // Another protocol version might lay out the remaining fields differently.
      guard FormatVersion.allCases.contains(where: { $0.protocolVersion == version }) else {
        self = .hello(Hello(version: version, from: 0, to: 0, serverCount: 0))
        return
      }
      let from = ServerID(try reader.readInt())
      let to = ServerID(try reader.readInt())
      var hello = Hello(version: version, from: from, to: to, serverCount: try reader.readInt())
      hello.folderIDs = try FolderIDs(from: &reader)
      self = .hello(hello)
    case .welcome: self = .welcome(try FolderIDs(from: &reader))
    case .rejection: self = .rejection(try reader.readString())
    case nil:
      let index = Int(kind) - Self.firstRaftKind
      guard AnyMessage.kinds.indices.contains(index) else {
        throw MalformedDataError("unknown message kind")
      }
      let requestID = try reader.readInt()
      let message = try reader.decode(AnyMessage.kinds[index].type)
      self = .raft(requestID: requestID, AnyMessage(message))
    }
    try reader.expectEnd()
  }
}

extension FolderIDs {
  fileprivate func write(to writer: inout ByteWriter) {
    writer.put(unsigned: UInt64(ids.count))
    for (server, id) in ids.sorted(by: { $0.key < $1.key }) {
      writer.put(server.number)
      writer.put(unsigned: id)
    }
  }

  fileprivate init(from reader: inout ByteReader) throws(MalformedDataError) {
    var ids: [ServerID: UInt64] = [:]
    for _ in 0..<(try reader.readCount(minElementSize: 2)) {
      let server = ServerID(try reader.readInt())
      ids[server] = try reader.readUnsigned()
    }
    self.init(ids: ids)
  }
}
