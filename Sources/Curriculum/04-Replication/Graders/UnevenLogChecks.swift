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

  /// Follows a log to its end, because a leader's no-op can make up the whole of its first batch.
  static var everyBatchCheck: Check {
    Check(.latestEntries, call: "makeAppendEntries(for: peer)") { check in
      for commands in unevenCommands {
        // S1 and S2 aren't a quorum, so nothing is committed.
        try check.withServer(State.self, servers: 5) { harness in
          await harness.makeLeader()
          for command in commands { await harness.propose(command) }
          for _ in 0...commands.count + 1 { try await sendBatch(from: harness.server, check) }
        }
      }
    }.asEngine().needing("4.5")
  }

  /// Every sequence of up to three small and large commands, shortest first.
  static var unevenCommands: [[Command]] {
    var all: [[Command]] = []
    var longest: [[Command]] = [[]]
    for _ in 1...3 {
      longest = longest.flatMap { [$0 + ["a"], $0 + [largeCommand]] }
      all += longest
    }
    return all
  }

  /// Checks the leader's next request for S2, and acknowledges it.
  private static func sendBatch(from leader: isolated State, _ check: CheckContext) throws {
    let report: ServerReport = leader.report
    guard report.role == .leader, let next = report.nextIndex[2], report.log[next] != nil
    else { return }
    let request: AppendEntries = leader.makeAppendEntries(for: 2)
    try check.expect(
      request.lastIndex >= next,
      "S2 is waiting for entry \(next), but S1's request leaves it out.",
      [Fact("S1's log", describeSizes(of: report.log.entries))],
      expected: "a request with entry \(next)", actual: request.shortDescription)
    leader.receive(.init(term: request.term, success: true), from: 2, to: request)
  }

  private static func makeCommand(size: Int) -> Command {
    Command(String(decoding: [UInt8](repeating: UInt8(ascii: "x"), count: size), as: UTF8.self))
  }

  static func describeSizes(of entries: some Sequence<LogEntry>) -> String {
    let sizes: [String] = entries.map { "\($0.command.text.utf8.count)" }
    return
      "\(sizes.count == 1 ? "a command" : "commands") of \(sizes.joined(separator: ", ")) bytes"
  }
}
