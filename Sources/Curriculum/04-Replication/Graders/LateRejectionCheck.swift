internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 4.5: rejections that arrive after a follower has started to catch up.
extension ReplicationChecks {
  /// A late rejection does the most harm if it undoes a whole batch. Where that happens depends on
  /// the leader's batches, its no-op, and its use of hints, so this check varies all that it can.
  static var lateRepliesCheck: Check {
    Check(
      .peerCatchesUp.detailed(by: "That holds however late its replies arrive."),
      call: "receive(reply, from: peer, to: request)"
    ) { check in
      for commands in unevenCommands + [Array(repeating: "a", count: 7)] {
        let log = Log(commands.map { LogEntry(term: 1, command: $0) })
        for index in 1...commands.count {
          for givesHints in [false, true] {
            try repeatRejections(of: log, at: LogIndex(index), givesHints: givesHints, check)
          }
        }
      }
      let longerThanBatch = Log(repeating: "a", count: 1_100)
      try repeatRejections(of: longerThanBatch, at: 1_100, givesHints: true, check)
      try repeatRejections(of: longerThanBatch, at: 1, givesHints: false, check)
    }.asEngine()
  }

  /// Brings an empty follower up to `index`, repeats its rejections, and has it catch up.
  private static func repeatRejections(
    of log: Log, at index: LogIndex, givesHints: Bool, _ check: CheckContext
  ) throws {
    // S1 and S2 aren't a quorum, so no time is spent applying large commands.
    let saved = PersistentState(currentTerm: 1, log: log)
    try check.withServer(State.self, servers: 5, saved: saved) { harness in
      await harness.makeLeader()
      let (interruption, stored) = await harness.server.withIsolation { server in
        var follower = EmptyFollower(givesHints: givesHints)
        follower.catchUp(with: server, through: index)
        let interruption: LogIndex = follower.lastIndex
        follower.repeatRejections(to: server)
        _ = server.propose("b")
        follower.catchUp(with: server, through: server.report.log.lastIndex)
        return (interruption, follower.lastIndex)
      }
      let report: ServerReport = await harness.server.report
      let contents: String =
        log.lastIndex > 7 ? "\(log.lastIndex) entries" : describeSizes(of: log.entries)
      try check.expect(
        "S2 acknowledged every request that matched its log, but never got S1's last entry.",
        [
          Fact("S1 inherited", contents),
          Fact(
            "history",
            "S2 started with an empty log. Once it had acknowledged index \(interruption), its "
              + "earlier rejections arrived again."),
          Fact(
            "S1 now",
            "matchIndex[S2] \(report.matchIndex[2] ?? 0), nextIndex[S2] \(report.nextIndex[2] ?? 0)"
          ),
        ], equal: ComparedValue("S2's last index", expected: report.log.lastIndex, actual: stored))
    }
  }
}

/// A follower, S2, that starts with an empty log.
private struct EmptyFollower {
  private let givesHints: Bool
  private(set) var lastIndex: LogIndex = 0
  private var rejections: [(request: AppendEntries, reply: AppendEntries.Reply)] = []

  init(givesHints: Bool) { self.givesHints = givesHints }

  /// Exchanges messages with the leader, which may back up and then send one entry at a time.
  mutating func catchUp(with leader: isolated some ReplicationContract, through goal: LogIndex) {
    for _ in 0..<2 * leader.report.log.lastIndex.number + 10 where lastIndex < goal {
      CallMonitor.beginCall()
      let request: AppendEntries = leader.makeAppendEntries(for: 2)
      leader.receive(reply(to: request), from: 2, to: request)
    }
  }

  func repeatRejections(to leader: isolated some ReplicationContract) {
    for (request, reply) in rejections {
      CallMonitor.beginCall()
      leader.receive(reply, from: 2, to: request)
    }
  }

  private mutating func reply(to request: AppendEntries) -> AppendEntries.Reply {
    if request.prevLogIndex <= lastIndex {
      lastIndex = max(lastIndex, request.lastIndex)
      return AppendEntries.Reply(term: request.term, success: true)
    }
    let hint = AppendEntries.ConflictHint(term: nil, firstIndex: lastIndex.next)
    let reply = AppendEntries.Reply(
      term: request.term, success: false, conflict: givesHints ? hint : nil)
    rejections.append((request, reply))
    return reply
  }
}
