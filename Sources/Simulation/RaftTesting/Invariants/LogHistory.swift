package import Raft

/// The index and term that uniquely identify a log entry (§5.3).
struct EntryID: Hashable {
  let index: LogIndex
  let term: Term
}

/// Every entry ever observed in any log, along with its predecessor, for checking Log Matching.
///
/// Each entry gets a number that identifies the entire prefix ending with it. Comparing two
/// prefixes therefore takes constant time, and the cost of an update is proportional to the new
/// entries.
package struct LogHistory {
  private struct KnownEntry {
    let number: Int
    let server: ServerID
    /// The previous entry's number and this entry's command. Nil if the entry has only been
    /// observed as a snapshot's last entry.
    var entry: (previous: Int, command: Command)?
  }

  /// A way in which a newly appended entry violates Log Matching.
  enum Mismatch {
    /// The given server had a different command with the same index and term.
    case differentCommand(Command, ServerID)
    /// The given server had the same entry after a different prefix.
    case differentPrefix(ServerID)
  }

  package typealias Configuration = (from: LogIndex, servers: [ServerID])

  /// A server's most recently observed log. This record is kept when the server restarts.
  private struct ObservedLog {
    var log = Log()
    /// The prefix number of the log's base. `numbers` has the prefix numbers of later entries.
    var base = 0
    var numbers: [Int] = []
    var configurations: [Configuration]
  }

  private var knownEntries: [EntryID: KnownEntry] = [:]
  private var prefixCount = 0
  private var observedLogs: [ObservedLog]
  private let initialMembers: [ServerID]

  init(servers: Int, initialMembers: [ServerID]) {
    self.initialMembers = initialMembers
    observedLogs = Array(
      repeating: ObservedLog(configurations: [(0, initialMembers)]), count: servers)
  }

  func log(of id: ServerID) -> Log { observedLogs[id.number - 1].log }

  /// Returns the configurations in a server's log, ending with the current configuration.
  package func configurations(of id: ServerID) -> [Configuration] {
    observedLogs[id.number - 1].configurations
  }

  package func members(of id: ServerID) -> [ServerID] {
    observedLogs[id.number - 1].configurations.last?.servers ?? []
  }

  /// Forgets the entries that a server created in terms higher than `term`, and has since lost.
  mutating func forgetEntries(of id: ServerID, after term: Term, missingFrom log: Log) {
    knownEntries = knownEntries.filter { key, entry in
      key.term <= term || entry.server != id || log.hasEntry(key.index, term: key.term)
    }
  }

  mutating func restore(_ id: ServerID, from snapshot: Snapshot) {
    let last = snapshot.lastIncludedIndex
    observedLogs[id.number - 1].configurations.removeAll { $0.from <= last }
    observedLogs[id.number - 1].configurations.insert((last, snapshot.configuration), at: 0)
  }

  /// Records a server's current log, and returns what changed.
  mutating func update(
    _ id: ServerID, to log: Log, onMismatch: (LogIndex, LogEntry, Mismatch) -> Void
  ) -> Log.Difference {
    let offset = id.number - 1
    let change = log.changes(since: observedLogs[offset].log)
    let keptIndex = min(change.lastCommonIndex, rebase(offset, to: log))
    observedLogs[offset].log = log
    observedLogs[offset].numbers.removeLast(
      observedLogs[offset].numbers.count - (keptIndex.number - log.baseIndex.number))
    while let last = observedLogs[offset].configurations.last, last.from > keptIndex {
      observedLogs[offset].configurations.removeLast()
    }
    // No configuration is left if the server crashed before persisting its first snapshot.
    if observedLogs[offset].configurations.isEmpty {
      observedLogs[offset].configurations = [(0, initialMembers)]
    }
    var index = keptIndex
    for entry in keptIndex == change.lastCommonIndex
      ? change.appended : log.suffix(from: keptIndex.next)
    {
      index = index.next
      let previous = observedLogs[offset].numbers.last ?? observedLogs[offset].base
      let (number, mismatch) = register(entry, at: index, previousPrefix: previous, server: id)
      observedLogs[offset].numbers.append(number)
      if let servers = entry.command.configuration {
        observedLogs[offset].configurations.append((index, servers))
      }
      if let mismatch { onMismatch(index, entry, mismatch) }
    }
    return change
  }

  /// Realigns a log's prefix numbers with its new base, and returns the last numbered index.
  private mutating func rebase(_ offset: Int, to log: Log) -> LogIndex {
    let old = observedLogs[offset]
    if log.baseIndex > 0 || old.log.baseIndex > 0 {
      let base = basePrefixNumber(log: log, server: ServerID(offset + 1))
      let shift = log.baseIndex.number - old.log.baseIndex.number
      let hasSamePrefix =
        shift == 0 && old.base == base
        || old.numbers.indices.contains(shift - 1) && old.numbers[shift - 1] == base
      observedLogs[offset].base = base
      if shift != 0 || !hasSamePrefix {
        observedLogs[offset].numbers = hasSamePrefix ? Array(old.numbers.dropFirst(shift)) : []
      }
    }
    return LogIndex(log.baseIndex.number + observedLogs[offset].numbers.count)
  }

  private mutating func basePrefixNumber(log: Log, server id: ServerID) -> Int {
    guard log.baseIndex > 0 else { return 0 }
    let key = EntryID(index: log.baseIndex, term: log.baseTerm)
    if let base = knownEntries[key] { return base.number }
    prefixCount += 1
    knownEntries[key] = KnownEntry(number: prefixCount, server: id)
    return prefixCount
  }

  /// Returns the entry's prefix number, which is new if the entry conflicts with a known one.
  private mutating func register(
    _ entry: LogEntry, at index: LogIndex, previousPrefix previous: Int, server id: ServerID
  ) -> (Int, Mismatch?) {
    let key = EntryID(index: index, term: entry.term)
    guard let other = knownEntries[key], let seen = other.entry else {
      if knownEntries[key] == nil { prefixCount += 1 }
      let number = knownEntries[key]?.number ?? prefixCount
      knownEntries[key] = KnownEntry(number: number, server: id, entry: (previous, entry.command))
      return (number, nil)
    }
    if seen.command == entry.command, seen.previous == previous { return (other.number, nil) }
    prefixCount += 1
    if seen.command == entry.command { return (prefixCount, .differentPrefix(other.server)) }
    return (prefixCount, .differentCommand(seen.command, other.server))
  }
}

extension Log {
  /// Describes the log at an index, as in "has term 3 at index 5" or "ends at index 4".
  package func describeEntry(at index: LogIndex) -> String {
    if index < baseIndex { return "starts after index \(baseIndex)" }
    if let term = term(at: index) { return "has term \(term) at index \(index)" }
    return isEmpty ? "is empty" : "ends at index \(lastIndex)"
  }

  /// Returns whether the log contains the entry or has compacted it. Compacted entries were
  /// committed, so they're the same in every log.
  package func hasEntry(_ index: LogIndex, term: Term) -> Bool {
    index < baseIndex || self.term(at: index) == term
  }
}
