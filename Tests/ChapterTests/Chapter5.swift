// Tests for Chapters/05-Disks/State.swift. Run them with `CHAPTER=5 swift test`.
//
// Each test shows an example of what its step must do, in virtual time. `.grades` also runs the
// step's grader, which tries many more cases. Chapters/Testing.md describes the helpers.

import Chapter05
import ClusterTesting
import Contracts
import Raft
import Testing

@Suite(.chapter(5), .serialized) struct Chapter5 {
  let state: any DisksContract.Type = underTest(State.self)

  @Test(.grades("5.1"))
  func `5.1 Encoding a record`() async throws {
    let server = state.init(try TestHost().setup)
    let vote = WALChange.promise(term: 2, votedFor: 3)

    let record = await server.encodeRecord(vote)
    let withoutVote = await server.encodeRecord(.promise(term: 2, votedFor: nil))

    #expect(record != withoutVote)
    #expect(record.count > vote.bytes.count, "A record also holds a checksum.")
  }

  @Test(.grades("5.2"))
  func `5.2 Torn writes`() async throws {
    let server = state.init(try TestHost().setup)
    let first = await server.encodeRecord(.promise(term: 1, votedFor: 2))
    let second = await server.encodeRecord(.promise(term: 2, votedFor: 3))

    let torn = try await server.decodeRecords(first + second.dropLast())
    #expect(torn.changes == [.promise(term: 1, votedFor: 2)])
    #expect(torn.validLength == first.count)

    // A power failure can't flip a bit in the middle of the file.
    var corrupt = first + second
    corrupt[first.count / 2] ^= 1
    await #expect(throws: CorruptionError.self) { try await server.decodeRecords(corrupt) }
  }

  @Test(.grades("5.3"))
  func `5.3 Computing changes`() async throws {
    let server = state.init(try TestHost().setup)
    let before = PersistentState(currentTerm: 2, log: Log(.withTerms([1, 2])))
    var after = before
    after.votedFor = 3

    let forVote = await server.changes(from: before, to: after)
    let forNothing = await server.changes(from: after, to: after)

    #expect(forVote.contains(.promise(term: 2, votedFor: 3)))
    #expect(forNothing.isEmpty)
  }

  @Test(.grades("5.4"))
  func `5.4 Replaying the write-ahead log`() async throws {
    let server = state.init(try TestHost().setup)

    let recovered = try await server.replay([
      .promise(term: 1, votedFor: 2),
      .entries(.withTerms([1, 1, 1]), after: 0),
      .promise(term: 2, votedFor: nil),
      .entries(.withTerms([2]), after: 1),
    ])

    #expect(recovered.currentTerm == 2)
    #expect(recovered.votedFor == nil)
    #expect(recovered.log.terms == [1, 2], "Later entries overwrite earlier ones.")
  }

  @Test(.grades("5.5"))
  func `5.5 Persisting state`() async throws {
    let host = try TestHost()
    let server = state.init(host.setup)
    _ = await server.receive(RequestVote(term: 2, candidateID: 3))

    try await server.persist()

    let wal = try #require(host.syncedFiles.first)
    let onDisk = try await server.replay(server.decodeRecords(wal).changes)
    #expect(onDisk == PersistentState(currentTerm: 2, votedFor: 3))
  }

  @Test(.grades("5.6"))
  func `5.6 Crash recovery`() async throws {
    let host = try TestHost()
    let server = try await state.recovered(on: host)
    _ = await server.receive(AppendEntries(term: 2, leaderID: 3, entries: .withTerms([1, 2])))
    try await server.persist()

    let restarted = try await state.recovered(on: host.afterPowerFailure())

    let report = await restarted.report
    #expect(report.currentTerm == 2)
    #expect(report.log.terms == [1, 2])
  }

  @Test(.grades("5.7"))
  func `5.7 Persisting before sending`() async throws {
    let host = try TestHost()
    let server = try await state.recovered(on: host)

    // The power fails just after the reply is sent.
    _ = try await server.handleRequest(AnyMessage(RequestVote(term: 2, candidateID: 2)))
    let restarted = try await state.recovered(on: host.afterPowerFailure())

    let reply = await restarted.receive(RequestVote(term: 2, candidateID: 3))
    #expect(!reply.voteGranted, "The server has already voted for S2 in this term.")
  }

  @Test(.grades("5.8"))
  func `5.8 The leader's own disk`() async throws {
    let host = try TestHost()
    let leader = try await state.recovered(on: host)
    await leader.winElection(on: host)
    _ = await leader.propose("put x 1")

    await leader.acknowledgeLog(from: 2)
    var report = await leader.report
    #expect(report.commitIndex == 0, "So far, the entry is durable only on S2.")

    try await leader.persist()
    try await advanceTime(by: .milliseconds(50))
    report = await leader.report
    #expect(report.commitIndex == report.log.lastIndex)
  }

  @Test(.grades("5.9"))
  func `5.9 Rewriting the log file`() async throws {
    let host = try TestHost()
    let server = try await state.recovered(on: host)
    for term in 1...20 {
      await server.observe(Term(term))
      try await server.persist()
    }

    let secondHost = try host.afterPowerFailure()
    try await state.recovered(on: secondHost).compactWAL()

    let thirdHost = try secondHost.afterPowerFailure()
    let report = try await state.recovered(on: thirdHost).report
    #expect(report.currentTerm == 20)
    #expect(thirdHost.bytesOnDisk <= host.bytesOnDisk)
  }

  @Test(.grades("5.10"))
  func `5.10 The cluster`() async throws {
    let cluster = try TestCluster(state)
    try await cluster.submit("put x 1", to: cluster.waitForLeader())

    // Every server loses power at once.
    for id in cluster.servers { cluster.crash(id) }
    for id in cluster.servers { cluster.restart(id) }

    let outcome = try await cluster.submit("get x", to: cluster.waitForLeader())
    #expect(outcome == .applied(.value("1")))
  }

  @Test(.grades("5.11"))
  func `5.11 Group commit`() async throws {
    let host = try TestHost()
    let leader = try await state.recovered(on: host)
    await leader.winElection(on: host)
    let fsyncsBefore = host.fsyncCount

    try await withThrowingDiscardingTaskGroup { group in
      for _ in 1...200 {
        group.addTask {
          _ = await leader.propose("put x 1")
          try await leader.persist()
          #expect(host.fsyncCount > fsyncsBefore, "No call returns before its entry is durable.")
        }
      }
    }

    #expect(host.fsyncCount < 20, "Concurrent calls share an fsync.")
  }
}
