import Testing

@testable import Grading
@testable import Platform
@testable import SwiftSource

@Suite(.concurrent) struct ImplementationStateTests {
  @Test(
    arguments: [
      (#"todo("1.1 A step")"#, .unwritten), (#"todo("later"); work()"#, .unwritten),
      (#"work(); todo("1.1")"#, .callsTodo), (#"if ready { return 1 }; todo("1.1")"#, .callsTodo),
      ("work(); return\n todo(\"1.1\")", .callsTodo),
      (#"return list.map { todo("x") }"#, .callsTodo),
      ("return 1\n todo(\"1.1\")", .written), (#"list.todo("x")"#, .written),
      (#"work() // todo("1.1")"#, .written), ("", .written),
    ] as [(String, ImplementationState)])
  func `a body is classified by where its todo is`(_ body: String, _ state: ImplementationState) {
    #expect(SourceFile("func f() {\n\(body)\n}").declarations.map(\.state) == [state])
  }

  private let steps: [Step] = [Step("3.1", "One", ["one"]), Step("3.2", "Two", ["two"])]
  private let path: String = "Chapters/03-Elections/State.swift"

  private func result(of step: Step, reporting lines: [ReportLine]) throws -> StepResult {
    let source = SourceFile(
      """
      func one() { if isReady { return two() }; todo("3.1 One") }
      func two() { helper() }
      func helper() { if isLeader { todo("my own words") } }
      """)
    let solution = try ReferenceSolution(
      "func one() {\n}\nfunc two() {\n}\n",
      steps: "## 3.1 One\n\n### `one`\n\nWrite it.\n\n## 3.2 Two\n\n### `two`\n\nWrite it.\n")
    let locator = StepLocator(files: [(path, source)], solution: solution)
    return FinishedProcess(report: lines, output: "", exitStatus: .exited(0))
      .result(for: step, locator: locator)
  }

  @Test func `a todo that isn't reached hides no failure`() throws {
    let violation = Rule("3.1.rule", "A rule.", section: "").violation(
      "", expected: "1", actual: "2")
    #expect(try result(of: steps[0], reporting: [.failed(violation)]).status == .failed)
  }

  @Test(arguments: ["conflict", "", "5.3 in the paper", "1.5 seconds", "3.14"])
  func `a todo in the learner's own words leads to its line`(_ label: String) throws {
    let todo: ReportLine = .unimplemented(heading: label, path: path, line: 3)
    for step in steps {
      let result: StepResult = try result(of: step, reporting: [todo])
      #expect(result.diagnosis == .unfinished(UnfinishedStep(steps[1], ownTodo: result.position)))
      #expect(result.position == SourcePosition(file: path, line: 3))
    }
    #expect(try result(of: steps[0], reporting: [.needs(step: "3.2"), todo]).status == .passed)
    #expect(try result(of: steps[1], reporting: [.needs(step: "3.3"), todo]).status == .todo)
  }
}
