internal import Contracts
package import Raft
internal import Simulator

/// An AppendEntries that a scene's server sent, and when. In chapter 3 it has no entries.
package struct SentEntries: Sendable {
  package let request: AppendEntries
  package let time: Duration
  /// When it had been answered; nil while it is under way, or lost.
  package let answered: Duration?
  /// Whether the peer said yes.
  package let isAcknowledged: Bool

  /// Whether it is a piece of this log.
  package func isSlice(of log: Log) -> Bool {
    var index = request.prevLogIndex
    guard log.term(at: index) == request.prevLogTerm else { return false }
    for entry in request.entries {
      index = index.next
      if log[index] != entry { return false }
    }
    return true
  }
}

extension Scene {
  package var log: Log {
    get async { await server.report.persistent.log }
  }

  /// The AppendEntries that the server sent `peer`, in order, from `start` on.
  package func sent(_ peer: ServerID, since start: Duration = .zero) -> [SentEntries] {
    sentEntries.filter { $0.peer == peer && $0.sent.time >= start }.map(\.sent)
  }

  /// Every RequestVote that the server sent.
  package var voteRequests: [RequestVote] {
    network.sendings.compactMap { $0.message.base as? RequestVote }
  }

  /// Every AppendEntries that the server sent, each with its receiver.
  package var sentEntries: [(peer: ServerID, sent: SentEntries)] {
    network.sendings.compactMap {
      guard let request = $0.message.base as? AppendEntries else { return nil }
      let sent = SentEntries(
        request: request, time: $0.time, answered: $0.answered,
        isAcknowledged: $0.acknowledged != nil)
      return ($0.peer, sent)
    }
  }
}
