import Curriculum
import Foundation
import Grading
import Platform
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport

@Suite(.concurrent) struct ReferenceSolutionTests {
  private static let code: String = "func f() {\n  2\n}\nfunc g(a: A) {}\nfunc g(b: B) {}\n"
  private static let start: String = "## 1.9 A\n### `f`\nWrite it.\n\n"
  private static let version: String = "As of this step:\n```swift\n1\n```\n"
  private static let revisit: String = "## 1.11 B\n### `f`\nExtend it.\n\n"

  @Test(arguments: ["\n", "\r\n"])
  func `a function grows with each step that lists it`(_ newline: String) throws {
    let steps = (Self.start + Self.version + Self.revisit).replacing("\n", with: newline)
    let region = try #require(ReferenceSolution(Self.code, steps: steps).regions.first)
    #expect(
      region.lines(asOf: "1.8") == [
        "  // TODO: 1.9 Write it.", "  // TODO: 1.11 Extend it.", "  todo(\"1.9 A\")",
      ])
    #expect(["1.9", "1.10", "1.11"].map(region.lines) == [["  1"], ["  1"], ["  2"]])
  }

  @Test(arguments: [
    ("", "line 1: the file lists no steps"),
    ("## One step", "line 1: expected a step"),
    ("## 1.1 A\n### f", "line 2: expected a function"),
    ("## 1.1 A\n### `f`", "line 2: `f` has no text"),
    ("## 1.1 A\n### `g`\nText.", "line 2: `g` is ambiguous"),
    ("## 1.1 A\n### `g(a:)`\nText.", "line 2: `g(a:)` needs its body on separate lines"),
    ("\(start)### `f`\nText.", "line 5: `f` is listed twice"),
    ("\(start)As of now:", "line 5: expected a heading"),
    ("\(start)As of this step:\n```swift\n1", "line 5: expected a complete Swift code block"),
    ("\(start)\(version)", "line 2: `f` has an earlier version here"),
    ("\(start)Catching up adds:\n```swift\n1\n```", "line 2: `f` is new in this step"),
    ("\(revisit)\(start)", "line 5: step 1.9 can't follow step 1.11"),
    ("\(start)\(revisit)The skeleton starts with an empty body.", "line 6: `f` belongs to step"),
  ])
  func `malformed steps are reported by line number`(_ steps: String, _ problem: String) {
    let error = #expect(throws: WorkbookError.self) {
      try ReferenceSolution(Self.code, steps: steps)
    }
    #expect(error?.description.hasPrefix(problem) == true)
  }

  @Test func `the solutions have the same steps as the outlines`() throws {
    for chapter in Curriculum.chapters {
      let regions = try SolutionSet.current.reference(for: chapter).regions
      #expect(Set(regions.map(\.heading)).isSubset(of: chapter.steps.map(\.heading)))
      for step in chapter.steps {
        guard let name = step.functions.first else { continue }
        let listed = regions.filter { $0.steps.contains(step.number) }
        #expect(listed.contains { $0.declaration.function?.matches(name) == true }, "\(name)")
      }
    }
  }

  @Test func `a chapter's next hint is for a placeholder, not for a TODO comment`() async throws {
    let workbook = try TestWorkbook(solutions: .current)
    defer { workbook.remove() }
    let reads = try workbook.chapter(8)
    let solution = try SolutionSet.current.reference(for: reads)
    try workbook.write(
      solution.replacingBodies { $0.comments + $0.lines(asOf: "8.4") }, to: reads.statePath)
    try workbook.write("## 8.5\n### 1\nA\n### 2\nB\n### 3\nC\n", to: reads.hintsPath)
    #expect(await workbook.run("hint 8") == 0)
    #expect(workbook.output.text.hasPrefix("8.5 CheckQuorum: hint 1"))
  }
}
