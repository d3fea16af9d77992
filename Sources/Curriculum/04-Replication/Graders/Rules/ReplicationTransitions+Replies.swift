internal import Grading
internal import Raft
package import RaftTesting

extension ReplicationTransitions {
  // MARK: - 4.5 Handling replies

  package static let handlingReplies: [TransitionRule<AppendReplyCall>] = transitionRules {
    outdatedReplies
    given(\.isCurrentReply) { trackingProgress }
    commitRules(
      "4.6.after-a-reply",
      "A reply can complete a quorum, so its handler calls advanceCommitIndex.")
    leaderApplyRules()
  }

  private static let outdatedReplies: [TransitionRule<AppendReplyCall>] = transitionRules {
    TransitionRule.allow("§5.3", "A reply may be ignored once the leader has stepped down.")
      .when {
        ($0.call.request.term != $0.before.currentTerm || $0.before.role != .leader)
          && $0.changesNothing
      }
    TransitionRule("4.5.higher-term", "§5.1", "A leader steps down when a reply has a higher term.")
      .when { $0.call.reply.term > $0.before.currentTerm }
      .becomesFollower(inTerm: \.call.reply.term)
      .stating("Stepping down doesn't change the log or commitIndex.")
      .keeps(.log)
      .keeps(.commitIndex)
    TransitionRule(
      "4.5.leaders-only", "§5.3",
      "Only a leader acts on replies. Replies that arrive after it steps down change nothing."
    )
    .when { $0.before.role != .leader && $0.call.reply.term <= $0.before.currentTerm }
    .changesNothing()
    TransitionRule(
      "4.5.stale-request", "§5.1",
      "A reply to a request from an earlier term says nothing about this term."
    )
    .when {
      $0.call.request.term != $0.before.currentTerm && $0.call.reply.term <= $0.before.currentTerm
    }
    .changesNothing()
  }

  private static let noOtherChanges = TransitionRule<AppendReplyCall>(
    "4.5.nothing-else", "§5.3", "A reply changes only the sender's nextIndex and matchIndex.")

  /// The rules for a reply to a request from the leader's current term.
  private static let trackingProgress: [TransitionRule<AppendReplyCall>] = transitionRules {
    noOtherChanges.then(.role, is: .leader)
    TransitionRule(
      "4.5.that-peer-only", "§5.3", "A reply updates only the progress of the peer that sent it."
    )
    .keeps(.otherMatchIndexes)
    .keeps(.otherNextIndexes)
    TransitionRule(
      "4.5.match-monotonic", "§5.3",
      "matchIndex never decreases, even if replies are delayed or duplicated."
    )
    .when { $0.call.request.lastIndex < $0.oldMatchIndex }
    .whenOutcome { $0.newMatchIndex < $0.oldMatchIndex }
    .keeps(.peerMatchIndex)

    given(\.call.reply.success) {
      TransitionRule(
        "4.5.match-from-request", "§5.3",
        "A success confirms what the request carried: prevLogIndex and the entries after it."
      )
      // A leader may ignore a successful heartbeat, because later requests will set `matchIndex`.
      .then(.peerMatchIndex) {
        let match = max($0.oldMatchIndex, $0.call.request.lastIndex)
        return ($0.call.request.entries.isEmpty ? $0.oldMatchIndex : match)...match
      }
      TransitionRule(
        "4.5.next-after-match", "§5.3",
        "After a successful reply, nextIndex points just past the acknowledged entries."
      )
      .then(.peerNextIndex, in: \.nextIndexAfterSuccess)
    }

    given({ !$0.call.reply.success }) {
      TransitionRule("4.5.failure-is-no-match", "§5.3", "A rejection doesn't change matchIndex.")
        .keeps(.peerMatchIndex)
      TransitionRule(.nextIndexFloor)
        .whenOutcome { $0.newNextIndex < 1 }
        .then(.peerNextIndex) { 1...$0.maxNextIndexAfterRejection }
      TransitionRule(
        "4.5.failure-lowers-next", "§5.3",
        "A failed consistency check lowers nextIndex, so the next request starts earlier."
      )
      .then(.peerNextIndex) { 1...$0.maxNextIndexAfterRejection }
    }

    noOtherChanges.remainsLeader().keeps(.log)
  }
}

// MARK: - Conditions

extension TransitionField where Call == AppendReplyCall, Value == LogIndex {
  fileprivate static var peerMatchIndex: Self {
    Self("matchIndex") { $0.matchIndex(peer: $1.call.peer) }
  }
  fileprivate static var peerNextIndex: Self {
    Self("nextIndex") { $0.nextIndex(peer: $1.call.peer) }
  }
}

extension TransitionField where Call == AppendReplyCall, Value == [ServerID: LogIndex] {
  fileprivate static var otherMatchIndexes: Self {
    Self("matchIndex") { $0.matchIndexes(for: $1.otherPeers) }
  }
  fileprivate static var otherNextIndexes: Self {
    Self("nextIndex") { $0.nextIndexes(for: $1.otherPeers) }
  }
}

extension Transition<AppendReplyCall> {
  fileprivate var isCurrentReply: Bool {
    before.role == .leader && call.request.term == before.currentTerm
      && call.reply.term <= before.currentTerm
  }

  fileprivate var otherPeers: [ServerID] { peers.filter { $0 != call.peer } }
  fileprivate var oldMatchIndex: LogIndex { before.matchIndex(peer: call.peer) }
  fileprivate var newMatchIndex: LogIndex { after.matchIndex(peer: call.peer) }
  fileprivate var newNextIndex: LogIndex { after.nextIndex(peer: call.peer) }

  /// The valid range of `nextIndex`. A low value is safe, but `nextIndex` must move past any
  /// entries that this reply acknowledges for the first time.
  fileprivate var nextIndexAfterSuccess: ClosedRange<LogIndex> {
    let (oldNext, matchIndex) = (
      before.nextIndex(peer: call.peer), max(oldMatchIndex, call.request.lastIndex)
    )
    let lowest =
      matchIndex > oldMatchIndex && !call.request.entries.isEmpty
      ? matchIndex.next : min(oldNext, min(matchIndex, call.request.lastIndex).next)
    return lowest...max(oldNext, matchIndex.next)
  }

  /// The highest valid `nextIndex`. A rejection of the latest request must lower `nextIndex`,
  /// unless the peer is already known to have the entry at `prevLogIndex`.
  fileprivate var maxNextIndexAfterRejection: LogIndex {
    let (oldNext, probedIndex) = (before.nextIndex(peer: call.peer), call.request.prevLogIndex)
    let mustBacktrack = probedIndex > oldMatchIndex && probedIndex.next == oldNext && oldNext > 1
    return max(1, mustBacktrack ? oldNext.previous : max(oldNext, probedIndex))
  }
}

extension Rule {
  static let nextIndexFloor = Rule(
    "4.5.floor", "nextIndex never drops below 1, the index of the first entry.", section: "§5.3")
}
