public import Raft

/// Tracks the snapshots that servers have received from their leaders.
///
/// A server's report shows that its log was compacted, but not why. Tracking the requests reveals
/// whether the server installed a leader's snapshot or took its own.
public struct ReceivedSnapshots: Sendable {
  private var sentRequests: [Int: InstallSnapshot] = [:]
  private var receivedRequests: [ServerID: [InstallSnapshot]] = [:]

  public init() {}

  /// Processes the next event. If it installs a snapshot, returns the request that carried it.
  @discardableResult
  public mutating func process(_ event: Trace.Event) -> InstallSnapshot? {
    guard let id = event.server else { return nil }
    if let number = event.number,
      let request = event.message?.base as? InstallSnapshot ?? sentRequests[number]
    {
      if event.kind == .sent { sentRequests[number] = request }
      if event.kind == .delivered { receivedRequests[id, default: []].append(request) }
    }
    guard let requests = receivedRequests[id], let before = event.before else { return nil }
    let after = event.after ?? before
    let (commitIndex, baseIndex) = (before.commitIndex ?? 0, after.baseIndex ?? 0)
    receivedRequests[id] = requests.filter { $0.lastIncludedIndex > after.commitIndex ?? 0 }
    // If two leaders sent the same snapshot, attribute the installation to the later request.
    let indexes = requests.map(\.lastIncludedIndex)
    let installedIndex = indexes.filter { $0 > commitIndex && $0 <= baseIndex }.max()
    return requests.last { $0.lastIncludedIndex == installedIndex }
  }
}

extension InstallSnapshot {
  package var lastIncludedIndex: LogIndex { snapshot.lastIncludedIndex }
}
