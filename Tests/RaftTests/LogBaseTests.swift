import Foundation
import Raft
import Testing

/// A log that begins after a snapshot answers as the whole log does, as far as it goes back.
@Suite(.concurrent) struct LogBaseTests {
  private let terms = [1, 1, 2, 4, 4, 4]
  private var fullLog: Log { Log(entries(from: 1)) }

  private func entries(from first: Int) -> [LogEntry] {
    (first..<terms.count + 1).map {
      LogEntry(term: Term(terms[$0 - 1]), command: Command("x\($0)"))
    }
  }

  /// The same log without the entries up to `base`.
  private func log(after base: Int) -> Log {
    Log(
      entries(from: base + 1), after: LogIndex(base), of: fullLog.term(at: LogIndex(base)) ?? 0)
  }

  @Test(arguments: 0...6) func `what follows the base is where it was`(base: Int) {
    let log = log(after: base)
    #expect(log.lastIndex == fullLog.lastIndex && log.lastTerm == fullLog.lastTerm)
    #expect(log.term(at: LogIndex(base)) == fullLog.term(at: LogIndex(base)))
    for index in (base + 1...8).map({ LogIndex($0) }) {
      #expect(log[index] == fullLog[index] && log.term(at: index) == fullLog.term(at: index))
      #expect(log.place(at: index) == fullLog.place(at: index))
      #expect(log.suffix(from: index) == fullLog.suffix(from: index))
      #expect(log.batch(from: index) == fullLog.batch(from: index))
    }
  }

  @Test(arguments: 1...6) func `compacted is another answer than not there yet`(base: Int) {
    let log = log(after: base)
    for index in (1...base).map({ LogIndex($0) }) {
      #expect(log.place(at: index) == .compacted && log[index] == nil)
      // Entries from another place than the one asked for would be taken for those.
      #expect(log.suffix(from: index).isEmpty && log.batch(from: index).isEmpty)
    }
    #expect(log.term(at: LogIndex(base - 1)) == nil)
    #expect(log.place(at: 7) == .missing)
  }

  @Test(arguments: 0...4) func `it is cut and goes on as the whole log does`(base: Int) {
    var (cut, right) = (log(after: base), fullLog)
    let before = cut
    for index in [LogIndex(5), 4] {
      cut.truncate(after: index)
      right.truncate(after: index)
      cut.append(LogEntry(term: 7, command: "y"))
      right.append(LogEntry(term: 7, command: "y"))
      #expect(cut.suffix(from: 5) == right.suffix(from: 5) && cut.lastIndex == right.lastIndex)
      #expect(cut.changes(since: before) == right.changes(since: fullLog))
    }
    #expect(before == log(after: base))
  }

  @Test(arguments: 0...6, 0...6) func `what is compacted has not changed`(now: Int, before: Int) {
    let change = log(after: now).changes(since: log(after: before))
    #expect(change == Log.Change(kept: 6, appended: []))
  }

  @Test func `a snapshot from beyond the end keeps nothing but itself`() {
    var short = fullLog
    short.truncate(after: 2)
    let change = log(after: 4).changes(since: short)
    #expect(change == Log.Change(kept: 4, appended: entries(from: 5)))
  }

  @Test func `the base is part of what a log is, and travels with it`() throws {
    let log = log(after: 3)
    #expect(log != Log(entries(from: 4)))
    #expect(Log([], after: 3, of: 2) != Log([], after: 3, of: 1))
    #expect(try JSONDecoder().decode(Log.self, from: JSONEncoder().encode(log)) == log)
  }
}
