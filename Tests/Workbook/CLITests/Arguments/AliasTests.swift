import Curriculum
import Foundation
import Grading
import Testing
import Tracing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Tests that the released spellings of options, scenarios and rule IDs still work.
@Suite(.concurrent) struct AliasTests {
  @Test func `released options mean the same as the current ones`() throws {
    let released = ["--judge=mine", "--by-hand", "1 heal", "--lose", "3"]
    let current = ["--checker=mine", "--inject", "1 heal", "--drop", "3"]
    #expect(try Arguments(released, command: .simulate) == Arguments(current, command: .simulate))
    #expect(try Arguments(["--whole"], command: .status).has("--full"))
  }

  @Test func `a released track file selects the full track`() throws {
    let workbook = try TestWorkbook()
    try workbook.context.write("whole\n", to: Track.path)
    #expect(workbook.context.track == .full)
  }

  @Test func `every released scenario exists under its current name`() throws {
    let names = Curriculum.chapters.flatMap(\.scenarios).map(\.name)
    for released in Aliases.scenarios.currentNames.keys {
      let request = RunnerRequest(["simulate", "3", "--faults", released])
      #expect(names.contains(try #require(request?.options[.faults])))
      #expect(!names.contains(released))
    }
  }

  @Test(arguments: [
    (["3.7.goes-on"], "3.7.restarts-timer"), (["1.3", "handed-in.time"], "injected.clock"),
  ])
  func `a released ID selects its rule`(_ arguments: [String], _ id: String) throws {
    #expect(try RuleSelection(arguments, chapters: Curriculum.chapters)?.id == id)
  }

  @Test func `a JSON result has both IDs`() throws {
    let step = try #require(Curriculum.step("8.3")).step
    let violation = Rule("8.3.confirms", "", section: "").violation("", expected: "a", actual: "b")
    let json = try StepResult(step: step, status: .failed, violation: violation).json
    #expect(json.contains(#""rule":"8.3.yes","ruleID":"8.3.confirms""#))
  }

  @Test func `a trace file has both names`() throws {
    let header = Trace.Header(chapter: 3, servers: 3, seed: 1, scenario: "no-quorum")
    var trace = Trace(header: header, events: [])
    trace.recordFailure("3.8.needs-quorum", "S1 won.", at: .zero)
    let text = String(decoding: trace.jsonLines, as: UTF8.self)
    #expect(text.contains(#""faults":"no-quorum","scenario":"no-majority""#))
    #expect(text.contains(#""ruleID":"3.8.needs-quorum""#))
    #expect(text.contains(#""word":"3.8.waits""#))
    #expect(try Trace(jsonLines: trace.jsonLines) == trace)
  }
}
