internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// Step 5.5: the cost of persisting each kind of small change to a long log.
///
/// The cluster's cost comparison adds up thousands of calls, which hides the cost of a rare one.
extension DisksChecks {
  static var persistCostCheck: Check {
    Check(
      "5.5.cost",
      "Code that uses the disk with nothing to write, or whose cost for a small change grows with "
        + "the log, passes with a note.",
      section: "chapter 5", call: "persist()"
    ) { check in
      try check.withServer(State.self, disk: DiskContents()) { harness in
        for _ in 1...2 {
          await harness.receiveEntries(longLogLength / 2, term: 1)
          try await harness.server.persist()
        }
        try await harness.noteIdleWrites()
        try await harness.noteCost(of: "a heartbeat") { await harness.receiveEntries(0, term: 1) }
        try await harness.noteCost(of: "a new entry") { await harness.receiveEntries(1, term: 1) }
        try await harness.noteCost(of: "a new term") { await harness.server.observe(2) }
        try await harness.noteCost(of: "a vote in the current term") {
          await harness.requestVote(term: 2)
        }
        try await harness.noteCost(of: "a vote in a new term") {
          await harness.requestVote(term: 3)
        }
        try await harness.noteCost(of: "a new leader's first entry") {
          await harness.receiveEntries(1, term: 4)
        }
        try await harness.noteCost(of: "winning an election") { await harness.makeLeader() }
        try await harness.noteCost(of: "a client's command") {
          _ = await harness.server.propose("put x 1")
        }
        try await harness.noteCost(of: "stepping down") { await harness.server.observe(6) }
      }
    }
  }
}

private let longLogLength: Int = 2_000

extension ServerHarness where State: DisksContract {
  fileprivate func receiveEntries(_ count: Int, term: Term) async {
    let log = await server.report.log
    let entries = Array(repeating: LogEntry(term, "put color dark-green"), count: count)
    await deliver(
      AppendEntries(
        term: term, leaderID: 2, prevLogIndex: log.lastIndex, prevLogTerm: log.lastTerm,
        entries: entries))
  }

  fileprivate func requestVote(term: Term) async {
    let log = await server.report.log
    await deliver(
      RequestVote(
        term: term, candidateID: 3, lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm))
  }

  /// Gives a note if a call writes or fsyncs although the whole state is already durable.
  fileprivate func noteIdleWrites() async throws {
    guard let folder else { return }
    let before: Int = folder.operationCount
    try await server.persist()
    guard folder.operationCount > before else { return }
    throw Advice(
      note: "your persist() uses the disk when there's nothing to write. Skip both the append and "
        + "the fsync in that case. Every heartbeat calls persist(), so on a slow disk the calls "
        + "can queue up until the cluster stalls in step 5.10.", in: "persist")
  }

  /// Makes a change and persists it, and gives a note if that writes or reads much of the log.
  fileprivate func noteCost(of event: String, _ change: () async -> Void) async throws {
    guard let folder else { return }
    var size = folder.contents.byteCount
    var entriesRead = 0
    let points = await folder.crashPoints {
      await change()
      entriesRead = await LogReads.count { try? await server.persist() }
    }
    var bytesWritten = 0
    for (_, disk) in points {
      bytesWritten += max(0, disk.byteCount - size)
      size = disk.byteCount
    }
    let start = "with \(longLogLength) entries in the log, your persist() "
    let end = " after \(event). Its cost should depend on the change, not on the log's length."
    if bytesWritten > 5 * longLogLength {
      throw Advice(note: start + "wrote \(bytesWritten) bytes" + end, in: "persist")
    }
    if entriesRead > longLogLength / 2 {
      throw Advice(note: start + "read \(entriesRead) entries" + end, in: "persist")
    }
  }
}

extension DiskContents {
  fileprivate var byteCount: Int { files.reduce(0) { $0 + $1.bytes.count } }
}
