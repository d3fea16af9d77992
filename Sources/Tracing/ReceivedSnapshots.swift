internal import Contracts
public import Raft

/// The snapshots that have come to servers from their leaders.
///
/// A server's report shows that its log begins later than before. Only what has come to it tells
/// whether it has installed a snapshot, or taken its own.
public struct ReceivedSnapshots: Sendable {
  /// The requests, by the numbers of their messages.
  private var sent: [Int: InstallSnapshot] = [:]
  private var received: [ServerID: [InstallSnapshot]] = [:]

  public init() {}

  /// Takes the next event of a run.
  ///
  /// - Returns: the request whose snapshot the server has installed in this event, if it has.
  @discardableResult
  public mutating func process(_ event: Trace.Event) -> InstallSnapshot? {
    guard let id = event.server else { return nil }
    if let number = event.number,
      let request = event.message?.base as? InstallSnapshot ?? sent[number]
    {
      if event.kind == .sent { sent[number] = request }
      if event.kind == .delivered { received[id, default: []].append(request) }
    }
    guard let requests = received[id], let before = event.before else { return nil }
    let after = event.after ?? before
    let (known, base) = (before.commitIndex ?? 0, after.baseIndex ?? 0)
    received[id] = requests.filter { $0.lastIncludedIndex > after.commitIndex ?? 0 }
    // Of two leaders' equal ones, the later one has come just now.
    let last = requests.map(\.lastIncludedIndex).filter { $0 > known && $0 <= base }.max()
    return requests.last { $0.lastIncludedIndex == last }
  }
}

extension InstallSnapshot {
  package var lastIncludedIndex: LogIndex { snapshot.lastIncludedIndex }
}
