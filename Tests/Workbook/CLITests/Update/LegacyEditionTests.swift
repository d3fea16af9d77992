import Curriculum
import Foundation
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import Grading

/// The commands, run on the solutions and skeletons of release 0.3.
@Suite(.concurrent) struct LegacyEditionTests {
  private let replication: Chapter = Curriculum.chapters[3]

  private func marked(_ chapter: Chapter) throws -> String {
    let path = "Tests/Mutants/Legacy/\(chapter.folder)/State.swift"
    return try String(
      contentsOf: TestWorkbook.repositoryRoot.appending(path: path), encoding: .utf8)
  }

  private func answer(_ chapter: Chapter) throws -> String {
    SourceFile(try marked(chapter)).lines[...].withoutMarkers.joined(separator: "\n")
  }

  /// Updates a legacy chapter 4, and returns its new `State.swift` and the summary.
  private func update(_ text: String, with evaluator: FakeEvaluator = FakeEvaluator()) async throws
    -> (state: String, summary: String)
  {
    let old = try TestWorkbook()
    let new = try TestWorkbook()
    defer { for workbook in [old, new] { workbook.remove() } }
    try old.write(marked(replication), to: replication.solutionPath)
    try old.write(text, to: replication.statePath)
    #expect(await new.run("update --from \(old.url.path)", with: evaluator) == 0)
    return (try new.read(replication.statePath), new.output.text.collapsingWhitespace)
  }

  @Test func `a started skeleton becomes today's skeleton`() async throws {
    let skeleton = try #require(MergeBases.skeleton(ofMarked: marked(replication)))
    let (state, _) = try await update(
      skeleton.replacing("todo(\"4.4", with: "_ = waiting\n    todo(\"4.4"))
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: .silent)
    #expect(
      state
        == (try context.solution(of: replication).skeleton).replacing(
          "todo(\"4.4", with: "_ = pendingClients\n    todo(\"4.4"))
  }

  @Test func `solved steps stay solved`() async throws {
    let (state, summary) = try await update(answer(replication))
    #expect(summary.contains("Chapter 4: merged, with the new names. Your original"))
    #expect(state.contains("ConflictHint? {") && !state.contains("takeEntries"))
    #expect(!state.contains("todo(\"") && !state.contains("// TODO: "))
  }

  @Test(arguments: [
    ("", "fix any that `swift run workbook check 4.4` shows"),
    ("extension State { func didStepDown() {} }\n", "has its own `didStepDown`"),
    ("let broken\n", "it has compile errors"),
  ])
  func `an answer that can't be verified keeps its names`(_ extra: String, _ reason: String)
    async throws
  {
    let text = try answer(replication) + extra
    let evaluator = FakeEvaluator(
      errors: { $0.contains("let broken") ? ["broken"] : [] },
      passes: { $0.number != "4.4" || $1.contains("actor State: ReplicationChapter") })
    let (state, summary) = try await update(text, with: evaluator)
    #expect(state == text)
    #expect(summary.contains(reason))
  }

  @Test(arguments: [true, false])
  func `a legacy chapter is carried into either edition`(_ isLegacy: Bool) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let source = CarryFixture.elections
    let text = try answer(source).replacing("return takeEntries(", with: "return self.takeEntries(")
    try workbook.write(text, to: source.statePath)
    if isLegacy { try workbook.write(answer(replication), to: replication.statePath) }
    #expect(await workbook.run("carry 4") == 0)
    #expect(try workbook.read(CarryFixture.path).contains("self.appendEntries(from: request)"))
    #expect(!workbook.output.text.contains("Your version of"))
    var outdated: [String] {
      workbook.context.carriedFiles(of: replication).flatMap(\.outdated).map(\.name)
    }
    #expect(outdated == [])
    try workbook.write(answer(source), to: source.statePath)
    #expect(outdated == ["receive"])
  }

  @Test func `diff, hint, and reset know the old names`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(answer(replication), to: replication.statePath)
    try workbook.write(
      "## 4.4\n### 1\nLook.\n### 2\nThink.\n### 3\nWrite.\n", to: replication.hintsPath)
    for line in ["diff 4.1", "hint 4.4", "reset 4.11"] { #expect(await workbook.run(line) == 0) }
    let output = workbook.output.text.collapsingWhitespace
    #expect(output.contains("\(replication.steps[0].heading): same"))
    #expect(output.contains("`appendEntries(from:)` is `takeEntries(of:)`"))
    let file = SourceFile(try workbook.read(replication.statePath))
    #expect(file.body(of: "conflict(at:)")?.last?.contains("todo(\"4.11") == true)
    #expect(file.body(of: "backingUp(from:to:)")?.last == "    max(1, index)")
  }

  @Test(arguments: Curriculum.chapters.map(\.number))
  func `every step is located`(_ number: Int) throws {
    let chapter = Curriculum.chapters[number - 1]
    let locator = StepLocator(
      files: [(chapter.statePath, SourceFile(try marked(chapter)))], chapter: number)
    #expect(chapter.steps.filter { !$0.functions.isEmpty && locator.position(of: $0) == nil } == [])
  }

  // MARK: - Updating in place

  /// Returns a workbook in which `update` has left chapter 4's `State.swift` with its old names.
  private func workbook(withLegacyState text: String) throws -> TestWorkbook {
    let workbook = try TestWorkbook()
    let skeleton = try #require(MergeBases.skeleton(ofMarked: marked(replication)))
    try workbook.write(skeleton, to: MergeBases.path(for: replication.statePath))
    try workbook.write(text, to: replication.statePath)
    return workbook
  }

  @Test func `a chapter is renamed in place, once, and backed up`() async throws {
    let text = try answer(replication)
    let workbook = try workbook(withLegacyState: text)
    defer { workbook.remove() }
    #expect(await workbook.run("update 4", with: FakeEvaluator()) == 0)
    let expected = try await update(text).state
    #expect(try workbook.read(replication.statePath) == expected)
    let backups = ".workbook/backups/04-Replication"
    #expect(try workbook.list(backups).map { try workbook.read("\(backups)/\($0)") } == [text])
    #expect(await workbook.run("update 4", with: FakeEvaluator()) == 0)
    #expect(workbook.output.text.hasSuffix("Chapter 4 is already up to date.\n"))
  }

  @Test func `a rename that would break a step changes nothing`() async throws {
    let text = try answer(replication)
    let workbook = try workbook(withLegacyState: text)
    defer { workbook.remove() }
    let evaluator = FakeEvaluator(passes: {
      $0.number != "4.4" || $1.contains("actor State: ReplicationChapter")
    })
    #expect(await workbook.run("update 4", with: evaluator) == 1)
    #expect(workbook.errors.text.collapsingWhitespace.contains("wouldn't pass step 4.4"))
    #expect(try workbook.read(replication.statePath) == text)
  }

  @Test func `a function that was renamed by hand is recognized, and the rest follow`() async throws
  {
    let text = try answer(replication).replacing(
      "func entries(for", with: "func makeAppendEntries(for")
    let workbook = try workbook(withLegacyState: text)
    defer { workbook.remove() }
    #expect(await workbook.run("diff 4.3") == 0)
    #expect(!workbook.output.text.contains("missing from your file"))
    let evaluator = FakeEvaluator(errors: { $0.contains("State: ReplicationChapter") ? ["no"] : [] }
    )
    #expect(await workbook.run("update 4", with: evaluator) == 0)
    let expected = try await update(answer(replication)).state
    #expect(try workbook.read(replication.statePath) == expected)
  }

  @Test func `an ordinary word is taken for a name only in code`() throws {
    let tasks = Curriculum.chapters[0]
    let submission = Submission([tasks.statePath: try answer(tasks)], chapter: tasks)
    let names = try #require(LegacyNames(submission))
    #expect(names.note(code: "sleep(for: timeout)") == "In your edition, `timeout` is `period`.")
    #expect(names.note(forProse: "The timeout expired.") == nil)
    #expect(names.note(forProse: "restartTimer failed.")?.contains("`resetTimer()`") == true)
    #expect(names.translated("// Use `timeout`.") == "// Use `period`.")
  }
}
