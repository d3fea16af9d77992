import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Several chapters that were sent as separate files.
@Suite(.concurrent) struct LooseFilesTests {
  private func answer(to number: Int, using name: String = "") -> String {
    "public actor State: \(Curriculum.chapters[number - 1].contractName) { \(name) }"
  }

  private func send(_ files: [String: String], to workbook: TestWorkbook) throws -> CommandContext {
    for (path, text) in files { try workbook.write(text, to: "ada/\(path)") }
    return try workbook.context.forLearner(in: workbook.url.path + "/ada")
  }

  private func sources(of number: Int, in context: CommandContext) -> [String: String] {
    let code = Submission(chapter: Curriculum.chapters[number - 1], context: context)
    return Dictionary(
      uniqueKeysWithValues: code.sources.map { (String($0.key.fileName), $0.value) })
  }

  @Test(
    arguments: [
      "State.swift", "State-2.swift", "one/State.swift", "message.txt", "FOLDER/State.swift",
      "Chapters/FOLDER/State.swift",
    ], ["State (1).swift", "two/State.swift", "mine.swift", "message (1).txt"])
  func `each chapter is found, whatever the files are called`(first: String, second: String) throws
  {
    for numbers in [[3, 4], [4, 3]] {
      let workbook = try TestWorkbook()
      defer { workbook.remove() }
      let folder: String = Curriculum.chapters[numbers[0] - 1].folder
      let paths: [String] = [first.replacing("FOLDER", with: folder), second]
      let context: CommandContext = try send(
        [paths[0]: answer(to: numbers[0]), paths[1]: answer(to: numbers[1])], to: workbook)
      #expect(context.learnerWork?.warnings == [])
      for (number, path) in zip(numbers, paths) {
        let chapter: Chapter = Curriculum.chapters[number - 1]
        var expected: [String: String] = try chapter.solvedSources(in: context)
        expected[chapter.statePath] = answer(to: number)
        #expect(Submission(chapter: chapter, context: context).sources == expected)
        #expect(context.console.style.path(chapter.statePath) == "\(workbook.url.path)/ada/\(path)")
      }
    }
  }

  @Test func `two answers to one chapter don't keep another from being graded`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let files: [String: String] = [
      "State (1).swift": answer(to: 1), "State (2).swift": answer(to: 2),
      "State (3).swift": answer(to: 2),
    ]
    _ = try send(files, to: workbook)
    let folder: String = workbook.url.path + "/ada"
    #expect(await workbook.run("diff 1 --of \(folder)") == 0)
    #expect(await workbook.run("diff 2 --of \(folder)") == 1)
    #expect(
      workbook.errors.text.collapsingWhitespace.contains(
        "for chapter 2: `\(folder)/State (2).swift` and `\(folder)/State (3).swift`."))
    try workbook.delete("ada/State (2).swift")
    #expect(await workbook.run("diff 2 --of \(folder)") == 0)
  }

  @Test func `the other files go with the chapter that needs them`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let files: [String: String] = [
      "State.swift": answer(to: 3), "State (1).swift": answer(to: 4, using: "let a = median()"),
      "Elections (1).swift": "// Ada's", "Median.swift": "func median() { middle() }",
      "Middle.swift": "func middle() {}", "Unused.swift": "func unused() {}",
    ]
    let context: CommandContext = try send(files, to: workbook)
    #expect(sources(of: 3, in: context).keys.sorted() == ["State.swift"])
    let replication: [String: String] = sources(of: 4, in: context)
    #expect(
      replication.keys.sorted() == [
        "Elections.swift", "Median.swift", "Middle.swift", "State.swift",
      ])
    #expect(replication["Elections.swift"] == "// Ada's")
    #expect(context.learnerWork?.ignoredPaths == [workbook.url.path + "/ada/Unused.swift"])
  }

  @Test func `an inherited file that could be either chapter's is left out, and named`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let files: [String: String] = [
      "State.swift": answer(to: 4), "State (1).swift": answer(to: 5), "Elections.swift": "// Ada's",
    ]
    let context: CommandContext = try send(files, to: workbook)
    for number in [4, 5] {
      #expect(sources(of: number, in: context)["Elections.swift"] != "// Ada's")
    }
    let folder: String = workbook.url.path + "/ada"
    #expect(
      context.learnerWork?.warnings.first?.hasPrefix(
        "Using `\(folder)/State.swift` and `\(folder)/State (1).swift`, and ignoring "
          + "`\(folder)/Elections.swift`.") == true)
  }

  @Test func `an empty download doesn't stand for the chapters that weren't sent`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try send(
      ["State.swift": answer(to: 1), "State (1).swift": ""], to: workbook)
    #expect(context.learnerWork?.includes(Curriculum.chapters[1]) == false)
  }

  @Test func `a conflict in sent work gets no advice about pulling`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    _ = try send(["State.swift": answer(to: 1) + "\n<<<<<<< HEAD\n"], to: workbook)
    #expect(await workbook.run("check 1 --of \(workbook.url.path)/ada") == 1)
    #expect(workbook.output.text.contains("conflict") && !workbook.output.text.contains("pull"))
  }

  @Test(
    arguments: ["State.swift", "State (2).swift", "mine.swift"],
    [("", "is empty"), ("// größer", "isn't valid UTF-8")])
  func `a file that can't be read is named, and hides nothing else`(
    name: String, file: (text: String, problem: String)
  ) throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("", to: "ada/\(name)")
    try file.text.write(
      to: workbook.url.appending(path: "ada/\(name)"), atomically: true, encoding: .isoLatin1)
    let context: CommandContext = try send(["State (1).swift": answer(to: 2)], to: workbook)
    #expect(sources(of: 2, in: context) == ["State.swift": answer(to: 2)])
    #expect(
      context.learnerWork?.warnings == ["`\(workbook.url.path)/ada/\(name)` \(file.problem)."])
  }

  @Test(arguments: [("ada/State (1).swift", true), ("ada", false)])
  func `each command says once when the solution supplies a file`(path: String, isSupplied: Bool)
    async throws
  {
    for command in ["check 4.1 --of", "diff 4 --of", "simulate 4 --of", "board --chapters 4"] {
      let workbook = try TestWorkbook()
      defer { workbook.remove() }
      _ = try send(["State (1).swift": answer(to: 4), "Elections.swift": "// Ada's"], to: workbook)
      let sent: String = "\(workbook.url.path)/\(path)"
      let words: [String] = command.components(separatedBy: " ") + [sent]
      let dispatcher = CommandDispatcher(commands: workbook.commands, console: workbook.console)
      _ = await dispatcher.run(words) { workbook.context }
      let warning: String = "Using the solution's Elections.swift for `\(sent)`."
      let count: Int = workbook.errors.text.collapsingWhitespace.ranges(of: warning).count
      #expect(count == (isSupplied ? 1 : 0), "\(command)")
      guard words[0] == "diff" else { continue }
      #expect(workbook.output.text.contains("Elections.swift: not sent") == isSupplied)
    }
  }

  @Test(arguments: [
    "Chapters (3).zip", "work.tar.gz", "work.7z", "State.swift", "old/State (1).swift",
    "message.txt",
  ])
  func `other work marks a learner's row, until the notice is followed`(_ name: String) async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let state: String = Curriculum.chapters[3].statePath
    func view(after files: [String: String]) async throws -> String {
      _ = try send(files, to: workbook)
      let workshop = Workshop(
        folders: [workbook.url.path + "/ada"], chapters: [], context: workbook.context)
      try await workshop.refresh()
      return workshop.scoreboard.projectorView(of: [Curriculum.chapters[3]]).joined(separator: "\n")
        .collapsingWhitespace
    }
    try workbook.write(answer(to: 4) + "\n// Another try", to: "ada/\(name)")
    // The graded answer is saved last, which proves nothing.
    var screen: String = try await view(after: [state: answer(to: 4)])
    let isArchive: Bool = !name.contains("State") && !name.hasSuffix(".txt")
    let notice: String =
      isArchive
      ? "Ignoring `\(name)`, which may be newer. Unpack the archive if it's the newest work"
      : "ada has more than one answer for chapter 4: `\(state)` and `\(name)`."
    #expect(screen.contains("ada! ") && screen.contains(notice))
    screen = try await view(after: [name: answer(to: 4)])
    #expect(screen.contains("ada! ") == isArchive)
    try FileManager.default.removeItem(at: workbook.url.appending(path: "ada/\(name)"))
    screen = try await view(after: [:])
    #expect(!screen.contains("!") && !screen.contains("Ignoring"))
  }

  @Test(arguments: [("Elections (1).swift", true), ("Notes/Scratch.swift", false)])
  func `only another version of a graded file marks the row`(name: String, marks: Bool) throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let folder: String = "Chapters/\(Curriculum.chapters[3].folder)"
    let files: [String: String] = [
      "\(folder)/State.swift": answer(to: 4), "\(folder)/Elections.swift": "// One", name: "// Two",
    ]
    #expect(try send(files, to: workbook).learnerWork?.hasUngradedWork == marks)
  }

  @Test func `an unused answer that names no chapter marks the row`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let files: [String: String] = ["State.swift": answer(to: 4), "State (1).swift": "let a = 1"]
    let work: LearnerWork? = try send(files, to: workbook).learnerWork
    #expect(work?.rivals == [:])
    #expect(work?.adviceOnUnusedWork == "Keep the newest version of a file, and remove the rest.")
  }

  @Test func `an answer that misspells its contract is placed by its functions`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let typo: String = "actor State: TaskContract {\n  func readSequentially() {}\n}"
    let context = try send(["State.swift": typo, "State (1).swift": answer(to: 2)], to: workbook)
    #expect(sources(of: 1, in: context) == ["State.swift": typo])
    #expect(sources(of: 2, in: context) == ["State.swift": answer(to: 2)])
  }
}
