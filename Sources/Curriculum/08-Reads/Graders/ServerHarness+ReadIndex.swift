internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator

/// What peers and clients do to S1 in step 8.6.
extension ServerHarness where State: ReadsChapter {
  /// S3 asks for the read index: whether it is given one.
  var readIndexProbe: PendingCall<Bool> {
    PendingCall(self, "receive(ReadIndex(…))") { await $0.requestReadIndexAsS3() != nil }
  }

  /// The same for an index that may be too low. One that S1 gives as the leader of a new term is
  /// right: S1 may have asked its peers anew.
  var staleReadIndexProbe: PendingCall<Bool> {
    PendingCall(self, "receive(ReadIndex(…))") { server in
      guard let index = await server.requestReadIndexAsS3() else { return false }
      let report = await server.report
      let term = report.log.term(at: max(index, report.log.baseIndex))
      return report.role != .leader || term != report.currentTerm
    }
  }

  /// S1 asks whether it still leads. Meanwhile a question of S2 arrives, which may be much older.
  var leadershipProbeWithDelayedRequest: PendingCall<Bool> {
    simulation.spawn {
      await wait(until: simulation.now + .milliseconds(2))
      _ = await server.receive(ReadIndex(term: server.report.currentTerm, readerID: 2))
    }
    return PendingCall(self, "isStillLeader()") { await $0.isStillLeader() }
  }

  func readAsFollower() -> PendingCall<Contracts.Outcome> {
    PendingCall(self, "readAsFollower(\"a\")") { await $0.readAsFollower("a") }
  }

  /// S1 gets entries of S2, which leads term 1, and applies them.
  ///
  /// - Returns: the index of the last one.
  func follow(from first: Int, to last: Int) async -> Int {
    let entries = (first..<last).map { LogEntry(term: 1, command: Command("put a \($0 + 1)")) }
    await deliver(
      AppendEntries(
        term: 1, leaderID: 2, prevLogIndex: LogIndex(first), prevLogTerm: first == 0 ? 0 : 1,
        entries: entries, leaderCommit: LogIndex(last)))
    return last
  }
}

extension ReadsChapter {
  /// S3 asks in this server's term.
  fileprivate func requestReadIndexAsS3() async -> LogIndex? {
    await receive(ReadIndex(term: report.currentTerm, readerID: 3)).index
  }
}
