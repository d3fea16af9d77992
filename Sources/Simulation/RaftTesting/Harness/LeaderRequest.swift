package import Raft

/// The parts of an AppendEntries or InstallSnapshot that show when it was built.
package struct LeaderRequest {
  package let term: Term
  private let lastTerm: Term
  private let commitIndex: LogIndex

  /// Returns nil for a message that any server may send.
  package init?(_ message: AnyMessage) {
    term = message.term
    if let request = message.base as? AppendEntries {
      lastTerm = request.entries.last?.term ?? request.prevLogTerm
      commitIndex = request.leaderCommit
    } else if let request = message.base as? InstallSnapshot {
      lastTerm = request.snapshot.lastIncludedTerm
      commitIndex = request.snapshot.lastIncludedIndex
    } else {
      return nil
    }
  }

  /// Returns why the sender can't have built this as the leader of its term, or nil if it can.
  ///
  /// - Parameter finalCommitIndex: The most that it committed as that leader, if that's known.
  package func flaw(hasWonTerm: Bool, finalCommitIndex: LogIndex? = nil)
    -> (description: String, expected: String)?
  {
    guard hasWonTerm else {
      return ("a leader's request for term \(term), which it never won", "no request")
    }
    guard lastTerm > term || commitIndex > finalCommitIndex ?? commitIndex else { return nil }
    return (
      "a request for term \(term) that it built after it had stepped down",
      "no request, or one with the log and commitIndex that it had as the leader"
    )
  }
}
