internal import Contracts
internal import Raft

// A message in bytes: its length in four of them, its kind in one, and its parts in their order,
// small numbers short. No names and no JSON: a heartbeat takes about fifteen bytes.

extension PeerMessage {
  private enum Kind: UInt8 {
    case hello = 1
    case welcome, rejection
  }

  /// The kinds from here on are those of Raft's messages, in their order.
  private static let firstRaftKind = 4

  /// No message may be longer; a longer one is not read, and not sent. A snapshot is one message.
  static let maxSize = 256 << 20
  /// Before the other side has said who it is, it is given this much room.
  static let maxHelloSize = 256
  static let lengthSize = 4

  private static let magic = Array("raft".utf8)

  /// The whole frame, its length included; nil where it would be too long.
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
    case .welcome:
      writer.put(byte: Kind.welcome.rawValue)
    case .rejection(let reason):
      writer.put(byte: Kind.rejection.rawValue)
      writer.put(reason)
    case .raft(let number, let message):
      writer.put(byte: UInt8(Self.firstRaftKind + message.kind.number))
      writer.put(number)
      writer.put(encoding: message.base)
    }
  }

  /// Reads what stands in a frame, behind its length.
  init(_ bytes: ArraySlice<UInt8>) throws(MalformedDataError) {
    var reader = ByteReader(bytes)
    let kind = try reader.readByte()
    switch Kind(rawValue: kind) {
    case .hello:
      for expected in Self.magic where try reader.readByte() != expected {
        throw MalformedDataError("it is no server of this workbook")
      }
      let version = try reader.readInt()
      // What follows is this version's; of another one only the number is known.
      guard version == Hello.version else {
        self = .hello(Hello(version: version, from: 0, to: 0, serverCount: 0))
        return
      }
      self = .hello(
        Hello(
          from: ServerID(try reader.readInt()), to: ServerID(try reader.readInt()),
          serverCount: try reader.readInt()))
    case .welcome:
      self = .welcome
    case .rejection:
      self = .rejection(try reader.readString())
    case nil:
      let index = Int(kind) - Self.firstRaftKind
      guard AnyMessage.kinds.indices.contains(index) else {
        throw MalformedDataError("a message of an unknown kind")
      }
      let number = try reader.readInt()
      let message = try reader.decode(AnyMessage.kinds[index].type)
      self = .raft(number: number, AnyMessage(message))
    }
    try reader.expectEnd()
  }
}
