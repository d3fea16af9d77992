internal import Raft

/// Tracks the cluster's configuration as a server's log changes, reading each entry only once.
struct ConfigurationTracker {
  private let initialConfiguration: [ServerID]
  private(set) var servers: [ServerID]
  /// The last log entry that `update` has scanned.
  private var lastScanned: (index: LogIndex, term: Term) = (0, 0)

  init(initialConfiguration: [ServerID]) {
    self.initialConfiguration = initialConfiguration
    servers = initialConfiguration
  }

  mutating func update(with state: PersistentState) {
    let log = state.log
    // By the Log Matching Property, if the last scanned entry is unchanged, so are earlier entries.
    if log.term(at: lastScanned.index) != lastScanned.term {
      servers = state.snapshot?.configuration ?? initialConfiguration
      lastScanned.index = log.baseIndex
    }
    let newEntries = log.suffix(from: lastScanned.index.next)
    servers = newEntries.reversed().lazy.compactMap(\.command.configuration).first ?? servers
    lastScanned = (log.lastIndex, log.lastTerm)
  }
}
