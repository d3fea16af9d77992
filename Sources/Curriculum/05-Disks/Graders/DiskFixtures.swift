internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

extension Change: Describable {
  package var shortDescription: String {
    switch self {
    case .promise(let term, let votedFor):
      "term \(term), " + (votedFor.map { "votedFor \($0)" } ?? "votedFor none")
    case .entries(let entries, let index): "\(Log(entries).fullDescription) after index \(index)"
    }
  }

  package static var nilDescription: String { "nothing" }
}

extension PersistentState: Describable {
  package var shortDescription: String {
    Change.promise(term: currentTerm, votedFor: votedFor).shortDescription
      + ", log \(log.fullDescription)"
  }

  /// Returns whether this state drops or changes a vote that `earlier` cast in the same term.
  func revokesVote(of earlier: PersistentState) -> Bool {
    currentTerm == earlier.currentTerm && ![nil, votedFor].contains(earlier.votedFor)
  }

  /// Returns whether restarting from this state preserves everything that `states[offset]`
  /// promised.
  ///
  /// - Parameter states: The server's states, oldest first.
  func covers(_ offset: Int, of states: [PersistentState]) -> Bool {
    let required = states[offset]
    guard currentTerm >= required.currentTerm, !revokesVote(of: required) else { return false }
    // Entries that the server later removed conflicted with a newer leader's, so they weren't
    // committed.
    let kept = states[offset...].map { $0.log.lastCommonIndex(with: required.log) }.min() ?? 0
    return log.lastCommonIndex(with: required.log) >= kept
  }
}

extension PersistentState? {
  /// A description of the state read from disk, where nil means that the file is unreadable.
  var diskDescription: String { (self?.shortDescription ?? "an unreadable file") + " on disk" }
}

extension Check {
  /// Creates a check that runs `body` synchronously on a new server.
  static func synchronous<State: DisksChapter>(
    _ id: String, _ statement: String, section: String = "chapter 5", calling call: String,
    of _: State.Type,
    _ body: @escaping @Sendable (isolated State, CheckContext) throws -> Void
  ) -> Check {
    Check(id, statement, section: section, calling: call) { check in
      try check.withServer(State.self, servers: 3) { harness in
        try await harness.server.visit { try body($0, check) }
      }
    }
  }
}

/// Sample states and changes.
enum DiskFixtures {
  static func entry(_ term: Term, _ text: String) -> LogEntry {
    LogEntry(term: term, command: Command(text))
  }

  /// A sequence of changes, each of which applies on top of the previous one.
  static let changes: [Change] = [
    .promise(term: 1, votedFor: 2), .entries([entry(1, "put banner blue")], after: 0),
    .entries([entry(1, "put a b"), entry(1, "get a")], after: 1), .promise(term: 3, votedFor: nil),
    .entries([entry(3, "put banner dark%20green")], after: 2), .promise(term: 3, votedFor: 1),
    .entries([], after: 2), .entries([entry(3, "")], after: 2),
  ]

  /// A further change, whose length doesn't fit in two bytes.
  static let longChange = Change.entries(
    [entry(3, String(repeating: "long ", count: 14_000))], after: 3)
  static let allChanges = changes + [longChange]

  static func state(after changes: some Sequence<Change>) -> PersistentState {
    changes.reduce(into: PersistentState()) { state, change in state.apply(change) }
  }

  /// Valid combinations of a log of up to three entries, a term from 1 to 4, and a vote.
  static let states: [PersistentState] = {
    let logs: [[LogEntry]] = [
      [], [entry(1, "a")], [entry(1, "a"), entry(1, "b")], [entry(1, "a"), entry(2, "c")],
      [entry(2, "d")], [entry(1, "a"), entry(1, "b"), entry(1, "e")],
      [entry(1, "a"), entry(1, "b"), entry(3, "f")], [entry(1, "a"), entry(3, "b")],
    ]
    return logs.flatMap { entries in
      (1...4).flatMap { term in
        [nil, 1, 2].map { vote in
          PersistentState(currentTerm: Term(term), votedFor: vote, log: Log(entries))
        }
      }
    }
    .filter { $0.log.lastTerm <= $0.currentTerm }
  }()
}

extension PersistentState {
  /// Applies a change according to its specification.
  mutating func apply(_ change: Change) {
    switch change {
    case .promise(let term, let votedFor): (currentTerm, self.votedFor) = (term, votedFor)
    case .entries(let entries, let index):
      log.truncate(after: index)
      log.append(contentsOf: entries)
    }
  }
}
