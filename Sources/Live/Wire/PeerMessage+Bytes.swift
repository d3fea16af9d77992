internal import Contracts
internal import Raft

// A message in bytes: its length in four of them, its kind in one, and its parts in their order,
// small numbers short. No names and no JSON: a heartbeat takes about fifteen bytes.

extension PeerMessage {
  private enum Kind: UInt8 {
    case hello = 1
    case welcome, refusal
  }

  /// The kinds from here on are those of Raft's messages, in their order.
  private static let firstOfRaft = 4

  /// No message may be longer; a longer one is not read, and not sent. A snapshot is one message.
  static let most = 256 << 20
  /// Before the other side has said who it is, it is given this much room.
  static let mostOfHello = 256
  static let lengthSize = 4

  private static let magic = Array("raft".utf8)

  /// The whole frame, its length included; nil where it would be too long.
  var frame: [UInt8]? {
    var writer = ByteWriter()
    writer.put(fixed: 0)
    write(to: &writer)
    let length = writer.count - Self.lengthSize
    guard length <= Self.most else { return nil }
    writer.set(fixed: UInt32(length), at: 0)
    return writer.bytes
  }

  private func write(to writer: inout ByteWriter) {
    switch self {
    case .hello(let hello):
      writer.put(byte: Kind.hello.rawValue)
      for byte in Self.magic { writer.put(byte: byte) }
      for number in [hello.version, hello.from.number, hello.to.number, hello.servers] {
        writer.put(number)
      }
    case .welcome:
      writer.put(byte: Kind.welcome.rawValue)
    case .refusal(let reason):
      writer.put(byte: Kind.refusal.rawValue)
      writer.put(reason)
    case .raft(let number, let message):
      writer.put(byte: UInt8(Self.firstOfRaft + message.kind.number))
      writer.put(number)
      writer.put(partsOf: message.base)
    }
  }

  /// Reads what stands in a frame, behind its length.
  init(_ bytes: ArraySlice<UInt8>) throws(Malformed) {
    var reader = ByteReader(bytes)
    let kind = try reader.byte()
    switch Kind(rawValue: kind) {
    case .hello:
      for expected in Self.magic where try reader.byte() != expected {
        throw Malformed("it is no server of this workbook")
      }
      let version = try reader.number()
      // What follows is this version's; of another one only the number is known.
      guard version == Hello.version else {
        self = .hello(Hello(version: version, from: 0, to: 0, servers: 0))
        return
      }
      self = .hello(
        Hello(
          from: ServerID(try reader.number()), to: ServerID(try reader.number()),
          servers: try reader.number()))
    case .welcome:
      self = .welcome
    case .refusal:
      self = .refusal(try reader.text())
    case nil:
      let index = Int(kind) - Self.firstOfRaft
      guard AnyMessage.kinds.indices.contains(index) else {
        throw Malformed("a message of an unknown kind")
      }
      let number = try reader.number()
      let message = try reader.value(of: AnyMessage.kinds[index].type)
      self = .raft(number: number, AnyMessage(message))
    }
    try reader.end()
  }
}
