import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport

@Suite(.concurrent) struct RulesCommandTests {
  private static let path: String = "Chapters/Tolerances.md"
  private static let page: String = """
    # Tolerances

    The introduction.

    ## 1.1 Sequential awaits

    - One,
      on two lines.
    - Two.

    ## 1.10 Amdahl's law

    - Three.

    """
  private static let first: String =
    "\n\n  Also accepted in step 1.1:\n  - One, on two lines.\n  - Two.\n\n"
  private static let last: String = "\n\n  Also accepted in step 1.10:\n  - Three.\n\n"

  private func output(of command: String) async throws -> String {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(Self.page, to: Self.path)
    #expect(await workbook.run(command, in: try workbook.withProducts()) == 0)
    return workbook.output.text
  }

  @Test func `a step's tolerances follow its rules`() async throws {
    let text: String = try await output(of: "rules 1.1")
    #expect(text.hasPrefix("1.1 Sequential awaits\n  - 1.1."))
    #expect(text.hasSuffix(Self.first))
  }

  @Test func `a chapter's tolerances appear only with their own steps`() async throws {
    let text: String = try await output(of: "rules 1")
    #expect(text.contains(Self.first + "1.2 Concurrent reads\n"))
    #expect(text.contains(Self.last + "Every step\n  - injected.clock\n"))
    #expect(text.ranges(of: "Also accepted").count == 2)
    #expect(!text.contains("The introduction."))
  }

  @Test func `the help mentions the tolerances`() async throws {
    #expect(try await output(of: "help rules").contains("also accepts"))
  }

  @Test func `a missing page is reported`() async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("rules 1.1") == 1)
    #expect(workbook.errors.text == "\(Self.path) is missing.\n")
  }

  @Test func `every section of the real page names a step, in order, and isn't empty`() throws {
    let text: String = try String(
      contentsOf: TestWorkbook.repositoryRoot.appending(path: Self.path), encoding: .utf8)
    let sections: StepSections = StepSections(text)
    let steps: [Step] = Curriculum.chapters.flatMap(\.steps).filter { step in
      sections[step].joined().contains { !$0.isEmpty }
    }
    let headings: [String] = text.components(separatedBy: "\n").filter { $0.hasPrefix("##") }
    #expect(!headings.isEmpty)
    #expect(headings == steps.map { "## \($0.heading)" })
  }
}
