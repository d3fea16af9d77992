internal import Grading
internal import Raft
internal import RaftTesting

/// Which higher terms S1 has to adopt.
///
/// `confirmLeadership` may send requests of its own, and stop reading their replies once it has a
/// result. Every other message has to reach its handler.
extension ReadHistory {
  /// Notes the outcome of an RPC, whose `reply` is nil if it failed.
  func noteTerm(of reply: AnyMessage?, to rpc: HeldNetwork.RPC) {
    guard rpc.round == nil, rpc.request.base is AppendEntries else {
      highestTerm = max(highestTerm, reply?.term ?? 0)
      return
    }
    guard let reply else {
      failureCounts[rpc.time, default: 0] += 1
      return
    }
    if reply.term > rpc.request.term { deposingRPCs.append(rpc) }
  }

  /// Checks S1's term once its tasks have run, since they may read replies in any order.
  func expectAdoptedTerms(before: ServerReport) throws {
    // A request that's waiting behind another call is as good as still in the network.
    let oldest: ReadCall? = calls.first { $0.result == nil }
    for call in calls where call.result != nil || call === oldest {
      if case .readIndex(let request) = call.kind { highestTerm = max(highestTerm, request.term) }
    }
    try history.expect(
      report.currentTerm >= highestTerm, .adoptsTerm, "S1 ignored a higher term in a message.",
      expected: "term \(highestTerm)", actual: "term \(report.currentTerm)")
    defer { deposingRPCs = [] }
    for rpc in deposingRPCs where before.role == .leader && !isSettled(rpc) {
      guard let reply = rpc.reply else { continue }
      try history.expect(
        report.currentTerm > rpc.request.term, .readsOwnReplies,
        "S1 ignored a higher term in \(rpc.peer)'s reply, although it had no quorum yet.",
        expected: "term \(reply.term)", actual: "term \(report.currentTerm)")
    }
  }

  /// Returns whether the call that sent `rpc` could have a result without its reply.
  private func isSettled(_ rpc: HeldNetwork.RPC) -> Bool {
    let acknowledgments: Int = acknowledged.values.count { $0.time >= rpc.time }
    let reachable: Int = peers.count - failureCounts[rpc.time, default: 0]
    return quorum.isReached(by: acknowledgments + 1) || !quorum.isReached(by: reachable + 1)
  }
}
