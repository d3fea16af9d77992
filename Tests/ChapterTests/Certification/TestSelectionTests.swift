import Curriculum
import Grading
import TestSupport
import Testing

@testable import SimulatedTesting

/// Which steps a command selects. `.ci/release swift-test` covers the verdicts that follow.
@Suite(.concurrent, .enabled(if: TestProcess.isUnderSwiftPM)) struct TestSelectionTests {
  private typealias Row = (arguments: [String], steps: [StepID])

  private let allSteps: [StepID] = Curriculum.chapters.flatMap(\.steps).map(\.id)

  /// Escapes a test's name as VS Code's Swift extension does.
  private func escaped(_ name: String) -> String {
    name.map { "()[].?|/:".contains($0) ? "\\\($0)" : "\($0)" }.joined()
  }

  /// Returns the IDs of the chapters' tests, which this target compiles under its own name.
  private func testIDs() async throws -> [String] {
    try await TestProcess.listTests().filter { $0.hasPrefix("ExampleTests.Chapter") }
      .map { "ChapterTests" + $0.trimmingPrefix("ExampleTests") }
  }

  private func rows(forTest testID: String) throws -> [Row] {
    let step: StepID = try #require(StepID(prefixOf: testID.split(separator: "`")[1]))
    // `swift test list` leaves out the position.
    let listed: String = testID.split(separator: "/").dropLast().joined(separator: "/")
    let spellings: [String] = [listed, escaped(listed), escaped(testID), "\(step)"]
    return spellings.map { (["--filter", $0], [step]) }
  }

  private func rows(for chapter: Chapter) -> [Row] {
    let steps: [StepID] = chapter.steps.map(\.id)
    let suite: String = "ChapterTests.Chapter\(chapter.number)"
    let spellings: [String] = [
      "\(chapter.number)", "Chapter\(chapter.number)", "Chapter\(chapter.number).swift", suite,
      suite + "/", suite + "$", escaped(suite + "/"), "id:" + suite,
    ]
    let others: [StepID] = allSteps.filter { !steps.contains($0) }
    return spellings.map { (["--filter", $0], steps) } + [(["--skip", suite + "/"], others)]
  }

  private var otherRows: [Row] {
    let first: [StepID] = allSteps.filter { $0.chapter <= 2 }
    let nearMisses: [String] = ["Chapter03", "chapter3", "03", "03-Elections", "3.2.one-vote"]
    return nearMisses.map { (["--filter", $0], []) } + [
      ([], allSteps), (["--filter", "ChapterTests"], allSteps),
      (["--filter", escaped("ChapterTests.*")], allSteps), (["--filter", "Experiments"], []),
      (["--filter", "Chapter1|Chapter2"], first), (["--skip", "Chapter([3-9]|10)"], first),
      (["--filter=1.10", "--filter", #"10\.1"#], ["1.10", "10.1"]),
      (["--filter", "1.1", "--filter", "missing"], ["1.1"]),
      (["--filter", "Granting"], ["3.2", "10.6"]),
      (["--skip=Granting votes"], allSteps.filter { $0 != "3.2" }),
      (["--filter", "Granting", "--skip", "Chapter10"], ["3.2"]),
    ]
  }

  @Test func `the same steps are selected however a filter is spelled`() async throws {
    let testIDs: [String] = try await testIDs()
    let table: [Row] =
      try testIDs.flatMap(rows(forTest:)) + Curriculum.chapters.flatMap(rows(for:)) + otherRows
    for (arguments, steps) in table {
      let selection = TestSelection(arguments: ["tests"] + arguments, chapter: nil)
      #expect(selection.steps(amongTestIDs: testIDs) == Set(steps), "\(arguments)")
    }
  }
}
