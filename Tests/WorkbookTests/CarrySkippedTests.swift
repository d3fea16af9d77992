import Foundation
import Grading
import Testing

/// What `carry` leaves, and what other commands make of it.
@Suite(.concurrent) struct CarryLeftTests {
  private let elections = CarryFixture.elections
  private let path = CarryFixture.path
  private let backup = CarryFixture.backup

  // MARK: - What stays behind

  @Test func `what is not written stays solved, and the rest is carried`() async throws {
    let folder = try CarryFixture.folder([
      ("let isFree = votedFor", "// mine\n    let isFree = votedFor")
    ])
    defer { folder.remove() }
    #expect(await folder.run("reset 3.6") == 0)
    #expect(await folder.run("carry 4") == 0)
    #expect(
      folder.output.text.hasSuffix(
        """
        Yours, in Chapters/04-Replication:
          Elections.swift: 3.1, 3.2, 3.3, 3.4, 3.5 and 3.7
        The reference's:
          3.6: not written yet.
        Backups:
          \(backup)
        Next:
          swift run workbook check 4   grade chapter 4 with your code
          swift run workbook carry 4   again, when there's more to carry

        """))
    let text = try folder.read(path)
    #expect(text.contains("// mine"))
    #expect(!text.contains("todo("))
  }

  @Test func `a function stays solved that does not call what chapter 4 writes`() async throws {
    let folder = try CarryFixture.folder([
      ("isFree && isUpToDate(request)", "isFree"),
      ("let request = entries(for: peer)", "let request = heartbeat"),
      (
        "  // MARK: - Conversations",
        "  var heartbeat: AppendEntries { entries(for: id) }\n\n  // MARK: - Conversations"
      ),
    ])
    defer { folder.remove() }
    #expect(await folder.run("carry 4") == 0)
    #expect(folder.output.text.contains("Elections.swift: 3.1, 3.3, 3.4, 3.5, 3.6 and 3.7\n"))
    #expect(folder.output.text.contains("\n  3.2: yours doesn't call `isUpToDate(_:)`"))
    #expect(try folder.read(path).contains("isFree && isUpToDate(request)"))
  }

  @Test func `a function that is gone, or takes other parameters, is said to be`() async throws {
    let folder = try CarryFixture.folder([
      ("public func observe(_ term: Term) {", "public func notice(_ term: Term) {"),
      ("  func becomeLeader() {", "  func becomeLeader(now: Bool) {"),
    ])
    defer { folder.remove() }
    #expect(await folder.run("carry 4") == 0)
    let sentence = "  3.1 and 3.4 becomeLeader: Chapters/03-Elections/State.swift has no function"
    #expect(folder.output.text.contains(sentence))
  }

  @Test func `a skeleton has nothing to carry`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let before = try folder.read(path)
    #expect(await folder.run("carry 4") == 1)
    #expect(
      folder.errors.text.hasPrefix(
        "There is nothing that could be carried, and nothing was changed.\n"
          + "  3.1, 3.2, 3.3, 3.4, 3.5, 3.6 and 3.7: not written yet.\n"))
    #expect(try folder.read(path) == before)
    #expect(!folder.exists(".workbook"))
  }

  @Test(arguments: ["public actor State {", "public actor State { } }"])
  func `braces that do not match change nothing`(_ text: String) async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let before = try folder.read(path)
    try folder.write(text, to: elections.statePath)
    #expect(await folder.run("carry 4") == 1)
    #expect(
      folder.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "The braces in Chapters/03-Elections/State.swift don't match, so its functions can't be "
        + "told apart. `swift run workbook check 3` shows what the compiler says. Nothing was changed. "
    )
    #expect(try folder.read(path) == before)
  }

  // MARK: - Files that are not as they should be

  @Test func `a missing file of chapter 3 is named with its remedy`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    try FileManager.default.removeItem(
      at: folder.url.appendingPathComponent(elections.statePath))
    #expect(await folder.run("carry 4") == 1)
    #expect(
      folder.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "Chapters/03-Elections/State.swift is missing. `swift run workbook reset 3` puts the "
        + "skeleton there. Nothing was changed. ")
  }

  @Test(arguments: [true, false])
  func `a missing or empty file of chapter 4 comes back`(_ isMissing: Bool) async throws {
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
        == "\(path) is \(isMissing ? "missing" : "empty"). `swift run workbook carry 4` puts it "
        + "there. ")
    #expect(await folder.run("carry 4") == 0)
    #expect(try folder.read(path) == solved)
    #expect(folder.output.text.hasPrefix("Elections.swift is back.\n"))
  }

  @Test func `a chapter that takes nothing over says so`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    #expect(await folder.run("carry 1") == 2)
    #expect(
      folder.errors.text.hasPrefix(
        "Chapter 1 takes nothing over from an earlier one. 'carry' is for chapters 4, 5, 8, 9 "
          + "and 10."))
    #expect(folder.errors.text.hasSuffix("\n  swift run workbook help carry\n"))
  }

  // MARK: - And the other commands

  @Test func `a reset of the chapter takes back what was carried`() async throws {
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
        Chapters/04-Replication/State.swift is the skeleton already.
        \(path) is the solved one again.
        Your file is kept in \(second). To get
        it back:
          cp \(second) \(path)
        Otherwise, go on:
          swift run workbook check 4   when something is written

        """))
  }

  @Test func `a difference tells whose functions they are`() async throws {
    let folder = try CarryFixture.folder([
      ("let isFree = votedFor", "// mine\n    let isFree = votedFor")
    ])
    defer { folder.remove() }
    #expect(await folder.run("carry 4") == 0)
    #expect(await folder.run("diff 4") == 0)
    #expect(
      folder.output.text.contains("\nElections.swift: your own 3.2\n"))
    #expect(await folder.run("reset 4") == 0)
    try folder.write(try folder.read(path) + "// more\n", to: path)
    #expect(await folder.run("diff 4") == 0)
    #expect(
      folder.output.text.contains("\nElections.swift: edited here\n"))
    #expect(folder.output.text.contains("- // more\n"))
  }
}
