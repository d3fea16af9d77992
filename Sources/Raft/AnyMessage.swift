/// A type-erased Raft message, for code that carries messages without inspecting them.
///
/// To add a message type, declare its struct, list it in `requests`, and handle it in
/// `ServerContract.deliver` or `ServerContract.handleRequest`.
public struct AnyMessage: Sendable {
  /// Every request type. Add new types at the end, because the position determines the wire tag.
  private static let requests: [any RaftRequest.Type] = [
    RequestVote.self, AppendEntries.self, ReadIndex.self, InstallSnapshot.self, PreVote.self,
  ]

  /// The wrapped message.
  public let base: any RaftMessage

  public init(_ base: any RaftMessage) { self.base = base }

  public var term: Term { base.term }
  /// The server that sent the request, or nil if this message is a reply.
  public var sender: ServerID? { (base as? any RaftRequest)?.sender }
}

@_documentation(visibility: internal)
extension AnyMessage {
  /// A message type and its wire tag.
  public struct Kind: Sendable {
    /// The tag that identifies this type on the wire.
    public let tag: Int
    /// The name of the RPC. A reply has the same name as its request.
    public let request: String
    public let isReply: Bool
    public let type: any RaftMessage.Type
  }

  /// All message types, indexed by tag. Each request is followed by its reply.
  public static let kinds: [Kind] = requests.flatMap { $0.types }.enumerated().map { tag, type in
    Kind(tag: tag, request: "\(requests[tag / 2])", isReply: tag % 2 == 1, type: type)
  }

  public var kind: Kind {
    let type = type(of: base)
    guard let kind = Self.kinds.first(where: { $0.type == type }) else {
      preconditionFailure("\(type) is missing from AnyMessage.requests")
    }
    return kind
  }
}

@_documentation(visibility: internal)
extension AnyMessage.Kind: Equatable, CustomStringConvertible {
  public static func == (left: Self, right: Self) -> Bool { left.tag == right.tag }

  /// The type's name, such as "RequestVote" or "RequestVote.Reply".
  public var description: String { isReply ? "\(request).Reply" : request }
}

extension RaftRequest {
  fileprivate static var types: [any RaftMessage.Type] { [Self.self, Reply.self] }
}

extension AnyMessage: Hashable {
  public static func == (left: AnyMessage, right: AnyMessage) -> Bool {
    left.base.isEqual(right.base)
  }

  public func hash(into hasher: inout Hasher) { base.hash(into: &hasher) }
}

extension RaftMessage {
  fileprivate func isEqual(_ other: any RaftMessage) -> Bool { self == other as? Self }
}

/// A message is encoded as its own fields plus a `kind` field that names its type.
extension AnyMessage: Codable {
  private enum CodingKeys: CodingKey { case kind }

  public init(from decoder: any Decoder) throws {
    let container = try decoder.container(keyedBy: CodingKeys.self)
    let name = try container.decode(String.self, forKey: .kind)
    guard let kind = Self.kinds.first(where: { $0.description == name }) else {
      throw DecodingError.dataCorruptedError(
        forKey: .kind, in: container, debugDescription: "Unknown message type “\(name)”.")
    }
    self.init(try kind.type.init(from: decoder))
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(kind.description, forKey: .kind)
    try base.encode(to: encoder)
  }
}
