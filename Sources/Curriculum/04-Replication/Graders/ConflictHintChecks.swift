internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 4.11: the hint that lets a leader back up by a term at a time, given and taken.
extension ReplicationChecks {

  @Checks static var conflictHintChecks: [Check] {
    Checks.defaults(calling: "receive(reply, from: peer, to: request)", section: "end of §5.3")

    // Kills: a hint that is not given, that names another term, or another index of that term.
    Check(
      "4.11.hint",
      "Who refuses an entry says where its own log parts: a term and its first index there.",
      calling: "receive(request)"
    ) { runs in
      try runs.runOnce { simulation in
        for terms in allLogs(maxLength: 4, maxTerm: 3) {
          let saved = PersistentState(
            currentTerm: 3, log: Log(terms.map { LogEntry(term: Term($0), command: "a") }))
          for index in 1...terms.count + 2 {
            for term in 1...3 where index > terms.count || terms[index - 1] != term {
              let scene = ServerHarness<State>(simulation, servers: 3, saved: saved) { _, _ in
                .unreachable()
              }
              let request = AppendEntries(
                term: 4, leaderID: 2, prevLogIndex: LogIndex(index), prevLogTerm: Term(term))
              let given = await scene.deliver(request)?.conflict
              let right = expectedHint(for: terms, at: index)
              try runs.expect(
                given == right,
                "S2 leads, and sent S1 a message for what comes after \(index)/\(term).",
                [
                  Fact("S1 had", saved.log.fullDescription),
                  Fact("it got", request.fullDescription),
                  Fact("its hint", given?.shortDescription ?? "none"),
                ], reference: right.shortDescription)
            }
          }
        }
      }
    }

    // Kills: a leader that goes back by one entry, whatever the hint.
    Check(
      "4.11.terms-at-a-time",
      "With hints a peer is repaired in a round trip for each term, or fewer."
    ) { runs in
      // The leader's terms, and the peer's.
      for (own, peers) in [
        ([1, 3, 5], [1]), ([1, 3, 5], []), ([1, 1, 5, 5], [1, 2, 3, 4]),
        ([1, 2, 3, 4], [1, 1, 1]),
        ([4, 4, 4], [1, 2, 3, 3, 3]), ([1, 2, 2, 6], [1, 2, 2, 2, 2, 3]),
      ] {
        try checkRepair(of: peers, from: own, entriesPerTerm: 40, runs)
      }
    }

    // Kills: a search that copies the log for each entry that it goes back. The watchdog stops a
    // server that needs a second for one reply.
    Check("4.11.any-hint", "Any hint is followed at once, however far back it leads.") { runs in
      try checkRepair(of: [1, 2], from: [1, 3], entriesPerTerm: 100_000, runs)
    }
  }

  /// Every log of up to `count` entries, as terms that never fall.
  private static func allLogs(maxLength count: Int, maxTerm: Int) -> [[Int]] {
    var all: [[Int]] = [[]]
    var longest = all
    for _ in 1...count {
      longest = longest.flatMap { log in ((log.last ?? 1)...maxTerm).map { log + [$0] } }
      all += longest
    }
    return all
  }

  /// What the messages' comment says of a log of these terms.
  private static func expectedHint(for terms: [Int], at index: Int) -> AppendEntries.Conflict {
    guard index <= terms.count else {
      return AppendEntries.Conflict(term: nil, firstIndex: LogIndex(terms.count + 1))
    }
    let term = terms[index - 1]
    let first = (terms.firstIndex(of: term) ?? 0) + 1
    return AppendEntries.Conflict(term: Term(term), firstIndex: LogIndex(first))
  }

  /// S1 leads, and S2 refuses with hints. Each log has so many entries of each of its terms.
  private static func checkRepair(
    of peers: [Int], from own: [Int], entriesPerTerm count: Int, _ runs: CheckContext
  ) throws {
    try runs.runOnce { simulation in
      func saved(_ terms: [Int]) -> PersistentState {
        let entries = terms.flatMap {
          Array(repeating: LogEntry(term: Term($0), command: "a"), count: count)
        }
        return PersistentState(currentTerm: 6, log: Log(entries))
      }
      let followers = ModelFollowers([2], saved: [2: saved(peers)])
      let scene = ServerHarness<State>(simulation, servers: 2, saved: saved(own)) {
        followers.reply($0, $1, after: .milliseconds(1), withHints: true)
      }
      await scene.makeLeader()
      // One message for each term of either log, and the first one, which is sent before any hint.
      let most = Set(own + peers).count + 1
      for _ in 0...most {
        let start = simulation.now
        scene.fireHeartbeatTimer()
        await scene.wait(until: start + .milliseconds(2))
      }
      let log = await scene.log
      let held = followers.log(of: 2)
      // A server that sends one entry at a time has more to send, but it has found the place.
      if let last = scene.appendEntries(to: 2).last?.message,
        held.term(at: last.prevLogIndex) == last.prevLogTerm
      {
        return
      }
      throw runs.violation(
        "S2's log parts from S1's. Their terms are \(most - 1), of \(count) entries or more each.",
        [
          Fact("S1 has", log.fullDescription), Fact("S2 has", held.fullDescription),
          Fact(
            "S1 sent", scene.appendEntries(to: 2).abbreviated { "after \($0.message.prevLogIndex)" }
          ),
        ], reference: "a place where they agree, after \(most + 1) messages")
    }
  }
}
