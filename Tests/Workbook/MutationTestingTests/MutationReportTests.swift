import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import MutationTesting

/// The mutation testing results in Tests/Measurements.md.
@Suite(.concurrent) struct MutationReportTests {
  private let counterChapter = Curriculum.chapters[1]

  private var sampleReport: MutationReport {
    var report = MutationReport()
    report.catalogCounts[2] = .init(
      killed: 7, mutants: 8, accepted: 1, variants: 1, owned: 6, directed: 5,
      revision: .init(commit: "4567def"), isBehind: true)
    report.generatedCounts[2] = .init(total: 17, killed: 12, stillborn: 3, equivalent: 2)
    report.catalogCounts[3] = .init(killed: 9, mutants: 9, accepted: 0, variants: 0)
    report.undetected[2] = 3
    report.lastFullRun = .init(commit: "0123abc", hasUncommittedChanges: true)
    return report
  }

  @Test func `the table has a row for each chapter, even one that hasn't run`() throws {
    let lines = sampleReport.lines
    #expect(lines[0].hasPrefix("| Chapter | Mutants killed | Undetected | Variants accepted |"))
    #expect(lines[2] == "| 1 Tasks | not run | 0 | not run | not run | not run |")
    #expect(
      lines[3]
        == "| 2 Counter | 7 of 8 | 3 | 1 of 1 | 5 of 6 | commit `4567def`; behind the catalog |")
    #expect(lines[4] == "| 3 Elections | 9 of 9 | 0 | 0 of 0 | 0 of 0 | an unknown commit |")
    #expect(lines.dropLast(2).last == "| 2 Counter | 17 | 12 | 3 | 2 |")
    #expect(lines.last == "<!-- Last full run: commit `0123abc`, with uncommitted changes. -->")
    #expect(lines.count == 8 + Curriculum.chapters.count)
  }

  @Test func `a report survives a round trip`() {
    #expect(MutationReport(sampleReport.lines) == sampleReport)
    #expect(MutationReport(["Some prose.", "", "| 9.9 | 1 of 1 |"]) == MutationReport())
  }

  @Test func `a run that locates fewer mutants than the recorded one is rejected`() throws {
    var report = sampleReport
    report.locationCounts[2] = .init(total: 3, named: 2, namedFirst: 1, places: 5)
    #expect(MutationReport(report.lines) == report)
    func certify(ranks: Int?...) throws {
      let results = ranks.map {
        MutationResult(
          mutant: .reference(for: counterChapter),
          grade: .results([], LocationAccuracy(listing: .init(rank: $0, places: ["a", "b"]))))
      }
      try report.rejectWorseLocations(in: results)
    }
    try certify(ranks: 0, 1, nil)
    try certify(ranks: 0, nil)
    #expect(throws: WorkbookError.self) { try certify(ranks: 0, nil, nil) }
    #expect(throws: WorkbookError.self) { try certify(ranks: 1, 1, nil) }
    func certify(directions: Bool...) throws {
      try report.rejectWorseLocations(
        in: directions.map {
          MutationResult(
            mutant: .reference(for: counterChapter),
            grade: .results([], LocationAccuracy(namesOwner: $0)))
        })
    }
    try certify(directions: true, false)
    #expect(throws: WorkbookError.self) { try certify(directions: true, false, false) }
  }

  @Test func `a run replaces only the rows of the chapters that it covers`() throws {
    var report = sampleReport
    report.catalogCounts[1] = .init(
      killed: 1, mutants: 1, accepted: 1, variants: 1, owned: 6, directed: 5)
    let mutants = try GeneratedMutant.all(
      for: counterChapter, solution: TestWorkbook.reference(for: counterChapter))
    let stepMutants = mutants.filter { $0.step.number == "2.1" }
    let outcomes: [GeneratedOutcome] = [
      .killed(counterChapter.steps[0]), .killed(counterChapter.steps[1]), .stillborn,
      .equivalent("why"),
      .survived,
    ]
    report.record(
      Array(zip(stepMutants, outcomes).map { (mutant: $0, outcome: $1) }),
      chapters: [counterChapter])
    #expect(
      report.generatedCounts[2] == .init(total: 5, killed: 2, stillborn: 1, equivalent: 1))
    report.record([MutationResult](), chapters: [counterChapter], at: nil)
    #expect(report.catalogCounts[2] == .init(killed: 0, mutants: 0, accepted: 0, variants: 0))
    #expect(
      report.catalogCounts[1]
        == .init(killed: 1, mutants: 1, accepted: 1, variants: 1, owned: 6, directed: 5))
    #expect(report.lastFullRun == sampleReport.lastFullRun)
  }

  @Test func `only the lines between the markers are replaced`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let prefix = "Before.\n<!-- certify --record -->\n"
    let suffix = "<!-- end of certify --record -->\nAfter.\n"
    try workbook.write(prefix + "old\n" + suffix, to: "Tests/Measurements.md")
    try RecordedTable.mutationResults.write(["new", "lines"], in: workbook.context)
    #expect(try workbook.read("Tests/Measurements.md") == prefix + "\nnew\nlines\n\n" + suffix)
    let lines: [String] = try RecordedTable.mutationResults.lines(in: workbook.context)
    #expect(lines == ["", "new", "lines", ""])
    try RecordedTable.mutationResults.write(["new", "lines"], in: workbook.context)
    #expect(
      workbook.errors.text
        == "Updated Tests/Measurements.md.\nTests/Measurements.md is already up to date.\n")
    let error = #expect(throws: WorkbookError.self) {
      try RecordedTable.benchmarkResults.write([], in: workbook.context)
    }
    #expect(
      error?.description
        == "Tests/Measurements.md needs the line '<!-- bench --record -->', "
        + "followed later by '<!-- end of bench --record -->'.")
  }

  @Test func `an outdated count is reported with the command that updates it`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    for chapter in Curriculum.chapters {
      try workbook.write("## Mutants\n", to: "Tests/Mutants/\(chapter.folder).md")
    }
    try workbook.write("- `2.1-logic-0000`: Because.\n", to: EquivalentMutants.path)
    try workbook.write(
      "## Mutants\n### a: 2.1.range\n```diff lostUpdateInterleaving\n+ []\n```\n",
      to: "Tests/Mutants/02-Counter.md")
    let total = try GeneratedMutant.all(
      for: counterChapter, solution: TestWorkbook.reference(for: counterChapter)
    ).count
    var report = MutationReport()
    report.catalogCounts[2] = .init(killed: 2, mutants: 2, accepted: 0, variants: 0)
    report.generatedCounts[2] = .init(total: 17, killed: 17, stillborn: 0, equivalent: 0)
    #expect(
      try report.discrepancies(in: workbook.context) == [
        "Tests/Measurements.md doesn't show how the catalogs have changed. "
          + "Run: swift run workbook certify 1 --sample 1 --record",
        "Tests/Measurements.md, chapter 2: expected \(total) generated, 17 killed, "
          + "0 stillborn, 1 equivalent, "
          + "but found 17 generated, 17 killed, 0 stillborn, 0 equivalent. "
          + "Run: swift run workbook certify 2 --generate --record",
      ])
    report.generatedCounts = [:]
    try report.compareWithCatalogs(in: workbook.context)
    #expect(report.catalogCounts[2]?.isBehind == true && report.catalogCounts[2]?.killed == 2)
    #expect(try report.discrepancies(in: workbook.context) == [])
  }

  @Test func `the recorded results are up to date`() throws {
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: .silent)
    let report = MutationReport(try RecordedTable.mutationResults.lines(in: context))
    #expect(try report.discrepancies(in: context) == [])
  }

  @Test(arguments: [
    ("certify 1 --record --only x", "--record can't be used with --only.\n"),
    (
      "certify 1 --generate --record --sample 3",
      "--record can't be used with --sample, --only or --list.\n"
    ),
  ])
  func `a partial run can't be recorded`(_ line: String, _ message: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("", to: EquivalentMutants.path)
    #expect(await workbook.run(line) == 2)
    #expect(workbook.errors.text.hasPrefix(message))
  }
}
