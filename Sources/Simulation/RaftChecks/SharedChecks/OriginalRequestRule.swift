package import Grading
package import Raft
internal import RaftTesting
internal import Tracing

/// A request that a leader has sent to a peer in one round of heartbeats.
package struct RoundRequest {
  let round: Int
  let message: AnyMessage
  /// Whether the leader has received a successful reply.
  let isAcknowledged: Bool

  package init(_ message: AnyMessage, round: Int, isAcknowledged: Bool) {
    self.round = round
    self.message = message
    self.isAcknowledged = isAcknowledged
  }

  fileprivate var lastIndex: LogIndex {
    if let request = message.base as? InstallSnapshot { return request.snapshot.lastIncludedIndex }
    return (message.base as? AppendEntries)?.lastIndex ?? 0
  }

  fileprivate var fact: Fact {
    let content: String = message.base is InstallSnapshot ? "a snapshot" : "the log"
    return Fact(
      "round \(round)",
      "\(content) through index \(lastIndex), in term \(message.term); "
        + (isAcknowledged ? "acknowledged" : "not acknowledged"))
  }
}

extension RandomHistory {
  /// Verifies that a leader's `matchIndex` for a peer is backed by a reply to one of `requests`.
  ///
  /// - Parameter requests: Everything that the leader has sent to that peer, oldest first.
  package func expectOriginalRequests(
    _ requests: [RoundRequest], to peer: ServerID, matchIndex: LogIndex, term: Term
  ) throws {
    let acknowledged: [RoundRequest] = requests.filter(\.isAcknowledged)
    let earned: [LogIndex] = acknowledged.filter { $0.message.term == term }.map(\.lastIndex)
    if matchIndex == 0 || earned.contains(matchIndex) { return }
    let limit: LogIndex = earned.max() ?? 0
    let credited: RoundRequest? = requests.last { $0.lastIndex == matchIndex && !$0.isAcknowledged }
    // A lower index is safe, so it counts only if it shows that the reply went to an older request.
    if matchIndex < limit, credited?.message.term != term { return }

    var summary: String = "S1's matchIndex covers entries that \(peer) hasn't acknowledged."
    var facts: [Fact] = acknowledged.suffix(1).map(\.fact)
    if let answered = acknowledged.last, let credited {
      summary =
        "S1 treated \(peer)'s reply to round \(answered.round) as a reply to round "
        + "\(credited.round), which had a different request."
      facts = [answered, credited].sorted { $0.round < $1.round }.map(\.fact)
    }
    try expect(
      false, .originalRequest, summary, facts, expected: "matchIndex[\(peer)] \(limit)",
      actual: "matchIndex[\(peer)] \(matchIndex)")
  }
}

extension RandomHistory.Property {
  package static let originalRequest: Self = Self(
    "Rounds can overlap, so every reply is handled with its original request.", section: "§5.3",
    ids: ["8.3.original-request", "9.7.original-request"], in: "heartbeatIntervalElapsed",
    "receive(_: AppendEntries.Reply, from: ServerID, to: AppendEntries)")
}
