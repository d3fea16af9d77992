import Curriculum
import Foundation
import Grading
import Platform
import TestSupport
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// An endless loop is graded once, is located, and keeps nobody else waiting.
@Suite(.concurrent) struct EndlessLoopTests {
  private let tasks: Chapter = Curriculum.chapters[0]

  @Test(
    arguments: ["print(x)", #"print(String(repeating: "x", count: 3_000))"#]
      + (Sweep.isExhaustive ? ["dump(x)", "debugPrint(x)", #"print(x, terminator: "")"#] : []))
  func `a loop that prints is traced to its function`(statement: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try workbook.answerFirstStep("spin(); return []")
    let helper: String = "Chapters/01-Tasks/Spin.swift"
    try workbook.write(
      "func spin() { var x = 1; while x != 0 { x |= 1; \(statement) } }", to: helper)
    let notices: Locked<[String]> = Locked([])
    var options = GradingSession.Options()
    options.onHang = { notice in notices.withLock { $0.append(notice) } }
    let result: ChapterResult = try await GradingPipeline(context, options: options)
      .grade(tasks, step: tasks.steps[0])
    #expect(result.stepResults.map(\.status) == [.timeout])
    #expect(notices.value.count == 1 && notices.value.joined().contains("it keeps running"))
    #expect(notices.value.joined().contains("Look in spin(): \(helper):1"))
    #expect(result.stepResults.first?.location?.suspects.first?.name == "spin()")
    #expect(workbook.builds.count == 1)
  }

  @Test func `polling gets a note, and fails only if it never ends`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    func grade(waitingWith statement: String) async throws -> StepResult? {
      try workbook.answerFirstStep(
        """
        let reads = Task {
          defer { fulfilledValue = 1 }
          var all: [String] = []
          for name in names { all.append(try await files.read(name)) }
          return all
        }
        \(statement)
        return try await withTaskCancellationHandler { try await reads.value } onCancel: {
          reads.cancel()
        }
        """)
      return try await GradingPipeline(context, options: .verdictsOnly)
        .grade(tasks, step: tasks.steps[0]).stepResults.first
    }
    let polling = try await grade(
      waitingWith: "while fulfilledValue == nil, !Task.isCancelled { await Task.yield() }")
    #expect(polling?.status == .passed)
    #expect(polling?.notes == ["your code waits by polling, which keeps a core busy."])
    #expect(await workbook.run("simulate 1", in: context) == 0)
    #expect(workbook.output.text.contains("Note: your code waits by polling"))
    let endless = try await grade(waitingWith: "while fulfilledValue != 2 { await Task.yield() }")
    #expect(endless?.status == .timeout)
    #expect(endless?.violation?.summary.contains("A task keeps polling") == true)
    #expect(try await grade(waitingWith: "")?.notes == [])
  }

  @Test func `in watch, the notice replaces the old result`() throws {
    let output = OutputRecorder()
    let console = Console(
      style: .plain, isInteractive: true, output: output.add, errors: output.add)
    let screen = WatchScreen(
      try ChapterSelection("1"),
      context: CommandContext(root: TestWorkbook.repositoryRoot, console: console))
    let result = ChapterResult.graded([StepResult(step: tasks.steps[0], status: .passed)])
    screen.show(.result(LearnerPosition([ChapterState(tasks, result: result)])))
    screen.show(hangNotice: "Step 1.1 hung.")
    #expect(output.text.components(separatedBy: "\u{1B}[H").last == "Step 1.1 hung.\n\n")
  }

  @Test func `code that has hung waits for everyone else, even those who arrive later`() {
    let queue = GradingQueue()
    for folder in ["ada", "ben"] { queue.add(folder) }
    #expect(queue.current == "ada")
    queue.postpone("ada")
    queue.add("cem")
    var order: [String] = []
    while let folder = queue.current {
      order.append(folder)
      queue.remove(folder)
    }
    #expect(order == ["ben", "cem", "ada"])
  }

  @Test func `the board finishes another learner's row before that of code that hangs`()
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    var chapter: Chapter = tasks
    // More steps hang than can start at once. Until the last one ends, they share one result.
    chapter.steps = Array(repeating: tasks.steps[0], count: 2 * MachineInfo.usableCores + 1)
    for (name, code) in [("ada", "var x = 1; while x != 0 { x |= 1 }; return []"), ("ben", "[]")] {
      try workbook.answerFirstStep(code)
      try workbook.write(workbook.read(tasks.statePath), to: "\(name)/\(tasks.statePath)")
    }
    let workshop = Workshop(
      folders: ["ada", "ben"].map { "\(workbook.url.path)/\($0)" }, chapters: [chapter],
      context: context)
    let refresh: Task<Void, any Error> = Task { try await workshop.refresh() }
    func resultCounts() -> [Int] {
      workshop.learners.map { $0.results.flatMap(\.1.stepResults).count }
    }
    try await waitUntil { resultCounts().last == chapter.steps.count }
    #expect(resultCounts().first != chapter.steps.count)
    refresh.cancel()
    _ = await refresh.result
  }
}
