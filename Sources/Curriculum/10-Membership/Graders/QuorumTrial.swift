internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// Something that S1 may do only with a quorum.
enum QuorumDecision {
  case election, preVote, commit, checkQuorum, read
}

extension MembershipChecks {
  /// Returns a check that has S1 make each of `decisions` at every boundary.
  static func boundaries(_ step: StepID, _ decisions: QuorumDecision..., isJoint: Bool = false)
    -> Check
  {
    .randomHistories(step: step, historyStatement, call: Check.wholeServer, count: 1, length: 1) {
      history in
      if isJoint, await !hasJointQuorums(history.simulation) { return }
      for decision in decisions {
        for boundary in isJoint ? QuorumBoundary.joint : QuorumBoundary.singleServer {
          // A rejected heartbeat still supports the leader, so only silence can oppose it.
          let hasRejections =
            ![.checkQuorum, .read].contains(decision) && !boundary.otherVoters.isEmpty
          for supportsFirst in hasRejections ? [false, true] : [false] {
            try await QuorumTrial<State>(history, boundary, supportsFirst: supportsFirst).run(
              decision)
          }
        }
      }
    }
  }
}

/// One decision at one boundary, on a new instance of the learner's server.
private struct QuorumTrial<State: MembershipContract>: Sendable {
  let history: RandomHistory
  let boundary: QuorumBoundary
  /// The peers, in the order in which they reply.
  let order: [ServerID]
  let harness: ServerHarness<State>

  var server: State { harness.server }
  var isJoint: Bool { boundary.latest.isJoint }

  init(_ history: RandomHistory, _ boundary: QuorumBoundary, supportsFirst: Bool) {
    let othersFirst = boundary.otherVoters.sorted() + boundary.supporters.sorted()
    let order = supportsFirst ? othersFirst.reversed() : othersFirst
    self.history = history
    self.boundary = boundary
    self.order = order
    let folder = SimulatedFolder(simulation: history.simulation)
    folder.syncLatency = 50...100
    harness = ServerHarness(
      history.simulation, servers: 5, folder: folder,
      initialConfiguration: boundary.committed.old.sorted()
    ) { message, peer in
      let delay = Duration.milliseconds(11 + (order.firstIndex(of: peer) ?? 0))
      let supports = boundary.supporters.contains(peer)
      guard message.base is PreVote else {
        return supports ? .heartbeat(success: true, after: delay) : .unreachable(after: delay)
      }
      return .init(requestType: PreVote.self, after: delay) {
        PreVote.Reply(term: $0.term, voteGranted: supports)
      }
    }
  }

  func run(_ decision: QuorumDecision) async throws {
    if decision == .election || decision == .preVote {
      // A candidate asks only voters.
      guard boundary.nonVoter == nil, !boundary.removesPeer else { return }
      await harness.replicate(
        ["no-op", boundary.latest.command],
        commitIndex: boundary.latest == boundary.committed ? 2 : 1)
    } else {
      let voters = boundary.committed.old.sorted()
      await harness.runElection(voters: voters.filter { $0 != 1 })
      try await server.persist()
      await harness.acknowledge(from: voters)
      if let nonVoter = boundary.nonVoter { _ = await server.catchUp(nonVoter) }
    }
    switch decision {
    case .election: try await elect()
    case .preVote: try await preVote()
    case .commit: try await commit()
    case .checkQuorum: try await checkQuorum()
    case .read: try await read()
    }
  }

  private func elect() async throws {
    let request = await server.becomeCandidate()
    for peer in order {
      let reply = RequestVote.Reply(
        term: request.term, voteGranted: boundary.supporters.contains(peer))
      await server.receive(reply, from: peer, to: request)
    }
    try expect(
      isJoint ? .jointElection : .votes, "win the election", await server.report.role == .leader,
      replies: ("grants its vote", "rejects S1"))
  }

  private func preVote() async throws {
    let result = TaskResults<Bool>()
    harness.simulation.spawn { result[1] = await server.requestPreVotes() }
    await harness.wait(for: .milliseconds(150))
    try expect(
      isJoint ? .jointPreVote : .preVoteQuorum, "win the pre-vote", result[1] == true,
      replies: ("grants its pre-vote", "rejects S1"))
  }

  private func commit() async throws {
    var entry: (index: LogIndex, term: Term)?
    if case .accepted(let index, let term) = await server.propose("put x 1") {
      entry = (index, term)
    }
    guard let (index, term) = Situation.reached("S1 accepts a command", with: entry),
      try await startChange()
    else { return }
    let request = AppendEntries(term: term, leaderID: 1, prevLogIndex: index, prevLogTerm: term)
    for peer in order {
      let reply = AppendEntries.Reply(term: term, success: boundary.supporters.contains(peer))
      await server.receive(reply, from: peer, to: request)
    }
    try expect(
      isJoint ? .jointCommit : boundary.removesLeader ? .removedLeader : .commits,
      "commit entry \(index), which is on its disk", await server.report.commitIndex >= index,
      replies: ("acknowledges the entry", "doesn't have it"))
  }

  private func checkQuorum() async throws {
    // A removed peer gets no more heartbeats, and a quorum's replies would commit S1's removal.
    if boundary.removesPeer || boundary.removesLeader && boundary.isQuorum { return }
    guard try await startChange() else { return }
    // A leader may tolerate one bad period.
    for _ in 1...(boundary.isQuorum ? 2 : 4) where await server.report.role == .leader {
      harness.fireHeartbeatTimer()
      await harness.wait(for: .milliseconds(30))
      harness.fireElectionTimer()
      await harness.wait(for: .milliseconds(1))
    }
    try expect(
      boundary.isQuorum ? .leadsOn : isJoint ? .jointCheckQuorum : .stepsDown,
      "keep leading through several election timeouts", await server.report.role == .leader)
  }

  private func read() async throws {
    if !boundary.removesPeer, try await !startChange() { return }
    let outcome = TaskResults<Contracts.Outcome>()
    harness.simulation.spawn { outcome[1] = await server.serve("get x") }
    await harness.wait(for: .milliseconds(1))
    for round in 1...2 where outcome[1] == nil {
      harness.fireHeartbeatTimer()
      await harness.wait(for: .milliseconds(1))
      if round == 1, boundary.removesPeer, try await !startChange() { return }
      await harness.wait(for: .milliseconds(30))
    }
    let isAnswered = if case .applied = outcome[1] { true } else { false }
    try expect(
      boundary.isQuorum ? .readAnswered : boundary.removesPeer ? .formerVoters : .readVoters,
      "answer a read", isAnswered)
  }

  /// Starts the change, if any, and persists S1's log. Returns false if S1 rejects the change,
  /// which is for step 10.3 to report.
  private func startChange() async throws -> Bool {
    if boundary.latest != boundary.committed {
      var isAccepted: Bool = false
      if case .accepted = await server.propose(boundary.latest.command) { isAccepted = true }
      let change: String = "from \(boundary.committed.command) to \(boundary.latest.command)"
      guard Situation.isReached("S1 accepts the change \(change)", if: isAccepted) else {
        return false
      }
    }
    try await server.persist()
    return true
  }

  private func expect(
    _ property: RandomHistory.Property, _ action: String, _ didAct: Bool,
    replies: (supporter: String, other: String) = ("answers S1's heartbeats", "is unreachable")
  ) throws {
    guard didAct != boundary.isQuorum else { return }
    history.recordSetup("committed", "“\(boundary.committed.command)”")
    history.recordSetup("configuration", "“\(boundary.latest.command)”")
    for peer in order {
      var name = "\(peer)"
      if !boundary.latest.voters.contains(peer) {
        name +=
          peer == boundary.nonVoter
          ? ", a non-voting member," : ", removed while its reply was in flight,"
      }
      history.record(
        "\(name) \(boundary.supporters.contains(peer) ? replies.supporter : replies.other)")
    }
    let voters = boundary.latest.voters.intersection(boundary.supporters.union([1]))
    try history.expect(
      false, property,
      didAct ? "Without a quorum, S1 shouldn't \(action)." : "With a quorum, S1 should \(action).",
      [Fact("voters for S1", voters.listed)],
      expected: didAct ? "not counted as a quorum" : "counted as a quorum",
      actual: didAct ? "counted as a quorum" : "not counted as a quorum")
  }
}
