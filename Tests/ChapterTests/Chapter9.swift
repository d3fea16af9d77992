// Tests for Chapters/09-Snapshots/State.swift. Run them with `CHAPTER=9 swift test`.
//
// Each test shows an example of what its step must do, in virtual time. `.grades` also runs the
// step's grader, which tries many more cases. Chapters/Testing.md describes the helpers.

import Chapter09
import ClusterTesting
import Contracts
import Raft
import Testing

@Suite(.chapter(9), .serialized) struct Chapter9 {
  let state: any SnapshotsContract.Type = underTest(State.self)

  @Test(.grades("9.1"))
  func `9.1 Serializing the store`() async throws {
    var store: any SnapshottableStateMachine = await state.init(try TestHost().setup).store
    _ = store.apply(.put(key: "color", value: "dark blue"))
    let firstClient = store.apply("register")

    var restored = try type(of: store).init(serialized: store.serialize())

    #expect(restored.apply(.get(key: "color")) == .value("dark blue"))
    #expect(restored.apply("register") != firstClient, "Sessions are part of the state.")
  }

  @Test(.grades("9.2"))
  func `9.2 Taking a snapshot`() async throws {
    let server = state.init(try TestHost().setup)
    _ = await server.receive(threeEntriesTwoCommitted)

    await server.takeSnapshot()

    let persistent = await server.report.persistent
    #expect(persistent.snapshot?.lastIncludedIndex == 2)
    #expect(persistent.snapshot?.lastIncludedTerm == 1)
    #expect(persistent.log[3]?.term == 2, "The unapplied entry keeps its index.")
  }

  @Test(.grades("9.3"))
  func `9.3 When to compact`() async throws {
    let server = state.init(try TestHost().setup)
    let writes = Array(repeating: LogEntry(term: 1, command: "put x 1"), count: 25_001)
    _ = await server.receive(
      AppendEntries(term: 1, leaderID: 2, entries: writes, leaderCommit: 25_001))

    let isDueBefore = await server.isSnapshotDue()
    await server.takeSnapshot()
    let isDueAfter = await server.isSnapshotDue()

    #expect(isDueBefore, "A snapshot of one value would replace over 25,000 entries.")
    #expect(!isDueAfter)
  }

  @Test(.grades("9.4"))
  func `9.4 Appending after compaction`() async throws {
    let server = await compactedServer(on: try TestHost())

    // This request starts at index 1, which is now inside the snapshot.
    let request = AppendEntries(term: 2, leaderID: 2, entries: .withTerms([1, 1, 2, 2]))
    let reply = await server.receive(server.droppingCompactedEntries(request))

    let log = await server.report.log
    #expect(reply.success)
    #expect(log.lastIndex == 4)
  }

  @Test(.grades("9.5"))
  func `9.5 Persisting a snapshot`() async throws {
    let host = try TestHost()
    let server = await compactedServer(on: host)

    try await server.persist()

    var snapshots: [Snapshot] = []
    for file in try host.afterPowerFailure().syncedFiles {
      if let snapshot = try? await server.decodeSnapshot(file) { snapshots.append(snapshot) }
    }
    #expect(snapshots.first?.lastIncludedIndex == 2)
  }

  @Test(.grades("9.6"))
  func `9.6 Recovering from a snapshot`() async throws {
    let host = try TestHost()
    let server = try await state.recovered(on: host)
    _ = await server.receive(threeEntriesTwoCommitted)
    await server.takeSnapshot()
    try await server.persist()

    let restarted = try await state.recovered(on: host.afterPowerFailure())

    let report = await restarted.report
    var store: any StateMachine = await restarted.store
    #expect(report.lastApplied == 2)
    #expect(report.log.lastIndex == 3)
    #expect(store.apply(.get(key: "x")) == .value("1"))
  }

  @Test(.grades("9.7"))
  func `9.7 Sending a snapshot`() async throws {
    let leader = try await leaderWhosePeerIsEmpty(2)

    let forS2 = await leader.makeInstallSnapshot(for: 2)
    let forS3 = await leader.makeInstallSnapshot(for: 3)

    #expect(forS2?.term == 2)
    #expect(forS2?.snapshot.lastIncludedIndex == 600)
    #expect(forS3 == nil, "As far as the leader knows, S3 needs no compacted entries.")
  }

  @Test(.grades("9.8"))
  func `9.8 Installing a snapshot`() async throws {
    let source = await compactedServer(on: try TestHost())
    let snapshot = try #require(await source.report.persistent.snapshot)
    let follower = state.init(try TestHost().setup)

    _ = try await follower.receive(InstallSnapshot(term: 2, leaderID: 2, snapshot: snapshot))

    let report = await follower.report
    var store: any StateMachine = await follower.store
    #expect(report.log.lastIndex == 2)
    #expect(report.lastApplied == 2)
    #expect(store.apply(.get(key: "x")) == .value("1"))
  }

  @Test(.grades("9.9"))
  func `9.9 Handling the snapshot reply`() async throws {
    let leader = try await leaderWhosePeerIsEmpty(2)
    let request = try #require(await leader.makeInstallSnapshot(for: 2))

    await leader.receive(InstallSnapshot.Reply(term: 2), from: 2, to: request)

    let report = await leader.report
    #expect(report.nextIndex[2] == 601, "Replication resumes after the snapshot.")
  }

  @Test(.grades("9.10"))
  func `9.10 The cluster`() async throws {
    let cluster = try TestCluster(state)
    cluster.crash(3)
    let leader = try await cluster.waitForLeader()
    for number in 1...10 { try await cluster.submit("put x \(number)", to: leader) }
    await (cluster.server(leader) as? any SnapshotsContract)?.takeSnapshot()

    cluster.restart(3)
    try await cluster.run(for: .seconds(3))

    let report = try #require(cluster.report(of: 3))
    #expect(report.lastApplied >= 10, "S3 catches up, although the leader's entries are gone.")
  }

  // MARK: - Starting points

  /// A request from the leader of term 2. Its commands are "put x 1" twice, and then "put x 2".
  private let threeEntriesTwoCommitted: AppendEntries = AppendEntries(
    term: 2, leaderID: 2, entries: .withTerms([1, 1, 2]), leaderCommit: 2)

  /// Returns a follower whose snapshot covers entries 1 and 2, and whose log holds entry 3.
  private func compactedServer(on host: TestHost) async -> any SnapshotsContract {
    let server = state.init(host.setup)
    _ = await server.receive(threeEntriesTwoCommitted)
    await server.takeSnapshot()
    return server
  }

  /// Returns the leader of term 2, whose snapshot covers 600 entries that `peer` needs.
  ///
  /// With 500 or fewer, a server could keep them all in its log, and wouldn't send the snapshot.
  private func leaderWhosePeerIsEmpty(_ peer: ServerID) async throws -> any SnapshotsContract {
    let host = try TestHost()
    let leader = state.init(host.setup)
    let writes = Array(repeating: LogEntry(term: 1, command: "put x 1"), count: 601)
    _ = await leader.receive(
      AppendEntries(term: 1, leaderID: 3, entries: writes, leaderCommit: 600))
    await leader.takeSnapshot()
    await leader.winElection(on: host)
    let rejection = AppendEntries.Reply(term: 2, success: false)
    for _ in writes {
      let report = await leader.report
      guard let next = report.nextIndex[peer], next > report.log.baseIndex else { break }
      await leader.receive(rejection, from: peer, to: leader.makeAppendEntries(for: peer))
    }
    return leader
  }
}
