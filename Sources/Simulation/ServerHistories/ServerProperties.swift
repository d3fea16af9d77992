package import Grading
internal import RaftTesting

/// The properties that `ServerHistory` checks.
extension RandomHistory.Property {
  static let terms: Self = Self(
    "A server rejects a stale leader, and follows any other in that leader's term.",
    section: "§5.1",
    in: "receive(_: AppendEntries)", "appendEntries", "observe")
  static let keepsVote: Self = Self(
    "A server clears its vote when its term increases, and at no other time.", section: "§5.2",
    in: "receive(_: AppendEntries)", "observe")
  static let candidateTerm: Self = Self(
    "A server adopts the higher term of a vote request that it considers, and otherwise keeps its "
      + "own.", section: "§5.1", in: "receive(_: RequestVote)", "observe")
  static let monotonicCommit: Self = Self(
    "commitIndex never decreases while a server is running.", section: "Figure 2")
  package static let logBase: Self = Self(
    "A compacted log keeps the index and term of the last entry it dropped, even if it's empty.",
    section: "§7", ids: ["9.6.log-base"], in: "replay", "recover")
  static let voting: Self = Self(
    "A server votes once per term, and only for a log at least as up to date as its own.",
    section: "§5.2, §5.4.1", in: "isUpToDate")
  static let candidacy: Self = Self(
    "A candidate sends the index and term of its last entry.",
    section: "§5.4.1", in: "makeRequestVote")
  static let consistencyCheck: Self = Self(
    "A follower accepts a request if and only if its log matches at prevLogIndex.", section: "§5.3",
    in: "appendEntries", "receive(_: AppendEntries)")
  static let merge: Self = Self(
    "A follower adds the leader's entries, and removes only those that conflict.", section: "§5.3",
    in: "appendEntries", "receive(_: AppendEntries)")
  static let followerCommit: Self = Self(
    "A follower commits what its leader has committed, as far as their logs are known to match.",
    section: "Figure 2", in: "appendEntries")
  static let appendOnly: Self = Self(
    "A leader appends its commands in order, and never changes its other entries.", section: "§5.3",
    in: "propose", "submit")
  static let redirect: Self = Self(
    "A server that isn't the leader names the leader of its current term, if it knows one.",
    section: "§8", in: "propose")
  static let request: Self = Self(
    "A request carries the leader's term, its commit index, and a slice of its log.",
    section: "§5.3", in: "makeAppendEntries")
  static let progress: Self = Self(
    "matchIndex is the highest index that the peer acknowledged in this term, and a success "
      + "moves nextIndex past the entries that it acknowledges.", section: "§5.3",
    in: "receive(_: AppendEntries.Reply, from: ServerID, to: AppendEntries)", "didBecomeLeader",
    "catchUp")
  static let commitRule: Self = Self(
    "A leader commits the last entry from its own term that a quorum has stored.",
    section: "§5.4.2", in: "advanceCommitIndex")
  package static let currentTermOnly: Self = Self(
    .currentTermOnly,
    in: "advanceCommitIndex")
  static let applying: Self = Self(
    "A server applies each committed entry once, in order.", section: "Figure 2",
    in: "applyCommitted")
  static let responses: Self = Self(
    "A client gets the result of its own entry, or `.unknown` if the leader steps down first.",
    section: "§8", in: "submit", "applyCommitted", "didStepDown")
  static let recovery: Self = Self(
    "A restarted server has everything it persisted, and nothing it had discarded by then.",
    section: "Figure 2", in: "recover", "replay", "persist")
  static let volatileState: Self = Self(
    "A server restarts as a follower, and knows only what it had persisted.",
    section: "Figure 2")
  static let compaction: Self = Self(
    "A snapshot replaces exactly the applied entries, and records the state at the last of them.",
    section: "§7", in: "takeSnapshot")
  static let snapshotRequest: Self = Self(
    "A peer gets the latest snapshot if and only if its next entry has been compacted.",
    section: "§7", in: "makeInstallSnapshot")
  static let configuration: Self = Self(
    "A server uses the latest configuration in its log or snapshot.", section: "dissertation, §4.1",
    in: "configuration")
  static let quorum: Self = Self(
    "A quorum is more than half of the cluster's current servers.",
    section: "§5.2", in: "isQuorum",
    "receive(_: RequestVote.Reply, from: ServerID, to: RequestVote)")
  static let changes: Self = Self(
    "A leader changes one server at a time, once it has committed an entry from its own term and "
      + "any new server has caught up.", section: "dissertation, §4.1, §4.2.1",
    in: "canChangeConfiguration",
    "catchUp")
  static let membership: Self = Self(
    "A server is a member if it's in the committed configuration or any later one.",
    section: "dissertation, §4.2.2", in: "canCampaign")
  static let preVote: Self = Self(
    "A server grants a pre-vote if it has no working leader and the sender's log is up to date.",
    section: "dissertation, §9.6", in: "hasActiveLeader", "receive(_: PreVote)")
}
