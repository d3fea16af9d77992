internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 10.11: ReadIndex in a cluster whose configuration changes.
extension MembershipChecks {
  @Checks static var reads: [Check] {
    Checks.defaults(calling: "noteAnswer(of: server, in: number)", section: "dissertation, §6.4")

    Check("10.11.no-entry", "A read adds nothing to the log.", calling: "usesReadIndex()") { runs in
      try runs.expect(
        State.readsAside, "Reads still go through the log.", [Fact("usesReadIndex()", "false")],
        reference: "true")
    }

    readQuorumCheck(
      "10.11.answered", "A read is answered once a quorum confirms the leader.", expecting: true)
    readQuorumCheck(
      "10.11.voters", "Only the voters of the current configuration can confirm the leader.",
      expecting: false)

    Check("10.11.removed", "A server that has been removed no longer counts, either way.") { runs in
      for (answering, expected) in [([4, 5], false), ([2], true)] as [([ServerID], Bool)] {
        try verifyRead(
          runs, in: [1, 2, 3, 4, 5], answering: answering, expecting: expected,
          note: " Then S1 removed S5 and S4, whose replies were still in flight."
        ) { scene in
          for remaining in [[1, 2, 3, 4], [1, 2, 3]] as [[ServerID]] {
            await scene.acknowledge(from: [2, 3])
            _ = await scene.requestChange(to: remaining)
          }
        }
      }
    }

    Check("10.11.late-reply", "A late reply to an old round doesn't hide a newer one.") { runs in
      let isReading = TaskResults<Bool>()
      try runs.withServer(State.self, servers: 5, disk: DiskContents()) { _, peer in
        // S2 confirms the read, then its old replies arrive, and only then does S3 confirm.
        let delay = isReading[1] == nil ? 20 : peer == 2 ? 3 : 40
        return peer > 3 ? .unreachable() : .heartbeat(success: true, after: .milliseconds(delay))
      } _: { scene in
        await scene.lead([1, 2, 3, 4, 5])
        await scene.run(until: .milliseconds(175))
        scene.fireHeartbeatTimer()
        await scene.wait(until: .milliseconds(180))
        isReading[1] = true
        let outcome = scene.startRead()
        await scene.wait(until: .milliseconds(181))
        scene.fireHeartbeatTimer()
        await scene.wait(until: .milliseconds(300))
        try runs.expect(
          outcome[1] == .applied(.value(nil)),
          "S2 and S3 confirmed S1 after a read began. In between, an older reply of S2 arrived.",
          [Fact("the read", "wasn't answered")], reference: "is answered")
      }
    }

    Check(
      "10.11.ends", "A follower's read ends when the follower loses its leader.",
      calling: "readAsFollower(key)"
    ) { runs in
      try runs.withServer(State.self, disk: DiskContents()) { _, _ in
        .init(to: ReadIndex.self, after: .milliseconds(3)) { .init(term: $0.term, index: 5) }
      } _: { scene in
        await scene.follow(["put x 1"], committing: 1)
        let outcome = scene.startRead()
        await scene.wait(until: .milliseconds(200))
        scene.fireElectionTimer()
        await scene.wait(until: .milliseconds(400))
        try runs.expect(
          outcome[1] == .refused(leader: nil) || outcome[1] == .unknown,
          "S2 gave S1 the read index 5, and then sent nothing more. S1's election timer fired.",
          [Fact("the client", outcome[1].map { "got \($0)" } ?? "is still waiting")],
          reference: "refused")
      }
    }

    check(.reads, [.reads], servers: 2...6, seeds: 3).claimingFailures()
    check(.reads, [.soleLeader], servers: 3...3, seeds: 2).claimingFailures()
  }

  /// Tries each configuration with each set of responding peers that is, or isn't, a quorum.
  private static func readQuorumCheck(_ id: String, _ sentence: String, expecting expected: Bool)
    -> Check
  {
    Check(id, sentence) { runs in
      for servers in [[1, 2, 3], [1], [1, 2], [1, 2, 3, 4], [2, 3], [2, 3, 4]] as [[ServerID]] {
        for answering in (servers.filter { $0 != 1 } + [6]).subsets
        where ([1] + answering).isQuorum(of: [servers]) == expected {
          try verifyRead(runs, in: servers, answering: answering, expecting: expected)
        }
      }
    }
  }

  /// S1 leads `servers` and is catching up S6. Everyone responds until a read begins.
  ///
  /// - Parameter meanwhile: runs while the replies to the read's round are in flight.
  private static func verifyRead(
    _ runs: CheckContext, in servers: [ServerID], answering: [ServerID], expecting expected: Bool,
    note: String = "",
    meanwhile: @escaping @Sendable (ServerHarness<State>) async -> Void = { _ in }
  ) throws {
    let isReading = TaskResults<Bool>()
    // A leader that's removing itself stays in office only while the change is uncommitted.
    let isLeaving = !servers.contains(1)
    try runs.withServer(State.self, servers: 6, disk: DiskContents()) { message, peer in
      guard isReading[1] == nil || answering.contains(peer) else { return .unreachable() }
      return .heartbeat(success: !isLeaving, term: message.term, after: .milliseconds(40))
    } _: { scene in
      await scene.lead(isLeaving ? [1] + servers : servers)
      if isLeaving { _ = await scene.requestChange(to: servers) }
      _ = await scene.server.teach(6)
      await scene.run(until: .milliseconds(195))
      isReading[1] = true
      let outcome = scene.startRead()
      await scene.run(until: .milliseconds(200))
      await meanwhile(scene)
      await scene.run(until: .milliseconds(400))
      let isAnswered = outcome[1] == .applied(.value(nil))
      try runs.expect(
        isAnswered == expected,
        "S1 leads \(servers.namesOrNone), and S6 is a non-voting member. After a read began, "
          + "\(answering.namesOrNone) replied to heartbeats." + note,
        [Fact("the read", isAnswered ? "was answered" : "wasn't answered")],
        reference: expected ? "is answered" : "waits for a quorum")
    }
  }
}

extension Rule {
  fileprivate static let reads = Rule(
    "10.11.cluster", "While servers come and go, no read is stale and no write is lost.",
    section: "dissertation, §6.4")
}

extension ServerHarness where State: MembershipChapter {
  /// Starts a read, whose outcome will appear under the number 1.
  fileprivate func startRead() -> TaskResults<Contracts.Outcome> {
    let outcome = TaskResults<Contracts.Outcome>()
    simulation.record("client", "reads x")
    simulation.spawn { outcome[1] = await server.serve("get x") }
    return outcome
  }
}
