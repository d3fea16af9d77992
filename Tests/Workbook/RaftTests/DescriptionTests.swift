import Testing

@testable import Raft

@Suite(.concurrent) struct DescriptionTests {
  private static let entry = LogEntry(term: 1, command: "a")

  /// Returns a value of each type that a learner is likely to print.
  private func values(entries: [LogEntry], bytes: Int) -> [Any] {
    let snapshot = Snapshot(
      lastIncludedIndex: 1, lastIncludedTerm: 1, configuration: [1, 2, 3],
      data: Array(repeating: 0, count: bytes))
    let state = PersistentState(log: Log(entries), snapshot: snapshot)
    return [
      RequestVote(term: 1, candidateID: 2), RequestVote.Reply(term: 1, voteGranted: true),
      PreVote(term: 1, candidateID: 2), PreVote.Reply(term: 1, voteGranted: true),
      AppendEntries(term: 1, leaderID: 2, entries: entries),
      AppendEntries.Reply(term: 1, success: false),
      AppendEntries.ConflictHint(term: 1, firstIndex: 1),
      ReadIndex(term: 1, followerID: 2), ReadIndex.Reply(term: 1, index: 3),
      InstallSnapshot(term: 1, leaderID: 2, snapshot: snapshot), InstallSnapshot.Reply(term: 1),
      entries[0], Log(entries).changes(since: Log()), snapshot, state,
      ServerReport(persistent: state),
    ]
  }

  @Test func `a small request shows all of its entries`() {
    let request = AppendEntries(
      term: 2, leaderID: 1, prevLogIndex: 4, prevLogTerm: 1,
      entries: [Self.entry, LogEntry(term: 2, command: "put x 1")], leaderCommit: 3)
    #expect(
      "\(request)" == "AppendEntries(term: 2, leaderID: S1, prevLogIndex: 4, prevLogTerm: 1, "
        + "entries: [1:a 2:put x 1], leaderCommit: 3)")
  }

  @Test func `every field is shown, and learners can still add a description`() {
    for value in values(entries: [Self.entry], bytes: 1) {
      for field in Mirror(reflecting: value).children.compactMap(\.label) {
        #expect("\(value)".contains("\(field): "))
      }
      #expect(!(type(of: value) is any CustomStringConvertible.Type))
    }
  }

  private struct Described: BuiltInDescribable, CustomStringConvertible, Equatable {
    var isReflected: Bool = false
    var builtInDescription: String { "ours" }
    var description: String { "my " + (isReflected ? String(reflecting: self) : debugDescription) }
  }

  @Test func `a learner's description is used in arrays and optionals, and may build on ours`() {
    #expect("\(Described()) \([Described()])" == "my ours [my ours]")
    #expect(String(describing: Optional(Described())) == "Optional(my ours)")
    #expect("\([Described(isReflected: true)])" == "[my ours]")
  }

  @Test func `a large value has a short description`() {
    let entry = LogEntry(term: 1, command: Command(String(repeating: "é", count: 5_000)))
    for value in values(entries: Array(repeating: entry, count: 1_000), bytes: 100_000) {
      #expect("\(value)".count < 800, "\(type(of: value))")
    }
  }

  @Test func `only the ends of a long list are read`() {
    var offsets: [Int] = []
    let text: String = LogEntry.list(count: 1_000) { offset in
      offsets.append(offset)
      return Self.entry
    }
    #expect(text == "[1:a 1:a … 1:a 1:a] (1000 entries)" && offsets == [0, 1, 998, 999])
  }
}
