import Foundation
import Lab
import Testing

@testable import Commands

/// What `carry` leaves, and what other commands make of it.
@Suite(.concurrent) struct CarryLeftTests {
  private let elections = Carried.elections
  private let path = Carried.path
  private let backup = Carried.backup

  // MARK: - What stays behind

  @Test func `what is not written stays solved, and the rest is carried`() async throws {
    let folder = try Carried.folder([
      ("let isFree = votedFor", "// mine\n    let isFree = votedFor")
    ])
    defer { folder.remove() }
    #expect(await folder.type("reset 3.6") == 0)
    #expect(await folder.type("carry 4") == 0)
    #expect(
      folder.output.text.hasSuffix(
        """
        \(path) holds your own 3.1, 3.2, 3.3, 3.4, 3.5 and 3.7 now.
        Solved there, and not yours:
          3.6 electionTimeoutElapsed: it is not written yet in Chapters/03-Elections/State.swift.
        Your file is kept in \(backup). To get it
        back:
          cp \(backup) \(path)
        Next:
          swift run workbook check 4   grades chapter 4 with them
          swift run workbook carry 4   again, when there is more to carry

        """))
    let text = try folder.read(path)
    #expect(text.contains("// mine"))
    #expect(!text.contains("todo("))
  }

  @Test func `a function stays solved that does not call what chapter 4 writes`() async throws {
    let folder = try Carried.folder([
      ("isFree && isUpToDate(request)", "isFree"),
      ("let request = entries(for: peer)", "let request = heartbeat"),
      (
        "  // MARK: - Conversations",
        "  var heartbeat: AppendEntries { entries(for: id) }\n\n  // MARK: - Conversations"
      ),
    ])
    defer { folder.remove() }
    #expect(await folder.type("carry 4") == 0)
    #expect(folder.output.text.contains("holds your own 3.1, 3.3, 3.4, 3.5, 3.6 and 3.7 now."))
    #expect(folder.output.text.contains("\n  3.2 receive: yours does not call `isUpToDate(_:)`"))
    #expect(try folder.read(path).contains("isFree && isUpToDate(request)"))
  }

  @Test func `a function that is gone, or takes other parameters, is said to be`() async throws {
    let folder = try Carried.folder([
      ("public func observe(_ term: Term) {", "public func notice(_ term: Term) {"),
      ("  func becomeLeader() {", "  func becomeLeader(now: Bool) {"),
    ])
    defer { folder.remove() }
    #expect(await folder.type("carry 4") == 0)
    for sentence in [
      "  3.1 observe: Chapters/03-Elections/State.swift has no such function",
      "  3.4 becomeLeader: Chapters/03-Elections/State.swift has no such function",
    ] {
      #expect(folder.output.text.contains(sentence))
    }
  }

  @Test func `a skeleton has nothing to carry`() async throws {
    let folder = try Folder()
    defer { folder.remove() }
    let before = try folder.read(path)
    #expect(await folder.type("carry 4") == 1)
    #expect(
      folder.errors.text.hasPrefix(
        "There is nothing that could be carried into \(path), and nothing was\nchanged.\n"
          + "  3.1 observe: it is not written yet in Chapters/03-Elections/State.swift.\n"))
    #expect(try folder.read(path) == before)
    #expect(!folder.exists(".workbook"))
  }

  @Test(arguments: ["public actor State {", "public actor State { } }"])
  func `braces that do not match change nothing`(_ text: String) async throws {
    let folder = try Folder()
    defer { folder.remove() }
    let before = try folder.read(path)
    try folder.write(text, to: elections.statePath)
    #expect(await folder.type("carry 4") == 1)
    #expect(
      folder.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "Chapters/03-Elections/State.swift cannot be read: its braces do not match, so the "
        + "ends of its functions cannot be found. Nothing was changed. `swift run workbook check 3` "
        + "shows what the compiler says. ")
    #expect(try folder.read(path) == before)
  }

  // MARK: - Files that are not as they should be

  @Test func `a missing file of chapter 3 is named with its remedy`() async throws {
    let folder = try Folder()
    defer { folder.remove() }
    try FileManager.default.removeItem(
      at: folder.url.appendingPathComponent(elections.statePath))
    #expect(await folder.type("carry 4") == 1)
    #expect(
      folder.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "Chapters/03-Elections/State.swift is missing. `swift run workbook reset 3` puts the "
        + "skeleton there. Nothing was changed. ")
  }

  @Test(arguments: [true, false])
  func `a missing or empty file of chapter 4 comes back`(_ isMissing: Bool) async throws {
    let folder = try Folder()
    defer { folder.remove() }
    let solved = try folder.read(path)
    if isMissing {
      try FileManager.default.removeItem(at: folder.url.appendingPathComponent(path))
    } else {
      try folder.write("\n", to: path)
    }
    #expect(await folder.type("diff 4") == 1)
    #expect(
      folder.errors.text.replacingOccurrences(of: "\n", with: " ")
        == "\(path) is \(isMissing ? "missing" : "empty"). `swift run workbook carry 4` puts it "
        + "there. ")
    #expect(await folder.type("carry 4") == 0)
    #expect(try folder.read(path) == solved)
    #expect(folder.output.text.hasPrefix("\(path) is the solved one again.\n"))
  }

  @Test func `a chapter that takes nothing over says so`() async throws {
    let folder = try Folder()
    defer { folder.remove() }
    #expect(await folder.type("carry 1") == 2)
    #expect(
      folder.errors.text.hasPrefix(
        "Chapter 1 takes nothing over from an earlier one. 'carry' is for chapters 4, 5, 8, 9 "
          + "and 10."))
    #expect(folder.errors.text.hasSuffix("\n  swift run workbook help carry\n"))
  }

  // MARK: - And the other commands

  @Test func `a reset of the chapter takes back what was carried`() async throws {
    let folder = try Carried.folder([
      ("let isFree = votedFor", "// mine\n    let isFree = votedFor")
    ])
    defer { folder.remove() }
    let solved = try folder.read(path)
    #expect(await folder.type("carry 4") == 0)
    let carried = try folder.read(path)
    #expect(await folder.type("reset 4") == 0)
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
    let folder = try Carried.folder([
      ("let isFree = votedFor", "// mine\n    let isFree = votedFor")
    ])
    defer { folder.remove() }
    #expect(await folder.type("carry 4") == 0)
    #expect(await folder.type("diff 4") == 0)
    #expect(
      folder.output.text.contains("\nElections.swift: your own 3.2, which diff 3 compares\n"))
    #expect(await folder.type("reset 4") == 0)
    try folder.write(try folder.read(path) + "// more\n", to: path)
    #expect(await folder.type("diff 4") == 0)
    #expect(
      folder.output.text.contains("\nElections.swift: differs, but in no step of chapter 3\n"))
  }
}
