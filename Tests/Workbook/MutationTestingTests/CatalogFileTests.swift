import Curriculum
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import MutationTesting

/// Entries that change several of a chapter's files, or replace whole files.
@Suite(.concurrent) struct CatalogFileTests {
  @Test func `a diff finds its function in any of the chapter's files`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    func entry(_ name: String) -> String {
      """
      ### \(name): 4.10.elects
      ```diff
        var votes: Set<ServerID> = []
      + var hasLed = false
      ```
      ```diff becomeLeader
      + hasLed = true
        role = .leader
      ```

      """
    }
    let catalog = "Tests/Mutants/04-Replication.md"
    try workbook.write("## Mutants\n" + entry("once"), to: catalog)
    let chapter = Curriculum.chapters[3]
    let entries = try Catalog.entries(of: [chapter], in: workbook.context)
    let files = entries[0].job.files
    #expect(files[chapter.statePath]?.contains("= []\n  var hasLed = false\n") == true)
    #expect(
      files["Chapters/04-Replication/Elections.swift"]?
        .contains("becomeLeader() {\n    hasLed = true\n    role = .leader\n") == true)
    try workbook.write("## Mutants\n" + entry("once") + entry("twice"), to: catalog)
    #expect(await workbook.run("certify 4") == 1)
    #expect(workbook.errors.text == "\(catalog):11: twice has the same code as once\n")
  }

  @Test func `an entry can replace whole files with the files in a folder`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let text = """
      ## Variants
      ### other: 4.10
      - whole: Different/04-Other
      - runs: 1000

      Written independently.

      ### nowhere: 4.10
      - whole: Different/Nowhere
      """
    try workbook.write(text, to: "Tests/Mutants/04-Replication.md")
    try workbook.write("actor State {}", to: "Tests/Mutants/Different/04-Other/State.swift")
    let chapter = Curriculum.chapters[3]
    let error = #expect(throws: WorkbookError.self) {
      try Catalog.entries(of: [chapter], in: workbook.context)
    }
    #expect(
      error?.description
        == "Tests/Mutants/04-Replication.md:8: nowhere: Tests/Mutants/Different/Nowhere has no "
        + "learner file for chapter 4")
    try workbook.write("// no elections", to: "Tests/Mutants/Different/Nowhere/Elections.swift")
    let entries = try Catalog.entries(of: [chapter], in: workbook.context)
    #expect(entries.map(\.job.extraRuns) == [1_000, 0, 0])
    #expect(entries.map(\.mutant.kind) == [.variant, .variant, .reference])
    let (other, nowhere) = (entries[0].job.files, entries[1].job.files)
    #expect(other[chapter.statePath] == "actor State {}")
    #expect(other["Chapters/04-Replication/Elections.swift"]?.contains("observe") == true)
    #expect(nowhere["Chapters/04-Replication/Elections.swift"] == "// no elections")
    #expect(entries[0].job.steps == chapter.steps)
  }

  @Test(arguments: [
    ("### a: 1.1\n- whole: W\n- runs: many", "M.md:4: 'many' isn't a valid number of runs")
  ])
  func `an error in a whole-file entry is reported with its line`(_ text: String, _ problem: String)
  {
    let errors = Catalog("## Variants\n" + text, file: "M.md").errors.map(\.description)
    #expect(errors == [problem])
  }
}
