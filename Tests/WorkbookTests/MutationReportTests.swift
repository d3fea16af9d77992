import Curriculum
import Foundation
import Grading
import Testing

@testable import CLI
@testable import MutationTesting

/// What Solutions/FIGURES.md says of the graders.
@Suite(.concurrent) struct MutationReportTests {
  private let counter = Curriculum.chapters[1]

  private var sampleReport: MutationReport {
    var published = MutationReport()
    published.catalog["2.1"] = .init(killed: 7, mutants: 8, accepted: 1, variants: 1)
    published.generated["2.1"] = .init(made: 17, killed: 12, stillborn: 3, equivalent: 2)
    published.catalog["2.2"] = .init(killed: 9, mutants: 9, accepted: 0, variants: 0)
    published.undetected["2.1"] = 3
    published.lastFullRun = .init(commit: "0123abc", hasUncommittedChanges: true)
    return published
  }

  @Test func `what was not run says so, and so does its chapter`() throws {
    let lines = sampleReport.lines
    #expect(
      lines[0]
        == "| step | mutants killed | not found yet | variants accepted | generated | killed "
        + "| stillborn | equivalent |")
    #expect(lines[1] == "| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |")
    #expect(lines.contains("| 2.1 | 7 of 8 | 3 | 1 of 1 | 17 | 12 | 3 | 2 |"))
    let notRun = "not run | not run | not run | not run"
    #expect(lines.contains("| 2.2 | 9 of 9 | 0 | 0 of 0 | \(notRun) |"))
    #expect(lines.contains("| 2.3 | not run | 0 | not run | \(notRun) |"))
    let sums = "| **2 Counter** | **not run** | **3** | **not run** |"
    #expect(lines.contains { $0.hasPrefix(sums) })
    #expect(lines.last == "Last full run: commit `0123abc`, with uncommitted changes.")
    #expect(lines.count == 4 + Curriculum.chapters.reduce(0) { $0 + 1 + $1.steps.count })
  }

  @Test func `a chapter that was run has its sums`() {
    var published = MutationReport()
    for (place, step) in counter.steps.enumerated() {
      published.catalog[step.number] = .init(
        killed: place, mutants: place + 1, accepted: 2, variants: 2)
    }
    #expect(
      published.lines.contains {
        $0.hasPrefix("| **2 Counter** | **28 of 36** | **0** | **16 of 16** | **not run** |")
      })
  }

  @Test func `what is written can be read again`() {
    #expect(MutationReport(sampleReport.lines) == sampleReport)
    #expect(MutationReport(["Words of people.", "", "| 9.9 | 1 of 1 |"]) == MutationReport())
  }

  @Test func `a run replaces the rows of its chapters, and no others`() throws {
    var published = sampleReport
    published.catalog["1.1"] = .init(killed: 1, mutants: 1, accepted: 1, variants: 1)
    let mutants = try GeneratedMutant.all(of: counter, solution: TestWorkbook.solution(of: counter))
    let own = mutants.filter { $0.step.number == "2.1" }
    let outcomes: [GeneratedOutcome] = [
      .killed(counter.steps[0]), .killed(counter.steps[1]), .stillborn, .equivalent("why"),
      .survived,
    ]
    published.record(Array(zip(own, outcomes).map { (mutant: $0, outcome: $1) }), of: [counter])
    #expect(
      published.generated["2.1"] == .init(made: 5, killed: 2, stillborn: 1, equivalent: 1))
    #expect(
      published.generated["2.2"] == .init(made: 0, killed: 0, stillborn: 0, equivalent: 0))
    published.record([Certificate](), of: [counter])
    #expect(published.catalog["2.1"] == .init(killed: 0, mutants: 0, accepted: 0, variants: 0))
    #expect(published.catalog["1.1"] == .init(killed: 1, mutants: 1, accepted: 1, variants: 1))
    #expect(published.lastFullRun == sampleReport.lastFullRun)
  }

  @Test func `only the lines between the marks are replaced`() throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let first = "Before.\n<!-- certify --record -->\n"
    let last = "<!-- end of certify --record -->\nBehind.\n"
    try folder.write(first + "old\n" + last, to: "Solutions/FIGURES.md")
    try RecordedTable.certificates.write(["new", "lines"], in: folder.context)
    #expect(try folder.read("Solutions/FIGURES.md") == first + "\nnew\nlines\n\n" + last)
    #expect(try RecordedTable.certificates.lines(in: folder.context) == ["new", "lines"])
    try RecordedTable.certificates.write(["new", "lines"], in: folder.context)
    #expect(
      folder.errors.text
        == "Solutions/FIGURES.md says so now.\nSolutions/FIGURES.md says so already.\n")
    let error = #expect(throws: WorkbookError.self) {
      try RecordedTable.figures.write([], in: folder.context)
    }
    #expect(
      error?.description
        == "Solutions/FIGURES.md has no place for this: a line '<!-- bench --record -->', "
        + "and '<!-- end of bench --record -->' below.")
  }

  @Test func `a mutant more is reported, with the command that counts it`() throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    for chapter in Curriculum.chapters {
      try folder.write("## Mutants\n", to: "Tests/Mutants/\(chapter.folder).md")
    }
    try folder.write("- `2.1-logic-0000`: Because.\n", to: EquivalentMutants.path)
    try folder.write(
      "## Mutants\n### a: 2.1.range\n```diff losingSchedule\n+ []\n```\n",
      to: "Tests/Mutants/02-Counter.md")
    var published = MutationReport()
    published.catalog["2.1"] = .init(killed: 2, mutants: 2, accepted: 0, variants: 0)
    published.generated["2.1"] = .init(made: 17, killed: 17, stillborn: 0, equivalent: 0)
    #expect(
      try published.discrepancies(in: folder.context) == [
        "Solutions/FIGURES.md says of 2.1: 2 of 2 mutants killed, 0 of 0 variants accepted. "
          + "It should be: 1 of 1 mutants killed, 0 of 0 variants accepted. "
          + "Type: swift run workbook certify 2 --record",
        "Solutions/FIGURES.md says of 2.1: 17 generated, 17 killed, 0 stillborn, 0 equivalent. "
          + "It should be: 17 generated, 17 killed, 0 stillborn, 1 equivalent. "
          + "Type: swift run workbook certify 2 --generate --record",
      ])
    #expect(try MutationReport().discrepancies(in: folder.context) == [])
  }

  @Test func `the recorded figures are of the graders as they are`() throws {
    let surroundings = CommandContext(root: TestWorkbook.repositoryRoot, screen: .silent)
    let published = MutationReport(try RecordedTable.certificates.lines(in: surroundings))
    #expect(try published.discrepancies(in: surroundings) == [])
  }

  @Test(arguments: [
    ("certify 1 --record --only x", "--record is for whole chapters, without --only.\n"),
    (
      "certify 1 --generate --record --sample 3",
      "--record is for whole chapters, without --sample, --only and --list.\n"
    ),
  ])
  func `a part of a chapter is not recorded`(_ line: String, _ said: String) async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    try folder.write("", to: EquivalentMutants.path)
    #expect(await folder.run(line) == 2)
    #expect(folder.errors.text.hasPrefix(said))
  }
}
