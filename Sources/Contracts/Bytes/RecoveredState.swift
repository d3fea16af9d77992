package import Raft

/// The persistent state that results from replaying a write-ahead log on top of a snapshot.
///
/// A file may hold a hundred thousand entries, so they're collected in a plain array, and the `Log`
/// is built only once, at the end.
package struct RecoveredState {
  private var metadata: PersistentState
  /// The index just before the file's first entry. It never exceeds the snapshot's last index.
  private var baseIndex: Int?
  private var entries: [LogEntry] = []

  package init(snapshot: Snapshot?) { metadata = PersistentState(snapshot: snapshot) }

  private var snapshotIndex: LogIndex { metadata.snapshot?.lastIncludedIndex ?? 0 }

  package var state: PersistentState {
    let term = metadata.snapshot?.lastIncludedTerm ?? 0
    let overlap = snapshotIndex.number - (baseIndex ?? snapshotIndex.number)
    // A crash after saving the snapshot but before rewriting the log leaves the old entries on
    // disk. If they conflict with the snapshot's last entry, discard everything after that entry.
    let isConsistent = overlap == 0 || overlap <= entries.count && entries[overlap - 1].term == term
    var state = metadata
    state.log = Log(
      isConsistent ? Array(entries[overlap...]) : [], baseIndex: snapshotIndex, baseTerm: term)
    return state
  }

  package mutating func apply(_ change: WALChange) throws(MalformedDataError) {
    switch change {
    case .promise(let term, let votedFor):
      metadata.currentTerm = term
      metadata.votedFor = votedFor
    case .entries(let newEntries, let index):
      let base = baseIndex ?? max(0, min(index, snapshotIndex).number)
      let end = base + entries.count
      guard (base...end).contains(index.number) else {
        throw MalformedDataError("it appends after index \(index), but the log ends at \(end)")
      }
      baseIndex = base
      entries.removeLast(end - index.number)
      entries.append(contentsOf: newEntries)
    }
  }
}
