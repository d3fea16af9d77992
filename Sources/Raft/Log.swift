internal import Synchronization

/// A command for the state machine, stored as a human-readable string.
///
/// Raft replicates commands without interpreting them (§2). The first word identifies the kind of
/// command, so adding a kind doesn't change the format of entries, messages, or files:
///
/// - `put color red`: a client's `KeyValue.Operation`.
/// - `once 3 8 6 put color red`: the same operation, tagged with client ID 3 and sequence number 8
///   so that duplicates can be detected (§8).
/// - `servers 1 2 3`: the cluster configuration, starting at this entry (§6).
/// - `no-op`, or anything else the state machine doesn't recognize: has no effect. A leader can
///   append such an entry at the start of its term (§8).
public struct Command: Hashable, Codable, Sendable {
  /// The command as a string, such as `put x 1`.
  public let text: String

  /// Creates a command from a string.
  public init(_ text: String) { self.text = text }

  public init(from decoder: any Decoder) throws {
    text = try decoder.singleValueContainer().decode(String.self)
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(text)
  }
}

extension Command: ExpressibleByStringLiteral, CustomStringConvertible {
  public init(stringLiteral text: String) { self.init(text) }
  public var description: String { text }
}

/// A command and the term in which the leader received it (Raft, §5.3).
public struct LogEntry: Hashable, Codable, Sendable {
  /// The term in which a leader received the command (Figure 2).
  public let term: Term
  /// The command for the state machine.
  public let command: Command

  /// Creates an entry. Its index is its position in a log.
  public init(term: Term, command: Command) {
    self.term = term
    self.command = command
  }
}

/// A server's log: a sequence of entries indexed from 1 (Raft, §5.3).
///
/// After compaction, the log starts just past its *base*, the last entry included in the snapshot
/// (§7). The log keeps only the index and term of that entry. Without a snapshot, both are 0.
///
/// `Log` has value semantics, but copies share storage as long as one is a prefix of another. A
/// server can therefore include its whole log in every report and keep appending without copying.
public struct Log: Sendable {
  private var storage: Storage
  private var count: Int

  /// Creates an empty log.
  public init() { self.init([]) }

  /// Creates a log whose entries follow the given base index and term.
  public init(_ entries: [LogEntry], baseIndex: LogIndex = 0, baseTerm: Term = 0) {
    storage = Storage(entries, baseIndex: baseIndex, baseTerm: baseTerm)
    count = entries.count
  }

  /// The index of the last compacted entry, or 0 if nothing has been compacted.
  public var baseIndex: LogIndex { storage.baseIndex }
  /// The term of the last compacted entry, or 0 if nothing has been compacted.
  public var baseTerm: Term { storage.baseTerm }

  /// The index of the last entry, or `baseIndex` if the log is empty.
  public var lastIndex: LogIndex { LogIndex(baseIndex.number + count) }

  /// The term of the last entry, or `baseTerm` if the log is empty.
  public var lastTerm: Term { term(at: lastIndex) ?? 0 }

  /// Whether there are no entries after the base.
  public var isEmpty: Bool { count == 0 }

  /// A copy of all the entries, in order. This takes O(n) time.
  public var entries: [LogEntry] { storage.slice(0..<count) }

  /// The result of looking up an index in the log.
  public enum Lookup: Hashable, Sendable {
    /// The index is at or before the base, so the entry is now part of a snapshot.
    case compacted
    case entry(LogEntry)
    /// The index is past the end of the log.
    case missing
  }

  /// Returns the entry at `index`, or the reason that the log has no such entry.
  public func lookup(_ index: LogIndex) -> Lookup {
    if index <= baseIndex { return .compacted }
    return index <= lastIndex ? .entry(storage.entry(offset(of: index))) : .missing
  }

  /// The entry at `index`, or nil if it has been compacted or doesn't exist yet.
  public subscript(index: LogIndex) -> LogEntry? {
    guard index > baseIndex, index <= lastIndex else { return nil }
    return storage.entry(offset(of: index))
  }

  /// Returns the term of the entry at `index`, or nil if the log has no such entry.
  ///
  /// This also works for the base index, so `term(at: 0)` is 0 in a log without a snapshot.
  public func term(at index: LogIndex) -> Term? {
    index == baseIndex ? baseTerm : self[index]?.term
  }

  /// Returns the entries from `index` through the end of the log.
  ///
  /// The result is empty if `index` is past the end or its entry has been compacted.
  public func suffix(from index: LogIndex) -> [LogEntry] {
    let start = offset(of: max(index, 1))
    return start >= 0 && start < count ? storage.slice(start..<count) : []
  }

  /// Returns the storage offset of the entry at `index`.
  private func offset(of index: LogIndex) -> Int { index.number - baseIndex.number - 1 }

  /// Returns the entries starting at `index` that fit in one message.
  ///
  /// A batch ends after 1,000 entries or once its commands total a megabyte. It includes at least
  /// one entry if any are available.
  public func batch(from index: LogIndex) -> [LogEntry] {
    let start = offset(of: max(index, 1))
    guard start >= 0, start < count else { return [] }
    var size = 0
    var end = start
    while end < min(count, start + 1_000), size < 1 << 20 {
      size += storage.entry(end).command.text.utf8.count
      end += 1
    }
    return storage.slice(start..<end)
  }

  /// Appends an entry in O(1) time, or O(n) if another copy of the log has a different entry there.
  public mutating func append(_ entry: LogEntry) {
    if !storage.append(entry, after: count) {
      storage = Storage(storage.slice(0..<count), baseIndex: baseIndex, baseTerm: baseTerm)
      _ = storage.append(entry, after: count)
    }
    count += 1
  }

  /// Appends entries in order.
  public mutating func append(contentsOf entries: some Sequence<LogEntry>) {
    for entry in entries { append(entry) }
  }

  /// Removes every entry after `index`. The base doesn't change.
  public mutating func truncate(after index: LogIndex) {
    count = min(count, max(index.number - baseIndex.number, 0))
  }

  /// Returns the log that follows a snapshot whose last entry has the given index and term (§7).
  ///
  /// If this log has that entry, the later ones stay. Otherwise, they belong to a history that the
  /// cluster has abandoned, and the result is empty.
  public func compacted(through index: LogIndex, term: Term) -> Log {
    let retained: [LogEntry] = self.term(at: index) == term ? suffix(from: index.next) : []
    return Log(retained, baseIndex: index, baseTerm: term)
  }
}

extension Log {
  /// The difference between two versions of a log: the shared prefix and the new entries after it.
  ///
  /// Entries that either version has compacted count as shared, because they're committed.
  public struct Difference: Hashable, Codable, Sendable {
    /// The index of the last entry that both versions share.
    public let lastCommonIndex: LogIndex
    public let appended: [LogEntry]

    private enum CodingKeys: String, CodingKey {
      case lastCommonIndex = "kept"
      case appended
    }

    public init(lastCommonIndex: LogIndex, appended: [LogEntry]) {
      self.lastCommonIndex = lastCommonIndex
      self.appended = appended
    }
  }

  /// Returns the changes made since `earlier`.
  ///
  /// While the two logs share storage, the cost depends on the size of the change rather than the
  /// size of the log. That lets a host persist the log and check invariants after every step.
  public func changes(since earlier: Log) -> Difference {
    let common = lastCommonIndex(with: earlier)
    return Difference(lastCommonIndex: common, appended: suffix(from: common.next))
  }

  /// Returns the highest index up to which the two logs match, in O(1) time if they share storage.
  public func lastCommonIndex(with other: Log) -> LogIndex {
    if storage === other.storage { return min(lastIndex, other.lastIndex) }
    let base = max(baseIndex, other.baseIndex)
    // Copy only the overlap. A leader compares its growing log with the durable one on every
    // command, and the two don't share storage while a snapshot is being written.
    var (mine, theirs) = (self, other)
    mine.truncate(after: other.lastIndex)
    theirs.truncate(after: lastIndex)
    let pairs = zip(mine.suffix(from: base.next), theirs.suffix(from: base.next))
    return min(lastIndex, LogIndex(base.number + pairs.prefix { $0 == $1 }.count))
  }
}

extension Log: Hashable, Codable, ExpressibleByArrayLiteral, CustomStringConvertible {
  public static func == (left: Log, right: Log) -> Bool {
    left.count == right.count
      && (left.storage === right.storage
        || (left.baseIndex == right.baseIndex && left.baseTerm == right.baseTerm
          && left.entries == right.entries))
  }

  public func hash(into hasher: inout Hasher) {
    hasher.combine(baseIndex)
    hasher.combine(entries)
  }

  public init(arrayLiteral entries: LogEntry...) { self.init(entries) }

  private enum CodingKeys: CodingKey { case baseIndex, baseTerm, entries }

  public init(from decoder: any Decoder) throws {
    let container = try decoder.container(keyedBy: CodingKeys.self)
    self.init(
      try container.decode([LogEntry].self, forKey: .entries),
      baseIndex: try container.decode(LogIndex.self, forKey: .baseIndex),
      baseTerm: try container.decode(Term.self, forKey: .baseTerm))
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(baseIndex, forKey: .baseIndex)
    try container.encode(baseTerm, forKey: .baseTerm)
    try container.encode(entries, forKey: .entries)
  }

  /// The term and command of each entry, as in `[1:a 2:b]`, or only the ends of a long log.
  public var description: String { LogEntry.list(count: count, entryAt: storage.entry) }
}

/// The entries and base shared by copies of a log.
///
/// Storage is append-only: when one copy truncates its entries, other copies might still need them.
private final class Storage: Sendable {
  let baseIndex: LogIndex
  let baseTerm: Term
  private let entries: Mutex<[LogEntry]>

  init(_ entries: [LogEntry], baseIndex: LogIndex, baseTerm: Term) {
    self.entries = Mutex(entries)
    self.baseIndex = baseIndex
    self.baseTerm = baseTerm
  }

  func entry(_ offset: Int) -> LogEntry {
    LogReads.record(1)
    return entries.withLock { $0[offset] }
  }

  func slice(_ range: Range<Int>) -> [LogEntry] {
    LogReads.record(range.count)
    return entries.withLock { Array($0[range]) }
  }

  /// Stores `entry` at offset `count`, or returns false if a different entry is already there.
  func append(_ entry: LogEntry, after count: Int) -> Bool {
    entries.withLock {
      guard $0.count == count else { return $0[count] == entry }
      $0.append(entry)
      return true
    }
  }
}
