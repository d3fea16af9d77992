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
  private struct Known {
    let number: Int
    let server: ServerID
    /// What stood before it, and its command. Both are nil of an entry that was only seen as the
    /// last one of a snapshot.
    var entry: (previous: Int, command: Command)?
  }

  /// What is wrong with an entry that a server has taken into its log.
  enum Problem {
    /// Another entry was seen of this index and term, in another server's log.
    case otherCommand(Command, ServerID)
    /// The same entry was seen, and another one before it.
    case otherPast(ServerID)
  }

  /// The servers that the cluster has, from an entry on.
  typealias Membership = (from: LogIndex, servers: [ServerID])

  /// A server's log as last seen, across its lives.
  private struct Seen {
    var log = Log()
    /// The number of the log's base, and those of its entries.
    var base = 0
    var numbers: [Int] = []
    /// As this log tells it.
    var members: [Membership]
  }

  private var known: [EntryID: Known] = [:]
  private var count = 0
  private var seen: [Seen]
  private let founders: [ServerID]

  init(servers: Int, founders: [ServerID]) {
    self.founders = founders
    seen = Array(repeating: Seen(members: [(0, founders)]), count: servers)
  }

  func log(of id: ServerID) -> Log { seen[id.number - 1].log }

  /// All memberships that a server's log tells, in order. It goes by the last one.
  func memberships(of id: ServerID) -> [Membership] {
    seen[id.number - 1].members
  }

  func members(of id: ServerID) -> [ServerID] { seen[id.number - 1].members.last?.servers ?? [] }

  /// A server goes on from a snapshot, and from what that says of the cluster.
  mutating func restore(_ id: ServerID, from snapshot: Snapshot) {
    let last = snapshot.lastIncludedIndex
    seen[id.number - 1].members.removeAll { $0.from <= last }
    seen[id.number - 1].members.insert((last, snapshot.servers), at: 0)
  }

  /// Follows a server's log to where it is now, and says what changed.
  mutating func follow(
    _ id: ServerID, to log: Log, found: (LogIndex, LogEntry, Problem) -> Void
  ) -> Log.Change {
    let offset = id.number - 1
    let change = log.changes(since: seen[offset].log)
    let numbered = min(change.kept, rebase(offset, to: log))
    seen[offset].log = log
    seen[offset].numbers.removeLast(
      seen[offset].numbers.count - (numbered.number - log.baseIndex.number))
    while let last = seen[offset].members.last, last.from > numbered {
      seen[offset].members.removeLast()
    }
    // The server crashed before its first snapshot was saved, and has its whole log again.
    if seen[offset].members.isEmpty { seen[offset].members = [(0, founders)] }
    var index = numbered
    for entry in numbered == change.kept ? change.appended : log.suffix(from: numbered.next) {
      index = index.next
      let previous = seen[offset].numbers.last ?? seen[offset].base
      let (number, problem) = enter(entry, at: index, after: previous, by: id)
      seen[offset].numbers.append(number)
      if let servers = entry.command.servers { seen[offset].members.append((index, servers)) }
      if let problem { found(index, entry, problem) }
    }
    return change
  }

  /// Lets the numbers of a log begin where it begins now.
  ///
  /// - Returns: the last index that has a number.
  private mutating func rebase(_ offset: Int, to log: Log) -> LogIndex {
    let old = seen[offset]
    if log.baseIndex > 0 || old.log.baseIndex > 0 {
      let base = number(ofBaseOf: log, by: ServerID(offset + 1))
      let dropped = log.baseIndex.number - old.log.baseIndex.number
      let isSame =
        dropped == 0 && old.base == base
        || old.numbers.indices.contains(dropped - 1) && old.numbers[dropped - 1] == base
      seen[offset].base = base
      if dropped != 0 || !isSame {
        seen[offset].numbers = isSame ? Array(old.numbers.dropFirst(dropped)) : []
      }
    }
    return LogIndex(log.baseIndex.number + seen[offset].numbers.count)
  }

  private mutating func number(ofBaseOf log: Log, by id: ServerID) -> Int {
    guard log.baseIndex > 0 else { return 0 }
    let key = EntryID(index: log.baseIndex, term: log.baseTerm)
    if let base = known[key] { return base.number }
    count += 1
    known[key] = Known(number: count, server: id)
    return count
  }

  /// The entry's number: a new one, too, where it does not fit what was seen before.
  private mutating func enter(
    _ entry: LogEntry, at index: LogIndex, after previous: Int, by id: ServerID
  ) -> (Int, Problem?) {
    let key = EntryID(index: index, term: entry.term)
    guard let other = known[key], let seen = other.entry else {
      if known[key] == nil { count += 1 }
      let number = known[key]?.number ?? count
      known[key] = Known(number: number, server: id, entry: (previous, entry.command))
      return (number, nil)
    }
    if seen.command == entry.command, seen.previous == previous { return (other.number, nil) }
    count += 1
    return (
      count,
      seen.command == entry.command
        ? .otherPast(other.server) : .otherCommand(seen.command, other.server)
    )
  }
}

extension LogHistory {
  /// What a log has at an index, in words: "has term 3 there", "ends at index 4".
  static func tells(_ log: Log, at index: LogIndex) -> String {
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
  func has(_ index: LogIndex, of term: Term) -> Bool {
    index < baseIndex || self.term(at: index) == term
  }
}
