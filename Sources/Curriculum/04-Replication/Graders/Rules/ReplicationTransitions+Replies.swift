internal import Grading
internal import Raft
package import RaftTesting
internal import Simulator

extension ReplicationTransitions {
  // MARK: - 4.5 Handling replies

  package static let handlingReplies: [TransitionRule<AppendReplyCall>] = transitionRules {
    outdatedReplies
    given(\.isCurrentReply) { trackingProgress }
    committing(
      "4.6.after-a-reply",
      "A reply may complete a majority: it is followed by a call of advanceCommitIndex.")
    applying("4.7.leader-applies", "What a leader commits, it applies.")
  }

  private static let outdatedReplies: [TransitionRule<AppendReplyCall>] = transitionRules {
    TransitionRule.allow("§5.3", "A reply of a leadership that is over may be dropped unread.")
      .when {
        ($0.call.request.term != $0.before.currentTerm || $0.before.role != .leader)
          && $0.changesNothing
      }
    TransitionRule("4.5.later-term", "§5.1", "A reply with a later term ends the leadership.")
      .when { $0.call.reply.term > $0.before.currentTerm }
      .becomesFollower(in: \.call.reply.term)
      .keeps(.log)
      .keeps(.commitIndex)
    TransitionRule(
      "4.5.leaders-only", "§5.3",
      "Only a leader learns from replies; what comes later changes nothing."
    )
    .when { $0.before.role != .leader && $0.call.reply.term <= $0.before.currentTerm }
    .changesNothing()
    TransitionRule(
      "4.5.earlier-request", "§5.1",
      "A reply to a message of an earlier term tells nothing about this one."
    )
    .when {
      $0.call.request.term != $0.before.currentTerm && $0.call.reply.term <= $0.before.currentTerm
    }
    .changesNothing()
  }

  private static let noOtherChanges = TransitionRule<AppendReplyCall>(
    "4.5.nothing-else", "§5.3",
    "A reply changes what the leader knows of that peer, and nothing else.")

  /// A reply counts only where the leader still leads the term in which it sent the message.
  private static let trackingProgress: [TransitionRule<AppendReplyCall>] = transitionRules {
    noOtherChanges
      .then(.role, is: .leader)
    TransitionRule(
      "4.5.that-peer-only", "§5.3", "A reply tells of the peer that sent it, and of no other."
    )
    .keeps(.otherMatchIndexes)
    .keeps(.otherNextIndexes)
    TransitionRule(
      "4.5.match-never-falls", "§5.3", "matchIndex never falls: replies may come late, or twice."
    )
    .when { $0.call.request.lastIndex < $0.oldMatch }
    .whenOutcome { $0.match < $0.oldMatch }
    .keeps(.match)

    given(\.call.reply.success) {
      TransitionRule(
        "4.5.match-from-request", "§5.3",
        "What a peer holds is what its request brought: prevLogIndex and the entries after it."
      )
      // A success without entries need not count: the missing entries are sent, and acknowledged.
      .then(.match) {
        let match = max($0.oldMatch, $0.call.request.lastIndex)
        return ($0.call.request.entries.isEmpty ? $0.oldMatch : match)...match
      }
      TransitionRule(
        "4.5.next-after-match", "§5.3",
        "After a success, the next entry to send is one that may be missing."
      )
      .then(.next, in: \.nextAfterSuccess)
    }

    given({ !$0.call.reply.success }) {
      TransitionRule(
        "4.5.failure-is-no-match", "§5.3", "A peer that refused has acknowledged nothing."
      )
      .keeps(.match)
      TransitionRule(
        "4.5.floor", "§5.3",
        "nextIndex goes no lower than 1: there is no entry before the first."
      )
      .whenOutcome { $0.next < 1 }
      .then(.next) { 1...$0.maxNextAfterRejection }
      TransitionRule(
        "4.5.failure-lowers-next", "§5.3",
        "A failed check lowers nextIndex, so that the next message reaches back."
      )
      .then(.next) { 1...$0.maxNextAfterRejection }
    }

    noOtherChanges
      .remainsLeader()
      .keeps(.log)
  }
}

// MARK: - Conditions of these clauses

extension TransitionField where Call == AppendReplyCall, Value == LogIndex {
  fileprivate static var match: Self { Self("matchIndex") { $0.match(of: $1.call.peer) } }
  fileprivate static var next: Self { Self("nextIndex") { $0.next(for: $1.call.peer) } }
}

extension TransitionField where Call == AppendReplyCall, Value == [ServerID: LogIndex] {
  fileprivate static var otherMatchIndexes: Self {
    Self("matchIndex") { $0.matchIndex(of: $1.otherPeers) }
  }
  fileprivate static var otherNextIndexes: Self {
    Self("nextIndex") { $0.nextIndex(for: $1.otherPeers) }
  }
}

extension Transition<AppendReplyCall> {
  fileprivate var isCurrentReply: Bool {
    before.role == .leader && call.request.term == before.currentTerm
      && call.reply.term <= before.currentTerm
  }

  fileprivate var otherPeers: [ServerID] { peers.filter { $0 != call.peer } }
  fileprivate var oldMatch: LogIndex { before.match(of: call.peer) }
  fileprivate var match: LogIndex { after.match(of: call.peer) }
  fileprivate var next: LogIndex { after.next(for: call.peer) }

  /// Too low is never wrong, only slow. But an entry that was just acknowledged is not sent again.
  fileprivate var nextAfterSuccess: ClosedRange<LogIndex> {
    let (old, match) = (before.next(for: call.peer), max(oldMatch, call.request.lastIndex))
    let lowest =
      match > oldMatch && !call.request.entries.isEmpty
      ? match.next : min(old, min(match, call.request.lastIndex).next)
    return lowest...max(old, match.next)
  }

  /// A refusal counts where the peer may lack that entry, and where it answers the latest question.
  fileprivate var maxNextAfterRejection: LogIndex {
    let (old, asked) = (before.next(for: call.peer), call.request.prevLogIndex)
    let isNews = asked > oldMatch && asked.next == old && old > 1
    return max(1, isNews ? old.previous : max(old, asked))
  }
}
