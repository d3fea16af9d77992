package import Contracts
package import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

extension ReplicationContract {
  /// Returns random histories in which leaders change often, and a batch can end at any entry.
  ///
  /// If a leader appends a no-op, a quorum holds only inherited entries when a batch ends before
  /// the no-op. No log is long enough to cause that with every batch size, so these histories
  /// shorten the server's own requests instead.
  package static func shortBatchHistories(for step: StepID, count: Int) -> Check {
    .randomHistories(
      step: step, "The commit rule holds wherever a batch ends.", call: Check.wholeServer,
      count: count, length: 32, properties: [.currentTermOnly]
    ) { history in
      try await ServerHistory<Self>(
        history, features: [.voting, .leading, .replies, .committing, .shortBatches],
        newest: [.shortBatches]
      ).run()
    }
  }
}

/// The events in which a quorum gets only part of the leader's log.
extension ServerHistory {
  static var shortBatchEvents: [Event] {
    [
      .otherLeader, .otherLeader, .entries, .voteRequest, .election, .election, .election,
      .election, .command, .command, .quorumReplies, .quorumReplies, .quorumReplies,
      .quorumReplies, .quorumReplies, .pause, .pause, .delayedReply, .crash,
    ]
  }

  /// Has the leader send a round of heartbeats, which is when some leaders append their no-op.
  func loseHeartbeats() async throws {
    history.record("S1 sends a round of heartbeats, which are lost")
    let oldCount: Int = log.count
    history.simulation.spawn { [server] in await server.heartbeatIntervalElapsed() }
    try await observe()
    if log.count > oldCount { leadership.hasNoOp = true }
  }

  /// Brings the peers that are furthest behind up to some index, often the last inherited one.
  func replicatePrefix(using rng: inout SeededGenerator) async throws {
    let inherited: Int = log.count { $0.term < report.currentTerm }
    let end: Int = rng.pick(inherited, inherited, log.count, log.count, rng.int(in: 0...log.count))
    let stored: [ServerID: Int] = leadership.stored
    let slowestFirst: [ServerID] = peers.sorted { stored[$0, default: 0] < stored[$1, default: 0] }
    for peer in slowestFirst.prefix(rng.pick(2, 2, 3)) {
      // A leader may back up one entry at a time, and then send one entry at a time.
      for _ in 0...2 * log.count where isActiveLeader {
        if leadership.acknowledged[peer, default: 0] >= end { break }
        try await replicate(to: peer, isDelayed: false, endingAt: LogIndex(end))
        try checkCommittedTerm()
      }
    }
    history.record("S1's advanceCommitIndex is called")
    await server.advanceCommitIndex()
    try await observe()
  }

  /// Verifies that a leader hasn't committed an inherited entry by counting its copies.
  func checkCommittedTerm() throws {
    guard isLeader, commitIndex > leadership.maxCommitIndex, let term = log.term(at: commitIndex)
    else { return }
    try history.expect(
      term == report.currentTerm, .currentTermOnly,
      "S1 committed entry \(commitIndex), from term \(term), before a quorum had any entry from "
        + "term \(report.currentTerm).",
      [Fact("S1's log", log.shortDescription)]
        + (leadership.hasNoOp ? [CommitRule.noOpCaveat] : []),
      expected: "commitIndex \(leadership.maxCommitIndex)", actual: "commitIndex \(commitIndex)")
  }
}
