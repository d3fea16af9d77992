internal import Contracts
internal import Platform
package import Raft

extension ServerHarness {
  package var log: Log {
    get async { await server.report.persistent.log }
  }

  /// Every RequestVote that the server sent.
  package var voteRequests: [RequestVote] {
    network.sentRPCs.compactMap { $0.message.base as? RequestVote }
  }

  /// Every AppendEntries that the server sent, in order. In chapter 3 they have no entries.
  package var sentAppendEntries: [SentRPC<AppendEntries>] {
    network.sentRPCs.compactMap { sent in
      (sent.message.base as? AppendEntries).map {
        SentRPC(
          message: $0, peer: sent.peer, time: sent.time, replyTime: sent.replyTime,
          acknowledgedIndex: sent.acknowledgedIndex, cancellationTime: sent.cancellationTime)
      }
    }
  }

  /// Those for one peer, from `start` on.
  package func appendEntries(to peer: ServerID, since start: Duration = .zero) -> [SentRPC<
    AppendEntries
  >] {
    sentAppendEntries.filter { $0.peer == peer && $0.time >= start }
  }
}

extension SentRPC<AppendEntries> {
  /// Whether it is a piece of this log.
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

/// Checks compare messages, commits and answers with the server's log. A server that takes
/// snapshots reports only the end of it, so the scene remembers the entries that it has seen.
extension ServerHarness {
  /// Notes entries that the server has, or is given.
  package func remember(_ entries: [LogEntry], after index: LogIndex) {
    if !entries.isEmpty { logFragments.value.append(Log(entries, after: index)) }
  }

  /// The server's log, with the entries that have gone into a snapshot during the scene.
  package func uncompacted(_ log: Log) -> Log {
    guard log.baseIndex > 0 else { return log }
    let sent = sentAppendEntries.map { Log($0.message.entries, after: $0.message.prevLogIndex) }
    let pieces = logFragments.value + sent
    var (index, term, earlier) = (log.baseIndex, log.baseTerm, [LogEntry]())
    // A snapshot has what is committed. Of several entries for one index, that is the latest whose
    // term is not after that of the next entry.
    while let entry = pieces.compactMap({ $0[index] }).filter({ $0.term <= term })
      .max(by: { $0.term < $1.term })
    {
      earlier.append(entry)
      (index, term) = (index.previous, entry.term)
    }
    return index > 0 ? log : Log(earlier.reversed() + log.entries)
  }
}
