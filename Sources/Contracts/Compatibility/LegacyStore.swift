public import Raft

// What the StoreCompatibility.swift of chapters 9 and 10 shares with the host's migration.

/// The provided store, as StoreCompatibility.swift extends it.
@_documentation(visibility: internal)
public protocol MigratableStore: StateMachine {
  /// The rows that an answer to release 0.2 has just restored, before they become sessions.
  var pendingRows: [Int: SessionRow.Row] { get }

  /// Fills an empty store from a snapshot in the first format.
  mutating func restore(_ snapshot: FirstFormatSnapshot)
}

/// A store as the solution of release 0.2 serialized it.
@_documentation(visibility: internal)
public struct FirstFormatSnapshot {
  public struct InvalidError: Error {
    public init() {}
  }

  public let lastClientID: Int
  public private(set) var rows: [Int: SessionRow.Row] = [:]
  public private(set) var values: [String: String] = [:]

  public init(fields: ArraySlice<String>) throws {
    var fields = fields
    lastClientID = try Self.parseCount(fields.popFirst())
    for _ in 0..<(try Self.parseCount(fields.popFirst())) {
      let clientID = try Self.parseCount(fields.popFirst())
      let sequenceNumber = try Self.parseCount(fields.popFirst())
      guard let response = fields.popFirst().flatMap(KeyValue.Response.init) else {
        throw InvalidError()
      }
      rows[clientID] = (sequenceNumber, response)
    }
    guard fields.count.isMultiple(of: 2) else { throw InvalidError() }
    while let key = fields.popFirst() { values[key] = fields.popFirst() }
  }

  /// Parses a nonnegative integer.
  public static func parseCount(_ field: String?) throws -> Int {
    guard let count = field.flatMap({ Int($0) }), count >= 0 else { throw InvalidError() }
    return count
  }
}

/// A command that the translation of a release 0.2 log contains.
///
/// Redis and HTTP clients can't produce one, but the console's `submit` passes on any text.
@_documentation(visibility: internal)
public enum MarkedCommand {
  /// "once 3 8 +8 put x 1", which doesn't make its session the most recently used.
  case once(SessionCommand)
  /// "register 8 done", which opens a session that already has a response to command 8.
  case register(SessionRow.Row)

  public init?(_ command: Command) {
    let isOnce = command.text.hasPrefix("once ")
    guard isOnce || command.text.hasPrefix("register ") else { return nil }
    let words = command.text.utf8.split(separator: 0x20, maxSplits: isOnce ? 3 : 2)
    if isOnce {
      guard words.last?.first == UInt8(ascii: "+"),
        case .command(let once)? = ClientRequest(command)
      else { return nil }
      self = .once(once)
    } else {
      guard words.count == 3, let sequenceNumber = Int(Substring(words[1])),
        let response = KeyValue.Response(text: String(Substring(words[2])))
      else { return nil }
      self = .register((sequenceNumber, response))
    }
  }
}

// StoreCompatibility.swift names two of the chapter's types. These placeholders let it compile
// beside a design that lacks them. A chapter's own types shadow them, and no other file sees them.

@_spi(Placeholders) public struct KeyValueStore {
  public var values: [String: String]
}

@_spi(Placeholders) public struct AtMostOnce<Store> {
  public struct Session {
    public var responses: [Int: KeyValue.Response] = [:]
    public var lowestInFlight: Int = 1
    public var lastUsed: Int = 0

    public init() {}
  }

  public var store: Store
  public var sessions: [Int: Session]
  public let maxSessions: Int
  public var lastClientID: Int
  public var requestCount: Int
}
