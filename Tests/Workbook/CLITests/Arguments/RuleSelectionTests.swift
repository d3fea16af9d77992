import Curriculum
import Grading
import Testing

@testable import CLI
@testable import CommandSupport

/// Tests the forms of `check` that name a rule.
@Suite(.concurrent) struct RuleSelectionTests {
  @Test(arguments: [
    (["4.4.stale-term"], "4.4"), (["4.11", "4.10.safe"], "4.11"),
    (["1.3", "isolation.unchecked"], "1.3"), (["4.4"], nil), (["4"], nil),
  ])
  func `a rule is checked in the step that's named`(_ arguments: [String], _ step: String?) throws {
    #expect(try RuleSelection(arguments, chapters: Curriculum.chapters)?.step.number == step)
  }

  @Test(arguments: [
    ("check isolation.unchecked", "Name the step in which to check isolation.unchecked"),
    ("check 4.99.safe", "There is no step 4.99."),
    ("check 4 --debug", "Debugging needs a rule"),
    ("check 4.4.stale-term --json --debug", "--json and --debug can't be used together."),
  ])
  func `a usage error says what's wrong`(_ line: String, _ message: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run(line) == 2)
    #expect(workbook.errors.text.contains(message))
  }

  @Test(arguments: ["4.4.stale-trem", "4.4.stale", "4.3.stale-term"])
  func `a mistyped ID gets a suggestion`(_ id: String) throws {
    let rule = try #require(try RuleSelection([id], chapters: Curriculum.chapters))
    #expect(rule.closestMatch(among: ["4.4.conflict", "4.4.stale-term"]) == "4.4.stale-term")
  }
}
