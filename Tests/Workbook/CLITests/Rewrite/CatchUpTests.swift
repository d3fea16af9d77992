import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// `reset --catch-up`, on a learner who has written steps 3.1 and 3.2 in their own way.
@Suite(.concurrent) struct CatchUpTests {
  private let path: String = CarryFixture.elections.statePath
  private let mine: String = "votedFor = .none"

  private func makeWorkbook(voting condition: String) throws -> TestWorkbook {
    let workbook: TestWorkbook = try TestWorkbook()
    let text: String = try TestWorkbook.reference(for: CarryFixture.elections)
      .replacingBodies { $0.lines(asOf: "3.2") }
    try workbook.write(
      text.replacing("votedFor = nil", with: mine).replacing("&& canVote", with: condition),
      to: path)
    return workbook
  }

  @Test(
    .fastPath,
    arguments: [
      ("&& (canVote)", "3.3 and 3.4"), ("&& (canVote || true)", "3.2, 3.3 and 3.4"),
      ("and canVote", "3.2, 3.3 and 3.4"),
    ])
  func `unfinished steps are solved, and passing ones are kept`(
    _ condition: String, _ solved: String
  ) async throws {
    let workbook: TestWorkbook = try makeWorkbook(voting: condition)
    defer { workbook.remove() }
    let before: String = try workbook.read(path)
    #expect(await workbook.run("reset 3.4 --catch-up", in: try workbook.withProducts()) == 0)
    #expect(workbook.output.text.hasPrefix("Wrote the solution for \(solved). The code for every"))
    let after: String = try workbook.read(path)
    #expect(after.contains(mine) && after.contains("todo(\"3.5") && !after.contains("todo(\"3.4"))
    #expect(after.contains(condition) == !solved.contains("3.2"))
    #expect(
      try workbook.read(".workbook/backups/03-Elections/State.2026-11-20T21-15-07.swift") == before)
  }

  @Test func `an error outside the steps changes nothing`() async throws {
    let workbook: TestWorkbook = try makeWorkbook(voting: "&& canVote")
    defer { workbook.remove() }
    let before: String = try workbook.read(path)
    let evaluator: FakeEvaluator = FakeEvaluator(errors: { _ in ["broken"] })
    #expect(await workbook.run("reset 3.4 --catch-up", with: evaluator) == 1)
    #expect(try workbook.read(path) == before)
    #expect(await workbook.run("reset 3 --catch-up") == 2)
  }

  @Test func `a revisited function is named, and keeps the TODOs of later steps`() async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let state: String = try workbook.chapter(4).statePath
    let count: Int = try workbook.read(state).ranges(of: "TODO: 4.7 ").count
    let evaluator: FakeEvaluator = FakeEvaluator(passes: {
      !$0.isOptional && !$1.contains("todo(\"\($0.number) ")
    })
    for step in ["4.2", "4.6"] {
      #expect(await workbook.run("reset \(step) --catch-up", with: evaluator) == 0)
    }
    #expect(try workbook.read(state).ranges(of: "TODO: 4.7 ").count == count)
    #expect(try !workbook.read(state).contains("TODO: 4.6 "))
    #expect(workbook.output.text.ranges(of: "Replaced").count == 1)
    #expect(workbook.output.text.contains("\nReplaced `propose(_:)` (4.2).\n"))
  }

  @Test func `a function keeps the work of the later steps that are written`() async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter: Chapter = try workbook.chapter(4)
    let solution: String = try TestWorkbook.solution(of: chapter)
    let bug: String = "min(request.leaderCommit, log.lastIndex)"
    try workbook.write(
      solution.replacing("min(request.leaderCommit, lastNewIndex)", with: bug),
      to: chapter.statePath)
    let evaluator: FakeEvaluator = FakeEvaluator(passes: { $0.number != "4.4" || !$1.contains(bug) }
    )
    #expect(await workbook.run("reset 4.4 --catch-up", with: evaluator) == 0)
    #expect(try workbook.read(chapter.statePath) == solution)
  }

  @Test(arguments: [
    ("Elections.swift", "let mine = 0", "carry 4 --undo"), ("State.swift", "", "reset 4.8"),
    ("State.swift", "let mine = 0", "reset 4"),
  ])
  func `the advice keeps as much of the learner's work as it can`(
    _ file: String, _ addition: String, _ command: String
  ) async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let path: String = "Chapters/04-Replication/\(file)"
    let text: String = try workbook.read(path)
    try workbook.write(
      addition.isEmpty ? text.replacing(/todo\("4\.8 .*/, with: "let mine = 0") : text + addition,
      to: path)
    let evaluator: FakeEvaluator = FakeEvaluator(passes: { !$1.contains("let mine") })
    let catchUp: String = "reset 4.6 --catch-up"
    #expect(await workbook.run(catchUp, with: evaluator) == 1)
    #expect(
      workbook.errors.text.hasSuffix(
        ":\n  \(Invocation.of(command))\n  \(Invocation.of(catchUp))\n"))
    for line in [command, catchUp] { #expect(await workbook.run(line, with: evaluator) == 0) }
  }
}
