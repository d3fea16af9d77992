import Contracts
import Raft

/// The solution to chapter 8. `carry 10` replaces these functions with your own.
extension State {
  /// Appends a no-op entry at the start of this leader's term (§8).
  func beginTerm() {
    _ = propose("no-op")
    termStart = log.lastIndex
  }

  /// Returns the index that must be applied before a read that starts now can be served (§8).
  public func readIndex() -> LogIndex {
    max(commitIndex, termStart)
  }

  /// Returns whether a quorum confirms that this server was still the leader after the call began.
  public func isStillLeader() async -> Bool {
    // Optional (8.9): while the lease is valid, no other server can win an election.
    if role == .leader, let lease, let start = began[lastAnsweredRound],
      lease.now() < start + lease.duration
    {
      return true
    }
    let (term, next) = (currentTerm, round + 1)
    while role == .leader, lastAnsweredRound < next {
      // The first waiter starts a round. If one is already in flight, its completion wakes us.
      if readers.isEmpty, lastAnsweredRound == round { heartbeatTimer.fire() }
      await news()
    }
    return role == .leader && currentTerm == term
  }

  /// Performs a linearizable read of `key` without appending to the log (§8).
  public func read(_ key: String) async -> Outcome {
    let index = readIndex()
    guard await isStillLeader() else { return .refused(leader: leader) }
    while role == .leader, lastApplied < index { await news() }
    guard lastApplied >= index else { return .refused(leader: leader) }
    return .applied(store.apply(.get(key: key)))
  }

  /// Tells a follower which index it must apply before serving a read (dissertation, §6.4).
  public func receive(_ request: ReadIndex) async -> ReadIndex.Reply {
    observe(request.term)
    let index = readIndex()
    let isLeader = await isStillLeader()
    return ReadIndex.Reply(term: currentTerm, index: isLeader ? index : nil)
  }
}

/// The helpers that chapter 8 provided.
extension State {
  /// Suspends until `role`, `leader`, `lastApplied` or `lastAnsweredRound` changes.
  func news() async { await withCheckedContinuation { readers.append($0) } }

  func wake() {
    let all = readers
    readers = []
    for reader in all { reader.resume() }
  }

  // This chapter doesn't use leases (8.9).
  var lease: Lease? { nil }
  var began: [Int: Duration] {
    get { [:] }
    set {}
  }
}
