import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// A chapter that's written for release 0.3 or earlier is never changed, and gets the upgrade step.
@Suite(.concurrent) struct TooOldChapterTests {
  private let elections: Chapter = Curriculum.chapters[2]
  private let answer: String = "public actor State: ElectionsChapter {\n  func stand() {}\n}\n"
  private let reason: String =
    "because the code is written for release 0.3 or earlier. First update it with release 1.2.1, "
    + "as .github/Releases.md explains."

  @Test func `an update skips it, and brings everything else`() async throws {
    let (old, new) = (try TestWorkbook(), try TestWorkbook())
    defer { for workbook in [old, new] { workbook.remove() } }
    let skeleton: String = try new.read(elections.statePath)
    let tasks: String = Curriculum.chapters[0].statePath
    try old.write(answer, to: elections.statePath)
    try old.write(old.read(tasks) + "// Mine\n", to: tasks)
    try old.write("3", to: ".workbook/cluster/servers")
    #expect(await new.run("update --from \(old.url.path)") == 1)
    #expect(
      new.output.text.collapsingWhitespace.contains(
        "Chapter 1: merged. Chapter 3: skipped, \(reason)"))
    #expect(try old.read(elections.statePath) == answer)
    #expect(try new.read(elections.statePath) == skeleton)
    #expect(try new.read(tasks) == old.read(tasks))
    #expect(try new.read(".workbook/cluster/servers") == "3")
  }

  @Test(arguments: [
    "check 3", "diff 3", "update 3", "reset 3.1", "reset 3.2 --catch-up", "carry 4",
  ])
  func `other commands give the same step`(_ command: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(answer, to: elections.statePath)
    #expect(await workbook.run(command) == 1)
    #expect((workbook.output.text + workbook.errors.text).collapsingWhitespace.contains(reason))
    #expect(try workbook.read(elections.statePath) == answer)
  }

  @Test(arguments: [
    ("actor State : Sendable, ElectionsChapter {}", true),
    ("// Was `State: ElectionsChapter`.\nactor State: ElectionsContract {}", false),
  ])
  func `the old name counts only in code`(_ text: String, _ isTooOld: Bool) {
    #expect(Submission([elections.statePath: text], chapter: elections).isTooOld == isTooOld)
  }
}
