import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct CarryTests {
  private let elections = CarryFixture.elections
  private let replication = Curriculum.chapters[3]
  private let path = CarryFixture.path
  private let backup = CarryFixture.backup

  private func body(_ name: String, in text: String) throws -> [String] {
    try #require(SourceFile(text).body(of: name))
  }

  private let voteHandler = "receive(_: RequestVote)"

  // MARK: - Functions

  @Test func `the learner's function replaces the solution's`() async throws {
    let workbook = try CarryFixture.makeWorkbook([
      ("let canVote = votedFor", "// mine\n    let canVote = votedFor")
    ])
    defer { workbook.remove() }
    let before = try workbook.read(path)
    #expect(await workbook.run("carry 4") == 0)
    let text = try workbook.read(path)
    #expect(try body(voteHandler, in: text)[1] == "    // mine")
    #expect(text.replacingOccurrences(of: "    // mine\n", with: "") == before)
    #expect(try workbook.read(backup) == before)
    #expect(
      workbook.output.text == """
        Carried 3.1 to 3.7 into Chapters/04-Replication.
        Backup: \(backup)
        Next:
          swift run workbook check 4   grade chapter 4 with your code

        """)
  }

  @Test func `carrying is idempotent`() async throws {
    let workbook = try CarryFixture.makeWorkbook([
      ("let canVote = votedFor", "// mine\n    let canVote = votedFor")
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 4") == 0)
    let afterFirstCarry = try workbook.read(path)
    #expect(await workbook.run("carry 4") == 0)
    #expect(try workbook.read(path) == afterFirstCarry)
    #expect(workbook.list(".workbook/backups/04-Replication").count == 1)
    #expect(workbook.output.text.contains("already had this code. Nothing was changed."))
  }

  @Test func `braces in comments and strings don't end a body`() async throws {
    let workbook = try CarryFixture.makeWorkbook([
      (
        "    votedFor = nil\n    role = .follower",
        #"""
            votedFor = nil  // } and no more
            let note = "} \(term) }"; _ = note + #"{"#
            /* { /* { */ */
            _ = """
              }
                kept as it is }
              """
            role = .follower }
        """#
      ), ("role = .follower }\n  }\n", "role = .follower }\n"),
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 4") == 0)
    let body = try body("observe", in: try workbook.read(path))
    #expect(body.count == 12)
    #expect(body[4] == "    votedFor = nil  // } and no more")
    #expect(body[9] == "        kept as it is }")
    #expect(body.last == "    role = .follower")
  }

  @Test func `tabs and CRLF line endings are handled`() async throws {
    let source = try TestWorkbook.solution(of: elections)
    let tabbed = source.replacingOccurrences(of: "    ", with: "\t\t")
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let before = try workbook.read(path)
    try workbook.write(
      tabbed.replacingOccurrences(of: "\n", with: "\r\n"), to: elections.statePath)
    #expect(await workbook.run("carry 4") == 0)
    let after = try workbook.read(path)
    #expect(
      after.replacingOccurrences(of: "\t", with: "  ").split(separator: "\n").map {
        $0.trimmingCharacters(in: .whitespaces)
      } == before.split(separator: "\n").map { $0.trimmingCharacters(in: .whitespaces) })
    #expect(await workbook.run("carry 4") == 0)
    #expect(try workbook.read(path) == after)
  }

  @Test func `a function keeps its parameter names`() async throws {
    let workbook = try CarryFixture.makeWorkbook([
      (
        "receive(_ request: RequestVote) -> RequestVote.Reply {\n    observe(request.term)",
        "receive(_ letter: RequestVote) -> RequestVote.Reply {\n    let request = letter\n    "
          + "observe(letter.term)"
      )
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 4") == 0)
    #expect(try body(voteHandler, in: try workbook.read(path))[0] == "    let request = letter")
    #expect(try workbook.read(path).contains("receive(_ letter: RequestVote)"))
  }

  // MARK: - Helpers

  @Test func `helpers are copied, along with the helpers that they call`() async throws {
    let workbook = try CarryFixture.makeWorkbook([
      ("votes.count > (peers.count + 1) / 2", "hasWon()"),
      (
        "  // MARK: - Outgoing RPCs",
        """
          /// More than half.
          private func hasWon() -> Bool { votes.count >= majority }

          private var majority: Int {
            let servers = peers.count + 1
            return servers / 2 + 1
          }

          /// No function calls this.
          func unused() {}

          // MARK: - Outgoing RPCs
        """
      ),
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 4") == 0)
    let text = try workbook.read(path)
    #expect(
      text.hasSuffix(
        """

          /// More than half.
          private func hasWon() -> Bool { votes.count >= majority }

          private var majority: Int {
            let servers = peers.count + 1
            return servers / 2 + 1
          }
        }

        """))
    #expect(
      workbook.output.text.contains("\n  helpers: hasWon() and majority\n"))
    #expect(await workbook.run("carry 4") == 0)
    #expect(try workbook.read(path) == text)
  }

  @Test(arguments: [true, false])
  func `a function brings its stored property, unless that would break a step`(_ passes: Bool)
    async throws
  {
    let workbook = try CarryFixture.makeWorkbook([
      ("    votes = [id]\n", "    votes = [id]\n    asked += 1\n"),
      (
        "  var votes: Set<ServerID> = []",
        "  var votes: Set<ServerID> = []\n  private var asked = 0"
      ),
    ])
    defer { workbook.remove() }
    let before = try workbook.read(replication.statePath)
    let evaluator = FakeEvaluator(passes: {
      passes || $0.id.chapter == 3 || !$1.contains("asked +=")
    })
    for _ in 1...2 { #expect(await workbook.run("carry 4", with: evaluator) == 0) }
    let after = try workbook.read(replication.statePath)
    let block: CarriedBlock = CarriedBlock(in: SourceFile(after))
    #expect(block.properties.map(\.code) == (passes ? [["var", "asked", "=", "0"]] : []))
    #expect(block.textWithoutBlock == before)
    #expect(try workbook.read(path).contains("asked += 1") == passes)
  }

  @Test func `a function is skipped until a property with no initial value is declared`()
    async throws
  {
    let workbook = try CarryFixture.makeWorkbook([
      ("    votes = [id]\n", "    votes = [id]\n    asked += 1\n"),
      (
        "  var votes: Set<ServerID> = []",
        "  var votes: Set<ServerID> = []\n  var asked: Int  // a counter"
      ),
    ])
    defer { workbook.remove() }
    let before = try workbook.read(path)
    #expect(await workbook.run("carry 4") == 0)
    #expect(try workbook.read(path) == before)
    let line = try #require(
      try CarryFixture.learnerSource().split(separator: "\n", omittingEmptySubsequences: false)
        .firstIndex { $0.contains("var votes") })
    #expect(
      workbook.output.text.collapsingWhitespace.contains(
        "Still using the solution's code: 3.4 becomeCandidate: it needs `asked`, which has no "
          + "initial value. Copy `var asked: Int // a counter` "
          + "(Chapters/03-Elections/State.swift:\(line + 2)) to"
      ))
    try workbook.write(
      try workbook.read(replication.statePath)
        .replacingOccurrences(of: "  var votedFor: ", with: "  var asked = 0\n  var votedFor: "),
      to: replication.statePath)
    #expect(await workbook.run("carry 4") == 0)
    #expect(try body("becomeCandidate", in: try workbook.read(path)).contains("    asked += 1"))
  }

  @Test(arguments: [
    ("applyCommitted", "it needs your `applyCommitted()`"),
    ("conflictHint", "it needs your `conflictHint()`"),
  ])
  func `a helper is rejected only if chapter 4 uses the same signature`(
    _ name: String, _ message: String
  ) async throws {
    let conflicts = name == "applyCommitted"
    let workbook = try CarryFixture.makeWorkbook([
      ("    votes.insert(peer)\n", "    votes.insert(peer)\n    \(name)()\n"),
      ("  // MARK: - Outgoing RPCs", "  func \(name)() { votes = votes }\n"),
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 4") == 0)
    #expect(workbook.output.text.contains(message) == conflicts)
    #expect(try workbook.read(path).contains("votes = votes") == !conflicts)
  }
}

/// A learner's chapter 3, made by editing the solution.
enum CarryFixture {
  static let elections = Curriculum.chapters[2]
  static let path = "Chapters/04-Replication/Elections.swift"
  static let backup =
    ".workbook/backups/04-Replication/Elections.2026-11-20T21-15-07.swift"

  static func learnerSource(_ changes: [(String, String)] = []) throws -> String {
    var text = try TestWorkbook.solution(of: elections)
    for (old, new) in changes {
      #expect(text.components(separatedBy: old).count == 2, "\(old)")
      text = text.replacingOccurrences(of: old, with: new)
    }
    return text
  }

  static func makeWorkbook(_ changes: [(String, String)] = []) throws -> TestWorkbook {
    let workbook = try TestWorkbook()
    try workbook.write(try learnerSource(changes), to: elections.statePath)
    return workbook
  }
}
