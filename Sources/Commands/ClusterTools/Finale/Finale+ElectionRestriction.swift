internal import Feedback
internal import Grading

/// The section in which a server that lacks committed entries tries to become the leader.
extension Finale {
  private static let missedWriteCount: Int = 5
  /// How long the candidate gets to collect its rejections.
  private static let campaignTime: Duration = .seconds(5)
  private static let electionRestriction: String =
    "Step 4.1: a server votes only for a candidate whose log is at least as up to date as its own, "
    + "so every leader has all committed entries."

  /// Lets a server miss some writes and start an election, and checks that nobody votes for it.
  ///
  /// Another server may win first, especially in a cluster of three. That's no violation, but it
  /// shows nothing, so the section gets three attempts.
  mutating func runOutdatedCandidate() async throws {
    for _ in 1...3 {
      let (candidate, lastTerm): (Int, Int) = try await leaveOneServerBehind()
      let voters: [Int] = try await collectRejections(of: candidate, afterTerm: lastTerm)
      try cluster.heal()
      if !voters.isEmpty {
        let names: String = voters.map { "S\($0)" }.joined(separator: ", ")
        reportPass("S\(candidate) asked for votes, and \(names) refused, because it's behind.")
        try await reportLeader()
        return
      }
      let note: String = "S\(candidate) didn't get to ask first."
      console.writeWrapped(cluster.namingOwners(in: note), indent: 6)
    }
  }

  /// Keeps a follower down during some writes, and brings it back once the leader is gone.
  ///
  /// The other servers can then reach only that follower, which keeps them from electing one of
  /// their own while it campaigns.
  ///
  /// - Returns: The follower, and the term of the last leader.
  private mutating func leaveOneServerBehind() async throws -> (server: Int, lastTerm: Int) {
    try await restartStoppedServers()
    // The learners' servers come first, and it's their votes that should be tested.
    let isLastLeading: Bool = try await leader().server == serverCount
    let follower: Int = isLastLeading ? serverCount - 1 : serverCount
    try await cluster.kill(follower)
    for _ in 1...Self.missedWriteCount { try writeOnce() }
    reportPass("S\(follower) is down, and misses \(Self.missedWriteCount) acknowledged writes.")
    try await waitForFollowers()
    let oldLeader: ServerStatus = try await leader()
    try cluster.partition(cluster.runningServers.map { [$0] })
    try await cluster.kill(oldLeader.server)
    try await cluster.restart(follower)
    reportPass(
      "S\(oldLeader.server), the leader, is down. S\(follower) is back, and it's the only server "
        + "that the others can reach.")
    return (follower, oldLeader.term)
  }

  /// Fires a server's election timer until each of its peers has rejected it.
  ///
  /// - Returns: The peers that did so before another server won, or time ran out.
  private func collectRejections(of server: Int, afterTerm lastTerm: Int) async throws -> [Int] {
    let progress = ProgressIndicator("S\(server) is asking for votes …", console: console)
    defer { progress.end() }
    let peers: [Int] = cluster.runningServers.filter { $0 != server }
    var rejecters: Set<Int> = []
    let deadline: ContinuousClock.Instant = .now + Self.campaignTime
    while rejecters.count < peers.count, ContinuousClock.now < deadline {
      try cluster.checkForUnexpectedExit()
      // This fails if the server has already won, which its voters are about to show.
      try? cluster.fireElectionTimer(server)
      try await Task.sleep(for: .milliseconds(50))
      let voters: [ServerStatus] = peers.compactMap(cluster.status(of:))
      // Read this last, so that a server that has caught up isn't taken to be behind.
      guard let candidate = cluster.status(of: server) else { continue }
      for voter in voters where voter.term > lastTerm && voter.isAhead(of: candidate) {
        if voter.votedFor == server { try await reportVote(of: voter, for: candidate) }
        if voter.votedFor == nil, voter.term == candidate.term, candidate.votedFor == server {
          rejecters.insert(voter.server)
        }
      }
      if voters.contains(where: \.isLeader) { break }
    }
    return rejecters.sorted()
  }

  /// Throws the violation for a vote that should have been refused, or for the write that it cost.
  private func reportVote(of voter: ServerStatus, for candidate: ServerStatus) async throws {
    let name: String = "S\(candidate.server)"
    if let leader = try await cluster.waitForLeader(timeout: .seconds(2)),
      leader.server == candidate.server
    {
      try checkForLostWrites(
        Self.electionRestriction, "§5.4.1",
        preface: "\(name) won term \(leader.term), although it was behind. ")
    }
    throw cluster.violation(
      "S\(voter.server) voted for \(name) in term \(voter.term), although \(name) lacks "
        + "acknowledged writes. As the leader, \(name) would overwrite them.",
      Self.electionRestriction, "§5.4.1", expected: "no vote", actual: "a vote for \(name)")
  }
}

extension ServerStatus {
  /// Returns whether this server has committed an entry past the end of another server's log.
  fileprivate func isAhead(of other: ServerStatus) -> Bool {
    commitIndex ?? 0 > other.lastIndex ?? 0
  }
}
