public import Raft

/// A change to a server's persistent state, stored as one record in its write-ahead log.
///
/// Applying all the changes in order to a new server reproduces the current state. Changes are
/// idempotent: applying a change twice in a row has the same effect as applying it once.
public enum WALChange: Hashable, Sendable {
  /// Sets the current term and the vote in that term, if any (Raft, §5.2).
  case promise(term: Term, votedFor: ServerID?)
  /// Replaces everything in the log after the given index with these entries (Raft, §5.3).
  case entries([LogEntry], after: LogIndex)
}

extension WALChange {
  fileprivate enum Kind: UInt8 {
    case promise = 1
    case entries
  }

  /// The change encoded as bytes.
  public var bytes: [UInt8] {
    var writer = ByteWriter()
    writer.put(self)
    return writer.bytes
  }

  /// Decodes a change.
  ///
  /// - Throws: An error if the input isn't a valid encoding produced by `bytes`.
  public init(_ bytes: ArraySlice<UInt8>) throws {
    var reader = ByteReader(bytes)
    self = try reader.readChange()
    try reader.expectEnd()
  }
}

extension WALChange: BuiltInDescribable {
  public var builtInDescription: String {
    switch self {
    case .promise(let term, let votedFor):
      "promise(term: \(term), votedFor: \(votedFor?.description ?? "nil"))"
    case .entries(let entries, let index): "entries(\(entries.compactDescription), after: \(index))"
    }
  }
}

extension ByteWriter {
  package mutating func put(_ change: WALChange) {
    switch change {
    case .promise(let term, let votedFor):
      put(byte: WALChange.Kind.promise.rawValue)
      put(term.number)
      put(votedFor != nil)
      if let votedFor { put(votedFor.number) }
    case .entries(let entries, let index):
      put(byte: WALChange.Kind.entries.rawValue)
      put(index.number)
      put(entries)
    }
  }

  package mutating func put(_ entries: [LogEntry]) {
    put(unsigned: UInt64(entries.count))
    for entry in entries {
      put(entry.term.number)
      put(entry.command.text)
    }
  }
}

extension ByteReader {
  package mutating func readChange() throws(MalformedDataError) -> WALChange {
    switch WALChange.Kind(rawValue: try readByte()) {
    case .promise:
      let term = Term(try readInt())
      return .promise(term: term, votedFor: try readBool() ? ServerID(try readInt()) : nil)
    case .entries:
      let index = LogIndex(try readInt())
      return .entries(try readEntries(), after: index)
    case nil: throw MalformedDataError("unknown record type")
    }
  }

  package mutating func readEntries() throws(MalformedDataError) -> [LogEntry] {
    // Each entry takes at least two bytes: its term and the length of its command.
    let count = try readCount(minElementSize: 2)
    var entries: [LogEntry] = []
    entries.reserveCapacity(count)
    for _ in 0..<count {
      let term = Term(try readInt())
      entries.append(LogEntry(term: term, command: Command(try readString())))
    }
    return entries
  }
}

// MARK: - Helpers for encoding records

/// Returns the CRC-32C checksum of `bytes`. Corrupting the bytes almost always changes the result.
public func checksum(_ bytes: ArraySlice<UInt8>) -> UInt32 { Checksum.of(bytes) }

/// Returns the CRC-32C checksum of `bytes`.
public func checksum(_ bytes: [UInt8]) -> UInt32 { Checksum.of(bytes[...]) }

extension UInt32 {
  /// The number encoded as four bytes, in little-endian order.
  public var bytes: [UInt8] {
    (0..<4).map { UInt8(truncatingIfNeeded: self >> (8 * UInt32($0))) }
  }

  /// Decodes a number from exactly four bytes, in little-endian order.
  public init(_ bytes: ArraySlice<UInt8>) {
    precondition(bytes.count == 4, "a UInt32 needs exactly 4 bytes, but got \(bytes.count)")
    self = bytes.reversed().reduce(0) { $0 << 8 | UInt32($1) }
  }
}
