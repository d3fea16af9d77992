// Tests for Chapters/10-Membership/State.swift. Run them with `CHAPTER=10 swift test`.
//
// Each test shows an example of what its step must do, in virtual time. `.grades` also runs the
// step's grader, which tries many more cases. Chapters/Testing.md describes the helpers.

import Chapter10
import ClusterTesting
import Contracts
import Raft
import Testing

@Suite(.chapter(10), .serialized) struct Chapter10 {
  let state: any MembershipContract.Type = underTest(State.self)

  @Test(.grades("10.1"))
  func `10.1 The current configuration`() async throws {
    let server = try await follower(withLog: ["put x 1", "servers 1 2 3 4"])

    let before = await server.configuration(at: 1)
    let after = await server.configuration(at: 2)

    #expect(Set(before) == [1, 2, 3])
    #expect(Set(after) == [1, 2, 3, 4], "A configuration takes effect before it's committed.")
  }

  @Test(.grades("10.2"))
  func `10.2 Quorums`() async throws {
    let server = try await follower(withLog: ["servers 1 2 3 4"])

    let threeVoters = await server.isQuorum([1, 2, 4])
    let twoVoters = await server.isQuorum([1, 2, 5])

    #expect(threeVoters)
    #expect(!twoVoters, "S5 isn't in the configuration, and half isn't enough.")
  }

  @Test(.grades("10.3"))
  func `10.3 Single-server changes`() async throws {
    let leader = try await establishedLeader(on: TestHost())

    let canAdd = await leader.canChangeConfiguration(to: [1, 2, 3, 4])
    let canReplace = await leader.canChangeConfiguration(to: [1, 2, 4])

    #expect(canAdd)
    #expect(!canReplace, "Replacing a server takes two changes.")
  }

  @Test(.grades("10.4"))
  func `10.4 Catching up a new server`() async throws {
    let leader = try await establishedLeader(on: TestHost())

    let isReadyAtFirst = await leader.catchUp(4)
    for _ in 1...2 { try await leader.runHeartbeatRound() }
    let isReadyLater = await leader.catchUp(4)

    #expect(!isReadyAtFirst)
    #expect(isReadyLater, "S4 has acknowledged the whole log.")
  }

  @Test(.grades("10.5"))
  func `10.5 Joining and leaving`() async throws {
    let leaving = try await follower(withLog: ["servers 2 3"])
    let removed = try await follower(withLog: ["servers 2 3"], commitIndex: 1)

    let canCampaignBeforeCommit = await leaving.canCampaign()
    let canCampaignAfterCommit = await removed.canCampaign()

    #expect(canCampaignBeforeCommit, "The cluster may still need S1 to commit its removal.")
    #expect(!canCampaignAfterCommit)
  }

  @Test(.grades("10.6"))
  func `10.6 Granting pre-votes`() async throws {
    let request = PreVote(term: 1, candidateID: 3)
    let withLeader = try await follower(withLog: [])
    let withoutLeader = try await state.recovered(on: TestHost())
    try await advanceTime(by: .milliseconds(10))
    let denied = await withLeader.receive(request)
    #expect(!denied.voteGranted, "This server has just heard from its leader.")

    try await advanceTime(by: .seconds(1))
    let granted = await withoutLeader.receive(request)
    let persistent = await withoutLeader.report.persistent
    #expect(granted.voteGranted)
    #expect(persistent == PersistentState(), "A pre-vote changes neither the term nor the vote.")
  }

  @Test(.grades("10.7"))
  func `10.7 Requesting pre-votes`() async throws {
    let host = try TestHost()
    let server = try await state.recovered(on: host)
    host.network.disconnect(2)

    let hasQuorum = await server.requestPreVotes()

    #expect(hasQuorum)
    #expect(elapsedTime < .milliseconds(500), "There's no need to wait for S2 to time out.")
  }

  @Test(.grades("10.8"))
  func `10.8 The election timeout`() async throws {
    let cluster = try TestCluster(state)
    let leader = try await cluster.waitForLeader()
    let term = cluster.report(of: leader)?.currentTerm

    cluster.partition([leader])
    try await cluster.run(for: .seconds(3))

    let report = try #require(cluster.report(of: leader))
    #expect(report.role == .follower, "An isolated leader steps down.")
    #expect(report.currentTerm == term, "It can't win a pre-vote, so it starts no election.")
  }

  @Test(.grades("10.9"))
  func `10.9 The cluster`() async throws {
    let cluster = try TestCluster(state, servers: 3, spares: 1)
    let leader = try await cluster.waitForLeader()
    try await cluster.submit("put x 1", to: leader)

    // The leader rejects the change until S4 has caught up, so the client retries.
    var outcome = Outcome.unknown
    for _ in 1...20 where outcome != .applied(.done) {
      outcome = try await cluster.submit("servers 1 2 3 4", to: leader)
      try await cluster.run(for: .milliseconds(100))
    }

    #expect(outcome == .applied(.done))
    #expect(cluster.log(of: 4).contains("put x 1"))
  }

  @Test(.grades("10.10"))
  func `10.10 Joint consensus`() async throws {
    let leader = try await establishedLeader(on: TestHost())

    _ = await leader.propose("servers 1 2 3 then 1 4 5")
    let onlyOld = await leader.isQuorum([1, 2, 3])
    #expect(!onlyOld, "A quorum needs a majority of each configuration.")

    for _ in 1...5 { try await leader.runHeartbeatRound() }
    let configuration = await leader.configuration(at: leader.report.log.lastIndex)
    #expect(Set(configuration) == [1, 4, 5], "The leader finishes the change by itself.")
  }

  @Test(.grades("10.11"))
  func `10.11 Reads during reconfiguration`() async throws {
    let host = try TestHost()
    let leader = try await establishedLeader(on: host)
    _ = await leader.catchUp(4)

    // Only S4, which can't vote yet, still replies.
    host.network.disconnect(2, 3)
    async let read = leader.serve("get x")
    for _ in 1...2 { try await leader.runHeartbeatRound() }
    await leader.observe(2)

    let outcome = await read
    let log = await leader.report.log
    #expect(outcome != .applied(.value(nil)), "A non-voting member can't confirm leadership.")
    #expect(log.lastIndex == 1, "Only the no-op was appended.")
  }

  // MARK: - Starting points

  /// Returns S1, which began in a cluster of three and has just received these commands from S2.
  private func follower(withLog commands: [Command], commitIndex: LogIndex = 0) async throws
    -> any MembershipContract
  {
    let server = try await state.recovered(on: TestHost())
    let entries = commands.map { LogEntry(term: 1, command: $0) }
    _ = await server.receive(
      AppendEntries(term: 1, leaderID: 2, entries: entries, leaderCommit: commitIndex))
    return server
  }

  /// Returns S1 as the leader of term 1, once it has committed its no-op.
  private func establishedLeader(on host: TestHost) async throws -> any MembershipContract {
    let leader = try await state.recovered(on: host)
    await leader.winElection(on: host)
    for _ in 1...2 { try await leader.runHeartbeatRound() }
    return leader
  }
}
