import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Steps are matched by number, so a file from an earlier version works with every command, even
/// though its step titles and comments are different.
@Suite(.concurrent) struct OldStepTitleTests {
  private let tasks = Curriculum.chapters[0]

  /// Returns a workbook in which every `todo` and comment has an outdated step title.
  private func outdatedWorkbook() throws -> TestWorkbook {
    let workbook = try TestWorkbook()
    for path in Curriculum.chapters.flatMap(\.paths) {
      try workbook.write(outdated(try workbook.read(path)), to: path)
    }
    return workbook
  }

  private func outdated(_ source: String) -> String {
    source.replacing(/(todo\("|\/\/ TODO: )(\d+\.\d+) [^"\n]*/) { "\($0.1)\($0.2) An old title" }
      .replacing(/\/\/\/ [^\n]*/, with: "/// 1.1 An old title\n  /// An old comment.")
  }

  @Test func `check reports the step under its current title`() async throws {
    let workbook = try outdatedWorkbook()
    defer { workbook.remove() }
    let context = try workbook.withProducts()
    _ = try await ProgramBuilder(context).bareRunner(for: tasks)
    #expect(await workbook.run("check 1.1", in: context) == 1)
    #expect(workbook.output.text.contains("1.1  Sequential awaits: not implemented yet"))
    #expect(workbook.output.text.contains("Next: implement 1.1 Sequential awaits in "))
    #expect(!workbook.output.text.contains("An old title"))
  }

  @Test func `a blocked step shows its prerequisite's current title`() async throws {
    let workbook = try outdatedWorkbook()
    defer { workbook.remove() }
    let context = try workbook.withProducts()
    let elections = CarryFixture.elections
    _ = try await ProgramBuilder(context).bareRunner(for: elections)
    #expect(await workbook.run("check 3.8 --json", in: context) == 1)
    #expect(workbook.output.text.contains("blocked until you implement step 3."))
    #expect(!workbook.output.text.contains("An old title"))
  }

  @Test(arguments: [1, 4, 10])
  func `diff treats old and current skeletons the same`(_ chapter: Int) async throws {
    let (old, current) = (try outdatedWorkbook(), try TestWorkbook())
    defer { old.remove() }
    defer { current.remove() }
    #expect(await old.run("diff \(chapter)") == 0)
    #expect(await current.run("diff \(chapter)") == 0)
    #expect(old.output.text == current.output.text)
    #expect(old.output.text.contains("\nElsewhere: same\n"))
  }

  @Test func `hint finds the first unimplemented step`() async throws {
    let workbook = try outdatedWorkbook()
    defer { workbook.remove() }
    try workbook.copyHints(of: tasks)
    #expect(await workbook.run("hint 1") == 0)
    #expect(workbook.output.text.hasPrefix("1.1 Sequential awaits: hint 1 of 3"))
  }

  @Test func `carry copies the implemented steps and skips the rest`() async throws {
    let workbook = try outdatedWorkbook()
    defer { workbook.remove() }
    var source = SourceFile(try workbook.read(CarryFixture.elections.statePath))
    let observe = try #require(source.find("observe"))
    source = SourceFile(source.replacingBodies([(observe, ["    currentTerm = term  // mine"])]))
    try workbook.write(source.text, to: CarryFixture.elections.statePath)
    #expect(await workbook.run("carry 4") == 0)
    #expect(workbook.output.text.contains("Carried 3.1 into"))
    #expect(workbook.output.text.contains("3.2 to 3.7: not implemented yet."))
    let carried = try workbook.read(CarryFixture.path)
    #expect(carried.contains("// mine") && !carried.contains("todo("))
  }

  @Test func `reset changes only a step that's implemented`() async throws {
    let workbook = try outdatedWorkbook()
    defer { workbook.remove() }
    for step in ["1.1", "10.11"] { #expect(await workbook.run("reset \(step)") == 0) }
    #expect(!workbook.exists(".workbook"))
    let (oldTodo, newTodo) = (#"todo("1.1 An old title")"#, #"todo("1.1 Sequential awaits")"#)
    let before = try workbook.read(tasks.statePath)
    try #require(before.contains(oldTodo))
    try workbook.write(before.replacing(oldTodo, with: "return []"), to: tasks.statePath)
    #expect(await workbook.run("reset 1.1") == 0)
    let expected = before.replacing(oldTodo, with: newTodo).replacing(
      "TODO: 1.1 An old title",
      with: "TODO: 1.1 Read each file in turn, and return the contents in the same order.")
    #expect(try workbook.read(tasks.statePath) == expected)
  }
}
