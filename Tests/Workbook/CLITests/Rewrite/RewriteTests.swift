import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct RewriteTests {
  private let path: String = "Chapters/01-Tasks/State.swift"

  @Test func `a reset keeps the link, the permissions, and the rest of the text`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let skeleton = try workbook.read(path).replacing("  ", with: "\t")
    let expected = "// A\u{2028}{ comment\n" + skeleton
    let target = workbook.url.appending(path: "Mine.swift")
    let answer: String = expected.replacing("todo(\"1.1 Sequential awaits\")", with: "[]")
    try Data(("\u{FEFF}" + answer.replacing("\n", with: "\r\n")).utf8).write(to: target)
    try FileManager.default.setAttributes([.posixPermissions: 0o640], ofItemAtPath: target.path)
    try workbook.delete(path)
    try workbook.link(path, to: target.path)
    #expect(await workbook.run("reset 1.1") == 0)
    #expect(try Data(contentsOf: target) == Data(expected.utf8))
    let mode = try FileManager.default.attributesOfItem(atPath: target.path)[.posixPermissions]
    #expect((mode as? NSNumber)?.intValue == 0o640)
  }

  @Test func `a link never lets a reset overwrite the solution`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.delete(path)
    try workbook.link(path, to: "../../Solutions/01-Tasks/State.swift")
    #expect(await workbook.run("reset 1") == 1)
    #expect(try workbook.read(path) == TestWorkbook.solution(of: workbook.chapter(1)))
  }

  @Test func `an inherited overload isn't reset in place of a missing function`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("public actor State {}", to: workbook.chapter(4).statePath)
    #expect(await workbook.run("reset 4.5") == 1)
  }

  @Test func `a function that ends at its type's brace isn't reset`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let text =
      "actor State {\n  func readSequentially(_ a: [String]) {\n    if b {\n  }\n}\nenum C {}}"
    try workbook.write(text, to: path)
    #expect(await workbook.run("reset 1.1") == 1)
    #expect(workbook.errors.text.hasPrefix("Can't tell where"))
  }

  @Test(arguments: ["a", "b", "c", "d"])
  func `a failure at any file leaves every file as it was`(_ failing: String) throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let names = ["a", "c", "deleted"]
    for name in names { try workbook.write(name, to: "files/\(name)") }
    let transaction = FileTransaction(context: workbook.context) {
      $1.lastPathComponent != failing && rename($0.path, $1.path) == 0
    }
    #expect(throws: WorkbookError.self) {
      try transaction.apply(
        [("files/deleted", nil)] + ["a", "b", "c", "d"].map { ("files/\($0)", Data()) })
    }
    #expect(try workbook.list("files").map { try workbook.read("files/\($0)") } == names)
  }

  @Test func `a step whose function is missing still gets a location`() throws {
    let selection = try ChapterSelection("10.11")
    let result = StepResult(
      step: try #require(selection.step), status: .todo,
      diagnosis: .unfinished(UnfinishedStep(try #require(selection.step))))
    let scoreboard = ChapterScoreboard(
      chapter: selection.chapter, result: .graded([result]), style: .plain, isSingleStep: true)
    #expect(scoreboard.nextSteps.joined().contains(selection.chapter.statePath))
  }
}
