internal import Raft

/// What tells an entry from all others (§5.3).
struct EntryID: Hashable {
  let index: LogIndex
  let term: Term
}

/// Every entry that was ever seen in a log, and what stood before it: what Log Matching is about.
///
/// Each entry has a number that stands for itself and all before it. So whether two logs agree up
/// to an index is one comparison, and a server that appends costs what it appends.
struct LogHistory {
  private struct KnownEntry {
    let number: Int
    let server: ServerID
    /// What stood before it, and its command. Both are nil of an entry that was only seen as the
    /// last one of a snapshot.
    var entry: (previous: Int, command: Command)?
  }

  /// What is wrong with an entry that a server has taken into its log.
  enum Mismatch {
    /// Another entry was seen of this index and term, in another server's log.
    case differentCommand(Command, ServerID)
    /// The same entry was seen, and another one before it.
    case differentPrefix(ServerID)
  }

  /// The servers that the cluster has, from an entry on.
  typealias Configuration = (from: LogIndex, servers: [ServerID])

  /// A server's log as last seen, across its lives.
  private struct ObservedLog {
    var log = Log()
    /// The number of the log's base, and those of its entries.
    var base = 0
    var numbers: [Int] = []
    /// As this log tells it.
    var members: [Configuration]
  }

  private var knownEntries: [EntryID: KnownEntry] = [:]
  private var count = 0
  private var observedLogs: [ObservedLog]
  private let initialMembers: [ServerID]

  init(servers: Int, initialMembers: [ServerID]) {
    self.initialMembers = initialMembers
    observedLogs = Array(repeating: ObservedLog(members: [(0, initialMembers)]), count: servers)
  }

  func log(of id: ServerID) -> Log { observedLogs[id.number - 1].log }

  /// All memberships that a server's log tells, in order. It goes by the last one.
  func configurations(of id: ServerID) -> [Configuration] {
    observedLogs[id.number - 1].members
  }

  func members(of id: ServerID) -> [ServerID] {
    observedLogs[id.number - 1].members.last?.servers ?? []
  }

  /// A server goes on from a snapshot, and from what that says of the cluster.
  mutating func restore(_ id: ServerID, from snapshot: Snapshot) {
    let last = snapshot.lastIncludedIndex
    observedLogs[id.number - 1].members.removeAll { $0.from <= last }
    observedLogs[id.number - 1].members.insert((last, snapshot.servers), at: 0)
  }

  /// Follows a server's log to where it is now, and says what changed.
  mutating func update(
    _ id: ServerID, to log: Log, onMismatch: (LogIndex, LogEntry, Mismatch) -> Void
  ) -> Log.Change {
    let offset = id.number - 1
    let change = log.changes(since: observedLogs[offset].log)
    let numbered = min(change.kept, rebase(offset, to: log))
    observedLogs[offset].log = log
    observedLogs[offset].numbers.removeLast(
      observedLogs[offset].numbers.count - (numbered.number - log.baseIndex.number))
    while let last = observedLogs[offset].members.last, last.from > numbered {
      observedLogs[offset].members.removeLast()
    }
    // The server crashed before its first snapshot was saved, and has its whole log again.
    if observedLogs[offset].members.isEmpty { observedLogs[offset].members = [(0, initialMembers)] }
    var index = numbered
    for entry in numbered == change.kept ? change.appended : log.suffix(from: numbered.next) {
      index = index.next
      let previous = observedLogs[offset].numbers.last ?? observedLogs[offset].base
      let (number, problem) = register(entry, at: index, after: previous, by: id)
      observedLogs[offset].numbers.append(number)
      if let servers = entry.command.servers {
        observedLogs[offset].members.append((index, servers))
      }
      if let problem { onMismatch(index, entry, problem) }
    }
    return change
  }

  /// Lets the numbers of a log begin where it begins now.
  ///
  /// - Returns: the last index that has a number.
  private mutating func rebase(_ offset: Int, to log: Log) -> LogIndex {
    let old = observedLogs[offset]
    if log.baseIndex > 0 || old.log.baseIndex > 0 {
      let base = number(ofBaseOf: log, by: ServerID(offset + 1))
      let dropped = log.baseIndex.number - old.log.baseIndex.number
      let isSame =
        dropped == 0 && old.base == base
        || old.numbers.indices.contains(dropped - 1) && old.numbers[dropped - 1] == base
      observedLogs[offset].base = base
      if dropped != 0 || !isSame {
        observedLogs[offset].numbers = isSame ? Array(old.numbers.dropFirst(dropped)) : []
      }
    }
    return LogIndex(log.baseIndex.number + observedLogs[offset].numbers.count)
  }

  private mutating func number(ofBaseOf log: Log, by id: ServerID) -> Int {
    guard log.baseIndex > 0 else { return 0 }
    let key = EntryID(index: log.baseIndex, term: log.baseTerm)
    if let base = knownEntries[key] { return base.number }
    count += 1
    knownEntries[key] = KnownEntry(number: count, server: id)
    return count
  }

  /// The entry's number: a new one, too, where it does not fit what was seen before.
  private mutating func register(
    _ entry: LogEntry, at index: LogIndex, after previous: Int, by id: ServerID
  ) -> (Int, Mismatch?) {
    let key = EntryID(index: index, term: entry.term)
    guard let other = knownEntries[key], let seen = other.entry else {
      if knownEntries[key] == nil { count += 1 }
      let number = knownEntries[key]?.number ?? count
      knownEntries[key] = KnownEntry(number: number, server: id, entry: (previous, entry.command))
      return (number, nil)
    }
    if seen.command == entry.command, seen.previous == previous { return (other.number, nil) }
    count += 1
    return (
      count,
      seen.command == entry.command
        ? .differentPrefix(other.server) : .differentCommand(seen.command, other.server)
    )
  }
}

extension LogHistory {
  /// What a log has at an index, in words: "has term 3 there", "ends at index 4".
  static func describe(_ log: Log, at index: LogIndex) -> String {
    if index < log.baseIndex { return "begins after index \(log.baseIndex)" }
    guard let term = log.term(at: index) else {
      return log.isEmpty ? "is empty" : "ends at index \(log.lastIndex)"
    }
    return "has an entry of term \(term) there"
  }
}

extension Log {
  /// Whether this log has an entry, or had it. What is in a snapshot was committed, so it was the
  /// same in all logs.
  func hasEntry(_ index: LogIndex, term: Term) -> Bool {
    index < baseIndex || self.term(at: index) == term
  }
}
