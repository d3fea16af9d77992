internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// 5.3 and 5.4: from two states to changes, and from changes to a state.
extension DisksChecks {
  @Checks static var changeChecks: [Check] {
    Check.synchronous(
      "5.3.nothing", "Where nothing has changed, there is nothing to write.", calling: changesCall,
      of: State.self
    ) { server, runs in
      for state in DiskFixtures.states {
        let changes = server.changes(from: state, to: state)
        guard !changes.isEmpty else { continue }
        throw runs.violation(
          "The two states are the same.",
          [Fact("both are", state.shortDescription), Fact("changes", changes.shortDescription)],
          reference: "none")
      }
    }

    // Kills: what stood behind a shorter log left there; a vote that was not taken back.
    Check.synchronous(
      "5.3.leads-there", "The changes lead from the earlier state to the later one.",
      section: "§5.1 to §5.3", calling: changesCall, of: State.self
    ) { server, runs in
      try forEachStatePair { earlier, later in
        let changes = server.changes(from: earlier, to: later)
        let end = changes.reduce(into: earlier) { $0.apply($1) }
        guard end != later else { return }
        throw runs.violation(
          "The changes lead somewhere else.",
          [
            Fact("from", earlier.shortDescription), Fact("to", later.shortDescription),
            Fact("changes", describeSequence(changes)),
            Fact("they lead to", end.shortDescription),
          ])
      }
    }

    // Kills: cutting and appending as two changes, though the entries were the same; a new vote
    // before its term.
    Check.synchronous(
      "5.3.every-beginning",
      "The power may go between two records. So each change alone must leave a state from which a "
        + "server can go on.", calling: changesCall, of: State.self
    ) { server, runs in
      try forEachStatePair { earlier, later in
        var state = earlier
        let common = later.log.lastCommonIndex(with: earlier.log)
        for change in server.changes(from: earlier, to: later) {
          state.apply(change)
          let problem =
            if state.log.lastCommonIndex(with: earlier.log) < common {
              "entries are missing that had not changed"
            } else if state.revokesVote(of: earlier) {
              "the vote of term \(state.currentTerm) is another one"
            } else { nil as String? }
          guard let problem else { continue }
          throw runs.violation(
            "If the power goes after “\(change.shortDescription)”, \(problem).",
            [
              Fact("from", earlier.shortDescription), Fact("to", later.shortDescription),
              Fact("in between", state.shortDescription),
            ])
        }
      }
    }
  }
  @Checks static var replayChecks: [Check] {
    Check.synchronous(
      "5.4.all-changes", "All changes, in order, lead to the state that was saved.",
      section: "Figure 2", calling: replayCall, of: State.self
    ) { server, runs in
      // What the server knows now has nothing to do with it.
      _ = server.deliver(AnyMessage(DiskHarness<State>.requests[1]))
      // At the end the log loses an entry, as it has before.
      let all = DiskFixtures.changes + [.entries([], after: 2)]
      let twice = all.flatMap { [$0, $0] }
      for count in 0...twice.count {
        for changes in [Array(all.prefix(count)), Array(twice.prefix(count))] {
          let right = DiskFixtures.state(after: changes)
          let state = Result { try server.replay(changes) }
          if (try? state.get()) == right { continue }
          throw runs.violation(
            "The file has \(changes.count) changes.",
            [
              Fact("the last ones", describeSequence(changes.suffix(3))),
              Fact("replay", (try? state.get())?.shortDescription ?? "throws"),
            ], reference: right.shortDescription)
        }
      }
    }

    Check.synchronous(
      "5.4.gap", "Entries without those before them are no log: that is an error.",
      calling: replayCall, of: State.self
    ) { server, runs in
      for (last, index) in [(0, 1), (0, 2), (0, 5), (1, 2), (3, 5)] as [(LogIndex, LogIndex)] {
        let changes: [Change] = [
          .promise(term: 1, votedFor: nil),
          .entries((0..<last.number).map { DiskFixtures.entry(1, "\($0)") }, after: 0),
          .entries([DiskFixtures.entry(1, "x")], after: index),
        ]
        let state = Result { try server.replay(changes) }
        let right = Gap(after: last, before: index.next)
        if case .failure(let error) = state, error as? Gap ?? right == right { continue }
        throw runs.violation(
          "The log ends at index \(last), and a change has an entry after index \(index).",
          [Fact("replay", (try? state.get())?.shortDescription ?? "throws another Gap")],
          reference: "it throws \"\(right)\"")
      }
    }
  }

  private static var changesCall: String { "changes(from: earlier, to: later)" }

  /// Every two states that one server can have one after the other.
  private static func forEachStatePair(
    _ judge: (_ earlier: PersistentState, _ later: PersistentState) throws -> Void
  ) rethrows {
    for earlier in DiskFixtures.states {
      for later in DiskFixtures.states
      where later.currentTerm >= earlier.currentTerm && !later.revokesVote(of: earlier) {
        try judge(earlier, later)
      }
    }
    let many = Log((1...3_000).map { DiskFixtures.entry(1, "\($0)") })
    try judge(DiskFixtures.states[0], PersistentState(currentTerm: 4, log: many))
  }

  private static func describeSequence(_ changes: [Change]) -> String {
    changes.isEmpty ? "none" : changes.map(\.shortDescription).joined(separator: ", then ")
  }

  private static var replayCall: String { "replay(changes)" }
}
