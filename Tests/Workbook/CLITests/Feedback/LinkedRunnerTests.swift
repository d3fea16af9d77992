import Foundation
import Grading
import Platform
import Testing

@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct LinkedRunnerTests {
  private func refusal(
    _ workbook: TestWorkbook, target: GradingTarget = .learner, clockOffset: Double = 1
  ) throws -> String? {
    var context: CommandContext = workbook.context
    context.clock = .fixed(at: Date() + clockOffset)
    do {
      _ = try LinkedRunner.upToDate(for: workbook.chapter(1), target: target, context: context)
      return nil
    } catch let error as WorkbookError {
      return error.description
    }
  }

  /// Writes a runner that's newer than every file so far, and older than any later one.
  private func link(_ workbook: TestWorkbook) throws {
    for path in workbook.list("") { try date(path, in: workbook, secondsAgo: 120) }
    try workbook.write("", to: ".build/debug/Runner01")
    try date(".build/debug/Runner01", in: workbook, secondsAgo: 60)
  }

  private func date(_ path: String, in workbook: TestWorkbook, secondsAgo: Double) throws {
    try FileManager.default.setAttributes(
      [.modificationDate: Date() - secondsAgo], ofItemAtPath: "\(workbook.url.path)/\(path)")
  }

  @Test func `a missing runner is refused`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(try refusal(workbook)?.contains("Run `CHAPTER=1 swift test`") == true)
    #expect(try refusal(workbook, target: .solution)?.contains("`SOLUTION=1 CHAPTER=1 ") == true)
  }

  @Test(arguments: [
    ("Chapters/01-Tasks/State.swift", true), ("Chapters/01-Tasks/Helpers/New.swift", true),
    ("Sources/Curriculum/01-Tasks/Graders/Checks.swift", true),
    ("Chapters/01-Tasks/README.md", false), ("Chapters/02-Counter/State.swift", false),
  ])
  func `a runner is refused once its own code has changed`(_ path: String, _ isStale: Bool) throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try link(workbook)
    #expect(try refusal(workbook) == nil)
    try workbook.write("// An edit.", to: path)
    #expect(try (refusal(workbook) != nil) == isStale)
    #expect(workbook.exists(".build/debug/Runner01") != isStale)
  }

  @Test(arguments: [
    ("Modules/Chapter01.swiftsourceinfo", "Chapter01.build/State.swift.o"),
    ("Chapter01.swiftmodule/Project/linux.swiftsourceinfo", "Chapter01.o"),
  ])
  func `code that's compiled again needs a link only if its object file changes`(
    _ sourceInfo: String, _ object: String
  ) throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try link(workbook)
    try date("Chapters/01-Tasks/State.swift", in: workbook, secondsAgo: 30)
    try workbook.write("", to: ".build/debug/\(sourceInfo)")
    #expect(try refusal(workbook) == nil)
    try workbook.write("", to: ".build/debug/\(object)")
    #expect(try refusal(workbook) != nil)
  }

  @Test func `a volume whose clock is ahead doesn't make the runner out of date`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try link(workbook)
    try workbook.write("// An edit.", to: "Chapters/01-Tasks/State.swift")
    #expect(try refusal(workbook, clockOffset: -30) == nil)
  }

  @Test func `a file that's dated in the future doesn't keep the runner out of date`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try link(workbook)
    try date("Chapters/01-Tasks/State.swift", in: workbook, secondsAgo: -3_600)
    #expect(try refusal(workbook) != nil)
    try workbook.write("", to: ".build/debug/Runner01")
    #expect(try refusal(workbook) == nil)
  }
}
