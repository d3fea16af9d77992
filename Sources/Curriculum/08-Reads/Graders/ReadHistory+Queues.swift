internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Things that happen while several calls wait, and the ending that shows what they left behind.
extension ReadHistory {
  private enum Change: CaseIterable {
    /// S1 starts an election, and has to wait for its votes.
    case candidacy
    case win, rivalElection, reelection, timeout, call, heartbeat, write
  }

  /// Starts some calls, changes S1's circumstances, and only then lets their requests end.
  func disturbQueue() async throws {
    if rng.oneIn(2) { try await follow() }
    try await missCommit()
    for _ in 1...rng.pick(2, 2, 3) { try await startCall(drawQueuedCall()) }
    for _ in 1...rng.pick(1, 1, 2, 3) {
      try await make(rng.pick(from: Change.allCases + [isLeader ? .rivalElection : .win, .win]))
    }
    // The oldest call's own request ends first, which lets a call that was behind it begin.
    let isLost: Bool = rng.oneIn(2)
    if let rpc = network.inFlight.first(where: { $0.round == nil }) {
      let outcome: String = isLost ? "times out" : "gets its reply"
      record("S1's \(rpc.request.kind.request) to \(rpc.peer) \(outcome).")
      if isLost { finish(rpc, with: nil) } else { deliver([rpc]) }
      try await settle()
    }
    for _ in 1...2 where try await perform(.quorumRound) { try await settle() }
  }

  /// Starts calls with a commit before each but the first, and only then lets S1 confirm them.
  ///
  /// They can share a round, but each needs an index of its own.
  func commitBetweenCalls() async throws {
    // Each write gets its own round, which begins too early to confirm any of the calls.
    var rounds: [Int] = []
    for _ in 1...rng.pick(1, 1, 2) {
      if isLeader {
        write()
        try await runTasks()
        try await sendRound()
      }
      rounds.append(round)
    }
    try await startCall()
    for number in rounds {
      if isLeader {
        deliver(network.inFlight.filter { $0.round == number })
        record("Every peer replies to round \(number).")
      } else {
        writeThroughRival()
      }
      try await runTasks()
      try await startCall(rng.oneIn(2) ? calls.last?.kind : nil)
    }
    for _ in 1...2 where try await perform(isLeader ? .quorumRound : .replies) {
      try await settle()
    }
  }

  /// Returns a call that S1 can serve in its current role, or one that it could as the leader.
  private func drawQueuedCall() -> ReadCall.Kind? {
    guard step >= 6, !isLeader else { return nil }
    return calls.isEmpty ? .followerRead(key: "a") : rng.pick(.read(key: "a"), nil)
  }

  private func make(_ change: Change) async throws {
    switch change {
    case .candidacy: try await startElection(server)
    case .win: try await win(server)
    case .rivalElection: _ = try await perform(.rivalElection)
    case .reelection: _ = try await perform(.reelection)
    case .timeout: _ = try await perform(.timeout)
    case .call: try await startCall(drawQueuedCall())
    case .heartbeat: _ = try await perform(isLeader ? .heartbeat : .rivalEntries)
    case .write: _ = try await perform(.write)
    }
    // A round that S1 has asked for may have to wait until after the next change.
    if rng.oneIn(2) { try await settle() } else { try await runTasks() }
  }

  /// Makes another server the leader, and brings S1 up to date, if the peers' logs allow that.
  private func follow() async throws {
    for _ in 1...4 where !isFollowing && !peers.isEmpty {
      await electRival(server, includesS1: true)
      try await runTasks()
      await hearFromRival(server, maxCount: 100)
      try await runTasks()
    }
  }

  /// Has the leader commit a write with S1's help, before S1 or a slower peer can learn of that.
  private func missCommit() async throws {
    guard isFollowing else { return }
    writeThroughRival(replicates: peers.count > 2 && rng.oneIn(2))
    await hearFromRival(server, maxCount: 100, isDelayed: true)
    try await runTasks()
  }

  var isFollowing: Bool { rival.flatMap { models[$0]?.term } == report.currentTerm }

  private func startElection(_ server: isolated State) throws {
    guard !isLeader, !peers.isEmpty else { return }
    advance(by: electionTimeout)
    candidacy = server.becomeCandidate()
    observe(server)
    record("S1 starts an election in term \(report.currentTerm), but gets no reply yet.")
  }

  /// Delivers every peer's answer to S1's election, which it starts if necessary.
  private func win(_ server: isolated State) throws {
    guard !isLeader else { return }
    if let candidacy, candidacy.term == report.currentTerm, report.role == .candidate {
      self.candidacy = nil
      return try collectVotes(from: peers, for: candidacy, server)
    }
    advance(by: electionTimeout)
    try collectVotes(from: peers, for: server.becomeCandidate(), server)
  }

  /// Checks that S1 can still serve every kind of call, as a follower and then as the leader.
  ///
  /// A lock that's never released, or a task that has quit, violates nothing until then.
  func serveInEveryRole() async throws {
    try await follow()
    if step >= 6, Situation.isReached("S1 follows at the end", if: isFollowing) {
      try await startCall(.followerRead(key: "a"))
      try await recover()
    }
    for _ in 1...3 where !isLeader {
      await hearFromRival(server, maxCount: 200)
      try await runTasks()
      try await win(server)
      try await runTasks()
    }
    guard Situation.isReached("S1 leads at the end", if: isLeader) else { return }
    try await sendRound()
    try await startCall(.confirmLeadership)
    if step >= 4 { try await startCall(.read(key: "a")) }
    if step >= 6, let peer = peers.first(where: { models[$0]?.term == report.currentTerm }) {
      try await startCall(.readIndex(ReadIndex(term: report.currentTerm, followerID: peer)))
    }
    try await recover()
  }
}
