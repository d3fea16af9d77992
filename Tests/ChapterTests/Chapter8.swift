// Tests for Chapters/08-Reads/State.swift. Run them with `CHAPTER=8 swift test`.
//
// Each test shows an example of what its step must do, in virtual time. `.grades` also runs the
// step's grader, which tries many more cases. Chapters/Testing.md describes the helpers.

import Chapter08
import ClusterTesting
import Contracts
import Raft
import Testing

@Suite(.chapter(8), .serialized) struct Chapter8 {
  let state: any ReadsContract.Type = underTest(State.self)

  @Test(.grades("8.1"))
  func `8.1 The no-op entry`() async throws {
    let host = try TestHost(term: 1, logTerms: [1, 1])
    let leader = state.init(host.setup)

    await leader.winElection(on: host)
    await leader.acknowledgeLog(from: 2)

    let report = await leader.report
    #expect(report.log.lastTerm == 2)
    #expect(report.commitIndex == 3, "The inherited entries commit without a client's help.")
  }

  @Test(.grades("8.2"))
  func `8.2 The read index`() async throws {
    let host = try TestHost(term: 1, logTerms: [1, 1])
    let leader = state.init(host.setup)
    await leader.winElection(on: host)

    let index = await leader.readIndex()

    #expect(index >= 2, "The previous leader may have committed both entries.")
  }

  @Test(.grades("8.3"))
  func `8.3 Confirming leadership`() async throws {
    let host = try TestHost()
    let leader = state.init(host.setup)
    await leader.winElection(on: host)

    async let whileConnected = leader.confirmLeadership()
    for _ in 1...2 { try await leader.runHeartbeatRound() }

    host.network.disconnect(2, 3)
    async let whileIsolated = leader.confirmLeadership()
    try await leader.runHeartbeatRound()
    await leader.observe(2)

    let results = await [whileConnected, whileIsolated]
    #expect(results == [true, false], "Only replies to a later round can confirm a call.")
  }

  @Test(.grades("8.4"))
  func `8.4 Serving reads`() async throws {
    let host = try TestHost(term: 1, logTerms: [1])
    let leader = state.init(host.setup)
    await leader.winElection(on: host)

    async let read = leader.read("x")
    for _ in 1...3 { try await leader.runHeartbeatRound() }

    let outcome = await read
    let log = await leader.report.log
    #expect(outcome == .applied(.value("1")), "The inherited entry is “put x 1”.")
    #expect(log.lastIndex == 2, "Only the no-op was appended.")
  }

  @Test(.grades("8.5"))
  func `8.5 CheckQuorum`() async throws {
    let cluster = try TestCluster(state)
    let leader = try await cluster.waitForLeader()

    try await cluster.run(for: .seconds(2))
    #expect(cluster.report(of: leader)?.role == .leader)

    cluster.partition([leader])
    try await cluster.run(for: .seconds(2))
    #expect(cluster.report(of: leader)?.role != .leader, "An isolated leader steps down.")
  }

  @Test(.grades("8.6"))
  func `8.6 Follower reads`() async throws {
    let cluster = try TestCluster(state)
    let leader = try await cluster.waitForLeader()
    let follower = cluster.servers(except: leader)[0]

    try await cluster.submit("put x 1", to: leader)
    let outcome = try await cluster.submit("get x", to: follower)

    #expect(outcome == .applied(.value("1")))
  }

  @Test(.grades("8.7"))
  func `8.7 The cluster`() async throws {
    let cluster = try TestCluster(state)
    let oldLeader = try await cluster.waitForLeader()
    try await cluster.submit("put x 1", to: oldLeader)

    cluster.partition([oldLeader])
    try await cluster.submit("put x 2", to: cluster.waitForLeader())

    let outcome = try await cluster.submit("get x", to: oldLeader)
    #expect(outcome != .applied(.value("1")), "That would be a stale read.")
  }

  @Test(.grades("8.8"))
  func `8.8 Batching reads`() async throws {
    let host = try TestHost()
    let leader = state.init(host.setup)
    await leader.winElection(on: host)
    try await leader.runHeartbeatRound()
    let firesBefore = host.heartbeatTimer.fireCount

    let calls = (1...100).map { _ in Task { await leader.confirmLeadership() } }
    try await advanceTime(by: .milliseconds(1))
    let extraRounds = host.heartbeatTimer.fireCount - firesBefore
    #expect((1...2).contains(extraRounds), "The calls start a round right away, and share it.")

    for _ in 1...2 { try await leader.runHeartbeatRound() }
    for call in calls {
      let isConfirmed = await call.value
      try #require(isConfirmed)
    }
  }

  @Test(.grades("8.9"))
  func `8.9 Leader leases`() async throws {
    let host = try TestHost(lease: .seconds(1))
    let leader = state.init(host.setup)
    await leader.winElection(on: host)
    try await leader.runHeartbeatRound()
    host.network.disconnect(2, 3)

    async let duringLease = leader.read("x")
    try await advanceTime(by: .seconds(1))
    async let afterLease = leader.read("x")
    try await advanceTime(by: .seconds(1))
    await leader.observe(2)

    let outcomes = await (duringLease: duringLease, afterLease: afterLease)
    #expect(outcomes.duringLease == .applied(.value(nil)), "A lease needs no heartbeats.")
    #expect(outcomes.afterLease != .applied(.value(nil)))
  }
}
