package import Contracts
internal import Grading
package import Raft

/// A puzzle's move, and what it did to the cluster.
package struct PlayedMove: Sendable {
  package enum Outcome: Equatable, Sendable {
    case won, rejected, alreadyLeader
    case appended(PuzzleWrite)
    case replicated
    /// The server can't accept a write or replicate, because it isn't a leader.
    case notLeader
    /// The peer's reply had a higher term.
    case steppedDown
  }

  /// A request from the move's server to its peer, and the reply.
  package struct Exchange: Sendable {
    /// The entries of an `AppendEntries`, or nil for a `RequestVote`.
    package let entries: [LogEntry]?
    package let isAccepted: Bool
  }

  /// An entry that some server has marked as committed.
  package struct Commit: Hashable, Sendable {
    package let index: LogIndex
    package let entry: LogEntry
    /// The number of the move that first committed it.
    package let move: Int
  }

  /// A committed entry that a server had, and no longer has.
  package struct Loss: Sendable {
    package let commit: Commit
    package let server: ServerID
  }

  /// The move's position in the list, starting at 1.
  package let number: Int
  package let move: PuzzleMove
  package let outcome: Outcome
  package let exchanges: [Exchange]
  package let before: [ServerID: ServerReport]
  package let after: [ServerID: ServerReport]
  /// Every entry that's been committed by the end of this move.
  package let commits: [Commit]
  package let loss: Loss?

  var server: ServerID { move.server }
  /// The server that receives the move's messages. A write has none, so then it's `server`.
  var peer: ServerID { move.peer ?? move.server }

  /// The entries that the move's leader has just committed, and no leader had before.
  ///
  /// After a loss, the peer's old commit index covers entries that its leader hasn't committed.
  package var newCommits: [Commit] {
    commits.filter { $0.move == number && $0.index <= after[server]?.commitIndex ?? 0 }
  }

  /// Whether any server's role, term, log or commit index has changed.
  package var hasEffect: Bool { after.cells != before.cells }

  func log(of id: ServerID) -> Log { after[id]?.log ?? Log() }

  /// The entries that the peer had before this move, and no longer has.
  package var overwritten: [LogEntry] {
    let oldLog: Log = before[peer]?.log ?? Log()
    return oldLog.suffix(from: oldLog.lastCommonIndex(with: log(of: peer)).next)
  }

  /// The entries that the peer has received in this move.
  var copied: [LogEntry] {
    let oldLog: Log = before[peer]?.log ?? Log()
    return log(of: peer).suffix(from: oldLog.lastCommonIndex(with: log(of: peer)).next)
  }

  /// Whether the move's leader has copied its log, but can't commit the old entries at its end.
  var withholdsOldEntry: Bool {
    guard outcome == .replicated, let leader = after[server] else { return false }
    return leader.commitIndex < leader.log.lastIndex && leader.log.lastTerm < leader.currentTerm
  }

  /// How an election's candidate falls short of the election restriction, or nil if it doesn't.
  ///
  /// It completes the phrase "whose log".
  var candidateShortfall: String? {
    let candidate: Log = before[server]?.log ?? Log()
    let voter: Log = before[peer]?.log ?? Log()
    guard (candidate.lastTerm, candidate.lastIndex) < (voter.lastTerm, voter.lastIndex) else {
      return nil
    }
    if candidate.lastIndex == 0 { return "is empty" }
    if candidate.lastTerm == voter.lastTerm { return "is shorter" }
    if candidate.lastIndex > voter.lastIndex { return "is longer but ends in a lower term" }
    return "ends in a lower term"
  }
}

extension [ServerID: ServerReport] {
  /// What a table shows of each server.
  var cells: [PuzzleReport.Server] {
    PuzzleMove.servers.compactMap { self[$0] }.map { report in
      PuzzleReport.Server(
        role: report.role.rawValue, term: report.currentTerm.number,
        entryTerms: report.log.entries.map(\.term.number), commitIndex: report.commitIndex.number)
    }
  }
}
