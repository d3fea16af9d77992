import BuildAdvice
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct EditedSolutionsTests {
  private let path: String = "Solutions/01-Tasks/State.swift"

  private func makeWorkbook(hasGit: Bool) async throws -> (TestWorkbook, CommandContext) {
    let workbook = try TestWorkbook()
    if hasGit { try await workbook.commitEverything() }
    let context: CommandContext = try workbook.withProducts()
    await OwnFiles(root: workbook.url, environment: context.environment).keepOriginals()
    return (workbook, context)
  }

  private func output(of command: String, _ workbook: TestWorkbook, _ context: CommandContext) async
    -> String
  {
    let output = OutputRecorder()
    var context: CommandContext = context
    context.console = .capturing(output.add)
    _ = await workbook.run(command, in: context)
    return output.text.collapsingWhitespace
  }

  private func follow(_ advice: String, in workbook: TestWorkbook) async throws {
    let command = try #require(advice.firstMatch(of: /To undo that, run `(.+?)`/)).1
    try await workbook.shell(String(command))
  }

  @Test func `only the commands that use the solution name the file`() async throws {
    let (workbook, context) = try await makeWorkbook(hasGit: true)
    defer { workbook.remove() }
    try workbook.write(try workbook.read(path) + "// A stray edit.\n", to: path)
    try workbook.answerFirstStep("names")
    let silent: [String] = [
      "", "check 1.1", "check 1.2", "check 1.1 --json", "board --chapters 1", "diff 2", "reset 2",
    ]
    for command in silent {
      #expect(await !output(of: command, workbook, context).contains("Warning"), "\(command)")
    }
    let warning: [String] = [
      "diff 1", "diff 1.1 --json", "check 1.1 --solution", "reset 1.1 --catch-up", "reset 1",
    ]
    for command in warning {
      let text: String = await output(of: command, workbook, context)
      #expect(text.ranges(of: "Warning: \(path) was edited").count == 1, "\(command): \(text)")
    }
  }

  @Test(arguments: [true, false], [["01-Tasks"], ["01-Tasks", "02-Counter"]])
  func `following the advice restores the files, and keeps the edits`(
    hasGit: Bool, folders: [String]
  ) async throws {
    let (workbook, context) = try await makeWorkbook(hasGit: hasGit)
    defer { workbook.remove() }
    let paths: [String] = folders.map { "Solutions/\($0)/State.swift" }
    let originals: [String] = try paths.map(workbook.read)
    // After this edit, `diff` can't even find the solution's steps.
    let answers: [String] = paths.map { "// My answer in \($0)" }
    for (path, answer) in zip(paths, answers) { try workbook.write(answer, to: path) }
    let advice: String = await output(of: "diff 1", workbook, context)
    #expect(advice.contains("Warning: \(paths.joined(separator: " and ")) "))
    #expect(advice.contains(" edited after ") == hasGit)
    #expect(advice.contains("can't tell whether its archive has earlier edits") == !hasGit)

    try await follow(advice, in: workbook)
    #expect(try paths.map(workbook.read) == originals)
    #expect(answers.allSatisfy(workbook.backedUpTexts.contains))
    #expect(await !output(of: "diff 1", workbook, context).contains("Warning"))
  }

  @Test func `a file that the solution supplies for sent work is named`() async throws {
    let (workbook, context) = try await makeWorkbook(hasGit: true)
    defer { workbook.remove() }
    let inherited: String = "Solutions/04-Replication/Elections.swift"
    try workbook.write(try workbook.read(inherited) + "// A stray edit.\n", to: inherited)
    try workbook.write(try workbook.read("Solutions/04-Replication/State.swift"), to: "ada/a.swift")
    let ada: String = workbook.url.path + "/ada"
    for command in ["check 4.1 --of \(ada)", "board \(ada) --chapters 1"] {
      #expect(await output(of: command, workbook, context).contains("\(inherited) was edited"))
    }
    #expect(await !output(of: "check 4.1", workbook, context).contains("was edited"))
  }

  @Test func `a deleted file is only put back`() async throws {
    let (workbook, context) = try await makeWorkbook(hasGit: true)
    defer { workbook.remove() }
    try workbook.delete(path)
    let advice: String = await output(of: "diff 1", workbook, context)
    #expect(advice.contains("Warning: \(path) was deleted"))
    try await follow(advice, in: workbook)
    #expect(workbook.exists(path))
  }

  @Test func `catching up with a wrong solution doesn't say to start over`() async throws {
    let (workbook, context) = try await makeWorkbook(hasGit: true)
    defer { workbook.remove() }
    let line: String = "contents.append(try await files.read(name))"
    try workbook.write(try workbook.read(path).replacing(line, with: "contents += []"), to: path)
    let text: String = await output(of: "reset 1.1 --catch-up", workbook, context)
    #expect(text.contains("Starting over wouldn't help") && text.contains("\(path) was edited"))
    #expect(!text.contains("To catch up anyway"))
  }
}
