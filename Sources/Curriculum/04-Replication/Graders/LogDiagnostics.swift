internal import Grading
internal import Raft
internal import RaftTesting

extension CheckContext {
  /// Returns a violation that shows where a peer's log stops matching the leader's.
  func catchUpViolation(
    _ peer: ServerID, _ followers: ModelFollowers, _ log: Log, _ summary: String,
    _ facts: [Fact] = []
  ) -> RuleViolation {
    let peerLog = followers.log(of: peer)
    let matchIndex = (0...min(log.lastIndex, peerLog.lastIndex).number).last {
      log.term(at: LogIndex($0)) == peerLog.term(at: LogIndex($0))
    }
    return violation(
      summary,
      facts + [
        Fact("S1's log", log.fullDescription), Fact("\(peer)'s log", peerLog.fullDescription),
      ],
      expected: "\(peer)'s log ends at index \(log.lastIndex) and matches S1's",
      actual: "\(peer)'s log ends at index \(peerLog.lastIndex) and matches through index "
        + "\(matchIndex ?? 0)")
  }
}

extension ServerHarness {
  /// Describes the `prevLogIndex` of each request sent to `peer`.
  func prevLogIndexes(sentTo peer: ServerID) -> String {
    appendEntries(to: peer).abbreviated { "\($0.message.prevLogIndex)" }
  }
}
