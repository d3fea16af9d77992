public import Raft

/// What chapter 10 asks of your `State`: it is one of a cluster whose servers come and go (Ongaro's
/// dissertation, §4).
///
/// A command such as "servers 1 2 3" says which servers the cluster has from its entry on. A leader
/// refuses it while the change may not begin, and whoever wants the change asks again.
public protocol MembershipChapter: SnapshotsChapter {
  // Rules.

  /// The servers of the cluster, as the entries up to `index` leave them.
  func servers(upTo index: LogIndex) -> [ServerID]

  /// Whether these are more than half of the cluster's servers.
  func isMajority(_ voters: Set<ServerID>) -> Bool

  /// Whether this leader may begin now to change the cluster to these servers.
  func mayChange(to new: [ServerID]) -> Bool

  /// Starts or continues replicating to a non-voting member, and returns whether it has caught up.
  func teach(_ newcomer: ServerID) -> Bool

  /// Whether this server belongs to the cluster, or will until the entry that removes it is
  /// committed.
  func isMember() -> Bool

  /// Whether there is a leader, as far as this server knows: itself, or another one.
  ///
  /// While there is one, the server votes for nobody, and follows no later term of a candidate.
  func hearsLeader() -> Bool

  /// Says whether this server would vote for the sender, and changes nothing.
  func receive(_ request: PreVote) -> PreVote.Reply

  // Conversations.

  /// Asks every peer whether it would vote for this server; true as soon as a majority would.
  func wouldWin() async -> Bool
}

extension MembershipChapter {
  public func deliver(_ request: AnyMessage) -> AnyMessage? {
    switch request.base {
    case let request as PreVote: AnyMessage(receive(request))
    case is RequestVote where hearsLeader():
      AnyMessage(RequestVote.Reply(term: report.currentTerm, voteGranted: false))
    default: deliverOfSnapshots(request)
    }
  }
}

/// For a change of several servers at once (§6): "servers 1 2 3 then 4 5 6". From this entry on,
/// both lists count, until an entry has the new one alone.
extension Command {
  public init(servers old: [ServerID], then new: [ServerID]) {
    self.init(Command(servers: old).text + " then" + new.map { " \($0.number)" }.joined())
  }

  /// Both lists; nil where the command is another one.
  public var bothLists: (old: [ServerID], new: [ServerID])? {
    guard text.hasPrefix("servers ") else { return nil }
    let parts = text.split(separator: " then ")
    guard parts.count == 2, let old = Command(String(parts[0])).servers,
      let new = Command("servers \(parts[1])").servers
    else { return nil }
    return (old, new)
  }
}
