internal import Grading

/// The properties of `ServerHistory` that have their own rule IDs in chapter 9.
extension RandomHistory.Property {
  static let appliedState: Self = Self(
    "A snapshot holds the applied state, and the index and term of the last applied entry.",
    section: "§7", ids: ["9.2.applied"], in: "takeSnapshot")
  static let snapshotServers: Self = Self(
    "A snapshot lists every server in the cluster, including this one.", section: "§7",
    ids: ["9.2.configuration"], in: "takeSnapshot")
  static let keepsUnapplied: Self = Self(
    "Compaction keeps every unapplied entry at its original index.", section: "§7",
    ids: ["9.2.keeps-suffix"], in: "takeSnapshot")
  static let compactsAgain: Self = Self(
    "A server can compact repeatedly, and its entries keep their indexes.", section: "§7",
    ids: ["9.2.repeated"], in: "takeSnapshot")
  static let overlap: Self = Self(
    "If a request overlaps the snapshot, the follower appends only the entries after it.",
    section: "§7", ids: ["9.4.overlap"], in: "droppingCompactedEntries")
  static let oldRequest: Self = Self(
    "A request whose entries are all in the snapshot succeeds and changes nothing.", section: "§7",
    ids: ["9.4.already-compacted"], in: "droppingCompactedEntries")
  static let delayedRequest: Self = Self(
    "A delayed request doesn't remove entries that later requests added.", section: "§7",
    ids: ["9.4.keeps-suffix"], in: "droppingCompactedEntries")
  static let sameSender: Self = Self(
    "The trimmed request keeps its original term and leader.", section: "§7",
    ids: ["9.4.same-sender"], in: "droppingCompactedEntries")
  static let beyondLog: Self = Self(
    "A snapshot that extends past the log replaces the entire log.", section: "§7, Figure 13",
    ids: ["9.8.replaces-log"], in: "receive(_: InstallSnapshot)")
  static let installedState: Self = Self(
    "An installed snapshot replaces the store, and everything it covers is committed and applied.",
    section: "§7, Figure 13", under: beyondLog.rules, in: "receive(_: InstallSnapshot)")
  static let keepsRest: Self = Self(
    "If the log has the snapshot's last entry, the entries after it stay.",
    section: "§7, Figure 13", ids: ["9.8.keeps-suffix"], in: "receive(_: InstallSnapshot)")
  static let dropsConflict: Self = Self(
    "A server discards its entire log if the log conflicts with the snapshot's last entry.",
    section: "§7, Figure 13", ids: ["9.8.conflicting-log"], in: "receive(_: InstallSnapshot)")
  static let oldSnapshot: Self = Self(
    "A snapshot that covers only committed entries changes nothing.", section: "§7, Figure 13",
    ids: ["9.8.stale-snapshot"], in: "receive(_: InstallSnapshot)")
  static let sameStore: Self = Self(
    "A newer snapshot is installed even if its contents are unchanged.", section: "§7, Figure 13",
    ids: ["9.8.same-store"], in: "receive(_: InstallSnapshot)")
  static let continuesAfterInstall: Self = Self(
    "After a snapshot, the log continues at the next index, even across a restart.",
    section: "§7, Figure 13", ids: ["9.8.log-continues"], in: "receive(_: InstallSnapshot)")
  static let snapshotIsHeartbeat: Self = Self(
    "A snapshot counts as a heartbeat: the receiver follows the sender and restarts its "
      + "election timer, unless the sender's term is stale.", section: "§7, Figure 13",
    ids: ["9.8.leader"], in: "receive(_: InstallSnapshot)")
  static let unreadable: Self = Self(
    "A snapshot that the store can't decode changes nothing.", section: "§7, Figure 13",
    ids: ["9.8.unreadable"], in: "receive(_: InstallSnapshot)")
  static let whatWasSent: Self = Self(
    "A reply acknowledges the snapshot that was sent, not the latest one.", section: "§7",
    ids: ["9.9.match-from-request"],
    in: "receive(_: InstallSnapshot.Reply, from: ServerID, to: InstallSnapshot)")
  static let resumes: Self = Self(
    "After a snapshot, the leader sends the entries that follow it.", section: "§7",
    ids: ["9.9.next-index"],
    in: "receive(_: InstallSnapshot.Reply, from: ServerID, to: InstallSnapshot)")
  static let higherReplyTerm: Self = Self(
    "A reply with a higher term makes the leader step down.", section: "§7",
    ids: ["9.9.higher-term"],
    in: "receive(_: InstallSnapshot.Reply, from: ServerID, to: InstallSnapshot)")
  static let staleReply: Self = Self(
    "A leader ignores replies to requests from an earlier term.", section: "§7",
    ids: ["9.9.stale-term"],
    in: "receive(_: InstallSnapshot.Reply, from: ServerID, to: InstallSnapshot)")
  static let lateReply: Self = Self(
    "A late reply never lowers matchIndex or nextIndex.", section: "§7", ids: ["9.9.monotonic"],
    in: "receive(_: InstallSnapshot.Reply, from: ServerID, to: InstallSnapshot)")

  static let snapshotRules: [Self] = [
    .appliedState, .snapshotServers, .keepsUnapplied, .compactsAgain, .overlap, .oldRequest,
    .delayedRequest, .sameSender, .beyondLog, .installedState, .keepsRest, .dropsConflict,
    .oldSnapshot, .sameStore,
    .continuesAfterInstall, .snapshotIsHeartbeat, .unreadable, .whatWasSent, .resumes,
    .higherReplyTerm, .staleReply, .lateReply,
  ]
}
