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
}
