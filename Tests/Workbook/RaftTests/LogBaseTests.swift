import Foundation
import Raft
import Testing

/// Tests that a compacted log behaves like the full log for the entries it still has.
@Suite(.concurrent) struct LogBaseTests {
  private let terms = [1, 1, 2, 4, 4, 4]
  private var fullLog: Log { Log(entries(from: 1)) }

  private func entries(from first: Int) -> [LogEntry] {
    (first..<terms.count + 1).map {
      LogEntry(term: Term(terms[$0 - 1]), command: Command("x\($0)"))
    }
  }

  /// Returns the full log, compacted through `base`.
  private func log(compactedThrough base: Int) -> Log {
    Log(
      entries(from: base + 1), baseIndex: LogIndex(base),
      baseTerm: fullLog.term(at: LogIndex(base)) ?? 0)
  }

  @Test(arguments: 0...6) func `entries after the base keep their indexes`(base: Int) {
    let log = log(compactedThrough: base)
    #expect(log.lastIndex == fullLog.lastIndex && log.lastTerm == fullLog.lastTerm)
    #expect(log.term(at: LogIndex(base)) == fullLog.term(at: LogIndex(base)))
    for index in (base + 1...8).map({ LogIndex($0) }) {
      #expect(log[index] == fullLog[index] && log.term(at: index) == fullLog.term(at: index))
      #expect(log.lookup(index) == fullLog.lookup(index))
      #expect(log.suffix(from: index) == fullLog.suffix(from: index))
      #expect(log.batch(from: index) == fullLog.batch(from: index))
    }
  }

  @Test(arguments: 1...6) func `lookups distinguish compacted entries from missing entries`(
    base: Int
  ) {
    let log = log(compactedThrough: base)
    for index in (1...base).map({ LogIndex($0) }) {
      #expect(log.lookup(index) == .compacted && log[index] == nil)
      // Returning later entries instead would make the caller assign them the wrong indexes.
      #expect(log.suffix(from: index).isEmpty && log.batch(from: index).isEmpty)
    }
    #expect(log.term(at: LogIndex(base - 1)) == nil)
    #expect(log.lookup(7) == .missing)
  }

  @Test(arguments: 0...4) func `a compacted log truncates and appends like the full log`(base: Int)
  {
    var (compacted, reference) = (log(compactedThrough: base), fullLog)
    let before = compacted
    for index in [LogIndex(5), 4] {
      compacted.truncate(after: index)
      reference.truncate(after: index)
      compacted.append(LogEntry(term: 7, command: "y"))
      reference.append(LogEntry(term: 7, command: "y"))
      #expect(
        compacted.suffix(from: 5) == reference.suffix(from: 5)
          && compacted.lastIndex == reference.lastIndex)
      #expect(compacted.changes(since: before) == reference.changes(since: fullLog))
    }
    #expect(before == log(compactedThrough: base))
  }

  @Test(arguments: 0...6) func `entries follow a snapshot only if its last entry matches`(base: Int)
  {
    let expected: Log = log(compactedThrough: base)
    #expect(fullLog.compacted(through: expected.baseIndex, term: expected.baseTerm) == expected)
    #expect(expected.compacted(through: expected.baseIndex, term: expected.baseTerm) == expected)
    #expect(
      fullLog.compacted(through: expected.baseIndex, term: 99)
        == Log([], baseIndex: expected.baseIndex, baseTerm: 99))
    #expect(expected.compacted(through: 7, term: 3) == Log([], baseIndex: 7, baseTerm: 3))
  }

  @Test(arguments: 0...6, 0...6) func `compaction alone produces an empty change`(
    newBase: Int, oldBase: Int
  ) {
    let change = log(compactedThrough: newBase).changes(since: log(compactedThrough: oldBase))
    #expect(change == Log.Difference(lastCommonIndex: 6, appended: []))
  }

  @Test func `entries compacted past the end of the old log count as kept`() {
    var shortLog = fullLog
    shortLog.truncate(after: 2)
    let change = log(compactedThrough: 4).changes(since: shortLog)
    #expect(change == Log.Difference(lastCommonIndex: 4, appended: entries(from: 5)))
  }

  @Test func `the base affects equality and survives encoding`() throws {
    let log = log(compactedThrough: 3)
    #expect(log != Log(entries(from: 4)))
    #expect(Log([], baseIndex: 3, baseTerm: 2) != Log([], baseIndex: 3, baseTerm: 1))
    #expect(try JSONDecoder().decode(Log.self, from: JSONEncoder().encode(log)) == log)
  }
}
