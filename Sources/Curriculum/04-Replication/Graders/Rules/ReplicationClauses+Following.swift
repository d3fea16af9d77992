internal import Curriculum03
internal import Lab
package import Raft
package import RaftLab
internal import Simulator

extension ReplicationClauses {
  // MARK: - 4.4 The consistency check

  package static let following: [Clause<AppendEntries>] = clauses {
    ElectionClauses.hearing("4.4")
    yielding
    misfits
    merging
    committingWithTheLeader
    ElectionClauses.heard("4.4")
    applying(
      "4.7.follower-applies",
      "What a follower commits, it applies: takeEntries calls applyCommitted.")
  }

  private static let yielding: [Clause<AppendEntries>] = clauses {
    ElectionClauses.staleTerm("4.4").then(.success, is: false)
    Clause("4.4.yields", "§5.2", "A server that hears from this term's leader is its follower.")
      .when(\.isOfLeader)
      .then(.role, is: .follower)
    Clause(
      "4.4.leader-hint", "§8",
      "The sender of this term's entries is the leader: a follower notes its name, for clients."
    )
    .when(\.isOfLeader)
    .then(.leader, is: \.got.leaderID)
  }

  /// The entry before the message's own is not the leader's.
  private static let misfits: [Clause<AppendEntries>] = clauses {
    given({ $0.isOfLeader && !$0.isFit }) {
      Clause(
        "4.4.previous-index", "Figure 2, AppendEntries RPC",
        "Entries are refused where the one before them is missing."
      )
      .when { $0.got.prevLogIndex > $0.had.log.lastIndex && !$0.got.entries.isEmpty }
      .then(.success, is: false)
      Clause(
        "4.4.previous-term", "Figure 2, AppendEntries RPC",
        "Entries are refused where the one before them is of another term."
      )
      .when { !$0.got.entries.isEmpty }
      .then(.success, is: false)
      Clause(
        "4.4.heartbeats-are-checked", "Figure 2, AppendEntries RPC",
        "A message without entries is checked like any other."
      )
      .then(.success, is: false)
      Clause(
        "4.4.failed-check-keeps-log", "§5.3",
        "A message that is refused adds no entry, and takes no good one."
      )
      // The entry there is not the leader's, and may go as soon as that is known.
      .then(.log, isOneOf: { [$0.had.log] + ($0.logWithoutMisfit.map { [$0] } ?? []) })
      Clause(
        "4.4.failed-check-commits-nothing", "§5.3", "A message that is refused commits nothing."
      )
      .ifThen { $0.has.commitIndex >= $0.had.commitIndex }
      .keeps(.commitIndex)
      Clause(
        "4.4.failed-check-restarts-timer", "§5.2",
        "A message that fails the check still comes from the leader: it restarts the timer."
      )
      .then(.electionTimer, is: .restarted)
    }
  }

  private static let merging: [Clause<AppendEntries>] = clauses {
    given({ $0.isOfLeader && $0.isFit }) {
      Clause(
        "4.4.accepts", "§5.3",
        "A message is accepted where the entry before its own is the leader's."
      )
      .then(.success, is: true)
      Clause(
        "4.4.keeps-matching", "Figure 2, AppendEntries RPC 3",
        "An entry that is there already is left where it is, and not added again."
      )
      .when { $0.conflict == nil && $0.got.prevLogIndex < $0.had.log.lastIndex }
      .ifThen { $0.has.log.lastIndex > max($0.got.lastIndex, $0.had.log.lastIndex) }
      .then(.log, is: \.merged)
      Clause(
        "4.4.truncates-on-conflict-only", "Figure 2, AppendEntries RPC 3",
        "Only a conflict removes entries: a message may be old, and the rest of the log newer."
      )
      .when { $0.conflict == nil && $0.got.lastIndex < $0.had.log.lastIndex }
      .keeps(.log)
      Clause(
        "4.4.replaces-conflict", "Figure 2, AppendEntries RPC 3",
        "Where the terms differ, the leader's entry takes the place."
      )
      .when { $0.conflict != nil }
      .ifThen { turn in
        turn.conflict.map { turn.has.log.term(at: $0) == turn.had.log.term(at: $0) } ?? false
      }
      .then(.log, is: \.merged)
      Clause(
        "4.4.drops-tail", "Figure 2, AppendEntries RPC 3",
        "What follows a conflicting entry goes with it."
      )
      .when { $0.conflict != nil }
      .ifThen { $0.has.log.lastIndex > $0.got.lastIndex }
      .then(.log, is: \.merged)
      Clause(
        "4.4.appends", "§5.3",
        "Entries that are missing are appended, in order, at their indices."
      )
      .then(.log, is: \.merged)
    }
  }

  private static let committingWithTheLeader: [Clause<AppendEntries>] = clauses {
    Clause(
      "4.4.commit-never-falls", "Figure 2, AppendEntries RPC 5",
      "commitIndex never falls: an old message takes nothing back."
    )
    .ifThen { $0.has.commitIndex < $0.had.commitIndex }
    .then(.commitIndex) { $0.isOfLeader && $0.isFit ? $0.mustCommit : $0.had.commitIndex }
    Clause(
      "4.4.commits-up-to-last-new", "Figure 2, AppendEntries RPC 5",
      "commitIndex goes no further than the last entry that is known to be the leader's."
    )
    .when { $0.isOfLeader && $0.isFit }
    .ifThen { $0.has.commitIndex > $0.mayCommit && $0.has.commitIndex <= $0.got.leaderCommit }
    .then(.commitIndex) { $0.mustCommit...$0.mayCommit }
    Clause(
      "4.4.commits", "Figure 2, AppendEntries RPC 5",
      "A follower commits what the leader has committed, as far as it holds it."
    )
    .when { $0.isOfLeader && $0.isFit }
    .then(.commitIndex) { $0.mustCommit...$0.mayCommit }
  }
}

// MARK: - Conditions of these clauses

extension Turn<AppendEntries> {
  /// The message is not of an earlier term's leader.
  fileprivate var isOfLeader: Bool { got.term >= had.currentTerm }

  /// The entry before the message's own is the leader's.
  fileprivate var isFit: Bool { had.log.term(at: got.prevLogIndex) == got.prevLogTerm }

  /// The log up to the entry that is not the leader's; nil where there is none, or it is committed.
  fileprivate var logWithoutMisfit: Log? {
    guard had.log.term(at: got.prevLogIndex) != nil, got.prevLogIndex > had.commitIndex else {
      return nil
    }
    var rest = had.log
    rest.truncate(after: got.prevLogIndex.previous)
    return rest
  }

  /// The first index at which the log has an entry of another term than the message.
  fileprivate var conflict: LogIndex? {
    var index = got.prevLogIndex
    for entry in got.entries {
      index = index.next
      if let term = had.log.term(at: index), term != entry.term { return index }
    }
    return nil
  }

  /// The log as it must be after this message.
  fileprivate var merged: Log {
    var log = had.log
    if let conflict { log.truncate(after: conflict.previous) }
    let known = log.lastIndex.number - got.prevLogIndex.number
    log.append(contentsOf: got.entries.dropFirst(max(0, known)))
    return log
  }

  fileprivate var mustCommit: LogIndex {
    max(had.commitIndex, min(got.leaderCommit, got.lastIndex))
  }

  /// How far the log may be committed: as far as any leader has said, and as the log is known to be
  /// this leader's. What agreed with an earlier message of this leader still agrees, and so does
  /// all that stands before an entry of this term.
  fileprivate var mayCommit: LogIndex {
    let own = has.log.lastTerm == got.term ? has.log.lastIndex : 0
    let agreed = max(got.lastIndex, known.agreed[got.term] ?? 0, own)
    return max(mustCommit, min(max(got.leaderCommit, known.committed), agreed))
  }
}
