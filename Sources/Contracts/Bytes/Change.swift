public import Raft

/// One thing that happened to a server's persistent state: what stands in a record of its file.
///
/// All changes, in order, lead from a new server to the present state. A change may come twice in a
/// row: the second time it changes nothing.
public enum Change: Hashable, Sendable {
  /// The server is in this term, and this is its vote in it, if it has given one (Raft, §5.2).
  case promise(term: Term, votedFor: ServerID?)
  /// After `index` the log has these entries, and no others: what stood there before is gone
  /// (Raft, §5.3).
  case entries([LogEntry], after: LogIndex)
}

extension Change {
  fileprivate enum Kind: UInt8 {
    case promise = 1
    case entries
  }

  /// The change as bytes, for a file.
  public var bytes: [UInt8] {
    var writer = ByteWriter()
    writer.put(self)
    return writer.bytes
  }

  /// The change that these bytes stand for.
  ///
  /// - Throws: where they stand for none: they were not made by `bytes`.
  public init(_ bytes: ArraySlice<UInt8>) throws {
    var reader = ByteReader(bytes)
    self = try reader.readChange()
    try reader.expectEnd()
  }
}

extension ByteWriter {
  package mutating func put(_ change: Change) {
    switch change {
    case .promise(let term, let votedFor):
      put(byte: Change.Kind.promise.rawValue)
      put(term.number)
      put(votedFor != nil)
      if let votedFor { put(votedFor.number) }
    case .entries(let entries, let index):
      put(byte: Change.Kind.entries.rawValue)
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
  package mutating func readChange() throws(MalformedDataError) -> Change {
    switch Change.Kind(rawValue: try readByte()) {
    case .promise:
      let term = Term(try readInt())
      return .promise(term: term, votedFor: try readBool() ? ServerID(try readInt()) : nil)
    case .entries:
      let index = LogIndex(try readInt())
      return .entries(try readEntries(), after: index)
    case nil: throw MalformedDataError("a record of a kind that this program does not know")
    }
  }

  package mutating func readEntries() throws(MalformedDataError) -> [LogEntry] {
    // An entry takes two bytes at least: its term, and the length of its command.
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

// MARK: - What a record needs besides

/// A number that nearly always differs if the bytes differ (CRC-32C).
public func checksum(_ bytes: ArraySlice<UInt8>) -> UInt32 { Checksum.of(bytes) }

/// The same for a whole array.
public func checksum(_ bytes: [UInt8]) -> UInt32 { Checksum.of(bytes[...]) }

extension UInt32 {
  /// The number as four bytes.
  public var bytes: [UInt8] {
    (0..<4).map { UInt8(truncatingIfNeeded: self >> (8 * UInt32($0))) }
  }

  /// The number that four bytes stand for.
  public init(_ bytes: ArraySlice<UInt8>) {
    precondition(bytes.count == 4, "a number has four bytes, and here are \(bytes.count)")
    self = bytes.reversed().reduce(0) { $0 << 8 | UInt32($1) }
  }
}
