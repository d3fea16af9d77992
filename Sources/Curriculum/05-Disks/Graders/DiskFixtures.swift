internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

extension Change: Describable {
  package var shortDescription: String {
    switch self {
    case .promise(let term, let votedFor):
      "term \(term), " + (votedFor.map { "vote for \($0)" } ?? "no vote")
    case .entries(let entries, let index): "\(Log(entries).fullDescription) after \(index)"
    }
  }

  package static var nilDescription: String { "nothing" }
}

extension PersistentState: Describable {
  package var shortDescription: String {
    Change.promise(term: currentTerm, votedFor: votedFor).shortDescription
      + ", log \(log.fullDescription)"
  }

  /// Whether the vote of an earlier state is missing here, or another one, in the same term.
  func revokesVote(of earlier: PersistentState) -> Bool {
    currentTerm == earlier.currentTerm && ![nil, votedFor].contains(earlier.votedFor)
  }

  /// Whether a server that starts with this keeps what it promised when it knew `earlier`, one of
  /// `known`, in the order in which it knew them.
  func covers(_ offset: Int, of known: [PersistentState]) -> Bool {
    let promised = known[offset]
    guard currentTerm >= promised.currentTerm, !revokesVote(of: promised) else { return false }
    // Entries that it removed later were in the way of a later leader's: none of them is committed.
    let kept = known[offset...].map { $0.log.lastCommonIndex(with: promised.log) }.min() ?? 0
    return log.lastCommonIndex(with: promised.log) >= kept
  }
}

extension Check {
  /// A rule that needs no time and no chance: `body` gets a new server, in one step of its own.
  static func synchronous<State: DisksChapter>(
    _ id: String, _ sentence: String, section: String = "chapter 5", calling call: String,
    of _: State.Type,
    _ body: @escaping @Sendable (isolated State, CheckContext) throws -> Void
  ) -> Check {
    Check(id, sentence, section: section, calling: call) { runs in
      try runs.withServer(State.self, servers: 3) { scene in
        try await scene.server.visit { try body($0, runs) }
      }
    }
  }
}

/// States and changes that servers of a cluster go through.
enum DiskFixtures {
  static func entry(_ term: Term, _ text: String) -> LogEntry {
    LogEntry(term: term, command: Command(text))
  }

  /// One after the other, each a change of the one before.
  static let changes: [Change] = [
    .promise(term: 1, votedFor: 2), .entries([entry(1, "put colour blue")], after: 0),
    .entries([entry(1, "put a b"), entry(1, "get a")], after: 1), .promise(term: 3, votedFor: nil),
    .entries([entry(3, "put colour dark%20green")], after: 2), .promise(term: 3, votedFor: 1),
    .entries([], after: 2), .entries([entry(3, "")], after: 2),
  ]

  /// One more, with a command whose length needs three bytes.
  static let longChange = Change.entries(
    [entry(3, String(repeating: "long ", count: 14_000))], after: 3)
  static let allChanges = changes + [longChange]

  /// What each of them leads to.
  static func state(after changes: some Sequence<Change>) -> PersistentState {
    changes.reduce(into: PersistentState()) { state, change in state.apply(change) }
  }

  /// Every state with up to three entries and four terms that a server can be in.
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
  /// What a change does, as its definition says.
  mutating func apply(_ change: Change) {
    switch change {
    case .promise(let term, let votedFor): (currentTerm, self.votedFor) = (term, votedFor)
    case .entries(let entries, let index):
      log.truncate(after: index)
      log.append(contentsOf: entries)
    }
  }
}
