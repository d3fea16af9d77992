import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Which errors are blamed on treating the log as an array. `FollowedAdviceTests` tries the advice.
@Suite(.concurrent) struct LogAdviceTests {
  private static let misuses: [LogMisuse: [String]] = [
    .count: [
      "commitIndex = log.count", "commitIndex = log.count - 1", "_ = next > self.log.count",
      "_ = log.count()", "_ = log.length", "_ = log[log.count - 1]", "_ = log.lastIndex()",
      "for i in 0..<log.count { print(i) }", "for i in range(len(log)) { print(i) }",
      "nextIndex[id] = len(self.log) + 1", "_ = report.log.count",
    ],
    .emptinessTest: ["if log { return }", "if !log { return }", "_ = log.isEmpty()"],
    .firstEntry: ["_ = log.first"],
    .lastEntry: ["currentTerm = log.last?.term ?? 0", "_ = log[-1].term"],
    .missingEntry: [
      "_ = log[next].term", "if log[next - 1].term != currentTerm { return }",
      "_ = store.apply(log[next].command)", "let _: LogEntry = log[next]",
    ],
    .integerIndex: [
      "_ = log[offset]", "_ = log[offset - 1]?.term", "_ = self.log[next.number]",
      "_ = log.entries[next]", "_ = log.entries[next - 1].term",
    ],
    .slice: [
      "_ = log[next...]", "let _: [LogEntry] = log[next...]", "_ = Array(log[next...])",
      "_ = log[next..<log.lastIndex]", "_ = log[1...3]", "_ = log[next:]",
      "_ = log[offset:offset + 1]", "let _: [LogEntry] = log", "_ = Array(log)", "_ = list(log)",
      "_ = log.dropFirst(offset)", "_ = log.suffix(3)", "_ = Array(log.entries[next...])",
    ],
    .iteration: [
      "for entry in log { print(entry) }", "for (i, entry) in log.enumerated() { print(i) }",
      "for (i, entry) in enumerate(log) { print(i) }", "_ = log.map(\\.term)",
      "_ = log.filter { $0.term == 1 }.count", "_ = log.lastIndex { $0.term == 1 }",
      "_ = zip(log, entries)", "if entry in log { return }", "_ = max(log)", "_ = sum(log)",
      "_ = [entry.term for entry in log]",
    ],
    .appending: [
      "log += [entry]", "log += entries", "self.log += entry", "log = log + entries",
      "log.push(entry)", "log.extend(entries)",
    ],
    .appendingAnotherType: [
      "log.append(entry.command)", "log.append((currentTerm, entry.command))",
      "log.append({\"term\": currentTerm, \"command\": entry.command})",
    ],
    .editing: [
      "log[next] = entry", "log[offset] = entry", "log[next]?.term = 1", "log = log[..<next]",
      "log = Array(log[0..<offset])", "log = log[:next]", "log = entries", "log.removeLast()",
      "log.pop()", "log.removeSubrange(next...)", "log.insert(entry, at: next)", "del log[next]",
      "del log[next:]", "log.entries.append(entry)", "log.entries += entries",
      "log.entries[offset] = entry",
    ],
    .conversionFromArray: ["_ = log.changes(since: entries)"],
  ]

  private static let otherMistakes: [String] = [
    "_ = log.lastTrem", "_ = lg.count", "_ = log.lastIndex + curentTerm", "_ = log[nxt]",
    "_ = entries.last.term", "_ = log[next]?.trem", "_ = log[currentTerm]",
    "_ = log[nextIndex[id]]",
    "_ = log[at: next]", "_ = log[next]?.command.count", "_ = log[next]!.term == next",
    "_ = log.term(next)", "_ = log.term(at: offset)", "_ = log.lastIndex > peers.count",
    "_ = log.entries[0].trem", "_ = peers[next...].count + log.entries.count",
    "_ = log[next]?.term == entries[next].term", "_ = len(entries) + log.lastIndex",
    "_ = len(log.entries)", "log.append(entries)",
    "log.append(LogEntry(term: next, command: \"\"))",
    "log.truncate(after: next); commitIndex = offset", "let log = [1]; let _: String = log.count",
    "let log = [1]; _ = len(log)", "if log.isEmpty and peers.isEmpty { return }",
    "let copy = log.entries; _ = len(copy)", "let log = entries; _ = log[next...]",
    "let copy = log[next]; _ = len(copy)", "_ = [peer for peer in peers]",
    "var copy = entries; copy.append(entry.command)",
  ]

  /// Compiles each statement in a function of its own, and returns the advice that it gets.
  private func advice(for statements: [String]) async throws -> [String] {
    let chapter: Chapter = Curriculum.chapters[3]
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let parameters: String =
      "next: LogIndex, offset: Int, entry: LogEntry, entries: [LogEntry], other: inout Log"
    let functions: [String] = statements.enumerated().map { number, statement in
      "extension State { func mistake\(number)(\(parameters)) {\n\(statement)\n} }\n"
    }
    let path: String = "Chapters/\(chapter.folder)/Mistakes.swift"
    try workbook.write("import Raft\n" + functions.joined(), to: path)
    let lines: [String] = try await TestCompiler().output(
      of: ["-typecheck", "-wmo"], files: (chapter.paths + [path]).map(workbook.context.url),
      module: "Chapter")
    let errors: [CompileError] = CompileErrorAnalyzer(
      compilerErrors: BuildLog(lines: lines, root: workbook.url).errors, chapter: chapter,
      context: workbook.context
    ).errors
    return try statements.enumerated().map { number, statement in
      let position = SourcePosition(file: path, line: 3 * number + 3)
      return try #require(errors.first { $0.position == position }, "\(statement)").explanation
        ?? ""
    }
  }

  /// The ways to refer to a log: a declaration, if one is needed, and the name.
  private static let names: [(declaration: String, name: String)] = [
    ("", "log"), ("", "other"), ("var copy = log; ", "copy"), ("var log = log; ", "log"),
    ("var log = Log(); ", "log"), ("var copy: Log = []; ", "copy"),
    ("var state = report.persistent; ", "state.log"),
  ]

  @Test(arguments: names)
  func `each misuse gets the members that do the job`(declaration: String, name: String)
    async throws
  {
    // A `log` that follows a dot is a member, and keeps its name.
    let bareLog: Regex<(Substring, Substring)> = /(^|[ (!])log\b/.wordBoundaryKind(.simple)
    let cases: [(statement: String, misuse: LogMisuse)] = Self.misuses.flatMap { misuse, all in
      all.map { (declaration + $0.replacing(bareLog) { match in match.1 + name }, misuse) }
    }
    for (advice, expected) in zip(try await advice(for: cases.map(\.statement)), cases) {
      #expect(advice == expected.misuse.advice(inChapter: 4), "\(expected.statement)")
    }
  }

  @Test func `other mistakes near the log aren't taken for a misuse`() async throws {
    for (advice, statement) in zip(try await advice(for: Self.otherMistakes), Self.otherMistakes) {
      #expect(!advice.contains("isn't an array"), "\(statement)")
    }
  }
}
