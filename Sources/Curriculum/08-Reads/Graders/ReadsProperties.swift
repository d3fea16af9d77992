internal import Grading
internal import RaftChecks

/// The rules of steps 8.1 and 8.2.
extension RandomHistory.Property {
  static let noOp: Self = Self(
    "A new leader begins its term by appending an entry.", section: "§8", ids: ["8.1.no-op"],
    in: "appendNoOp")
  static let harmlessNoOp: Self = Self(
    "The entry that begins a term doesn't change the store.", section: "§8",
    ids: ["8.1.keeps-store"], in: "appendNoOp")
  static let commitsAlone: Self = Self(
    "In a one-server cluster, a new leader commits its log at once.", section: "§8",
    ids: ["8.1.single-server"], in: "appendNoOp")
  static let coversEarlierTerms: Self = Self(
    "A read waits for at least every entry from before the leader's term, because a new leader "
      + "doesn't know yet which of those entries are committed.", section: "§8",
    ids: ["8.2.earlier-terms"], in: "readIndex", "appendNoOp")
  static let coversCommitted: Self = Self(
    "The read index covers the commit index, because a client may have seen those results.",
    section: "§8", ids: ["8.2.commit-index"], in: "readIndex")
  static let withinLog: Self = Self(
    "The read index is never past the end of the leader's log, or a read could wait forever.",
    section: "§8", ids: ["8.2.in-the-log"], in: "readIndex", "appendNoOp")
}

/// The rules of heartbeats, timers, and terms.
extension RandomHistory.Property {
  private static let checkQuorum: String = "dissertation, §6.2"

  static let rounds: Self = Self(
    "Only a leader sends heartbeats. It sends every round to every peer, and schedules the next.",
    section: "§5.2", in: "heartbeatIntervalElapsed")
  static let ownTerm: Self = Self(
    .sendsAsLeader(step: "8.3"), in: "heartbeatIntervalElapsed", "confirmLeadership")
  static let staysLeader: Self = Self(
    "A leader that hears from a quorum stays leader, even if its peers reply slowly.",
    section: checkQuorum, ids: ["8.5.slow-peers"], in: "checkQuorum")
  static let stepsDown: Self = Self(
    "A leader that doesn't hear from a quorum steps down. Its election timer keeps running in "
      + "either role.", section: checkQuorum, in: "checkQuorum")
  static let keepsState: Self = Self(
    "A leader that steps down becomes a follower, and keeps its log and its vote.",
    section: checkQuorum, ids: ["8.5.keeps-state"], in: "checkQuorum")
  static let keepsTimer: Self = Self(
    "Reads don't restart the election timer, or a busy server would never time out.",
    section: checkQuorum, ids: ["8.5.timer", "8.6.timer"], in: "confirmLeadership",
    "readAsFollower", "receive(_: ReadIndex)", "read")
  static let adoptsTerm: Self = Self(
    "A server adopts a higher term from any request or reply.", section: "§5.1",
    ids: ["8.6.higher-term"])
  static let readsOwnReplies: Self = Self(
    "Until a leadership check has its result, every reply to its requests reaches the handler.",
    section: "§5.1", in: "confirmLeadership")
  static let repliesWithTerm: Self = Self(
    "A reply carries the current term of the server that sends it.", section: "§5.1",
    ids: ["8.6.own-term"], in: "receive(_: ReadIndex)")
}

/// A rule about a call to S1. Several kinds of calls share some of them.
enum CallRule: CaseIterable {
  case leaderOnly, confirms, countsEveryReply, freshQuorum, oldReplies, oldRequests, stepsDown
  case noStarvation, addsNothing, waitsForIndex, freshValue, validIndex, leadersEntry
  case followerFinishes, oldIndex, leaseStart

  private var definition: (ids: [String], statement: String) {
    switch self {
    case .leaderOnly:
      (
        ["8.3.not-leading", "8.4.not-leading", "8.6.not-leading", "8.9.not-leading"],
        "A server that isn't the leader fails immediately, with or without a lease. If it rejects "
          + "a read, it names the leader that it knows of."
      )
    case .confirms:
      (["8.3.confirms"], "If a quorum replies, the leader promptly confirms its leadership.")
    case .countsEveryReply:
      (
        ["8.3.any-reply-counts"],
        "Any reply in the leader's term confirms its leadership, even a rejection. A delayed reply "
          + "doesn't undo a newer one."
      )
    case .freshQuorum:
      (
        ["8.3.fresh-quorum", "8.4.fresh-quorum", "8.6.fresh-quorum"],
        "Leadership is confirmed only when a quorum replies to requests sent after the call."
      )
    case .oldReplies:
      (["8.5.stale-acks"], "Replies from an earlier term don't confirm leadership.")
    case .oldRequests:
      (
        ["8.6.stale-request"],
        "A ReadIndex request doesn't confirm leadership for other calls, because it may be older."
      )
    case .stepsDown:
      (
        ["8.3.deposed", "8.4.deposed", "8.6.deposed"],
        "A pending call stops waiting if the server steps down. A leadership check fails even if "
          + "the server is reelected, because another may have been leader in between."
      )
    case .noStarvation:
      (
        ["8.3.no-starvation", "8.4.no-starvation", "8.6.no-starvation"],
        "New reads and writes don't starve a read that's already waiting."
      )
    case .addsNothing: (["8.4.no-entry"], "A read adds nothing to the log.")
    case .waitsForIndex:
      (["8.4.applied"], "A read waits until the log is applied through its read index.")
    case .freshValue:
      (
        ["8.4.no-stale-read", "8.6.no-stale-read"],
        "A read sees every write that any server had marked as committed before it started. A "
          + "follower requests a new read index for it, and waits until that index is applied."
      )
    case .validIndex:
      (["8.6.index"], "The leader returns the same read index that it would use for its own read.")
    case .leadersEntry:
      (
        ["8.6.applied"],
        "A follower applies only entries that the leader has committed, not conflicting ones."
      )
    case .followerFinishes:
      (
        ["8.6.times-out"],
        "A follower rejects a read if the read index, or the entry at that index, never arrives."
      )
    case .oldIndex:
      (
        ["8.6.late-index"],
        "A read index from an earlier term doesn't change a server's role or allow a stale read."
      )
    case .leaseStart:
      (
        ["8.9.lease-start"],
        "A lease lasts at most one duration from the start of a round that a quorum has "
          + "acknowledged, not from when the replies arrive."
      )
    }
  }

  /// Returns the rule as a property that blames the functions behind the given kind of call.
  func property(for kind: ReadCall.Kind) -> RandomHistory.Property {
    let ((ids, statement), section) = (definition, "§8; dissertation, §6.4")
    return switch kind {
    case .confirmLeadership where self == .countsEveryReply:
      .init(statement, section: section, ids: ids, in: "recordAck", "heartbeatIntervalElapsed")
    case .confirmLeadership:
      .init(
        statement, section: section, ids: ids, in: "confirmLeadership", "heartbeatIntervalElapsed",
        "recordAck", "appendNoOp")
    case .read: .init(statement, section: section, ids: ids, in: "read")
    case .readIndex: .init(statement, section: section, ids: ids, in: "receive(_: ReadIndex)")
    case .followerRead: .init(statement, section: section, ids: ids, in: "readAsFollower")
    }
  }
}

extension RandomHistory.Property {
  /// The rules of all steps, in the order in which `rules` lists them.
  static let all: [Self] =
    [.noOp, .harmlessNoOp, .commitsAlone, .coversEarlierTerms, .coversCommitted, .withinLog]
    + CallRule.allCases.map { $0.property(for: .confirmLeadership) }
    + [.staysLeader, .keepsState, .keepsTimer, .adoptsTerm, .repliesWithTerm, .originalRequest]
}
