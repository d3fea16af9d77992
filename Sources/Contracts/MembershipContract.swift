public import Raft

/// The requirements for your `State` in chapter 10: a server in a cluster whose membership can
/// change (Ongaro's dissertation, §4).
///
/// A command such as "servers 1 2 3" sets the configuration, starting at its index. If the change
/// can't start yet, the leader rejects the command and the client retries.
public protocol MembershipContract: SnapshotsContract {
  // MARK: Synchronous methods

  /// Returns the configuration in effect at `index`.
  func configuration(at index: LogIndex) -> [ServerID]

  /// Returns whether `servers` form a quorum of the current configuration.
  func isQuorum(_ servers: Set<ServerID>) -> Bool

  /// Returns whether this leader can start changing to the `proposed` configuration right now.
  func canChangeConfiguration(to proposed: [ServerID]) -> Bool

  /// Starts or continues replicating to a non-voting member, and returns whether it has caught up.
  func catchUp(_ server: ServerID) -> Bool

  /// Returns whether this server may start an election.
  ///
  /// A member may do so until its removal is committed.
  func canCampaign() -> Bool

  /// Returns whether this server is the leader, or believes that there's a current leader.
  ///
  /// While this is true, the server neither grants votes nor adopts a candidate's higher term.
  func hasActiveLeader() -> Bool

  /// Tells the sender whether this server would vote for it. No state changes.
  func receive(_ request: PreVote) -> PreVote.Reply

  // MARK: Async methods

  /// Requests a pre-vote from every peer, and returns true as soon as a quorum has agreed.
  func requestPreVotes() async -> Bool
}

extension MembershipContract {
  public func deliver(_ request: AnyMessage) -> AnyMessage? {
    switch request.base {
    case let request as PreVote: AnyMessage(receive(request))
    case is RequestVote where hasActiveLeader():
      AnyMessage(RequestVote.Reply(term: report.currentTerm, voteGranted: false))
    default: dispatchSnapshotRPC(request)
    }
  }
}

/// Joint consensus (§6) changes several servers at once with a command such as "servers 1 2 3 then
/// 4 5 6". Both configurations apply until a later entry contains only the new configuration.
extension Command {
  public init(jointConfigurationFrom old: [ServerID], to new: [ServerID]) {
    self.init(Command(configuration: old).text + " then" + new.map { " \($0.number)" }.joined())
  }

  /// The old and new configurations, or nil if this isn't a joint configuration.
  public var jointConfiguration: (old: [ServerID], new: [ServerID])? {
    guard text.hasPrefix("servers ") else { return nil }
    let parts = text.split(separator: " then ")
    guard parts.count == 2, let old = Command(String(parts[0])).configuration,
      let new = Command("servers \(parts[1])").configuration
    else { return nil }
    return (old, new)
  }
}
