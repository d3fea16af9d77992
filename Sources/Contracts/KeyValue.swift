public import Raft

/// The key-value store that the servers replicate: what clients may ask of it, and what it answers.
///
/// Raft never looks into a command, so this stands beside it and not inside (Raft, §2). `Command`
/// says what else may stand in one.
public enum KeyValue {
  public enum Operation: Hashable, Codable, Sendable {
    case put(key: String, value: String)
    case get(key: String)
    case delete(key: String)
    /// Puts `value` where the key has the value `expected`; nil expects that it has none.
    case compareAndSet(key: String, expected: String?, value: String)
  }

  public enum Answer: Hashable, Codable, Sendable {
    /// Put.
    case done
    /// What a get found; nil where the key has no value.
    case value(String?)
    /// Whether the key of a delete had a value.
    case deleted(Bool)
    /// Whether a compareAndSet found what it expected, and put its value.
    case swapped(Bool)
    /// The command is none of this store's. It changes nothing.
    case notUnderstood
    /// A client is known from now on, by this number (chapter 7).
    case registered(Int)
    /// The client, or its command, is forgotten, and nothing was done now (chapter 7).
    case expired
  }
}

/// What is replicated: commands go in, the same in the same order on every server (Raft, §2).
///
/// So it must be deterministic: no time, no chance, nothing but the commands themselves.
public protocol StateMachine: Sendable {
  init()

  /// Carries out one operation, and answers it.
  mutating func apply(_ operation: KeyValue.Operation) -> KeyValue.Answer

  /// Carries out what stands in a command: an operation, unless the state machine says otherwise.
  mutating func apply(_ command: Command) -> KeyValue.Answer
}

extension StateMachine {
  public mutating func apply(_ command: Command) -> KeyValue.Answer {
    KeyValue.Operation(command).map { apply($0) } ?? .notUnderstood
  }
}

/// A state machine that can go into a snapshot, and come out of it again (Raft, §7).
public protocol SnapshotMachine: StateMachine {
  /// All that later answers depend on.
  var contents: [UInt8] { get }

  /// - Throws: where these are not the contents of such a state machine.
  init(contents: [UInt8]) throws
}

extension KeyValue {
  /// The store as it is meant, for comparison.
  public struct Store: StateMachine, Hashable {
    private var values: [String: String] = [:]

    public init() {}

    public mutating func apply(_ operation: Operation) -> Answer {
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

/// The contents are the puts that would lead to the store, one on each line.
extension KeyValue.Store: SnapshotMachine {
  public struct NotAStore: Error {}

  public var contents: [UInt8] {
    let puts = values.sorted { $0.key < $1.key }.map { KeyValue.Operation.put(key: $0, value: $1) }
    return Array(puts.map(\.command.text).joined(separator: "\n").utf8)
  }

  public init(contents: [UInt8]) throws {
    for line in contents.split(separator: UInt8(ascii: "\n")) {
      let command = Command(String(decoding: line, as: UTF8.self))
      guard case .put(let key, let value)? = KeyValue.Operation(command) else { throw NotAStore() }
      values[key] = value
    }
  }
}

/// What became of a client's command.
public enum Outcome: Hashable, Codable, Sendable {
  /// Committed, and applied; the state machine's answer.
  case applied(KeyValue.Answer)
  /// In no log, since this server does not lead; with the server that it takes for the leader, if
  /// it knows one.
  case refused(leader: ServerID?)
  /// Leadership was lost before the commit was seen: it may still be applied, or never be.
  case unknown
}

// MARK: - An operation as a command

extension KeyValue.Operation {
  /// The operation in words that a person can read in a log: "put colour dark%20blue".
  public var command: Command {
    switch self {
    case .put(let key, let value): Self.line(["put", key, value])
    case .get(let key): Self.line(["get", key])
    case .delete(let key): Self.line(["delete", key])
    case .compareAndSet(let key, nil, let value): Self.line(["create", key, value])
    case .compareAndSet(let key, let expected?, let value):
      Self.line(["swap", key, expected, value])
    }
  }

  /// The operation that a command stands for, or nil if it is none.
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

  /// The words between single blanks, at most four; nil where there are more, or one is no word.
  ///
  /// On bytes and in one pass: a server that starts again applies its whole log at once.
  private static func words(in bytes: UnsafeBufferPointer<UInt8>) -> [String]? {
    var words: [String] = []
    var start = 0
    for place in 0...bytes.count where place == bytes.count || bytes[place] == 0x20 {
      let field = UnsafeBufferPointer(rebasing: bytes[start..<place])
      // The verb is one of a few, none of which has anything to escape.
      guard words.count < 4,
        let word = words.isEmpty ? String(decoding: field, as: UTF8.self) : unescape(field)
      else { return nil }
      words.append(word)
      start = place + 1
    }
    return words
  }

  /// The words with single blanks between them. Blanks, line ends and the sign for an escape become
  /// a percent sign and two digits.
  ///
  /// On bytes and in one piece: a leader sends no heartbeat while it writes a value of a megabyte.
  static func line(_ words: [String]) -> Command {
    var words = words
    let count = words.indices.reduce(words.count - 1) { count, place in
      words[place].withUTF8 { count + $0.count + 2 * $0.count(where: needsEscaping) }
    }
    let text = String(unsafeUninitializedCapacity: count) { line in
      var end = 0
      for place in words.indices {
        if place > 0 {
          line[end] = 0x20
          end += 1
        }
        words[place].withUTF8 { escape($0, into: line, &end) }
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

  /// The text again; nil where a percent sign is not followed by two digits.
  static func unescape(_ field: UnsafeBufferPointer<UInt8>) -> String? {
    guard field.contains(0x25) else { return String(decoding: field, as: UTF8.self) }
    var isWhole = true
    let text = String(unsafeUninitializedCapacity: field.count) { text in
      var place = 0
      var end = 0
      while place < field.count {
        if field[place] != 0x25 {
          text[end] = field[place]
          place += 1
        } else if place + 2 < field.count, let high = hexValue(field[place + 1]),
          let low = hexValue(field[place + 2])
        {
          text[end] = high << 4 | low
          place += 3
        } else {
          isWhole = false
          return 0
        }
        end += 1
      }
      return end
    }
    return isWhole ? text : nil
  }

  /// A digit of a number to the base of 16, in capitals.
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
