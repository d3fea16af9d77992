internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// What's true of S1's peers during its current term as leader.
struct Leadership {
  /// How many of S1's entries each peer has.
  var stored: [ServerID: Int] = [:]
  /// How many of those S1 has been told about.
  var acknowledged: [ServerID: Int] = [:]
  var nonVoter: ServerID?
  /// The highest index that S1 has had reason to commit.
  var maxCommitIndex: Int = 0
  /// Whether S1 has appended an entry that no client asked for.
  var hasNoOp: Bool = false
}

/// A peer's reply to one of S1's requests.
struct PeerReply {
  let peer: ServerID
  let request, reply: AnyMessage
  /// The index that the reply acknowledges, or nil for a rejection.
  let acknowledgedIndex: Int?
}

/// A client whose command S1 has appended.
struct WaitingClient {
  let index: Int
  let entry: LogEntry
  let outcome: SharedVariable<Contracts.Outcome?>
}

/// The events in which S1 is a candidate or the leader.
extension ServerHistory {
  var peers: [ServerID] {
    // This runs after every event, and `unique` would hash each ID.
    (log.configuration + [leadership.nonVoter ?? 1]).reduce(into: []) { peers, id in
      if id != 1, !peers.contains(id) { peers.append(id) }
    }
  }

  /// Makes S1 a candidate. If its log allows it to win, it usually does.
  func startElection(using rng: inout SeededGenerator) async throws {
    let (oldLog, term) = (log, cluster.highestTerm.next)
    let wins = features.contains(.leading) && cluster.isComplete(log) && !rng.oneIn(6)
    history.record("S1 \(wins ? "wins" : "starts") an election in term \(term)")
    let request = await server.withIsolation { [highestTerm = cluster.highestTerm] server in
      server.observe(highestTerm)
      return server.becomeCandidate()
    }
    try await observe()
    try history.expect(
      .candidacy, "S1's vote request doesn't describe its log.",
      equal: ComparedValue("term", expected: term, actual: request.term),
      ComparedValue("lastLogIndex", expected: oldLog.count, actual: request.lastLogIndex.number),
      ComparedValue("lastLogTerm", expected: oldLog.lastTerm, actual: request.lastLogTerm))
    guard wins else { return }
    // The request can't leave until the term and vote are durable.
    if folder != nil { history.record("S1 persists its state before it asks for those votes") }
    try await save()
    leadership = Leadership(maxCommitIndex: commitIndex)
    var voters: [ServerID] = [1]
    for peer in peers.shuffled(using: &rng) where !isLeader {
      voters.append(peer)
      let hasQuorum = oldLog.configuration.isQuorum(voters)
      if hasQuorum { cluster.elect(1, in: term, with: oldLog) }
      await server.receive(
        RequestVote.Reply(term: term, voteGranted: true), from: peer, to: request)
      try await observe()
      try history.expect(
        .quorum, "S1 miscounted its votes.",
        [Fact("servers", oldLog.configuration.listed), Fact("votes", voters.listed)],
        equal: ComparedValue(
          "role", expected: hasQuorum ? .leader : .candidate, actual: report.role))
    }
    for peer in peers {
      leadership.stored[peer] = rng.pick(
        oldLog.count, max(0, oldLog.count - 1), rng.int(in: 0...oldLog.count))
    }
    leadership.hasNoOp = log.count > oldLog.count
    try expectOnlyAppended(to: oldLog)
  }

  private func expectOnlyAppended(to oldLog: [LogEntry]) throws {
    let ownEntries = log.dropFirst(oldLog.count).filter { $0.term == report.currentTerm }
    try expectLog(oldLog + ownEntries, .appendOnly, "The leader changed its own log.")
  }

  // MARK: - Commands

  func propose(using rng: inout SeededGenerator) async throws {
    guard features.contains(.leading) else { return }
    guard isLeader else { return try await proposeToFollower(cluster.makeCommand(using: &rng)) }
    let commands = (0..<rng.int(in: 1...maxBurst)).map { _ in cluster.makeCommand(using: &rng) }
    let (oldLog, term) = (log, report.currentTerm)
    history.record(
      "S1 is given \(commands.count == 1 ? "a command" : "\(commands.count) commands")")
    for command in commands.dropLast() {
      CallMonitor.beginCall()
      _ = await server.propose(command)
    }
    let outcome = SharedVariable<Contracts.Outcome?>(nil)
    let command = commands[commands.count - 1]
    if features.contains(.clients) {
      history.simulation.spawn { [server] in outcome.value = await server.submit(command) }
    } else {
      _ = await server.propose(command)
    }
    try await observe()
    let entries = commands.map { LogEntry(term: term, command: $0) }
    try expectLog(oldLog + entries, .appendOnly, "The leader didn't append each command once.")
    if features.contains(.clients) {
      clients.append(
        WaitingClient(index: log.count, entry: entries[entries.count - 1], outcome: outcome))
    }
  }

  private func proposeToFollower(_ command: Command) async throws {
    history.record("S1 is given a command")
    let leader = lastContact.flatMap { $0.term == report.currentTerm ? $0.leader : nil }
    try history.expect(
      .redirect, "S1 isn't the leader, but didn't redirect the client correctly.",
      equal: ComparedValue(
        "propose returns", expected: .refused(leader: leader), actual: await server.propose(command)
      ) {
        $0.shortDescription
      })
  }

  /// Asks the leader to add or remove one server.
  func proposeChange(using rng: inout SeededGenerator) async throws {
    let (oldLog, old) = (log, log.configuration)
    let id = rng.pick(from: RestOfCluster.transientServers + [leadership.nonVoter ?? 1])
    let isAddition = !old.contains(id)
    guard !isAddition || features.contains(.newServers) && id != 1 else { return }
    history.record("S1 is asked to \(isAddition ? "add" : "remove") \(id)")
    let (isAllowed, committed) = (canStartChange, commitIndex)
    let proposal = await server.propose(Command(configuration: old.toggling(id)))
    try await observe()
    let isAccepted = log.count > oldLog.count
    if isAllowed { leadership.nonVoter = isAddition && !isAccepted ? id : nil }
    // A new server has certainly not caught up before its first acknowledgment.
    let mustWait =
      !isAllowed || isAddition && leadership.acknowledged[id, default: 0] == 0 && committed > 0
    try history.expect(
      mustWait ? !isAccepted : isAccepted || isAddition, .changes,
      "S1 \(isAccepted ? "started the change too early" : "rejected a change that was safe").",
      expected: mustWait ? "refused" : "accepted", actual: proposal.shortDescription)
  }

  var canStartChange: Bool {
    log.term(at: commitIndex) == report.currentTerm && !log.hasConfiguration(after: commitIndex)
  }

  // MARK: - Replication

  /// Has the leader build its next request for a peer, and delivers the reply now or later.
  ///
  /// - Parameter end: An index at which to end the request's batch early.
  func replicate(to peer: ServerID, isDelayed: Bool, endingAt end: LogIndex? = nil) async throws {
    let needsSnapshot = report.nextIndex[peer] ?? report.log.lastIndex.next <= report.log.baseIndex
    let install =
      features.contains(.sendingSnapshots)
      ? await (server as? any SnapshotsContract)?.makeInstallSnapshot(for: peer) : nil
    guard install != nil || !needsSnapshot || features.contains(.sendingSnapshots) else { return }
    let reply: PeerReply
    if install != nil || needsSnapshot {
      reply = try await exchange(install, with: peer, isNeeded: needsSnapshot)
    } else {
      let built: AppendEntries = await server.makeAppendEntries(for: peer)
      let request: AppendEntries = end.map(built.ending) ?? built
      history.record("S1 sends \(peer) \(built.shortDescription)")
      if request.lastIndex < built.lastIndex {
        history.record(
          "the grader ends that batch at index \(request.lastIndex), as if it were full")
      }
      reply = try await exchange(request, with: peer)
    }
    if let index = reply.acknowledgedIndex {
      leadership.stored[peer] = max(leadership.stored[peer] ?? 0, index)
      cluster.commit(committableIndex(leadership.stored, own: log.count))
    }
    guard features.contains(install == nil ? .replies : .snapshotReplies) else { return }
    delayedReplies.append(reply)
    if !isDelayed { try await deliver(reply, isLate: false) }
  }

  private func exchange(_ request: AppendEntries, with peer: ServerID) async throws -> PeerReply {
    try await observe()
    let start = request.prevLogIndex.number
    let end = start + request.entries.count
    let knownCommit = min(report.commitIndex, report.matchIndex[peer] ?? 0)
    try history.expect(
      .request, "The request doesn't match S1's state.", [Fact("given", "prevLogIndex \(start)")],
      equal: ComparedValue("term", expected: report.currentTerm, actual: request.term),
      ComparedValue("prevLogTerm", expected: log.term(at: start), actual: request.prevLogTerm) {
        $0.shortDescription
      },
      ComparedValue(
        "entries", expected: Array(log.prefix(end).dropFirst(start)), actual: request.entries
      ) { $0.shortDescription },
      ComparedValue(
        "leaderCommit",
        expected: (knownCommit...report.commitIndex).contains(request.leaderCommit)
          ? request.leaderCommit : report.commitIndex,
        actual: request.leaderCommit))
    let stored = leadership.stored[peer] ?? 0
    // Only some followers send the optional hint from step 4.11.
    let hasHint = start > stored && peer.number.isMultiple(of: 2)
    let reply = AppendEntries.Reply(
      term: request.term, success: start <= stored,
      conflict: hasHint ? .init(term: nil, firstIndex: LogIndex(stored + 1)) : nil)
    return PeerReply(
      peer: peer, request: AnyMessage(request), reply: AnyMessage(reply),
      acknowledgedIndex: reply.success ? end : nil)
  }

  private func exchange(_ request: InstallSnapshot?, with peer: ServerID, isNeeded: Bool)
    async throws -> PeerReply
  {
    history.record(
      "S1 builds a request for \(peer)\(request == nil ? "" : ", and sends its snapshot")")
    let facts = [
      Fact("nextIndex", report.nextIndex[peer].shortDescription),
      Fact("baseIndex", "\(report.log.baseIndex)"),
    ]
    try history.expect(
      (request != nil) == isNeeded, .snapshotRequest, "S1 chose the wrong kind of request.", facts,
      expected: isNeeded ? "a snapshot" : "entries", actual: isNeeded ? "entries" : "a snapshot")
    guard let request else { preconditionFailure("The check above fails without a snapshot.") }
    try await observe()
    try history.expect(
      .snapshotRequest, "The request doesn't match S1's state.",
      equal: ComparedValue("term", expected: report.currentTerm, actual: request.term),
      ComparedValue("leaderID", expected: 1, actual: request.leaderID))
    try checkSnapshot(request.snapshot)
    let index = request.snapshot.lastIncludedIndex
    try history.expect(
      index >= report.log.baseIndex, .snapshotRequest, "S1 sent an outdated snapshot.",
      expected: "lastIncludedIndex \(report.log.baseIndex)", actual: "lastIncludedIndex \(index)")
    return PeerReply(
      peer: peer, request: AnyMessage(request),
      reply: AnyMessage(InstallSnapshot.Reply(term: request.term)), acknowledgedIndex: index.number)
  }

  func deliver(_ reply: PeerReply, isLate: Bool) async throws {
    let (before, oldLog, peer) = (report, log, reply.peer)
    let content = reply.acknowledgedIndex.map { "acknowledgment of index \($0)" } ?? "rejection"
    history.record(
      "S1 receives \(peer)'s \(content)\(isLate ? " from term \(reply.request.term), late" : "")")
    let isCurrent = isLeader && reply.request.term == before.currentTerm
    let isSnapshot = reply.request.base is InstallSnapshot
    suspect = isSnapshot ? replyProperty(of: reply) : nil
    if isCurrent, let index = reply.acknowledgedIndex {
      leadership.acknowledged[peer] = max(leadership.acknowledged[peer] ?? 0, index)
    }
    await server.deliver(reply.reply, from: peer, to: reply.request)
    try await observe()
    try expectOnlyAppended(to: oldLog)
    updateMaxCommitIndex()
    guard isCurrent, let index = reply.acknowledgedIndex, log.configuration.contains(peer),
      (reply.request.base as? AppendEntries)?.entries.isEmpty != true
    else { return }
    let (old, new) = (before.matchIndex[peer]?.number ?? 0, report.matchIndex[peer]?.number ?? 0)
    try history.expect(
      new >= max(old, index), suspect ?? .progress,
      new < old
        ? "S1 lowered \(peer)'s matchIndex after an acknowledgment of index \(index)."
        : "S1 didn't record \(peer)'s progress.",
      expected: "matchIndex \(max(old, index))", actual: "matchIndex \(new)")
    let next = report.nextIndex[peer]?.number ?? 0
    // Step 9.9 allows a leader to ignore a snapshot's acknowledgment if it brings no news.
    let mayIgnore = isSnapshot && index <= old && next == before.nextIndex[peer]?.number
    let known = isSnapshot ? new : index
    try history.expect(
      next > known || mayIgnore, isSnapshot && index >= old ? .resumes : suspect ?? .progress,
      "S1 would send \(peer) the entries that it has just acknowledged.",
      expected: "nextIndex \(known + 1)", actual: "nextIndex \(next)")
    guard new > old, features.contains(.committing) else { return }
    // A leader may wait for its own disk, even if its peers are a quorum without it.
    let durable = folder == nil ? log.count : log.commonPrefixLength(with: unsavedStates[0].log)
    let matches = report.matchIndex.mapValues { min($0.number, durable) }
    try expectCommitted(committableIndex(matches, own: durable), .commitRule)
  }

  func updateMaxCommitIndex() {
    let index = committableIndex(leadership.acknowledged, own: log.count)
    leadership.maxCommitIndex = max(leadership.maxCommitIndex, index)
  }

  /// Returns the highest index from this term that a quorum has, or 0.
  func committableIndex(_ peerIndexes: [ServerID: Int], own: Int) -> Int {
    let index = log.configuration.map { $0 == 1 ? own : peerIndexes[$0] ?? 0 }.quorumValue
    return log.term(at: index) == report.currentTerm ? index : 0
  }
}
