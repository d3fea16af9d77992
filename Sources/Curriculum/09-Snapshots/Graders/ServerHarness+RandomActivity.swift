internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator

/// What can happen to a follower between two saves.
private enum FollowerAction: String, CaseIterable {
  case votes = "voted in a new term"
  case writes = "got a put"
  case reads = "got a get"
  case overwrites = "got a new leader's entry in place of what was not committed"
  case applies = "applied its log"
  case compacts = "took a snapshot"
}

extension ServerHarness where State: SnapshotsChapter {
  /// S1 lives as chance wants it, and saves now and then. `judge` is called after each save, with
  /// what has happened since the save before, and with what S1 knew.
  func runRandomSaves(_ judge: (_ happened: String, PersistentState) async throws -> Void)
    async throws
  {
    for number in 1...6 {
      let happened = await performRandomActions()
      let state = await persistent
      try await server.save()
      try await judge(
        "\(happened), and saved\(number > 1 ? " again" : ""). It lost its power.", state)
    }
  }

  /// Lets some things happen to S1, by chance, and says which.
  func performRandomActions() async -> String {
    if await persistent.currentTerm == 0 { await perform(.votes) }
    var moves = FollowerAction.allCases.filter { _ in simulation.randomInt(below: 2) == 0 }
    if moves.isEmpty { moves = [.reads, .applies, .compacts] }
    for move in moves { await perform(move) }
    return "S1 " + moves.map(\.rawValue).joined(separator: ", ")
  }

  private func perform(_ move: FollowerAction) async {
    let own = await server.report
    let (term, last) = (own.currentTerm, own.log.lastIndex)
    func send(_ commands: [Command], in term: Term, after index: LogIndex) async {
      await deliver(
        AppendEntries(
          term: term, leaderID: 2, prevLogIndex: index, prevLogTerm: own.log.term(at: index) ?? 0,
          entries: commands.map { LogEntry(term: term, command: $0) },
          leaderCommit: commands.isEmpty ? last : own.commitIndex))
    }
    switch move {
    case .votes:
      await deliver(
        RequestVote(
          term: term.next, candidateID: 2, lastLogIndex: last, lastLogTerm: own.log.lastTerm))
    case .writes: await send([Command("put k1 \(last.next)")], in: term, after: last)
    case .reads: await send(["get k1"], in: term, after: last)
    case .overwrites: await send(["no-op"], in: term.next, after: own.commitIndex)
    case .applies: await send([], in: term, after: last)
    case .compacts: await takeSnapshot()
    }
  }
}

extension PersistentState {
  /// Whether both know the same, wherever their snapshots end.
  func isEquivalent(to other: PersistentState) -> Bool {
    durableSummary == other.durableSummary && log.lastCommonIndex(with: other.log) == log.lastIndex
  }

  /// The term, the vote, and where the log ends.
  var durableSummary: String {
    "term \(currentTerm), votedFor \(votedFor.shortDescription), up to entry \(log.lastIndex) of term "
      + "\(log.lastTerm)"
  }
}
