import Raft
import RaftTesting
import Simulator

extension AppendEntries {
  /// Returns a copy with the given fields replaced.
  func with(
    leaderID: ServerID? = nil, prevLogIndex: LogIndex? = nil, prevLogTerm: Term? = nil,
    entries: [LogEntry]? = nil, leaderCommit: LogIndex? = nil
  ) -> AppendEntries {
    AppendEntries(
      term: term, leaderID: leaderID ?? self.leaderID,
      prevLogIndex: prevLogIndex ?? self.prevLogIndex, prevLogTerm: prevLogTerm ?? self.prevLogTerm,
      entries: entries ?? self.entries, leaderCommit: leaderCommit ?? self.leaderCommit)
  }
}

extension ModelServer {
  func hasWon(since before: ServerReport) -> Bool {
    report.role == .leader && before.role != .leader
  }
}

extension Log {
  mutating func replaceLast(with entry: LogEntry) {
    truncate(after: lastIndex.previous)
    append(entry)
  }
}
