internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// Step 9.7: a snapshot that's taken just after a round of heartbeats starts.
extension SnapshotsChecks {
  static var atomicRequestCheck: Check {
    Check(
      "9.7.atomic-request",
      "A leader chooses a peer's RPC and builds it without suspending in between.",
      section: "chapter 9, step 9.7", call: "heartbeatIntervalElapsed()"
    ) { check in
      try check.withServer(State.self, disk: DiskContents(), seeds: 60) { harness in
        await harness.compactLog(through: 12, lastIndex: 20)
        let last: Int = await harness.log.lastIndex.number
        await harness.replicate(through: last, commitIndex: last)
        await harness.makeLeader()
        let needed: LogIndex = await harness.log.baseIndex + 4
        await harness.rejectEntries(downTo: needed)
        let log: Log = await harness.log
        harness.fireHeartbeatTimer()
        harness.simulation.spawn { await harness.takeSnapshot() }
        await harness.wait(until: .milliseconds(40))
        for sent in harness.sentAppendEntries
        where sent.peer == 2 && !sent.continuesFromEntry(in: log) {
          guard !sent.message.entries.isEmpty else {
            throw Advice(note: lateRequestNote, in: "heartbeatIntervalElapsed")
          }
          throw check.violation(
            "S1 chose to send S2 entries, but compacted them before it built the request.",
            [Fact("history", "S2 needs entry \(needed), and S1 compacts it as a round starts")],
            expected: "entries from S1's log, or InstallSnapshot",
            actual: sent.message.fullDescription, at: sent.time)
        }
      }
    }
  }

  /// A follower rejects an empty request with the wrong term, so such a request is only wasted.
  private static var lateRequestNote: String {
    "S1 sent an AppendEntries for a part of its log that it had just compacted. Choose each peer's "
      + "request and build it without suspending in between."
  }
}

extension SentRPC<AppendEntries> {
  /// Returns whether the request matches `log`, apart from any entries that were added later.
  fileprivate func continuesFromEntry(in log: Log) -> Bool {
    log.term(at: message.prevLogIndex) == message.prevLogTerm
      && zip(message.entries, log.suffix(from: message.prevLogIndex.next)).allSatisfy(==)
  }
}
