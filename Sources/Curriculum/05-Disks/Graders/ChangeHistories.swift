internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Steps 5.3 and 5.4: computing and replaying the changes of a state that evolves at random.
extension DisksChecks {
  static var changeHistories: Check {
    .randomHistories(
      step: "5.3", "The changes between any two states are complete, and safe to interrupt.",
      call: "changes(from: earlier, to: later)", count: 200, length: 20,
      properties: [.writesNothing, .reproducesState, .safePrefixes]
    ) { history in
      let server = State.offline()
      try await forEachSave(in: history, maxBatch: 1_500) { earlier, later, _ in
        history.record("S1 persists its state")
        let changes = await server.changes(from: earlier, to: later)
        var facts: [Fact] {
          [Fact("from", earlier.shortDescription), Fact("changes", describeSequence(changes))]
        }
        let commonIndex = later.log.lastCommonIndex(with: earlier.log)
        var state = earlier
        for change in changes {
          try history.expect(
            change.gap(in: state.log) == nil, .reproducesState,
            "“\(change.shortDescription)” leaves a gap in the log.", facts,
            expected: "a change after index \(state.log.lastIndex) or earlier", actual: "a gap")
          state.apply(change)
          try history.expect(
            state.currentTerm >= earlier.currentTerm && !state.revokesVote(of: earlier)
              && state.log.lastCommonIndex(with: earlier.log) >= commonIndex, .safePrefixes,
            "Losing power right after writing “\(change.shortDescription)” would lose state.",
            facts, expected: "the earlier term and vote, and entries through index \(commonIndex)",
            actual: state.shortDescription)
        }
        try history.expect(
          .reproducesState, "changes(from:to:) returned changes that produce the wrong state.",
          facts, equal: compared(later, state))
        let extraChanges = await server.changes(from: state, to: later)
        try history.expect(
          extraChanges.isEmpty, .writesNothing,
          "changes(from:to:) returned changes for two equal states.",
          [Fact("state", later.shortDescription)], expected: "no changes",
          actual: describeSequence(extraChanges))
      }
    }
  }

  static var replayHistories: Check {
    .randomHistories(
      step: "5.4", "Replaying any file reproduces the persisted state, or reports its first gap.",
      call: "replay(changes)", count: 150, length: 16, properties: [.replaysInOrder, .reportsGap]
    ) { history in
      let server = State.offline()
      var changes: [WALChange] = []
      try await forEachSave(in: history, maxBatch: 1_100) { earlier, later, rng in
        let written = later.changes(since: earlier, using: &rng)
        history.record("S1 writes \(describeSequence(written))")
        changes += written
        // The server's own state must not affect the result.
        _ = await server.deliver(AnyMessage(later.request(since: earlier)))
        let result = await Result.awaiting { try await server.replay(changes) }
        let summary = "replay(_:) didn't reproduce the persisted state."
        try history.expect(
          !result.isFailure, .replaysInOrder, summary, expected: later.shortDescription,
          actual: describeReplay(result))
        try history.expect(.replaysInOrder, summary, equal: compared(later, try result.get()))
        try history.expect(
          .replaysInOrder, "Replaying no changes didn't produce a new server's state.",
          equal: compared(PersistentState(), try await server.replay([])))

        var remaining = changes
        let lost = remaining.remove(at: rng.nextIndex(below: changes.count))
        guard let gap = Situation.reached("the records have a gap", with: firstGap(in: remaining))
        else { return }
        let outcome = await Result.awaiting { try await server.replay(remaining) }
        if case .failure(let error) = outcome, error as? LogGapError ?? gap == gap { return }
        try history.expect(
          false, .reportsGap,
          "replay(_:) \(outcome.isFailure ? "reported the wrong" : "missed a") gap in the log.",
          [Fact("missing record", lost.shortDescription)],
          expected: describeReplay(.failure(gap)), actual: describeReplay(outcome))
      }
    }
  }

  /// Changes a state once per event, and calls `body` whenever the server would persist it.
  static func forEachSave(
    in history: RandomHistory, maxBatch: Int,
    _ body: (_ earlier: PersistentState, _ later: PersistentState, inout SeededGenerator)
      async throws -> Void
  ) async throws {
    var server = EvolvingState(history, maxBatch: maxBatch)
    var saved = server.state
    for var rng in history.events {
      server.change(using: &rng)
      if rng.oneIn(3) { continue }
      try await body(saved, server.state, &rng)
      saved = server.state
    }
  }

  private static func describeSequence(_ changes: [WALChange]) -> String {
    changes.isEmpty ? "none" : changes.map(\.shortDescription).joined(separator: ", then ")
  }

  private static func describeReplay(_ result: Result<PersistentState, any Error>) -> String {
    switch result {
    case .success(let state): state.shortDescription
    case .failure(let error): "throws “\(error)”"
    }
  }

  private static func compared(
    _ expected: PersistentState, _ actual: PersistentState
  ) -> ComparedValue {
    ComparedValue("state with", expected: expected, actual: actual, describe: \.shortDescription)
  }

  /// Returns the first gap, unless it's before a change with no entries, which needn't throw.
  private static func firstGap(in changes: [WALChange]) -> LogGapError? {
    var state = PersistentState()
    for change in changes {
      if let gap = change.gap(in: state.log) {
        if case .entries([], _) = change { return nil }
        return gap
      }
      state.apply(change)
    }
    return nil
  }
}

extension RandomHistory.Property {
  fileprivate static let writesNothing: Self = Self(
    "If the state hasn't changed, there's nothing to write.", section: "chapter 5",
    ids: ["5.3.unchanged"], in: "changes")
  fileprivate static let reproducesState: Self = Self(
    "Replaying the changes on the old state must reproduce the new state.", section: "§5.1 to §5.3",
    ids: ["5.3.reproduces-state"], in: "changes")
  fileprivate static let safePrefixes: Self = Self(
    "The power can fail between records, so it must be safe to restart after any change.",
    section: "chapter 5", ids: ["5.3.safe-prefixes"], in: "changes")
  fileprivate static let replaysInOrder: Self = Self(
    "Replaying all changes in order reproduces the persisted state.", section: "Figure 2",
    ids: ["5.4.all-changes"], in: "replay")
  fileprivate static let reportsGap: Self = Self(
    "A log can't have gaps, so replay throws if earlier entries are missing.", section: "chapter 5",
    ids: ["5.4.gap"], in: "replay")
}

extension WALChange {
  fileprivate func gap(in log: Log) -> LogGapError? {
    guard case .entries(_, let index) = self, index > log.lastIndex else { return nil }
    return LogGapError(after: log.lastIndex, before: index.next)
  }
}

extension PersistentState {
  /// Returns one of the many lists of changes that turn `earlier` into this state.
  func changes(since earlier: PersistentState, using rng: inout SeededGenerator) -> [WALChange] {
    var changes: [WALChange] = []
    if currentTerm != earlier.currentTerm || votedFor != earlier.votedFor {
      if rng.oneIn(4), currentTerm != earlier.currentTerm {
        changes.append(.promise(term: currentTerm, votedFor: nil))
      }
      changes.append(.promise(term: currentTerm, votedFor: votedFor))
    }
    if log != earlier.log {
      var index = log.lastCommonIndex(with: earlier.log)
      if rng.oneIn(4) { changes.append(.entries([], after: index)) }
      if rng.oneIn(6) { index = LogIndex(rng.int(in: 0...index.number)) }
      changes.append(.entries(log.suffix(from: index.next), after: index))
    }
    return changes.flatMap { rng.oneIn(8) ? [$0, $0] : [$0] }
  }
}
