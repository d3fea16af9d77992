internal import Contracts
package import Raft
internal import Simulator

extension ServerHarness {
  package var log: Log {
    get async { await server.report.persistent.log }
  }

  package var voteRequests: [RequestVote] {
    network.sentRPCs.compactMap { $0.message.base as? RequestVote }
  }

  package var sentAppendEntries: [SentRPC<AppendEntries>] {
    network.sentRPCs.compactMap { sent in
      (sent.message.base as? AppendEntries).map {
        SentRPC(
          message: $0, peer: sent.peer, time: sent.time, replyTime: sent.replyTime,
          acknowledgedIndex: sent.acknowledgedIndex, cancellationTime: sent.cancellationTime,
          timeoutTime: sent.timeoutTime)
      }
    }
  }

  package func appendEntries(
    to peer: ServerID, since start: Duration = .zero
  ) -> [SentRPC<AppendEntries>] {
    sentAppendEntries.filter { $0.peer == peer && $0.time >= start }
  }
}

extension SentRPC<AppendEntries> {
  package func isSlice(of log: Log) -> Bool {
    var index = message.prevLogIndex
    guard log.term(at: index) == message.prevLogTerm else { return false }
    for entry in message.entries {
      index = index.next
      if log[index] != entry { return false }
    }
    return true
  }
}

// Checks compare messages, commits and responses with the server's log. A server that compacts its
// log reports only the tail, so the harness remembers the entries that it has seen.
extension ServerHarness {
  /// Records entries that the server has or is about to receive.
  package func remember(_ entries: [LogEntry], after index: LogIndex) {
    if !entries.isEmpty { logFragments.value.append(Log(entries, baseIndex: index)) }
  }

  /// Returns a copy of `log` with the entries that were compacted during this run restored.
  package func uncompacted(_ log: Log) -> Log {
    guard log.baseIndex > 0 else { return log }
    let sent = sentAppendEntries.map { Log($0.message.entries, baseIndex: $0.message.prevLogIndex) }
    let fragments = logFragments.value + sent
    var (index, term, earlier) = (log.baseIndex, log.baseTerm, [LogEntry]())
    // A snapshot contains only committed entries. If several entries were seen at one index, pick
    // the entry with the highest term that doesn't exceed the next entry's term.
    while let entry = fragments.compactMap({ $0[index] }).filter({ $0.term <= term })
      .max(by: { $0.term < $1.term })
    {
      earlier.append(entry)
      (index, term) = (index.previous, entry.term)
    }
    return index > 0 ? log : Log(earlier.reversed() + log.entries)
  }
}
