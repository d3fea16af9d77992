import Curriculum
import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// A save stops the work on the learner's old code, but not the work on the workbook.
@Suite(.concurrent) struct WatchCancellationTests {
  private let tasks: Chapter = Curriculum.chapters[0]

  /// Returns shell commands that write their process ID to `started`, and wait for `go` to exist.
  private func gate(in workbook: TestWorkbook) -> String {
    let root: String = workbook.url.path.shellQuoted
    return """
      echo $$ >\(root)/$$; mv \(root)/$$ \(root)/started
      while [ -d \(root) ] && [ ! -e \(root)/go ]; do sleep 0.05; done
      """
  }

  @Test func `a save stops the old code's processes, and only the new code gets a result`()
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try workbook.replaceCompiler(
      with: """
        if [ $1 = -emit-library ] && grep -q OLD \(tasks.statePath); then \(gate(in: workbook)); fi
        real "$@"
        """)
    try await ProgramBuilder(context).trial(for: tasks).save(nil)
    try workbook.answerFirstStep(#"return ["OLD"]"#)
    let watch: Task<Int32, Never> = Task { await workbook.run("watch 1.1", in: context) }
    defer { watch.cancel() }
    try await waitUntil { workbook.exists("started") }
    let compiler: Int32 = try #require(Int32(workbook.read("started").trimmed))
    try workbook.write(TestWorkbook.solution(of: tasks), to: tasks.statePath)
    try await waitUntil { workbook.output.text.contains("Watching ") }
    #expect(workbook.output.text.contains("✓ 1.1") && workbook.errors.text.isEmpty)
    #expect(kill(compiler, 0) != 0)
    #expect(workbook.list(".build/platform/debug/Submissions/work") == [])
  }

  @Test func `an error isn't shown if saving the same text may have caused it`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try workbook.replaceCompiler(
      with: """
        if [ $1 = -emit-library ] && [ ! -e \(workbook.url.path.shellQuoted)/go ]; then
          \(gate(in: workbook))
          echo '\(tasks.statePath):1:1: error: the file was modified during the build'; exit 1
        fi
        real "$@"
        """)
    try await ProgramBuilder(context).trial(for: tasks).save(nil)
    let solution: String = try TestWorkbook.solution(of: tasks)
    try workbook.write(solution, to: tasks.statePath)
    let watch: Task<Int32, Never> = Task { await workbook.run("watch 1.1", in: context) }
    defer { watch.cancel() }
    try await waitUntil { workbook.exists("started") }
    try workbook.write(solution, to: tasks.statePath)
    try workbook.write("", to: "go")
    try await waitUntil { workbook.output.text.contains("Watching ") }
    #expect(workbook.output.text.contains("✓ 1.1") && !workbook.output.text.contains("modified"))
  }

  @Test func `a build of the workbook outlasts a cancellation`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try workbook.writeScript("\(gate(in: workbook))\necho done >>builds", to: "bin/swift")
    let grading = Task { try await GradingPipeline(context).grade(tasks) }
    try await waitUntil { workbook.exists("started") }
    grading.cancel()
    try workbook.write("", to: "go")
    await #expect(throws: CancellationError.self) { try await grading.value }
    #expect(workbook.builds == ["done"])
    _ = try await ProgramBuilder(context).bareRunner(for: tasks)
    #expect(workbook.builds == ["done"])
  }

  @Test func `a cancellation doesn't fail the trial`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try workbook.replaceCompiler(with: "\(gate(in: workbook))\nreal \"$@\"")
    let trial = Task { try await ProgramBuilder(context).fastPath(for: tasks) }
    try await waitUntil { workbook.exists("started") }
    trial.cancel()
    try workbook.write("", to: "go")
    #expect(try await trial.value != nil)
  }
}
