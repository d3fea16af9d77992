import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CommandSupport

/// Carrying from several chapters at once, into chapter 10.
@Suite(.concurrent) struct CarryMembershipTests {
  private let target = "Chapters/10-Membership"

  /// Returns a workbook in which chapters 3 through 9 are solved, with `edits` applied.
  private func solvedWorkbook(
    _ edits: [(chapter: Int, old: String, new: String)] = [], from solutions: SolutionSet = .frozen
  ) throws
    -> TestWorkbook
  {
    let workbook = try TestWorkbook(solutions: solutions)
    for chapter in Curriculum.chapters[2...8] {
      // Chapter 10's copy of chapter 8 leaves out the lease.
      var text: String = try solutions.reference(for: chapter)
        .replacingBodies { $0.lines(asOf: chapter.number == 8 ? "8.8" : "10.1") }
      for edit in edits where edit.chapter == chapter.number {
        #expect(text.components(separatedBy: edit.old).count == 2, "\(edit.old)")
        text = text.replacing(edit.old, with: edit.new)
      }
      try workbook.write(text, to: chapter.statePath)
    }
    return workbook
  }

  @Test(arguments: [4, 5, 8, 9, 10])
  func `the inherited files are current copies of the solutions`(_ chapter: Int) async throws {
    let workbook = try solvedWorkbook(from: .current)
    defer { workbook.remove() }
    #expect(await workbook.run("carry \(chapter)") == 0)
    #expect(workbook.output.text.contains("Nothing was changed."))
    #expect(!workbook.output.text.contains("carry \(chapter)  "))
  }

  @Test func `the longest ordinary summary fits on half a screen`() async throws {
    let workbook = try solvedWorkbook([
      (7, "    lastClientID += 1", "    lastClientID += 2 - 1"),
      (9, "store.size + 100", "store.size + 200"),
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 10") == 0)
    let text = workbook.output.text
    #expect(text.count { $0 == "\n" } <= 10 && !text.contains("Still using"), "\(text)")
    #expect(text.hasPrefix("Carried 3.1 to "))
    #expect(workbook.list(".workbook/backups/10-Membership").count == 2)
    #expect(text.contains("\nBackups: .workbook/backups/10-Membership\n"))
  }

  @Test(arguments: ["carry --solution", "carry 4 --solution"])
  func `carry with the solution changes nothing, and points to undo`(line: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter: Chapter = Curriculum.chapters[3]
    let answer: String = try TestWorkbook.solution(of: chapter)
    try workbook.write(answer, to: chapter.statePath)
    #expect(await workbook.run(line) != 0)
    #expect(workbook.errors.text.contains("carry 4 --undo"))
    #expect(try workbook.read(chapter.statePath) == answer)
    #expect(await workbook.run("carry 4 --undo", with: FakeEvaluator()) == 0)
    #expect(try workbook.read(chapter.statePath) == answer)
  }

  @Test func `one command copies a change into every solution and chapter`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let original = "Solutions/03-Elections/State.swift"
    let (old, new) = ("guard term > currentTerm", "guard currentTerm < term")
    try workbook.write(try workbook.read(original).replacing(old, with: new), to: original)
    #expect(await workbook.run("skeletons") == 0)
    for folder in ["04-Replication", "05-Disks", "08-Reads", "09-Snapshots", "10-Membership"] {
      for root in ["Solutions", "Chapters"] {
        #expect(try workbook.read("\(root)/\(folder)/Elections.swift").contains(new))
      }
    }
  }

  @Test func `a change to a solution is copied into the later solutions`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("skeletons 10") == 0)
    #expect(workbook.output.text.contains("The inherited files are up to date."))
    let (original, copy) = (
      "Solutions/07-Clients/State.swift", "Solutions/10-Membership/Sessions.swift"
    )
    let before = try workbook.read(copy)
    let (old, new) = ("    lastClientID += 1\n", "    lastClientID = lastClientID + 1\n")
    try workbook.write(try workbook.read(original).replacing(old, with: new), to: original)
    #expect(await workbook.run("skeletons 10") == 0)
    #expect(workbook.output.text.contains("Updated \(copy)."))
    #expect(try workbook.read(copy) == before.replacing(old, with: new))
  }

  @Test(arguments: [
    (4, "      values[key] = value\n      return .done", "Store"),
    (7, "    lastClientID += 1", "Sessions"), (8, "    max(commitIndex, noOpIndex)", "Reads"),
    (9, "    machine.requestCount = try", "Snapshots"),
    (3, "    let request = becomeCandidate()", "Changed"),
  ])
  func `state machines, sessions, reads, and renamed functions are carried`(
    _ chapter: Int, _ line: String, _ file: String
  ) async throws {
    let workbook = try solvedWorkbook([(chapter, line, "    // mine\n" + line)])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 10") == 0)
    #expect(try workbook.read("\(target)/\(file).swift").contains("// mine\n" + line))
    #expect(workbook.list(".workbook/backups/10-Membership").count == 1)
    #expect(await workbook.run("diff 10") == 0)
    #expect(workbook.output.text.contains("\n\(file).swift: carried \(chapter)."))
    #expect(!workbook.output.text.contains("edited here"))
  }

  @Test(arguments: [
    (
      7, "  var lastClientID = 0", "  var lastClientID = 0\n  var order: [Int] = []",
      "different stored"
    ),
    (
      7, "    lastClientID += 1", "    todo(\"7.1 Deduplicating commands\")",
      "only be carried together"
    ),
    (
      8, "    max(commitIndex, noOpIndex)", "    LogIndex(confirmedRoundAtLastCheck)",
      "uses `confirmedRoundAtLastCheck`"
    ),
  ])
  func `code that wouldn't work in chapter 10 is skipped`(
    _ chapter: Int, _ old: String, _ new: String, _ reason: String
  ) async throws {
    let workbook = try solvedWorkbook([(chapter, old, new)])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 10") == 0)
    #expect(workbook.output.text.collapsingWhitespace.contains(reason))
    #expect(!workbook.exists(".workbook/backups"))
  }

  @Test func `--adapt copies a changed function, and carrying again keeps the edits`() async throws
  {
    let quorumCheck = "if votes.count > (peers.count + 1) / 2 {"
    let workbook = try solvedWorkbook([(3, "    votes.insert(peer)", "    votes.formUnion([peer])")]
    )
    defer { workbook.remove() }
    let path = "\(target)/Changed.swift"
    #expect(await workbook.run("carry 10") == 0)
    #expect(
      workbook.output.text.collapsingWhitespace.contains(
        "versions of functions from 3.4, 3.5, 4.2"))
    #expect(try workbook.read(path).contains("formUnion") == false)
    #expect(await workbook.run("carry 10 --adapt 3.5") == 0)
    let copied = try workbook.read(path)
    #expect(copied.contains(quorumCheck) && copied.contains("/// Change: ask `isQuorum(votes)`"))
    let adapted = copied.replacing(quorumCheck, with: "if isQuorum(votes) {")
    try workbook.write(adapted, to: path)
    #expect(await workbook.run("carry 10") == 0)
    #expect(try workbook.read(path) == adapted)
    #expect(await workbook.run("diff 10") == 0)
    #expect(workbook.output.text.contains("\nChanged.swift: edited here\n"))
    #expect(
      workbook.output.text.collapsingWhitespace.contains(
        "- votes.formUnion([peer]) + votes.insert(peer)"))
  }

  @Test func `adapting is rejected for a step that chapter 10 doesn't change`() async throws {
    let workbook = try solvedWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("carry 10 --adapt 4.4") == 2)
    #expect(workbook.errors.text.collapsingWhitespace.contains("You can adapt 3.4, 3.5, 4.2"))
  }

  @Test func `a helper shared by two chapters is declared once, and imports are copied`()
    async throws
  {
    let helper = "  func trace() { _ = UUID.self }\n\n  // MARK: - "
    let workbook = try solvedWorkbook([
      (3, "    votedFor = nil\n", "    votedFor = nil\n    trace()\n"),
      (3, "  // MARK: - Outgoing RPCs", helper + "Outgoing RPCs"),
      (3, "import Raft", "import Foundation\nimport Raft"),
      (8, "    noOpIndex = log.lastIndex", "    trace()\n    noOpIndex = log.lastIndex"),
      (8, "  // MARK: - Reads on the leader", helper + "Reads on the leader"),
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 10") == 0)
    let elections = try workbook.read("\(target)/Elections.swift")
    let reads = try workbook.read("\(target)/Reads.swift")
    #expect(elections.hasPrefix("import Foundation\n") && elections.contains("func trace()"))
    #expect(reads.contains("    trace()") && !reads.contains("func trace()"))
  }
}
