package import Contracts
package import Raft

/// What the changes in a log file add up to.
///
/// It collects the entries in an array and not in a `Log`: a file of a hundred thousand entries is
/// read at once, and the log is needed only at the end.
package struct Replay {
  private var promise: PersistentState
  /// The index after which the file's entries begin: where the snapshot ends, or earlier.
  private var base: Int?
  private var entries: [LogEntry] = []

  package init(after snapshot: Snapshot?) { promise = PersistentState(snapshot: snapshot) }

  private var last: LogIndex { promise.snapshot?.lastIncludedIndex ?? 0 }

  package var state: PersistentState {
    let term = promise.snapshot?.lastIncludedTerm ?? 0
    let known = last.number - (base ?? last.number)
    // After a crash between the two files, the log is older than the snapshot. If it has another
    // entry at the snapshot's end, nothing behind that counts.
    let fits = known == 0 || known <= entries.count && entries[known - 1].term == term
    var state = promise
    state.log = Log(fits ? Array(entries[known...]) : [], after: last, of: term)
    return state
  }

  package mutating func apply(_ change: Change) throws(Malformed) {
    switch change {
    case .promise(let term, let votedFor):
      (promise.currentTerm, promise.votedFor) = (term, votedFor)
    case .entries(let more, let index):
      let base = base ?? max(0, min(index, last).number)
      let end = base + entries.count
      guard (base...end).contains(index.number) else {
        throw Malformed("it goes on after \(index), and the log ends at \(end)")
      }
      self.base = base
      entries.removeLast(end - index.number)
      entries.append(contentsOf: more)
    }
  }
}
