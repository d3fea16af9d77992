internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab

/// 5.3 and 5.4: from two states to changes, and from changes to a state.
extension DisksChecks {
  @Checks static var whatHasChanged: [Check] {
    Check.rule(
      "5.3.nothing", "Where nothing has changed, there is nothing to write.", calling: comparing,
      of: State.self
    ) { server, runs in
      for state in Examples.states {
        let changes = server.changes(from: state, to: state)
        guard !changes.isEmpty else { continue }
        throw runs.broken(
          "The two states are the same.",
          [Fact("both are", state.told), Fact("changes", changes.told)], reference: "none")
      }
    }

    // Kills: what stood behind a shorter log left there; a vote that was not taken back.
    Check.rule(
      "5.3.leads-there", "The changes lead from the earlier state to the later one.",
      section: "§5.1 to §5.3", calling: comparing, of: State.self
    ) { server, runs in
      try pairs { earlier, later in
        let changes = server.changes(from: earlier, to: later)
        let end = changes.reduce(into: earlier) { $0.apply($1) }
        guard end != later else { return }
        throw runs.broken(
          "The changes lead somewhere else.",
          [
            Fact("from", earlier.told), Fact("to", later.told), Fact("changes", told(changes)),
            Fact("they lead to", end.told),
          ])
      }
    }

    // Kills: cutting and appending as two changes, though the entries were the same; a new vote
    // before its term.
    Check.rule(
      "5.3.every-beginning",
      "The power may go between two records. So each change alone must leave a state from which a "
        + "server can go on.", calling: comparing, of: State.self
    ) { server, runs in
      try pairs { earlier, later in
        var state = earlier
        let common = later.log.lastCommonIndex(with: earlier.log)
        for change in server.changes(from: earlier, to: later) {
          state.apply(change)
          let problem =
            if state.log.lastCommonIndex(with: earlier.log) < common {
              "entries are missing that had not changed"
            } else if state.takesBackVote(of: earlier) {
              "the vote of term \(state.currentTerm) is another one"
            } else { nil as String? }
          guard let problem else { continue }
          throw runs.broken(
            "If the power goes after “\(change.told)”, \(problem).",
            [
              Fact("from", earlier.told), Fact("to", later.told), Fact("in between", state.told),
            ])
        }
      }
    }
  }
  @Checks static var replaying: [Check] {
    Check.rule(
      "5.4.all-changes", "All changes, in order, lead to the state that was saved.",
      section: "Figure 2", calling: call, of: State.self
    ) { server, runs in
      // What the server knows now has nothing to do with it.
      _ = server.deliver(AnyMessage(DiskScene<State>.requests[1]))
      // At the end the log loses an entry, as it has before.
      let all = Examples.changes + [.entries([], after: 2)]
      let twice = all.flatMap { [$0, $0] }
      for count in 0...twice.count {
        for changes in [Array(all.prefix(count)), Array(twice.prefix(count))] {
          let right = Examples.state(after: changes)
          let state = Result { try server.replay(changes) }
          if (try? state.get()) == right { continue }
          throw runs.broken(
            "The file has \(changes.count) changes.",
            [
              Fact("the last ones", told(changes.suffix(3))),
              Fact("replay", (try? state.get())?.told ?? "throws"),
            ], reference: right.told)
        }
      }
    }

    Check.rule(
      "5.4.gap", "Entries without those before them are no log: that is an error.",
      calling: call, of: State.self
    ) { server, runs in
      for (last, index) in [(0, 1), (0, 2), (0, 5), (1, 2), (3, 5)] as [(LogIndex, LogIndex)] {
        let changes: [Change] = [
          .promise(term: 1, votedFor: nil),
          .entries((0..<last.number).map { Examples.entry(1, "\($0)") }, after: 0),
          .entries([Examples.entry(1, "x")], after: index),
        ]
        let state = Result { try server.replay(changes) }
        let right = Gap(after: last, before: index.next)
        if case .failure(let error) = state, error as? Gap ?? right == right { continue }
        throw runs.broken(
          "The log ends at index \(last), and a change has an entry after index \(index).",
          [Fact("replay", (try? state.get())?.told ?? "throws another Gap")],
          reference: "it throws \"\(right)\"")
      }
    }
  }

  private static var comparing: String { "changes(from: earlier, to: later)" }

  /// Every two states that one server can have one after the other.
  private static func pairs(
    _ judge: (_ earlier: PersistentState, _ later: PersistentState) throws -> Void
  ) rethrows {
    for earlier in Examples.states {
      for later in Examples.states
      where later.currentTerm >= earlier.currentTerm && !later.takesBackVote(of: earlier) {
        try judge(earlier, later)
      }
    }
    let many = Log((1...3_000).map { Examples.entry(1, "\($0)") })
    try judge(Examples.states[0], PersistentState(currentTerm: 4, log: many))
  }

  private static func told(_ changes: [Change]) -> String {
    changes.isEmpty ? "none" : changes.map(\.told).joined(separator: ", then ")
  }

  private static var call: String { "replay(changes)" }
}
