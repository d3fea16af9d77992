import Contracts
import Raft

/// The solution to chapter 8. `carry 10` replaces these functions with your own.
extension State {
  /// Begins this leader's term with an entry of its own (§8).
  func beginTerm() {
    _ = propose("no-op")
    termStart = log.lastIndex
  }

  /// How far this leader must have applied its log before a read may look that begins now (§8).
  public func readIndex() -> LogIndex {
    max(commitIndex, termStart)
  }

  /// Asks a majority whether this server still leads, and returns true if it did after the call.
  public func isStillLeader() async -> Bool {
    // Extra: no other server can win an election yet.
    if role == .leader, let lease, let start = began[lastAnsweredRound],
      lease.now() < start + lease.duration
    {
      return true
    }
    let (term, next) = (currentTerm, round + 1)
    while role == .leader, lastAnsweredRound < next {
      // The first task that waits lets a round begin. If one is under way, its end is news.
      if readers.isEmpty, lastAnsweredRound == round { heartbeatTimer.fire() }
      await news()
    }
    return role == .leader && currentTerm == term
  }

  /// Looks up a key without an entry in the log, as if the read had one (§8).
  public func read(_ key: String) async -> Outcome {
    let index = readIndex()
    guard await isStillLeader() else { return .refused(leader: leader) }
    while role == .leader, lastApplied < index { await news() }
    guard lastApplied >= index else { return .refused(leader: leader) }
    return .applied(store.apply(.get(key: key)))
  }

  /// Tells a server that reads from its own store how far that store must be (dissertation, §6.4).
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
