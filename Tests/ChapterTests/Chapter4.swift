// Tests for Chapters/04-Replication/State.swift. Run them with `CHAPTER=4 swift test`.
//
// Each test shows an example of what its step must do, in virtual time. `.grades` also runs the
// step's grader, which tries many more cases. Chapters/Testing.md describes the helpers.

import Chapter04
import ClusterTesting
import Contracts
import Raft
import Testing

@Suite(.chapter(4), .serialized) struct Chapter4 {
  let state: any ReplicationContract.Type = underTest(State.self)

  @Test(.grades("4.1"))
  func `4.1 The election restriction`() async throws {
    let server = state.init(try TestHost(term: 3, logTerms: [1, 1, 2]).setup)

    let longerButOlder = await server.receive(
      RequestVote(term: 4, candidateID: 2, lastLogIndex: 9, lastLogTerm: 1))
    let shorterButNewer = await server.receive(
      RequestVote(term: 4, candidateID: 3, lastLogIndex: 2, lastLogTerm: 3))

    #expect(!longerButOlder.voteGranted)
    #expect(shorterButNewer.voteGranted)
  }

  @Test(.grades("4.2"))
  func `4.2 Accepting commands`() async throws {
    let follower = state.init(try TestHost(term: 1, votedFor: 2).setup)

    let result = await follower.propose("put x 1")

    let log = await follower.report.log
    #expect(result == .refused(leader: nil), "S2 got this server's vote, but it may have lost.")
    #expect(log.isEmpty, "Only a leader creates entries.")
  }

  @Test(.grades("4.3"))
  func `4.3 Sending entries`() async throws {
    let host = try TestHost(term: 1, logTerms: [1, 1])
    let leader = state.init(host.setup)
    await leader.winElection(on: host)
    _ = await leader.propose("put x 2")

    let request = await leader.makeAppendEntries(for: 2)

    let log = await leader.report.log
    #expect(request.term == 2)
    #expect(request.prevLogTerm == log.term(at: request.prevLogIndex))
    #expect(request.entries.first == log[request.prevLogIndex.next])
  }

  @Test(.grades("4.4"))
  func `4.4 The consistency check`() async throws {
    let follower = state.init(try TestHost(term: 3, logTerms: [1, 2, 2]).setup)

    let mismatch = await follower.receive(
      AppendEntries(term: 3, leaderID: 2, prevLogIndex: 2, prevLogTerm: 3))
    #expect(!mismatch.success, "Entry 2 is from term 2 here, but from term 3 on the leader.")

    let match = await follower.receive(
      AppendEntries(term: 3, leaderID: 2, prevLogIndex: 1, prevLogTerm: 1, entries: .withTerms([3]))
    )
    let log = await follower.report.log
    #expect(match.success)
    #expect(log.terms == [1, 3], "The conflicting entry goes, along with everything after it.")
  }

  @Test(.grades("4.5"))
  func `4.5 Handling replies`() async throws {
    let host = try TestHost(term: 1, logTerms: [1, 1])
    let leader = state.init(host.setup)
    await leader.winElection(on: host)
    _ = await leader.propose("put x 2")
    let request = await leader.makeAppendEntries(for: 2)

    // The log grows while the request is in flight.
    _ = await leader.propose("put x 3")
    await leader.receive(AppendEntries.Reply(term: 2, success: true), from: 2, to: request)

    let report = await leader.report
    let matchIndex = try #require(report.matchIndex[2])
    #expect(matchIndex > 0)
    #expect(matchIndex < report.log.lastIndex, "S2 hasn't seen the new entry.")
  }

  @Test(.grades("4.6"))
  func `4.6 The commit rule`() async throws {
    let host = try TestHost(servers: 5)
    let leader = state.init(host.setup)
    await leader.winElection(on: host)
    _ = await leader.propose("put x 1")

    await leader.acknowledgeLog(from: 2)
    var report = await leader.report
    #expect(report.commitIndex == 0, "Two of five servers aren't a quorum.")

    await leader.acknowledgeLog(from: 3)
    report = await leader.report
    #expect(report.commitIndex == report.log.lastIndex)
  }

  @Test(.grades("4.7"))
  func `4.7 Applying entries`() async throws {
    let follower = state.init(try TestHost(term: 2, logTerms: [1, 1, 2]).setup)

    _ = await follower.receive(
      AppendEntries(term: 2, leaderID: 2, prevLogIndex: 3, prevLogTerm: 2, leaderCommit: 2))
    try await advanceTime(by: .milliseconds(10))

    let report = await follower.report
    try #require(report.lastApplied == 2, "Entry 3 isn't committed yet.")
    var commits = follower.commits.makeAsyncIterator()
    let first = await commits.next()
    #expect(first == CommittedEntry(index: 1, term: 1, command: "put x 1"))
  }

  @Test(.grades("4.8"))
  func `4.8 The key-value store`() async throws {
    var store: any StateMachine = await state.init(try TestHost().setup).store

    #expect(store.apply(.put(key: "x", value: "1")) == .done)
    #expect(store.apply(.compareAndSet(key: "x", expected: "9", value: "2")) == .swapped(false))
    #expect(store.apply(.get(key: "x")) == .value("1"))
    #expect(store.apply(.delete(key: "x")) == .deleted(true))
    #expect(store.apply(.get(key: "x")) == .value(nil))
  }

  @Test(.grades("4.9"))
  func `4.9 Responding to clients`() async throws {
    let host = try TestHost()
    let leader = state.init(host.setup)
    await leader.winElection(on: host)

    async let committed = leader.submit("put x 1")
    try await advanceTime(by: .milliseconds(10))
    await leader.acknowledgeLog(from: 2)

    async let interrupted = leader.submit("put x 2")
    try await advanceTime(by: .milliseconds(10))
    await leader.observe(2)

    let outcomes = await [committed, interrupted]
    #expect(outcomes == [.applied(.done), .unknown], "A deposed leader can't know the outcome.")
  }

  @Test(.grades("4.10"))
  func `4.10 The cluster agrees on one log`() async throws {
    let cluster = try TestCluster(state, servers: 5)
    let leader = try await cluster.waitForLeader()

    try await cluster.submit("put x 1", to: leader)
    try await cluster.submit("put y 2", to: leader)
    try await cluster.run(for: .seconds(1))

    for id in cluster.servers {
      #expect(cluster.log(of: id).suffix(2) == ["put x 1", "put y 2"])
    }
  }

  @Test(.grades("4.10"))
  func `4.10 The cluster survives the loss of its leader`() async throws {
    let cluster = try TestCluster(state, servers: 5)
    let oldLeader = try await cluster.waitForLeader()
    try await cluster.submit("put x 1", to: oldLeader)

    cluster.crash(oldLeader)
    let newLeader = try await cluster.waitForLeader()

    let outcome = try await cluster.submit("get x", to: newLeader)
    #expect(outcome == .applied(.value("1")), "An acknowledged write is never lost.")
  }

  @Test(.grades("4.10"))
  func `4.10 The cluster stops while three of five servers are down`() async throws {
    let cluster = try TestCluster(state, servers: 5)
    let leader = try await cluster.waitForLeader()
    let crashed = cluster.servers(except: leader).prefix(3)

    for id in crashed { cluster.crash(id) }
    let withTwo = try await cluster.submit("put x 1", to: leader)
    #expect(withTwo == .unknown, "Nothing can be committed without a quorum.")

    cluster.restart(crashed[0])
    let withThree = try await cluster.submit("put x 2", to: cluster.waitForLeader())
    #expect(withThree == .applied(.done))
  }

  @Test(.grades("4.11"))
  func `4.11 Fast log backtracking`() async throws {
    let follower = state.init(try TestHost(term: 3, logTerms: [1, 1, 2, 2, 2]).setup)

    let reply = await follower.receive(
      AppendEntries(term: 3, leaderID: 2, prevLogIndex: 5, prevLogTerm: 3))

    #expect(reply.conflict == AppendEntries.ConflictHint(term: 2, firstIndex: 3))
  }

  @Test(.grades("4.12"))
  func `4.12 Breaking Raft`() {
    var writtenTo: Set<ServerID> = []
    for case .write(let server) in state.anyLogPuzzle() { writtenTo.insert(server) }

    #expect(writtenTo.count >= 2, "It takes a second leader's entry to overwrite the first one's.")
  }
}
