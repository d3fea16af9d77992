import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// A chapter from release 1.2.1 has files that no longer compile.
@Suite(.concurrent) struct RetiredFileTests {
  private static let folder: String = "Chapters/09-Snapshots"
  private let chapter: Chapter = Curriculum.chapters[8]
  private let paths: [String] = [
    "\(folder)/Compatibility.swift", "\(folder)/StoreCompatibility.swift",
  ]
  private let contents: String = "protocol MachineNames: MigratableStore {}\n"

  private func makeWorkbook(isStarted: Bool = true) throws -> TestWorkbook {
    let workbook = try TestWorkbook()
    for path in paths { try workbook.write(contents, to: path) }
    if isStarted {
      try workbook.write(workbook.read(chapter.statePath) + "// Mine\n", to: chapter.statePath)
    }
    return workbook
  }

  @Test func `check says to delete each one`() async throws {
    let workbook: TestWorkbook = try makeWorkbook()
    defer { workbook.remove() }
    for path in paths {
      #expect(await workbook.run("check 9") == 1)
      #expect(workbook.output.text.collapsingWhitespace.contains("Next: delete \(path)."))
      try workbook.delete(path)
    }
    #expect(try ChapterProblem.find(in: chapter, context: workbook.context) == nil)
  }

  @Test(arguments: [true, false])
  func `an update leaves them out, but backs them up`(_ canMerge: Bool) async throws {
    let (old, new) = (try makeWorkbook(), try TestWorkbook())
    defer { for workbook in [old, new] { workbook.remove() } }
    if !canMerge { try old.write(old.read(chapter.statePath) + "{", to: chapter.statePath) }
    #expect(await new.run("update --from \(old.url.path)") == 0)
    #expect(new.output.text.contains(canMerge ? "Chapter 9: merged." : "Chapter 9: copied as is"))
    #expect(try new.read(chapter.statePath) == old.read(chapter.statePath))
    for path in paths {
      #expect(!new.exists(path))
      #expect(try new.read(".workbook/backups/update-2026-11-20T21-15-07/\(path)") == contents)
    }
  }

  @Test func `they don't make a chapter count as started`() async throws {
    let (old, new) = (try makeWorkbook(isStarted: false), try TestWorkbook())
    defer { for workbook in [old, new] { workbook.remove() } }
    #expect(await new.run("update --from \(old.url.path)") == 0)
    #expect(new.output.text.hasPrefix("No chapter was started in"))
  }

  @Test(arguments: [true, false])
  func `an update in place removes them`(_ isStarted: Bool) async throws {
    let workbook: TestWorkbook = try makeWorkbook(isStarted: isStarted)
    defer { workbook.remove() }
    #expect(await workbook.run("update 9") == 0)
    #expect(try ChapterProblem.find(in: chapter, context: workbook.context) == nil)
    #expect(workbook.list(".workbook/backups/09-Snapshots").count == paths.count)
    #expect(!workbook.output.text.contains("MachineNames"))
  }

  @Test(arguments: ["", "/Chapters", "/\(folder)", "/loose"])
  func `a mentor's commands ignore them`(_ suffix: String) throws {
    let (learner, mentor) = (try makeWorkbook(), try TestWorkbook())
    defer { for workbook in [learner, mentor] { workbook.remove() } }
    if suffix == "/loose" {
      for path in chapter.paths + paths {
        try learner.write(learner.read(path), to: "loose/\(path.dropFirst(Self.folder.count + 1))")
      }
      try learner.write(contents, to: "loose/Compatibility (1).swift")
    }
    let context: CommandContext = try mentor.context.forLearner(in: learner.url.path + suffix)
    #expect(context.learnerWork?.warnings == [])
    #expect(try ChapterProblem.find(in: chapter, context: context) == nil)
    #expect(Set(Submission(chapter: chapter, context: context).files.keys) == Set(chapter.paths))
  }
}
