internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 8.1 and 8.2: the entry with which a leader's term begins, and what a read has to wait for.
extension ReadsChecks {
  /// A leader at one moment.
  private struct LeaderObservation: Sendable {
    let summary: String
    /// The log with which it won.
    let logAtElection: Log
    let report: ServerReport
    /// What `readIndex` returns; 0 where that is not asked yet.
    var readIndex: LogIndex = 0
  }

  @Checks static var noOpChecks: [Check] {
    leaderCheck("8.1.own-entry", "A new leader's term begins with an entry of that term.") {
      moment in
      let (before, report) = (moment.logAtElection, moment.report)
      let isKept = report.log.lastCommonIndex(with: before) >= before.lastIndex
      // A server alone may have put its entry into a snapshot already.
      let first = max(before.lastIndex.next, report.log.baseIndex)
      let isThere = report.log.term(at: first) == report.currentTerm
      return isKept && isThere
        ? nil : "\(before.fullDescription), and then an entry of term \(report.currentTerm)"
    }

    leaderCheck(
      "8.1.no-command", "The entry with which a term begins changes nothing in the store."
    ) {
      moment in
      var store = KeyValue.Store()
      for key in ["", "a", "x"] { _ = store.apply(.put(key: key, value: "1")) }
      let before = store
      for entry in moment.report.log.suffix(from: moment.logAtElection.lastIndex.next) {
        _ = store.apply(entry.command)
      }
      return store == before ? nil : "a command that no store understands, such as \"no-op\""
    }

    leaderCheck("8.1.alone", "A server alone commits its entry at once, and all that came before.")
    {
      let last = $0.report.log.lastIndex
      return $0.summary.contains("alone") && $0.report.commitIndex != last
        ? "commitIndex \(last)" : nil
    }
  }

  @Checks static var readIndexChecks: [Check] {
    leaderCheck(
      "8.2.own-entry",
      "A read waits at least for all that came before the leader's term: a new leader does not "
        + "know yet what of it is committed."
    ) { moment in
      let (log, term) = (moment.report.log, moment.report.currentTerm)
      var start = log.lastIndex
      while start > 1, log.term(at: start.previous) == term { start = start.previous }
      return moment.readIndex < start.previous ? "\(start), where its term began" : nil
    }

    leaderCheck(
      "8.2.commit-index",
      "A read waits for all that is committed when it begins: a client may have been told so."
    ) {
      let committed = $0.report.commitIndex
      return $0.readIndex < committed ? "\(committed), the commit index" : nil
    }

    leaderCheck(
      "8.2.in-the-log", "A read waits for entries that the leader has: others may never come."
    ) {
      let last = $0.report.log.lastIndex
      return $0.readIndex > last ? "at most \(last), where its log ends" : nil
    }
  }

  /// - Parameter right: what is right, where something is wrong.
  private static func leaderCheck(
    _ id: String, _ sentence: String, _ right: @escaping @Sendable (LeaderObservation) -> String?
  ) -> Check {
    let readsToo = id.hasPrefix("8.2")
    return Check(
      id, sentence, section: "§8", calling: readsToo ? "readIndex()" : "beginTerm()"
    ) { runs in
      for servers in 1...5 {
        for log in ["", "put a 1", "put a 1,put a 2", "put a 1,get a,no-op"] {
          try runs.runOnce { simulation in
            for moment in await observeLeader(simulation, servers, log, includesReadIndex: readsToo)
            {
              guard let right = right(moment) else { continue }
              throw runs.violation(
                moment.summary,
                [
                  Fact("S1 has", moment.report.shortDescription),
                  Fact("its log", moment.report.log.fullDescription),
                ]
                  + (readsToo ? [Fact("readIndex()", "\(moment.readIndex)")] : []), reference: right
              )
            }
          }
        }
      }
    }
  }

  /// S1 wins, commits what it has, takes commands and commits them; and then wins once more.
  private static func observeLeader(
    _ simulation: Simulation, _ servers: Int, _ commands: String, includesReadIndex: Bool
  ) async -> [LeaderObservation] {
    let saved = commands.split(separator: ",").map { LogEntry(term: 3, command: Command("\($0)")) }
    let scene = ServerHarness<State>(
      simulation, servers: servers, saved: PersistentState(currentTerm: 3, log: Log(saved))
    ) { _, _ in .unreachable() }
    var moments: [LeaderObservation] = []
    func look(
      _ happened: String, _ before: Log, after deed: @Sendable (isolated State) -> Void = { _ in }
    ) async {
      let (report, index) = await scene.invoke(handler: happened) { server in
        deed(server)
        return (server.report, includesReadIndex ? server.readIndex() : 0)
      }
      moments.append(
        LeaderObservation(
          summary: happened, logAtElection: before, report: report, readIndex: index))
    }
    for _ in 1...(servers == 1 ? 1 : 2) {
      let before = await scene.log
      // In the very step in which it wins: a task of its own would come too late.
      await look(servers == 1 ? "S1 is alone, and has won." : "S1 has just won.", before) {
        $0.win(with: scene.peers)
      }
      await scene.commitAll()
      if includesReadIndex {
        await look("S1 leads, and its own entry is committed.", before)
        for text in ["put a 3", "put a 4"] { _ = await scene.server.propose(Command(text)) }
        await look("Two commands are on their way.", before)
        await scene.commitAll()
        await look("All entries are committed.", before)
        _ = await scene.server.propose("put a 5")
        await look("One more command is on its way.", before)
      }
      await scene.deliver(RequestVote(term: 8, candidateID: 2))
    }
    return moments
  }
}

extension ServerHarness where State: ReadsChapter {
  /// Every peer takes all that S1 has, by its rules alone.
  fileprivate func commitAll() async {
    let peers = peers
    await invoke(handler: "all replies") { server in
      for _ in 1...20 where server.report.commitIndex < server.report.log.lastIndex {
        for peer in peers {
          let request = server.entries(for: peer)
          server.receive(
            AppendEntries.Reply(term: request.term, success: true), from: peer, to: request)
        }
      }
    }
  }
}
