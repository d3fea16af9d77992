import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// The forms in which a learner's work can arrive.
@Suite(.concurrent) struct LearnerWorkTests {
  private let chapter: Chapter = Curriculum.chapters[3]
  private let answer: String = "public actor State: ReplicationContract {} // Ada's"

  @Test(arguments: [
    ("ada/Chapters/04-Replication/State.swift", "ada"),
    ("ada/Chapters/04-Replication/State.swift", "ada/Chapters"),
    ("ada/Chapters/04-Replication/State.swift", "ada/Chapters/04-Replication/State.swift"),
    ("ada/raft-workbook-main/Chapters/04-Replication/State.swift", "ada"),
    ("ada/04-Replication/State.swift", "ada/"), ("ada/State.swift", "ada"),
    ("ada/State.swift", "ada/State.swift"), ("ada.swift", "ada.swift"),
    ("ada/State (1).swift", "ada"), ("ada/State (1).swift", "ada/State (1).swift"),
    ("ada/State.swift.txt", "ada"), ("ada/State copy 2.swift", "ada/State copy 2.swift"),
    ("ada/04-Replication/State-2.swift", "ada"), ("ada/mine.swift", "ada"),
    ("ada/state.swift", "ada"),
    ("ada/Chapters 2/04-Replication/State.swift", "ada/Chapters 2"),
    ("ada/a/b/c/d/e/State.swift", "ada"), ("ada (1).swift.txt", "ada (1).swift.txt"),
  ])
  func `a chapter is found, and gets the solution's inherited files`(_ file: String, _ path: String)
    throws
  {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(answer, to: "room/\(file)")
    try workbook.write("\0", to: "room/ada/__MACOSX/Chapters/04-Replication/._State.swift")
    try workbook.write("// The mentor's", to: CarryFixture.path)
    let argument: String = "\(workbook.url.path)/room/\(path)"
    let context: CommandContext = try workbook.context.forLearner(in: argument)
    var expected: [String: String] = try chapter.solvedSources(in: context)
    expected[chapter.statePath] = answer
    #expect(Submission(chapter: chapter, context: context).sources == expected)
    #expect(try ChapterProblem.find(in: chapter, context: context) == nil)
    #expect(
      try ChapterProblem.find(in: CarryFixture.elections, context: context)
        == .notSent(message: "\(argument) has no code for chapter 3, only for chapter 4."))
    #expect(LearnerWork.names(for: [argument]) == ["ada"])
    #expect(context.learnerWork?.warnings == [])
    let style: TextStyle = context.console.style
    #expect(style.path(chapter.statePath) == "\(workbook.url.path)/room/\(file)")
    #expect(style.path(CarryFixture.path) == "Solutions/04-Replication/Elections.swift")
  }

  @Test(
    arguments: ["Chapters/04-Replication/State.swift", "State.swift"],
    [
      "State (1).swift", "new/State.swift", "Chapters 2/04-Replication/State.swift", "new.zip",
      "Chapters/04-Replication copy/State.swift", "a/b/c/d/e/Chapters/04-Replication/State.swift",
    ])
  func `work that isn't used is named`(_ used: String, _ ignored: String) async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let folder: String = workbook.url.path + "/ada"
    try workbook.write(answer + "\n", to: "ada/\(used)")
    // This is the same answer, as an editor on Windows would save it.
    try workbook.write("\u{FEFF}" + answer + "\r\n", to: "ada/\(ignored)")
    for command in ["diff 4 --of", "board --chapters 1"] {
      #expect(await workbook.run("\(command) \(folder)") == 0)
    }
    let warning: String = "Using `\(folder)/\(used)`, and ignoring `\(folder)/\(ignored)`."
    #expect(workbook.errors.text.collapsingWhitespace.ranges(of: warning).count == 2)
    #expect(await workbook.run("diff 4 --of \(folder)/\(used)") == 0)
    #expect(workbook.errors.text.collapsingWhitespace.ranges(of: "Warning: Using `").count == 2)
  }

  @Test func `a step's diff mentions a second answer in the chapter's folder`() async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(answer, to: "Chapters/04-Replication/State (1).swift")
    #expect(await workbook.run("diff 4.1") == 0)
    #expect(workbook.errors.text.contains("State (1).swift` also declares `State`"))
  }

  @Test func `the workbook's own code isn't mistaken for other work`() throws {
    let root: URL = TestWorkbook.repositoryRoot
    let context = try CommandContext(root: root, console: .silent).forLearner(in: root.path)
    #expect(context.learnerWork?.warnings == [])
  }

  @Test(arguments: ["return nonsense", "return [names[99]]", "var x = 1; return []"])
  func `every printed location is in the learner's file, and JSON has the usual path`(
    _ body: String
  )
    async throws
  {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let usual: String = try workbook.chapter(1).statePath
    let folder: String = workbook.url.path + "/ada"
    try workbook.write(
      workbook.read(usual).replacing(/todo\("1\.1 .*/, with: body), to: "ada/State (1).swift")
    let context: CommandContext = try workbook.withProducts()
    for command in ["check 1 --of", "board --chapters 1", "simulate 1 --of", "diff 1 --of"] {
      _ = await workbook.run("\(command) \(folder)", in: context)
    }
    let text: String = workbook.output.text + workbook.errors.text
    #expect(
      text.contains("\(folder)/State (1).swift:") && !text.contains("State.swift:"), "\(text)")
    #expect(!text.contains(usual), "\(text)")
    #expect(await workbook.run("check 1.1 --json --of \(folder)", in: context) == 1)
    let json: Substring = try #require(workbook.output.text.split(separator: "\n").last)
    #expect(json.contains(usual) && !json.contains(folder))
  }

  @Test func `a chapter's own inherited and added files are used`() throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let files: [String: String] = [
      "Elections.swift": "// A", "Mine.swift": "// B", "State.swift": answer,
    ]
    for (name, text) in files { try workbook.write(text, to: "ada/\(name)") }
    let context: CommandContext = try workbook.context.forLearner(in: workbook.url.path + "/ada")
    #expect(
      Submission(chapter: chapter, context: context).sources
        == Dictionary(uniqueKeysWithValues: files.map { ("Chapters/04-Replication/\($0)", $1) })
    )
  }

  @Test(arguments: [
    ("room/nobody", "room/nobody doesn't exist."), ("room/cem.zip", "cem.zip is an archive."),
    ("room/notes", "notes has no Chapters folder"), ("room/notes/a.txt", "isn't a folder or a"),
    ("room", "room has more than one answer for chapter 4: `ROOT/room/ada` and `ROOT/room/ben b`."),
  ])
  func `a path that has no single answer says why`(_ path: String, _ message: String) async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    for file in ["ada/State.swift", "ben b/04-Replication/State.swift", "cem.zip", "notes/a.txt"] {
      try workbook.write(file.hasSuffix(".swift") ? answer : "Text", to: "room/\(file)")
    }
    #expect(await workbook.run("diff 4 --of \(workbook.url.path)/\(path)") == 1)
    let errors: String = workbook.errors.text.collapsingWhitespace
    #expect(errors.replacing(workbook.url.path, with: "ROOT").contains(message))
  }

  @Test func `the board leaves out a stray entry until it has an answer`() async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let folder: String = workbook.url.path + "/ada"
    let workshop: Workshop = Workshop(
      folders: [folder], chapters: [CarryFixture.elections], context: workbook.context)
    try await workshop.refresh()
    #expect(workshop.learners.isEmpty)
    try workbook.write(answer, to: "ada/State.swift")
    try await workshop.refresh()
    #expect(
      WorkshopScoreboard(learners: workshop.learners, style: .plain).table
        == ["     Elections", "ada  –", "  sent none of these chapters", ""])
    try workbook.write(answer, to: "ada/State (1).swift")
    try await workshop.refresh()
    #expect(
      workshop.scoreboard.projectorView(of: [chapter]).joined(separator: " ").contains(
        "State (1).swift"))
  }

  @Test(arguments: [false, true])
  func `the board keeps a resent chapter's marks, and says how to choose`(hasOtherChapter: Bool)
    async throws
  {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    var tasks: Chapter = try workbook.chapter(1)
    tasks.steps = [tasks.steps[0]]
    let code: String = try TestWorkbook.solution(of: tasks)
    if hasOtherChapter { try workbook.write(answer, to: "ada/State.swift") }
    let workshop = Workshop(
      folders: [workbook.url.path + "/ada"], chapters: [tasks], context: try workbook.withProducts()
    )
    func view(after change: () throws -> Void) async throws -> [String] {
      try change()
      try await workshop.refresh()
      return workshop.scoreboard.projectorView(of: [tasks])
    }
    let before: [String] = try await view { try workbook.write(code, to: "ada/ada.swift") }
    let during: [String] = try await view { try workbook.write(code, to: "ada/ada (1).swift") }
    #expect(
      before[1].hasPrefix("ada  ✓")
        && during.starts(with: before.map { $0.replacing("ada  ", with: "ada! ") }))
    #expect(
      during.dropFirst(before.count).joined(separator: " ")
        == "ada has more than one answer for chapter 1: `ada (1).swift` and `ada.swift`. Grading "
        + "resumes when only one is left.")
    #expect(try await view { try workbook.delete("ada/ada.swift") } == before)
  }

  @Test func `an answer in a text file is used if it's alone, and named otherwise`() throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let folder: String = workbook.url.path + "/ada"
    try workbook.write("Here's my State.", to: "ada/notes.txt")
    try workbook.write(answer, to: "ada/message.txt")
    #expect(try workbook.context.forLearner(in: folder).read(chapter.statePath) == answer)
    try workbook.write(answer, to: "ada/State.swift")
    let work: LearnerWork? = try workbook.context.forLearner(in: folder).learnerWork
    #expect(work?.ignoredPaths == [folder + "/message.txt"])
  }

  @Test func `a name depends on the other paths only if it's ambiguous`() {
    let paths: [String] = ["/a/ada/raft-workbook", "/a/ben/wb", "/a/cem/wb", "/b/dan\u{1B}"]
    #expect(LearnerWork.names(for: paths) == ["ada", "ben", "cem", "dan\\u{1B}"])
    #expect(LearnerWork.names(for: ["/a/ada", "/b/ada", "/b/ada"]) == ["a", "b", "b"])
    let versions: [String] = ["ada/state.swift", "ada/State (1).swift"]
    #expect(LearnerWork.names(for: versions) == versions)
  }

  @Test(arguments: [("山田太郎", 8), ("さくら", 6), ("か\u{3099}く", 4), ("ｶﾞｸ", 3), ("Zoë", 3)])
  func `names line up`(_ name: String, _ columns: Int) {
    let board: WorkshopScoreboard = WorkshopScoreboard(
      learners: [name, "alexandria"].map { LearnerProgress(name: $0, results: []) }, style: .plain)
    let padding: String = String(repeating: " ", count: 12 - columns)
    #expect(board.projectorView(of: [chapter])[1].hasPrefix(name + padding + "·"))
    #expect(board.table[1] == name + padding)
  }
}
