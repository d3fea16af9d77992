package import Raft

extension AppendEntries {
  /// Returns the request that the leader would have built if its batch had been full at `index`.
  ///
  /// A batch has at least one entry, so a request that starts after `index` is unchanged.
  package func ending(at index: LogIndex) -> AppendEntries {
    guard index > prevLogIndex else { return self }
    return AppendEntries(
      term: term, leaderID: leaderID, prevLogIndex: prevLogIndex, prevLogTerm: prevLogTerm,
      entries: Array(entries.prefix(index - prevLogIndex)), leaderCommit: leaderCommit)
  }
}
