import Foundation
import Grading
import Testing

@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct ForbiddenCallBlameTests {
  @Test(arguments: [
    ("3.8", "try? await Task.sleep(for: .milliseconds(1))"),
    ("3.8", "for _ in 0..<20 { await Task.yield() }"),
    ("3.7", "var i = 0; while i < 20 { i += 1; await Task.yield() }"),
  ])
  func `a wait is blamed on its own line, even by another step`(_ step: String, _ wait: String)
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter: Chapter = try workbook.chapter(3)
    var lines: [String] = try TestWorkbook.solution(of: chapter).components(separatedBy: "\n")
    func insert(_ line: String, atStartOf function: String) throws -> Int {
      let index: Int = try #require(lines.firstIndex { $0.contains("func \(function)(") }) + 1
      lines.insert(line, at: index)
      return index + 1
    }
    // With a second change, the wait isn't the only difference from the solution.
    _ = try insert("_ = 1", atStartOf: "observe")
    let line: Int = try insert(wait, atStartOf: "heartbeatIntervalElapsed")
    try workbook.write(lines.joined(separator: "\n"), to: chapter.statePath)
    #expect(await workbook.run("check \(step)", in: try workbook.withProducts()) == 1)
    let screen: String = workbook.output.text.collapsingWhitespace
    #expect(screen.contains("Look in heartbeatIntervalElapsed(): \(chapter.statePath):\(line) "))
    #expect(screen.contains("Next: fix 3.7") && !screen.contains("could also be"))
  }

  @Test(arguments: [
    "try? await Task.sleep(for: .seconds(1))", "for _ in 1...9 { await Task.yield() }",
  ])
  func `so is a wait in a task that the initializer starts`(_ wait: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter: Chapter = try workbook.chapter(3)
    var lines: [String] = try TestWorkbook.solution(of: chapter).components(separatedBy: "\n")
    let index: Int = try #require(lines.firstIndex { $0.contains("public init(") }) + 1
    lines.insert("Task { \(wait) }", at: index)
    try workbook.write(lines.joined(separator: "\n"), to: chapter.statePath)
    #expect(await workbook.run("check 3.8", in: try workbook.withProducts()) == 1)
    #expect(workbook.output.text.contains("\(chapter.statePath):\(index + 1) "))
  }
}
