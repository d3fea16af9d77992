internal import Lab
internal import Raft
package import RaftLab
internal import Simulator

extension ReplicationClauses {
  // MARK: - 4.5 What a reply says

  package static let learning: [Clause<AppendAnswer>] = clauses {
    notForThisLeader
    given(\.isHeard) { progress }
    committing(
      "4.6.after-a-reply",
      "A reply may complete a majority: it is followed by a call of advanceCommitIndex.")
    applying("4.7.leader-applies", "What a leader commits, it applies.")
  }

  private static let notForThisLeader: [Clause<AppendAnswer>] = clauses {
    Clause.may("§5.3", "A reply of a leadership that is over may be dropped unread.")
      .when {
        ($0.got.request.term != $0.had.currentTerm || $0.had.role != .leader) && $0.changesNothing
      }
    Clause("4.5.later-term", "§5.1", "A reply with a later term ends the leadership.")
      .when { $0.got.reply.term > $0.had.currentTerm }
      .follows(in: \.got.reply.term)
      .keeps(.log)
      .keeps(.commitIndex)
    Clause(
      "4.5.leaders-only", "§5.3",
      "Only a leader learns from replies; what comes later changes nothing."
    )
    .when { $0.had.role != .leader && $0.got.reply.term <= $0.had.currentTerm }
    .changesNothing()
    Clause(
      "4.5.earlier-request", "§5.1",
      "A reply to a message of an earlier term tells nothing about this one."
    )
    .when {
      $0.got.request.term != $0.had.currentTerm && $0.got.reply.term <= $0.had.currentTerm
    }
    .changesNothing()
  }

  private static let nothingElse = Clause<AppendAnswer>(
    "4.5.nothing-else", "§5.3",
    "A reply changes what the leader knows of that peer, and nothing else.")

  /// A reply counts only where the leader still leads the term in which it sent the message.
  private static let progress: [Clause<AppendAnswer>] = clauses {
    nothingElse
      .then(.role, is: .leader)
    Clause(
      "4.5.that-peer-only", "§5.3", "A reply tells of the peer that sent it, and of no other."
    )
    .keeps(.matchOfOthers)
    .keeps(.nextForOthers)
    Clause(
      "4.5.match-never-falls", "§5.3", "matchIndex never falls: replies may come late, or twice."
    )
    .when { $0.got.request.lastIndex < $0.oldMatch }
    .ifThen { $0.match < $0.oldMatch }
    .keeps(.match)

    given(\.got.reply.success) {
      Clause(
        "4.5.match-from-request", "§5.3",
        "What a peer holds is what its request brought: prevLogIndex and the entries after it."
      )
      // A success without entries need not count: the missing entries are sent, and acknowledged.
      .then(.match) {
        let match = max($0.oldMatch, $0.got.request.lastIndex)
        return ($0.got.request.entries.isEmpty ? $0.oldMatch : match)...match
      }
      Clause(
        "4.5.next-after-match", "§5.3",
        "After a success, the next entry to send is one that may be missing."
      )
      .then(.next, in: \.nextAfterSuccess)
    }

    given({ !$0.got.reply.success }) {
      Clause(
        "4.5.failure-is-no-match", "§5.3", "A peer that refused has acknowledged nothing."
      )
      .keeps(.match)
      Clause(
        "4.5.floor", "§5.3",
        "nextIndex goes no lower than 1: there is no entry before the first."
      )
      .ifThen { $0.next < 1 }
      .then(.next) { 1...$0.highestAfterFailure }
      Clause(
        "4.5.failure-lowers-next", "§5.3",
        "A failed check lowers nextIndex, so that the next message reaches back."
      )
      .then(.next) { 1...$0.highestAfterFailure }
    }

    nothingElse
      .keepsLeading()
      .keeps(.log)
  }
}

// MARK: - Conditions of these clauses

extension Field where Got == AppendAnswer, Value == LogIndex {
  fileprivate static var match: Self { Self("matchIndex") { $0.match(of: $1.got.peer) } }
  fileprivate static var next: Self { Self("nextIndex") { $0.next(for: $1.got.peer) } }
}

extension Field where Got == AppendAnswer, Value == [ServerID: LogIndex] {
  fileprivate static var matchOfOthers: Self { Self("matchIndex") { $0.matchIndex(of: $1.others) } }
  fileprivate static var nextForOthers: Self { Self("nextIndex") { $0.nextIndex(for: $1.others) } }
}

extension Turn<AppendAnswer> {
  fileprivate var isHeard: Bool {
    had.role == .leader && got.request.term == had.currentTerm
      && got.reply.term <= had.currentTerm
  }

  fileprivate var others: [ServerID] { peers.filter { $0 != got.peer } }
  fileprivate var oldMatch: LogIndex { had.match(of: got.peer) }
  fileprivate var match: LogIndex { has.match(of: got.peer) }
  fileprivate var next: LogIndex { has.next(for: got.peer) }

  /// Too low is never wrong, only slow. But an entry that was just acknowledged is not sent again.
  fileprivate var nextAfterSuccess: ClosedRange<LogIndex> {
    let (old, match) = (had.next(for: got.peer), max(oldMatch, got.request.lastIndex))
    let lowest =
      match > oldMatch && !got.request.entries.isEmpty
      ? match.next : min(old, min(match, got.request.lastIndex).next)
    return lowest...max(old, match.next)
  }

  /// A refusal counts where the peer may lack that entry, and where it answers the latest question.
  fileprivate var highestAfterFailure: LogIndex {
    let (old, asked) = (had.next(for: got.peer), got.request.prevLogIndex)
    let isNews = asked > oldMatch && asked.next == old && old > 1
    return max(1, isNews ? old.previous : max(old, asked))
  }
}
