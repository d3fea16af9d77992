import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport

/// The functions that `carry` skips, and how other commands treat carried code.
@Suite(.concurrent) struct CarrySkippedTests {
  private let elections = CarryFixture.elections
  private let path = CarryFixture.path
  private let backup = CarryFixture.backup

  // MARK: - Skipped functions

  @Test func `an unimplemented step is skipped, and the rest are carried`() async throws {
    let workbook = try CarryFixture.makeWorkbook([
      ("let canVote = votedFor", "// mine\n    let canVote = votedFor")
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("reset 3.6") == 0)
    #expect(await workbook.run("carry 4") == 0)
    #expect(
      workbook.output.text.hasSuffix(
        """
        Carried 3.1 to 3.5 and 3.7 into Chapters/04-Replication.
        Still using the solution's code:
          3.6: not implemented yet.
        Backup: \(backup)
        Next:
          swift run workbook check 4   grade chapter 4 with your code
          swift run workbook carry 4   run this again when you have more to carry

        """))
    let text = try workbook.read(path)
    #expect(text.contains("// mine"))
    #expect(!text.contains("todo("))
  }

  @Test func `a function is skipped unless it calls the helper that chapter 4 extends`()
    async throws
  {
    let workbook = try CarryFixture.makeWorkbook([
      ("canVote && isUpToDate(request)", "canVote"),
      ("let request = makeAppendEntries(for: peer)", "let request = heartbeat"),
      (
        "  // MARK: - Outgoing RPCs",
        "  var heartbeat: AppendEntries { makeAppendEntries(for: id) }\n\n  // MARK: - Outgoing RPCs"
      ),
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 4") == 0)
    #expect(
      workbook.output.text.contains(
        "Carried 3.1 and 3.3 to 3.7 into"))
    #expect(workbook.output.text.contains("\n  3.2: your version doesn't call `isUpToDate(_:)`"))
    #expect(try workbook.read(path).contains("canVote && isUpToDate(request)"))
  }

  @Test func `a renamed function or a changed signature is reported`() async throws {
    let workbook = try CarryFixture.makeWorkbook([
      ("public func observe(_ term: Term) {", "public func notice(_ term: Term) {"),
      ("  func becomeLeader() {", "  func becomeLeader(now: Bool) {"),
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 4") == 0)
    let message = "  3.1 and 3.4 becomeLeader: Chapters/03-Elections/State.swift has no function"
    #expect(workbook.output.text.contains(message))
  }

  @Test func `a skeleton has nothing to carry`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let before = try workbook.read(path)
    #expect(await workbook.run("carry 4") == 1)
    #expect(
      workbook.errors.text.hasPrefix(
        "Nothing could be carried, so nothing was changed.\n"
          + "  3.1 to 3.7: not implemented yet.\n"))
    #expect(try workbook.read(path) == before)
    #expect(!workbook.exists(".workbook"))
  }

  @Test(arguments: ["public actor State {", "public actor State { } }"])
  func `nothing is changed if the braces are unbalanced`(_ text: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let before = try workbook.read(path)
    try workbook.write(text, to: elections.statePath)
    #expect(await workbook.run("carry 4") == 1)
    #expect(
      workbook.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "The braces in Chapters/03-Elections/State.swift are unbalanced, so its functions can't "
        + "be located. Run `swift run workbook check 3` to see the compiler's errors. Nothing "
        + "was changed. "
    )
    #expect(try workbook.read(path) == before)
  }

  // MARK: - Missing files

  @Test func `a missing chapter 3 file is reported with a way to restore it`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try FileManager.default.removeItem(
      at: workbook.url.appendingPathComponent(elections.statePath))
    #expect(await workbook.run("carry 4") == 1)
    #expect(
      workbook.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "Chapters/03-Elections/State.swift is missing. Run `swift run workbook reset 3` to "
        + "restore the skeleton. Nothing was changed. "
    )
  }

  @Test(arguments: [true, false])
  func `a missing or empty inherited file is restored`(_ isMissing: Bool) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let solved = try workbook.read(path)
    if isMissing {
      try FileManager.default.removeItem(at: workbook.url.appendingPathComponent(path))
    } else {
      try workbook.write("\n", to: path)
    }
    #expect(await workbook.run("diff 4") == 1)
    #expect(
      workbook.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "\(path) is \(isMissing ? "missing" : "empty"). Run `swift run workbook carry 4` to "
        + "restore it. "
    )
    #expect(await workbook.run("carry 4") == 0)
    #expect(try workbook.read(path) == solved)
    #expect(workbook.output.text.hasPrefix("Restored Elections.swift.\n"))
  }

  @Test func `a chapter with no inherited files is rejected`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("carry 1") == 2)
    #expect(
      workbook.errors.text.hasPrefix(
        "Chapter 1 doesn't build on earlier code. 'carry' works with chapters 4, 5, 8, 9 and 10."))
    #expect(
      workbook.errors.text.hasSuffix(
        "\n  See 'swift run workbook help carry' for more information.\n"))
  }

  // MARK: - Other commands

  @Test func `resetting the chapter undoes the carry`() async throws {
    let workbook = try CarryFixture.makeWorkbook([
      ("let canVote = votedFor", "// mine\n    let canVote = votedFor")
    ])
    defer { workbook.remove() }
    let solved = try workbook.read(path)
    #expect(await workbook.run("carry 4") == 0)
    let carried = try workbook.read(path)
    #expect(await workbook.run("reset 4") == 0)
    #expect(try workbook.read(path) == solved)
    let second = ".workbook/backups/04-Replication/Elections.2026-11-20T21-15-07-2.swift"
    #expect(try workbook.read(second) == carried)
    #expect(
      workbook.output.text.hasSuffix(
        """
        Chapters/04-Replication/State.swift already matches the skeleton.
        Reset \(path) to the solution.
        Your file is backed up in \(second). To
        restore it, and keep a copy of the file that it replaces:
          cp -R \(path) "$(mktemp -d .workbook/backups/04-Replication/replaced.XXXXXX)" && cp \(second) \(path)
        Otherwise, continue with:
          swift run workbook check 4   check your work

        """))
  }

  @Test func `diff distinguishes carried steps from later edits`() async throws {
    let workbook = try CarryFixture.makeWorkbook([
      ("let canVote = votedFor", "// mine\n    let canVote = votedFor")
    ])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 4") == 0)
    #expect(await workbook.run("diff 4") == 0)
    #expect(
      workbook.output.text.contains("\nElections.swift: carried 3.2\n"))
    #expect(await workbook.run("reset 4") == 0)
    try workbook.write(try workbook.read(path) + "let more = 0\n", to: path)
    #expect(await workbook.run("diff 4") == 0)
    #expect(
      workbook.output.text.contains("\nElections.swift: edited here\n"))
    #expect(workbook.output.text.contains("- let more = 0\n"))
  }
}
