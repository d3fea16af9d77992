import Foundation
import Testing

@testable import CommandSupport

/// Follows the docs' commands for repairing a clone that has uncommitted work.
@Suite(.concurrent) struct RecoveryAdviceTests {
  private let answer: String = "Chapters/02-Counter/State.swift"
  private let solution: String = "Solutions/02-Counter/State.swift"

  /// Returns the first capture of a pattern in one of the pages in `Chapters`.
  private func command(_ pattern: Regex<(Substring, Substring)>, in page: String) throws -> String {
    let url: URL = TestWorkbook.repositoryRoot.appending(path: "Chapters/\(page)")
    let text: String = try String(contentsOf: url, encoding: .utf8)
    return String(try #require(text.firstMatch(of: pattern)).1)
  }

  @Test func `restoring a chapter's figures keeps its answer`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("figure", to: "Chapters/02-Counter/figures/deadlock.svg")
    try await workbook.commitEverything()
    try workbook.write("my work", to: answer)
    try workbook.delete("Chapters/02-Counter/figures")
    try await workbook.shell(command(/Invalid Exclude.*?`(git .+?)`/, in: "Setup.md"))
    #expect(try workbook.read("Chapters/02-Counter/figures/deadlock.svg") == "figure")
    #expect(try workbook.read(answer) == "my work")
  }

  @Test func `undoing a rename keeps what it takes out`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    for folder in ["Sources", "Tests/ChapterTests", "Tests/Support"] {
      try workbook.write("old", to: "\(folder)/File.swift")
    }
    try await workbook.commitEverything()
    let original: String = try workbook.read(solution)
    for path in [answer, solution] { try workbook.write("my work", to: path) }
    try await workbook.shell(command(/renamed or replaced.*?`(git .+?)`/, in: "Setup.md"))
    #expect(try [answer, solution].map(workbook.read) == ["my work", original])
    try await workbook.shell("git stash pop")
    #expect(try workbook.read(solution) == "my work")
  }

  @Test func `the copy before undoing a pull has the latest edits`() async throws {
    let parent = try TestWorkbook()
    defer { parent.remove() }
    try parent.write("my work", to: "clone/\(answer)")
    try await parent.shell("cd clone; " + command(/\n(cp .+)\n/, in: "Updating.md"))
    let copies: [String] = parent.list("").filter {
      $0.hasPrefix("before-undo.") && $0.hasSuffix(answer)
    }
    #expect(try copies.map(parent.read) == ["my work"])
  }
}
