internal import Raft

/// Tracks the cluster's configuration as a server's log changes, reading each entry only once.
struct ConfigurationTracker {
  private let founders: [ServerID]
  private(set) var servers: [ServerID]
  /// The last log entry that `update` has scanned.
  private var lastScanned: (index: LogIndex, term: Term) = (0, 0)

  init(founders: [ServerID]) {
    self.founders = founders
    servers = founders
  }

  mutating func update(with state: PersistentState) {
    let log = state.log
    // By the Log Matching Property, if the last scanned entry is unchanged, so are earlier entries.
    if log.term(at: lastScanned.index) != lastScanned.term {
      (servers, lastScanned.index) = (state.snapshot?.configuration ?? founders, log.baseIndex)
    }
    let newEntries = log.suffix(from: lastScanned.index.next)
    servers = newEntries.reversed().lazy.compactMap(\.command.configuration).first ?? servers
    lastScanned = (log.lastIndex, log.lastTerm)
  }
}
