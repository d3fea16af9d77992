internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Logs whose lengths and commands vary by orders of magnitude, which test any limit on a request.
extension ReplicationChecks {
  static var unevenCommandsCheck: Check {
    Check(
      "4.3.contiguous",
      "A request's entries are a contiguous part of the log, whatever their sizes.",
      section: "§5.3", call: "makeAppendEntries(for: peer)"
    ) { check in
      try check.withServer(State.self, servers: 2, seeds: 24) { harness in
        await harness.makeLeader()
        let simulation = harness.simulation
        let sizes = (0...1 + simulation.rng.heavyTailed(upTo: 30)).map { _ in
          simulation.rng.heavyTailed(upTo: 1 << 20)
        }
        for size in sizes {
          CallMonitor.beginCall()
          _ = await harness.server.propose(makeCommand(size: size))
        }
        let (request, log) = (await harness.server.makeAppendEntries(for: 2), await harness.log)
        let expected = log.suffix(from: request.prevLogIndex.next).prefix(request.entries.count)
        try check.expect(
          request.entries.elementsEqual(expected), "S1's request skips or changes an entry.",
          [Fact("S1 sent", request.shortDescription)], expected: describeSizes(of: expected),
          actual: describeSizes(of: request.entries))
      }
    }.asEngine()
  }

  /// Brings an empty follower up to date, and then delivers copies of its earlier replies.
  static var lateRepliesCheck: Check {
    Check(
      "4.5.catches-up",
      "A follower gets every entry, however far behind it is and however late its replies arrive.",
      section: "§5.3", call: "receive(reply, from: peer, to: request)"
    ) { check in
      // The longer log doesn't fit in one batch.
      for length in [7, 1_100] {
        let log = Log(Array(repeating: LogEntry(term: 1, command: "a"), count: length))
        try check.withServer(
          State.self, servers: 2, saved: PersistentState(currentTerm: 1, log: log)
        ) { harness in
          await harness.makeLeader()
          let (stored, lastIndex) = await harness.server.withIsolation { server in
            var follower = EmptyFollower()
            follower.catchUp(with: server)
            if let (request, reply) = follower.firstRejection {
              server.receive(reply, from: 2, to: request)
            }
            _ = server.propose("b")
            follower.catchUp(with: server)
            return (follower.lastIndex, server.report.log.lastIndex)
          }
          try check.expect(
            "S2 acknowledged every request that matched its log, but never got S1's last entry.",
            [
              Fact(
                "history",
                "S2 caught up from an empty log, and then its first rejection arrived again")
            ],
            equal: ComparedValue("S2's last index", expected: lastIndex, actual: stored))
        }
      }
    }.asEngine()
  }

  private static func makeCommand(size: Int) -> Command {
    Command(String(decoding: [UInt8](repeating: UInt8(ascii: "x"), count: size), as: UTF8.self))
  }

  private static func describeSizes(of entries: some Sequence<LogEntry>) -> String {
    "commands of \(entries.map { "\($0.command.text.utf8.count)" }.joined(separator: ", ")) bytes"
  }
}

/// A follower, S2, that starts with an empty log and gives hints with its rejections.
private struct EmptyFollower {
  private(set) var lastIndex: LogIndex = 0
  private(set) var firstRejection: (AppendEntries, AppendEntries.Reply)?

  /// Exchanges messages with the leader, which may back up and then send one entry at a time.
  mutating func catchUp(with leader: isolated some ReplicationContract) {
    let goal = leader.report.log.lastIndex
    for _ in 0..<2 * goal.number + 10 where lastIndex < goal {
      let request = leader.makeAppendEntries(for: 2)
      let isMatch = request.prevLogIndex <= lastIndex
      let reply = AppendEntries.Reply(
        term: request.term, success: isMatch,
        conflict: isMatch ? nil : .init(term: nil, firstIndex: lastIndex.next))
      if isMatch { lastIndex = max(lastIndex, request.prevLogIndex + request.entries.count) }
      if !isMatch, firstRejection == nil { firstRejection = (request, reply) }
      leader.receive(reply, from: 2, to: request)
    }
  }
}
