import BuildAdvice
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct EditedSolutionsTests {
  private let path: String = "Solutions/01-Tasks/State.swift"

  private func shell(_ command: String, in workbook: TestWorkbook) async throws {
    let shell = ChildProcess(
      executable: URL(filePath: "/bin/sh"), arguments: ["-ec", command], directory: workbook.url)
    try #require(await shell.output().status == .exited(0))
  }

  @Test(arguments: [true, false])
  func `every report but a pass names the file, until it's restored`(hasGit: Bool) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    if hasGit {
      try await shell(
        "git init; git add .; git -c user.name=a -c user.email=a@localhost commit -m a",
        in: workbook)
    }
    let context: CommandContext = try workbook.withProducts()
    await OwnFiles(root: workbook.url, environment: context.environment).keepOriginals()
    func report(of command: String) async -> (code: Int32, text: String) {
      let output = OutputRecorder()
      var context: CommandContext = context
      context.console = .capturing(output.add)
      return (await workbook.run(command, in: context), output.text.collapsingWhitespace)
    }
    let original: String = try workbook.read(path)
    try workbook.write(original + "// A stray edit.\n", to: path)
    try workbook.answerFirstStep("names")
    let codes: [String: Int32] = [
      "": 0, "check": 1, "check 1.1": 1, "check 1.2": 1, "check 1.1 --json": 1, "diff 1": 0,
      "diff 1.1 --json": 0, "board --chapters 1": 0,
    ]
    for (command, code) in codes {
      let (actual, text) = await report(of: command)
      #expect(actual == code && text.contains("\(path) was edited"), "\(command): \(text)")
    }
    #expect(await !report(of: "check 2.1").text.contains("was edited"))
    try workbook.write(original, to: workbook.chapter(1).statePath)
    #expect(await !report(of: "check 1.1").text.contains("was edited"))

    // After this edit, `diff` can't even find the solution's steps.
    try workbook.write(original.replacing("readSequentially", with: "readAll"), to: path)
    let advice: String = await report(of: "diff 1").text
    let command = try #require(advice.firstMatch(of: /To restore it, run `(.+?)`/)).1
    try await shell(String(command), in: workbook)
    #expect(try workbook.read(path) == original)
    #expect(await !report(of: "diff 1").text.contains("was edited"))
  }
}
