public import Raft

/// The operations and responses of the key-value store that the servers replicate.
///
/// Raft never interprets commands, so the store is separate from it (Raft, §2). See `Command` for
/// the other kinds of commands that can appear in the log.
public enum KeyValue {
  public enum Operation: Hashable, Codable, Sendable {
    case put(key: String, value: String)
    case get(key: String)
    case delete(key: String)
    /// Sets the key to `value` if its current value is `expected`, where nil means absent.
    case compareAndSet(key: String, expected: String?, value: String)
  }

  public enum Response: Hashable, Codable, Sendable {
    /// The response to a put.
    case done
    /// The response to a get, or nil if the key has no value.
    case value(String?)
    /// The response to a delete: whether the key had a value.
    case deleted(Bool)
    /// The response to a compare-and-set: whether the value matched and was replaced.
    case swapped(Bool)
    /// The store didn't recognize the command, so nothing changed.
    case notUnderstood
    /// The client has been registered with this ID (chapter 7).
    case registered(Int)
    /// The session or this command's cached response has expired. Nothing was applied (chapter 7).
    case expired
  }
}

/// A replicated state machine: every server applies the same commands in the same order (Raft, §2).
///
/// It must be deterministic, so its state can't depend on anything but the commands.
public protocol StateMachine: Sendable {
  init()

  /// Applies an operation and returns the response.
  mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Response

  /// Applies a log command. By default, this decodes the command as an operation.
  mutating func apply(_ command: Command) -> KeyValue.Response
}

extension StateMachine {
  public mutating func apply(_ command: Command) -> KeyValue.Response {
    KeyValue.Operation(command).map { apply($0) } ?? .notUnderstood
  }
}

/// A state machine that can be saved to and restored from a snapshot (Raft, §7).
public protocol SnapshottableStateMachine: StateMachine {
  /// The serialized state, including everything that future responses depend on.
  func serialize() -> [UInt8]

  /// Restores a state machine from its serialized state, or throws if the bytes aren't valid.
  init(serialized: [UInt8]) throws
}

extension KeyValue {
  /// A reference implementation of the store, used to compute expected results.
  public struct Store: StateMachine, Hashable {
    private var values: [String: String] = [:]

    public init() {}

    public mutating func apply(_ operation: Operation) -> Response {
      switch operation {
      case .get(let key): return .value(values[key])
      case .put(let key, let value): values[key] = value
      case .delete(let key): return .deleted(values.removeValue(forKey: key) != nil)
      case .compareAndSet(let key, let expected, let value):
        guard values[key] == expected else { return .swapped(false) }
        values[key] = value
        return .swapped(true)
      }
      return .done
    }
  }
}

/// The store is serialized as the put commands that would rebuild it, one per line.
extension KeyValue.Store: SnapshottableStateMachine {
  /// An error indicating that the bytes aren't a serialized store.
  public struct InvalidSnapshotError: Error {}

  public func serialize() -> [UInt8] {
    let puts = values.sorted { $0.key < $1.key }.map { KeyValue.Operation.put(key: $0, value: $1) }
    return Array(puts.map(\.command.text).joined(separator: "\n").utf8)
  }

  public init(serialized: [UInt8]) throws {
    for line in serialized.split(separator: UInt8(ascii: "\n")) {
      let command = Command(String(decoding: line, as: UTF8.self))
      guard case .put(let key, let value)? = KeyValue.Operation(command) else {
        throw InvalidSnapshotError()
      }
      values[key] = value
    }
  }
}

/// The outcome of a client's command.
public enum Outcome: Hashable, Codable, Sendable {
  /// The command was committed and applied, and this is the state machine's response.
  case applied(KeyValue.Response)
  /// This server isn't the leader, so it didn't append the command. `leader` is the current leader,
  /// if known.
  case refused(leader: ServerID?)
  /// The server lost leadership while the command was pending. The command might still be applied.
  case unknown
}

// MARK: - Encoding operations as commands

extension KeyValue.Operation {
  /// The operation encoded as a human-readable command, such as "put color dark%20blue".
  public var command: Command {
    switch self {
    case .put(let key, let value): Self.encodeWords(["put", key, value])
    case .get(let key): Self.encodeWords(["get", key])
    case .delete(let key): Self.encodeWords(["delete", key])
    case .compareAndSet(let key, nil, let value): Self.encodeWords(["create", key, value])
    case .compareAndSet(let key, let expected?, let value):
      Self.encodeWords(["swap", key, expected, value])
    }
  }

  /// Decodes an operation from a command, or returns nil if the command isn't an operation.
  public init?(_ command: Command) {
    var text = command.text
    guard let words = text.withUTF8(Self.words(in:)), let verb = words.first else { return nil }
    switch (verb, words.count - 1) {
    case ("put", 2): self = .put(key: words[1], value: words[2])
    case ("get", 1): self = .get(key: words[1])
    case ("delete", 1): self = .delete(key: words[1])
    case ("create", 2): self = .compareAndSet(key: words[1], expected: nil, value: words[2])
    case ("swap", 3):
      self = .compareAndSet(key: words[1], expected: words[2], value: words[3])
    default: return nil
    }
  }

  /// Splits a command into at most four unescaped words, or returns nil if it's invalid.
  ///
  /// This makes a single pass over the bytes, because recovery decodes every command in the log.
  private static func words(in bytes: UnsafeBufferPointer<UInt8>) -> [String]? {
    var words: [String] = []
    var start = 0
    for offset in 0...bytes.count where offset == bytes.count || bytes[offset] == 0x20 {
      let field = UnsafeBufferPointer(rebasing: bytes[start..<offset])
      // None of the verbs needs escaping.
      guard words.count < 4,
        let word = words.isEmpty ? String(decoding: field, as: UTF8.self) : unescape(field)
      else { return nil }
      words.append(word)
      start = offset + 1
    }
    return words
  }

  /// Joins words with spaces, percent-encoding any spaces, control characters, and percent signs.
  ///
  /// Encoding a one-megabyte value delays the leader's heartbeats, so this method saves time by
  /// filling a single buffer.
  static func encodeWords(_ words: [String]) -> Command {
    var words = words
    let count = words.indices.reduce(words.count - 1) { count, index in
      words[index].withUTF8 { count + $0.count + 2 * $0.count(where: needsEscaping) }
    }
    let text = String(unsafeUninitializedCapacity: count) { line in
      var end = 0
      for index in words.indices {
        if index > 0 {
          line[end] = 0x20
          end += 1
        }
        words[index].withUTF8 { escape($0, into: line, &end) }
      }
      return end
    }
    return Command(text)
  }

  private static func needsEscaping(_ byte: UInt8) -> Bool {
    byte <= 0x20 || byte == 0x25 || byte == 0x7F
  }

  private static func escape(
    _ word: UnsafeBufferPointer<UInt8>, into line: UnsafeMutableBufferPointer<UInt8>,
    _ end: inout Int
  ) {
    for byte in word {
      if needsEscaping(byte) {
        line[end] = 0x25
        line[end + 1] = hexDigit(byte >> 4)
        line[end + 2] = hexDigit(byte & 15)
        end += 3
      } else {
        line[end] = byte
        end += 1
      }
    }
  }

  /// Decodes a percent-encoded word, or returns nil if a "%" isn't followed by two hex digits.
  static func unescape(_ field: UnsafeBufferPointer<UInt8>) -> String? {
    guard field.contains(0x25) else { return String(decoding: field, as: UTF8.self) }
    var isValid = true
    let text = String(unsafeUninitializedCapacity: field.count) { text in
      var offset = 0
      var end = 0
      while offset < field.count {
        if field[offset] != 0x25 {
          text[end] = field[offset]
          offset += 1
        } else if offset + 2 < field.count, let high = hexValue(field[offset + 1]),
          let low = hexValue(field[offset + 2])
        {
          text[end] = high << 4 | low
          offset += 3
        } else {
          isValid = false
          return 0
        }
        end += 1
      }
      return end
    }
    return isValid ? text : nil
  }

  /// Returns the uppercase hexadecimal digit for a number from 0 to 15.
  private static func hexDigit(_ number: UInt8) -> UInt8 {
    number < 10 ? UInt8(ascii: "0") + number : UInt8(ascii: "A") - 10 + number
  }

  private static func hexValue(_ digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
    case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
    default: nil
    }
  }
}
