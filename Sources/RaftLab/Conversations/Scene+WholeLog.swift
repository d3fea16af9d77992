internal import Contracts
internal import Platform
package import Raft

/// Checks compare messages, commits and answers with the server's log. A server that takes
/// snapshots reports only the end of it, so the scene remembers the entries that it has seen.
extension Scene {
  /// Notes entries that the server has, or is given.
  package func remember(_ entries: [LogEntry], after index: LogIndex) {
    if !entries.isEmpty { seen.value.append(Log(entries, after: index)) }
  }

  /// The server's log, with the entries that have gone into a snapshot during the scene.
  package func whole(_ log: Log) -> Log {
    guard log.baseIndex > 0 else { return log }
    let sent = sentEntries.map { Log($0.sent.request.entries, after: $0.sent.request.prevLogIndex) }
    let pieces = seen.value + sent
    var (index, term, earlier) = (log.baseIndex, log.baseTerm, [LogEntry]())
    // A snapshot has what is committed. Of several entries for one index, that is the latest whose
    // term is not after that of the next entry.
    while let entry = pieces.compactMap({ $0[index] }).filter({ $0.term <= term })
      .max(by: { $0.term < $1.term })
    {
      earlier.append(entry)
      (index, term) = (index.previous, entry.term)
    }
    return index > 0 ? log : Log(earlier.reversed() + log.entries)
  }
}
