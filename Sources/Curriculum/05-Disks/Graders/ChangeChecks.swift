internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// Steps 5.3 and 5.4: computing the changes between two states, and replaying them.
extension DisksChecks {
  @Checks static var changeChecks: [Check] {
    Check.synchronous(
      "5.3.nothing", "If the state hasn't changed, there's nothing to write.", calling: changesCall,
      of: State.self
    ) { server, check in
      for state in DiskFixtures.states {
        let changes = server.changes(from: state, to: state)
        guard !changes.isEmpty else { continue }
        throw check.violation(
          "changes(from:to:) returned changes for two equal states.",
          [Fact("state", state.shortDescription)], expected: "no changes",
          actual: describeSequence(changes))
      }
    }

    // Catches failing to truncate the log, and failing to clear the vote.
    Check.synchronous(
      "5.3.leads-there", "Applying the changes to the earlier state produces the later state.",
      section: "§5.1 to §5.3", calling: changesCall, of: State.self
    ) { server, check in
      try forEachStatePair { earlier, later in
        let changes = server.changes(from: earlier, to: later)
        let end = changes.reduce(into: earlier) { $0.apply($1) }
        guard end != later else { return }
        throw check.violation(
          "Applying the changes produced the wrong state.",
          [Fact("from", earlier.shortDescription), Fact("changes", describeSequence(changes))],
          expected: later.shortDescription, actual: end.shortDescription)
      }
    }

    // Catches removing unchanged entries and appending them again, and writing a vote before its
    // term.
    Check.synchronous(
      "5.3.every-beginning",
      "The power can fail between any two records, so the state after each change must be safe to "
        + "restart from.", calling: changesCall, of: State.self
    ) { server, check in
      try forEachStatePair { earlier, later in
        var state = earlier
        let common = later.log.lastCommonIndex(with: earlier.log)
        for change in server.changes(from: earlier, to: later) {
          state.apply(change)
          let losesEntries = state.log.lastCommonIndex(with: earlier.log) < common
          guard losesEntries || state.revokesVote(of: earlier) else { continue }
          throw check.violation(
            "A power failure right after the change “\(change.shortDescription)” would "
              + (losesEntries ? "lose entries." : "lose the vote in term \(state.currentTerm)."),
            [Fact("from", earlier.shortDescription), Fact("to", later.shortDescription)],
            expected: losesEntries
              ? "entries intact through index \(common)"
              : "votedFor \(earlier.votedFor.shortDescription)",
            actual: losesEntries
              ? "log \(state.log.fullDescription)" : "votedFor \(state.votedFor.shortDescription)")
        }
      }
    }
  }

  @Checks static var replayChecks: [Check] {
    Check.synchronous(
      "5.4.all-changes", "Replaying all changes in order reproduces the saved state.",
      section: "Figure 2", calling: replayCall, of: State.self
    ) { server, check in
      // The server's current state must not affect the result.
      _ = server.deliver(AnyMessage(DiskHarness<State>.requests[1]))
      // End with a truncation that's identical to an earlier one.
      let all = DiskFixtures.changes + [.entries([], after: 2)]
      let twice = all.flatMap { [$0, $0] }
      for count in 0...twice.count {
        for changes in [Array(all.prefix(count)), Array(twice.prefix(count))] {
          let expected = DiskFixtures.state(after: changes)
          let state = Result { try server.replay(changes) }
          if (try? state.get()) == expected { continue }
          throw check.violation(
            "replay(_:) didn't reproduce the saved state.",
            [
              Fact("change count", "\(changes.count)"),
              Fact("last changes", describeSequence(changes.suffix(3))),
            ], expected: expected.shortDescription, actual: describeReplay(state))
        }
      }
    }

    Check.synchronous(
      "5.4.gap", "A log can't have gaps, so replay throws if earlier entries are missing.",
      calling: replayCall, of: State.self
    ) { server, check in
      for (last, index) in [(0, 1), (0, 2), (0, 5), (1, 2), (3, 5)] as [(LogIndex, LogIndex)] {
        let changes: [Change] = [
          .promise(term: 1, votedFor: nil),
          .entries((0..<last.number).map { DiskFixtures.entry(1, "\($0)") }, after: 0),
          .entries([DiskFixtures.entry(1, "x")], after: index),
        ]
        let state = Result { try server.replay(changes) }
        let expected = Gap(after: last, before: index.next)
        if case .failure(let error) = state, error as? Gap ?? expected == expected { continue }
        throw check.violation(
          "replay(_:) didn't correctly report a gap in the log.",
          [Fact("history", "the log ends at index \(last); a change appends after index \(index)")],
          expected: describeReplay(.failure(expected)), actual: describeReplay(state))
      }
    }
  }

  private static var changesCall: String { "changes(from: earlier, to: later)" }

  /// Calls `body` with every pair of states that a server could go through in that order.
  private static func forEachStatePair(
    _ body: (_ earlier: PersistentState, _ later: PersistentState) throws -> Void
  ) rethrows {
    for earlier in DiskFixtures.states {
      for later in DiskFixtures.states
      where later.currentTerm >= earlier.currentTerm && !later.revokesVote(of: earlier) {
        try body(earlier, later)
      }
    }
    let longLog = Log((1...3_000).map { DiskFixtures.entry(1, "\($0)") })
    try body(DiskFixtures.states[0], PersistentState(currentTerm: 4, log: longLog))
  }

  private static func describeSequence(_ changes: [Change]) -> String {
    changes.isEmpty ? "none" : changes.map(\.shortDescription).joined(separator: ", then ")
  }

  private static func describeReplay(_ result: Result<PersistentState, any Error>) -> String {
    switch result {
    case .success(let state): state.shortDescription
    case .failure(let error): "throws “\(error)”"
    }
  }

  private static var replayCall: String { "replay(changes)" }
}
