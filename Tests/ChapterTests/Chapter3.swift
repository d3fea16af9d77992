// Tests for Chapters/03-Elections/State.swift. Run them with `CHAPTER=3 swift test`.
//
// Each test shows an example of what its step must do, in virtual time. `.grades` also runs the
// step's grader, which tries many more cases. Chapters/Testing.md describes the helpers.

import Chapter03
import ClusterTesting
import Contracts
import Raft
import Testing

@Suite(.chapter(3), .serialized) struct Chapter3 {
  let state: any ElectionsContract.Type = underTest(State.self)

  @Test(.grades("3.1"))
  func `3.1 Adopting a higher term`() async throws {
    let server = state.init(try TestHost(term: 2, votedFor: 3).setup)

    await server.observe(5)

    let report = await server.report
    #expect(report.currentTerm == 5)
    #expect(report.votedFor == nil, "A vote belongs to the term in which it was cast.")
  }

  @Test(.grades("3.2"))
  func `3.2 Granting votes`() async throws {
    let server = state.init(try TestHost(term: 1).setup)

    let first = await server.receive(RequestVote(term: 2, candidateID: 2))
    let second = await server.receive(RequestVote(term: 2, candidateID: 3))

    #expect(first.voteGranted)
    #expect(!second.voteGranted, "A server grants at most one vote per term.")
  }

  @Test(.grades("3.3"))
  func `3.3 Receiving heartbeats`() async throws {
    let host = try TestHost(term: 2)
    let server = state.init(host.setup)
    let restartsBefore = host.electionTimer.restartCount

    let stale = await server.receive(AppendEntries(term: 1, leaderID: 3))
    #expect(!stale.success)
    #expect(stale.term == 2)

    let current = await server.receive(AppendEntries(term: 2, leaderID: 2))
    #expect(current.success)
    #expect(host.electionTimer.restartCount > restartsBefore, "A heartbeat delays the election.")
  }

  @Test(.grades("3.4"))
  func `3.4 Starting an election`() async throws {
    let server = state.init(try TestHost(term: 2, votedFor: 3).setup)

    let request = await server.becomeCandidate()

    let report = await server.report
    #expect(request == RequestVote(term: 3, candidateID: 1))
    #expect(report.role == .candidate)
    #expect(report.votedFor == 1, "A candidate votes for itself.")
  }

  @Test(.grades("3.5"))
  func `3.5 Counting votes`() async throws {
    let server = state.init(try TestHost(servers: 5).setup)
    let request = await server.becomeCandidate()
    let grant = RequestVote.Reply(term: request.term, voteGranted: true)

    await server.receive(grant, from: 2, to: request)
    await server.receive(grant, from: 2, to: request)
    var role = await server.report.role
    #expect(role == .candidate, "S1 and S2 are only two of five, however often S2 replies.")

    await server.receive(grant, from: 3, to: request)
    role = await server.report.role
    #expect(role == .leader)
  }

  @Test(.grades("3.6"))
  func `3.6 Requesting votes`() async throws {
    let host = try TestHost()
    let server = state.init(host.setup)
    host.network.disconnect(2)

    Task { await server.electionTimeoutElapsed() }
    try await advanceTime(by: .milliseconds(50))

    let role = await server.report.role
    #expect(role == .leader, "S3's vote is enough, so there's no need to wait for S2.")
  }

  @Test(.grades("3.7"))
  func `3.7 Sending heartbeats`() async throws {
    let host = try TestHost()
    let server = state.init(host.setup)
    await server.winElection(on: host)
    host.network.disconnect(2)

    Task { await server.heartbeatIntervalElapsed() }
    try await advanceTime(by: .milliseconds(50))

    let sentToS3 = host.network.requests(AppendEntries.self, to: 3)
    #expect(sentToS3.last == AppendEntries(term: 1, leaderID: 1), "S2 doesn't hold up S3.")
    #expect(host.heartbeatTimer.restartCount > 0, "Each round schedules the next.")
  }

  @Test(.grades("3.8"))
  func `3.8 The cluster`() async throws {
    let cluster = try TestCluster(state, servers: 5)
    let first = try await cluster.waitForLeader()

    cluster.partition([first])
    let second = try await cluster.waitForLeader()
    #expect(second != first, "The other four servers are a quorum.")

    cluster.heal()
    try await cluster.run(for: .seconds(2))
    let leaders = cluster.servers.filter { cluster.report(of: $0)?.role == .leader }
    #expect(leaders.count == 1, "The old leader steps down when it sees the higher term.")
  }
}
