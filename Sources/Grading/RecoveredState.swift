package import Contracts
package import Raft

/// What the changes in a log file add up to.
///
/// It collects the entries in an array and not in a `Log`: a file of a hundred thousand entries is
/// read at once, and the log is needed only at the end.
package struct RecoveredState {
  private var metadata: PersistentState
  /// The index after which the file's entries begin: where the snapshot ends, or earlier.
  private var baseIndex: Int?
  private var entries: [LogEntry] = []

  package init(after snapshot: Snapshot?) { metadata = PersistentState(snapshot: snapshot) }

  private var snapshotIndex: LogIndex { metadata.snapshot?.lastIncludedIndex ?? 0 }

  package var state: PersistentState {
    let term = metadata.snapshot?.lastIncludedTerm ?? 0
    let known = snapshotIndex.number - (baseIndex ?? snapshotIndex.number)
    // After a crash between the two files, the log is older than the snapshot. If it has another
    // entry at the snapshot's end, nothing behind that counts.
    let fits = known == 0 || known <= entries.count && entries[known - 1].term == term
    var state = metadata
    state.log = Log(fits ? Array(entries[known...]) : [], after: snapshotIndex, of: term)
    return state
  }

  package mutating func apply(_ change: Change) throws(MalformedDataError) {
    switch change {
    case .promise(let term, let votedFor):
      (metadata.currentTerm, metadata.votedFor) = (term, votedFor)
    case .entries(let more, let index):
      let base = baseIndex ?? max(0, min(index, snapshotIndex).number)
      let end = base + entries.count
      guard (base...end).contains(index.number) else {
        throw MalformedDataError("it goes on after \(index), and the log ends at \(end)")
      }
      self.baseIndex = base
      entries.removeLast(end - index.number)
      entries.append(contentsOf: more)
    }
  }
}
