internal import Raft

/// Follows the cluster's configuration through a server's reports, reading each entry only once.
struct ConfigurationTracker {
  private let founders: [ServerID]
  private(set) var servers: [ServerID]
  /// The last entry that has been read.
  private var seen: (index: LogIndex, term: Term) = (0, 0)

  init(founders: [ServerID]) {
    self.founders = founders
    servers = founders
  }

  mutating func update(with state: PersistentState) {
    let log = state.log
    // By the Log Matching Property, if that entry is still there, so is everything before it.
    if log.term(at: seen.index) != seen.term {
      (servers, seen.index) = (state.snapshot?.servers ?? founders, log.baseIndex)
    }
    let new = log.suffix(from: seen.index.next)
    servers = new.reversed().lazy.compactMap(\.command.servers).first ?? servers
    seen = (log.lastIndex, log.lastTerm)
  }
}
