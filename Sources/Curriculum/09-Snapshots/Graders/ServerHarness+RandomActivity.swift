internal import Contracts
internal import Raft
internal import RaftTesting

/// Something that can happen to a follower between two saves.
private enum FollowerAction: String, CaseIterable {
  case votes = "voted in a new term"
  case receivesPut = "received a put"
  case receivesGet = "received a get"
  case overwrites = "had its uncommitted entries overwritten"
  case applies = "applied its log"
  case compacts = "took a snapshot"
}

extension ServerHarness where State: SnapshotsChapter {
  /// Alternates random activity with saves.
  ///
  /// - Parameter verify: Called after each save. It receives a description of the activity since
  ///   the previous save, and the state that should now be durable.
  func runRandomSaves(
    _ verify: (_ history: String, PersistentState) async throws -> Void
  ) async throws {
    for number in 1...6 {
      let history = await performRandomActions()
      let state = await persistentState
      try await server.save()
      try await verify("\(history), then saved\(number > 1 ? " again" : "") and lost power", state)
    }
  }

  /// Performs a random subset of the actions, and returns a description of them.
  func performRandomActions() async -> String {
    if await persistentState.currentTerm == 0 { await perform(.votes) }
    var actions = FollowerAction.allCases.filter { _ in simulation.randomInt(below: 2) == 0 }
    if actions.isEmpty { actions = [.receivesGet, .applies, .compacts] }
    for action in actions { await perform(action) }
    return "S1 " + actions.map(\.rawValue).joined(separator: ", then ")
  }

  private func perform(_ action: FollowerAction) async {
    let report = await server.report
    let (term, last) = (report.currentTerm, report.log.lastIndex)
    func send(_ commands: [Command], in term: Term, after index: LogIndex) async {
      await deliver(
        AppendEntries(
          term: term, leaderID: 2, prevLogIndex: index,
          prevLogTerm: report.log.term(at: index) ?? 0,
          entries: commands.map { LogEntry(term: term, command: $0) },
          leaderCommit: commands.isEmpty ? last : report.commitIndex))
    }
    switch action {
    case .votes:
      await deliver(
        RequestVote(
          term: term.next, candidateID: 2, lastLogIndex: last, lastLogTerm: report.log.lastTerm))
    case .receivesPut: await send([Command("put k1 \(last.next)")], in: term, after: last)
    case .receivesGet: await send(["get k1"], in: term, after: last)
    case .overwrites: await send(["no-op"], in: term.next, after: report.commitIndex)
    case .applies: await send([], in: term, after: last)
    case .compacts: await takeSnapshot()
    }
  }
}
