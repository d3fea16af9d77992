import Foundation
import Grading
import Testing

@testable import CLI

/// The functions that `carry` skips, and how other commands treat carried code.
@Suite(.concurrent) struct CarrySkippedTests {
  private let elections = CarryFixture.elections
  private let path = CarryFixture.path
  private let backup = CarryFixture.backup

  // MARK: - Skipped functions

  @Test func `an unimplemented step is skipped, and the rest are carried`() async throws {
    let folder = try CarryFixture.folder([
      ("let isFree = votedFor", "// mine\n    let isFree = votedFor")
    ])
    defer { folder.remove() }
    #expect(await folder.run("reset 3.6") == 0)
    #expect(await folder.run("carry 4") == 0)
    #expect(
      folder.output.text.hasSuffix(
        """
        Carried into Chapters/04-Replication:
          Elections.swift: 3.1, 3.2, 3.3, 3.4, 3.5 and 3.7
        Still using the solution's code:
          3.6: not implemented yet.
        Backups:
          \(backup)
        Next:
          swift run workbook check 4   grade chapter 4 with your code
          swift run workbook carry 4   run this again when you have more to carry

        """))
    let text = try folder.read(path)
    #expect(text.contains("// mine"))
    #expect(!text.contains("todo("))
  }

  @Test func `a function is skipped if it bypasses one that chapter 4 extends`() async throws {
    let folder = try CarryFixture.folder([
      ("isFree && isUpToDate(request)", "isFree"),
      ("let request = entries(for: peer)", "let request = heartbeat"),
      (
        "  // MARK: - Outgoing RPCs",
        "  var heartbeat: AppendEntries { entries(for: id) }\n\n  // MARK: - Outgoing RPCs"
      ),
    ])
    defer { folder.remove() }
    #expect(await folder.run("carry 4") == 0)
    #expect(folder.output.text.contains("Elections.swift: 3.1, 3.3, 3.4, 3.5, 3.6 and 3.7\n"))
    #expect(folder.output.text.contains("\n  3.2: your version doesn't call `isUpToDate(_:)`"))
    #expect(try folder.read(path).contains("isFree && isUpToDate(request)"))
  }

  @Test func `a renamed function or a changed signature is reported`() async throws {
    let folder = try CarryFixture.folder([
      ("public func observe(_ term: Term) {", "public func notice(_ term: Term) {"),
      ("  func becomeLeader() {", "  func becomeLeader(now: Bool) {"),
    ])
    defer { folder.remove() }
    #expect(await folder.run("carry 4") == 0)
    let message = "  3.1 and 3.4 becomeLeader: Chapters/03-Elections/State.swift has no function"
    #expect(folder.output.text.contains(message))
  }

  @Test func `a skeleton has nothing to carry`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let before = try folder.read(path)
    #expect(await folder.run("carry 4") == 1)
    #expect(
      folder.errors.text.hasPrefix(
        "Nothing could be carried, so nothing was changed.\n"
          + "  3.1, 3.2, 3.3, 3.4, 3.5, 3.6 and 3.7: not implemented yet.\n"))
    #expect(try folder.read(path) == before)
    #expect(!folder.exists(".workbook"))
  }

  @Test(arguments: ["public actor State {", "public actor State { } }"])
  func `nothing is changed if the braces are unbalanced`(_ text: String) async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let before = try folder.read(path)
    try folder.write(text, to: elections.statePath)
    #expect(await folder.run("carry 4") == 1)
    #expect(
      folder.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "The braces in Chapters/03-Elections/State.swift are unbalanced, so its functions can't "
        + "be located. Run `swift run workbook check 3` to see the compiler's errors. Nothing "
        + "was changed. "
    )
    #expect(try folder.read(path) == before)
  }

  // MARK: - Missing files

  @Test func `a missing chapter 3 file is reported with a way to restore it`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    try FileManager.default.removeItem(
      at: folder.url.appendingPathComponent(elections.statePath))
    #expect(await folder.run("carry 4") == 1)
    #expect(
      folder.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "Chapters/03-Elections/State.swift is missing. Run `swift run workbook reset 3` to "
        + "restore the skeleton. Nothing was changed. "
    )
  }

  @Test(arguments: [true, false])
  func `a missing or empty inherited file is restored`(_ isMissing: Bool) async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let solved = try folder.read(path)
    if isMissing {
      try FileManager.default.removeItem(at: folder.url.appendingPathComponent(path))
    } else {
      try folder.write("\n", to: path)
    }
    #expect(await folder.run("diff 4") == 1)
    #expect(
      folder.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "\(path) is \(isMissing ? "missing" : "empty"). Run `swift run workbook carry 4` to "
        + "restore it. "
    )
    #expect(await folder.run("carry 4") == 0)
    #expect(try folder.read(path) == solved)
    #expect(folder.output.text.hasPrefix("Restored Elections.swift.\n"))
  }

  @Test func `a chapter with no inherited files is rejected`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    #expect(await folder.run("carry 1") == 2)
    #expect(
      folder.errors.text.hasPrefix(
        "Chapter 1 doesn't build on earlier code. 'carry' works with chapters 4, 5, 8, 9 and 10."))
    #expect(
      folder.errors.text.hasSuffix(
        "\n  See 'swift run workbook help carry' for more information.\n"))
  }

  // MARK: - Other commands

  @Test func `resetting the chapter undoes the carry`() async throws {
    let folder = try CarryFixture.folder([
      ("let isFree = votedFor", "// mine\n    let isFree = votedFor")
    ])
    defer { folder.remove() }
    let solved = try folder.read(path)
    #expect(await folder.run("carry 4") == 0)
    let carried = try folder.read(path)
    #expect(await folder.run("reset 4") == 0)
    #expect(try folder.read(path) == solved)
    let second = ".workbook/backups/04-Replication/Elections.2026-11-20T21-15-07-2.swift"
    #expect(try folder.read(second) == carried)
    #expect(
      folder.output.text.hasSuffix(
        """
        Chapters/04-Replication/State.swift already matches the skeleton.
        Reset \(path) to the solution.
        Your file is backed up in \(second). To
        restore it:
          cp \(second) \(path)
        Otherwise, continue with:
          swift run workbook check 4   check your work

        """))
  }

  @Test func `diff distinguishes carried steps from later edits`() async throws {
    let folder = try CarryFixture.folder([
      ("let isFree = votedFor", "// mine\n    let isFree = votedFor")
    ])
    defer { folder.remove() }
    #expect(await folder.run("carry 4") == 0)
    #expect(await folder.run("diff 4") == 0)
    #expect(
      folder.output.text.contains("\nElections.swift: carried 3.2\n"))
    #expect(await folder.run("reset 4") == 0)
    try folder.write(try folder.read(path) + "let more = 0\n", to: path)
    #expect(await folder.run("diff 4") == 0)
    #expect(
      folder.output.text.contains("\nElections.swift: edited here\n"))
    #expect(folder.output.text.contains("- let more = 0\n"))
  }
}
