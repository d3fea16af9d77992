import Curriculum
import Grading
import Testing

@testable import CommandSupport
@testable import Feedback

@Suite(.concurrent) struct PastedCommandTests {
  private let check: Suggestion = Suggestion(
    "check 4.2", "see what the graders have to say about it")

  @Test(arguments: [40, 50, 72])
  func `a command stays on one line, and the text around it wraps`(_ width: Int) {
    var style = TextStyle(width: width, usesColor: false)
    style.code = .learner(folder: "../my room/Zoë's Raft")
    let command: String = #"swift run workbook check 4.2 --of '../my room/Zoë'\''s Raft'"#
    let prose: String = "The words before a command still wrap, however many there are."
    let errors = OutputRecorder()
    Console(style: style, errorStyle: style, output: errors.add, errors: errors.add)
      .writeError("\(prose)\n  \(command)")
    let outputs: [[String]] = [
      style.wrapped(style.text(prose, suggesting: check), indent: 2),
      style.advice(prose, commands: [check]), errors.text.split(separator: "\n").map(String.init),
    ]
    for lines in outputs {
      #expect(lines.count { $0.contains(command) } == 1, "\(lines)")
      #expect(lines.allSatisfy { $0.contains(command) || $0.count <= width }, "\(lines)")
    }
  }

  @Test(arguments: ["--help", "help check", "nonsense", "check 99", "reset 1.1"])
  func `with workbook on the PATH, every suggestion has the short form`(line: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    var context: CommandContext = workbook.context
    context.console = context.console.describing(.own, using: .onPath)
    _ = await workbook.run(line, in: context)
    let text: String = workbook.output.text + workbook.errors.text
    #expect(text.contains("workbook ") && !text.contains("swift run"), "\(text)")
  }

  @Test(arguments: [
    (CodeSelection.own, "search 4", "search 4" as String?),
    (.solution, "search 4", "search 4 --solution"),
    (.learner(folder: "a b"), "simulate 4", "simulate 4 --of 'a b'"),
    (.learner(folder: "a"), "search 4", nil), (.learner(folder: "a"), "explore 2.2", nil),
  ])
  func `a replay runs the code that failed, or isn't offered`(
    _ code: CodeSelection, _ command: String, _ expected: String?
  ) {
    let chapter: Chapter = Curriculum.chapters[3]
    var violation = RuleViolation(
      Rule("4.1.x", "Rule.", section: "§5"), "No.", expected: "1", actual: "2")
    violation.replayCommand = WorkbookCommand(command)
    let advice = Advice(note: "Slow.", suggestion: Suggestion(WorkbookCommand(command), "see it"))
    let result = StepResult(
      step: chapter.steps[0], status: .failed, violation: violation, advice: [advice])
    var style = TextStyle(width: 40, usesColor: false)
    style.code = code
    let lines: [String] = ChapterScoreboard(
      chapter: chapter, result: .graded([result]), style: style
    ).lines
    #expect(
      lines.count { $0.contains("swift run workbook \(expected ?? command)") }
        == (expected == nil ? 0 : 2))
  }
}
