internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// The events in which other servers send requests to S1.
extension ServerHistory {
  /// Has a leader other than S1 append and commit some entries.
  func advanceLeader(using rng: inout SeededGenerator) {
    if cluster.leader == 1 || cluster.term < report.currentTerm && !rng.oneIn(3) {
      cluster.electOtherLeader(using: &rng)
    }
    if features.contains(.configurations), rng.oneIn(2) { cluster.appendChange(using: &rng) }
    for _ in 0..<rng.pick(0, 1, rng.int(in: 0...maxBurst)) {
      cluster.log.append(
        LogEntry(term: cluster.term, command: cluster.makeOtherCommand(using: &rng)))
    }
    let length = cluster.log.count
    if rng.oneIn(2) { cluster.commit(rng.pick(length, rng.int(in: 0...length))) }
  }

  /// Sends S1 any part of the leader's log.
  func sendEntries(using rng: inout SeededGenerator) async throws {
    advanceLeader(using: &rng)
    let length = cluster.log.count
    let match = log.commonPrefixLength(with: cluster.log)
    var start = rng.pick(match, match, match, rng.int(in: 0...match), rng.int(in: 0...length))
    var end = rng.pick(length, length, rng.int(in: start...length))
    if keepsEntries, rng.oneIn(3) {
      // So little of this log is compacted that a random part would rarely overlap it.
      let base: Int = report.log.baseIndex.number
      start = rng.int(in: 0...base)
      end = max(start, rng.pick(end, end, rng.int(in: start...base)))
    }
    let request = AppendEntries(
      term: cluster.term, leaderID: cluster.leader, prevLogIndex: LogIndex(start),
      prevLogTerm: cluster.log.term(at: start) ?? 0, entries: Array(cluster.log[start..<end]),
      leaderCommit: LogIndex(cluster.leaderCommit))
    delayedRequests.append(AnyMessage(request))
    try await deliver(AnyMessage(request), isLate: false)
  }

  /// Delivers a leader's request, and checks the parts that all such requests share.
  func deliver(_ request: AnyMessage, isLate: Bool) async throws {
    let (before, oldLog) = (report, log)
    let append = request.base as? AppendEntries
    let install = request.base as? InstallSnapshot
    let isStale = request.term < before.currentTerm
    var termProperty: RandomHistory.Property? = install == nil ? nil : .snapshotIsHeartbeat
    if let append, features.contains(.compaction), append.prevLogIndex < before.log.baseIndex {
      guard features.contains(.trimming) else { return }
      (suspect, termProperty) = (overlapProperty(of: append), .sameSender)
    }
    if let install { suspect = installProperty(of: install.snapshot) }
    if isStale, install != nil { suspect = termProperty }
    _ = electionTimer.takeEffect()
    history.record("S1 receives \(isLate ? "a late copy of " : "")\(Self.describe(request))")
    let reply = await server.deliver(request)
    try await observe()
    if !isStale, let sender = append?.leaderID ?? install?.leaderID {
      lastContact = (sender, request.term, history.simulation.now)
    }
    let term = max(request.term, before.currentTerm)
    try history.expect(
      termProperty ?? .terms, "S1 handled the request's term incorrectly.",
      equal: ComparedValue("currentTerm", expected: term, actual: report.currentTerm),
      ComparedValue("role", expected: isStale ? before.role : .follower, actual: report.role),
      ComparedValue("reply term", expected: term, actual: reply?.term) { $0.shortDescription })
    try history.expect(
      .keepsVote.during(termProperty), "S1 has the wrong vote after the request.",
      equal: ComparedValue(
        "votedFor", expected: term == before.currentTerm ? before.votedFor : nil,
        actual: report.votedFor
      ) { $0.shortDescription })
    if let termProperty { try checkContact(termProperty, isStale: isStale, before: before) }
    if isStale {
      try expectLog(oldLog, suspect ?? .terms, "A stale request changed S1's log.")
    } else if let append, let reply = reply?.base as? AppendEntries.Reply {
      try checkAppend(append, reply: reply, before: before, oldLog: oldLog)
    } else if let install {
      try checkInstall(install.snapshot, before: before, oldLog: oldLog)
    }
  }

  private func checkAppend(
    _ request: AppendEntries, reply: AppendEntries.Reply, before: ServerReport, oldLog: [LogEntry]
  ) throws {
    let start = request.prevLogIndex.number
    let matches = oldLog.term(at: start) == request.prevLogTerm
    // Until step 9.4, a server may reject a request that starts inside its snapshot.
    let mayReject = request.prevLogIndex < before.log.baseIndex && !features.contains(.compaction)
    try history.expect(
      reply.success == matches || mayReject, suspect ?? .consistencyCheck,
      "S1 \(matches ? "rejected" : "accepted") the request.",
      [Fact("S1's log before", oldLog.shortDescription)], expected: "success \(matches)",
      actual: "success \(reply.success)")
    guard reply.success else {
      // A follower may already remove the entry that failed the check.
      if start > 0, log == Array(oldLog.prefix(start - 1)) { return }
      return try expectLog(oldLog, .consistencyCheck, "A rejected request changed S1's log.")
    }
    let sent = oldLog.prefix(start) + request.entries
    let merged = oldLog.starts(with: sent) ? oldLog : Array(sent)
    try expectLog(merged, suspect ?? .merge, "S1 has the wrong log after accepting the request.")
    try expectCommitted(
      min(request.leaderCommit.number, sent.count), .followerCommit.during(suspect))
  }

  func expectCommitted(_ index: Int, _ property: RandomHistory.Property) throws {
    try history.expect(
      commitIndex >= index, property, "S1 didn't commit everything that it could.",
      expected: "commitIndex \(index)", actual: "commitIndex \(commitIndex)")
  }

  private static func describe(_ request: AnyMessage) -> String {
    if let snapshot = (request.base as? InstallSnapshot)?.snapshot {
      return "a snapshot in term \(request.term) that ends at index \(snapshot.lastIncludedIndex), "
        + "term \(snapshot.lastIncludedTerm)"
    }
    guard let append = request.base as? AppendEntries else { return request.shortDescription }
    let changes = append.entries.enumerated().compactMap { offset, entry in
      entry.command.configuration.map { _ in
        "; entry \(append.prevLogIndex.number + offset + 1) is “\(entry.command)”"
      }
    }
    return append.shortDescription + changes.joined()
  }

  /// Sends S1 a request from a candidate that holds a prefix of some leader's log.
  func requestVote(using rng: inout SeededGenerator) async throws {
    let source = rng.pick(from: cluster.pastLogs.suffix(2) + [cluster.log, log])
    let candidateLog = Array(source.prefix(rng.pick(source.count, rng.int(in: 0...source.count))))
    let term = max(
      candidateLog.lastTerm.next, Term(report.currentTerm.number + rng.pick(-1, 0, 0, 1, 1)))
    let request = RequestVote(
      term: term, candidateID: rng.pick(3, 4), lastLogIndex: LogIndex(candidateLog.count),
      lastLogTerm: candidateLog.lastTerm)
    cluster.highestTerm = max(cluster.highestTerm, term)
    let (before, oldLog) = (report, log)
    // In chapter 10, a server with a working leader ignores candidates.
    let isLoyal = await (server as? any MembershipContract)?.hasActiveLeader() ?? false
    history.record("S1 receives \(request.shortDescription)")
    let reply = await server.deliver(AnyMessage(request))?.base as? RequestVote.Reply
    try await observe()
    let newTerm = isLoyal ? before.currentTerm : max(term, before.currentTerm)
    let vote = newTerm == before.currentTerm ? before.votedFor : nil
    let grants =
      !isLoyal && term == newTerm && [nil, request.candidateID].contains(vote)
      && (candidateLog.lastTerm, candidateLog.count) >= (oldLog.lastTerm, oldLog.count)
    // A server may repeat a vote without comparing the logs again.
    if vote == request.candidateID, !grants { return }
    try history.expect(
      .candidateTerm, "S1 handled the candidate's term incorrectly.",
      isLoyal ? [Fact("S1", "has an active leader, so it must ignore the request")] : [],
      equal: ComparedValue("currentTerm", expected: newTerm, actual: report.currentTerm))
    try history.expect(
      .voting.suspecting(["receive(_: RequestVote)"]), "S1 answered the candidate incorrectly.",
      [Fact("S1's log", oldLog.shortDescription)],
      equal: ComparedValue("voteGranted", expected: grants, actual: reply?.voteGranted == true),
      ComparedValue(
        "votedFor", expected: grants ? request.candidateID : vote, actual: report.votedFor
      ) {
        $0.shortDescription
      })
    try expectLog(oldLog, .voting, "A vote request changed S1's log.")
  }
}
