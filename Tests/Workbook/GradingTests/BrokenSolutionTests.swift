import Curriculum
import Foundation
import Testing

@testable import Grading
@testable import Platform

/// Tests that a solution that crashes while its costs are measured doesn't change a verdict.
@Suite(.concurrent) struct BrokenSolutionTests {
  private let rule = Rule("1.1.cost", "A rule.", section: "")

  /// Grades a step with a runner that dies in a check with this call, unless it skips the solution.
  private func status(dyingIn call: String, target: GradingTarget) async throws -> StepResult.Status
  {
    func append(_ line: ReportLine) throws -> String {
      let json = String(decoding: try JSONEncoder().encode(line), as: UTF8.self)
      return "echo '\(json)' >> \"$report\""
    }
    let script = URL.temporaryDirectory.appendingPathComponent("workbook-runner-\(UUID())")
    defer { try? FileManager.default.removeItem(at: script) }
    try ShellScript.write(
      """
      while [ $# -gt 0 ]; do
        case "$1" in --report) report="$2" ;; --without-solution) skips=yes ;; esac
        shift
      done
      \(try append(.checking(rule, call: call)))
      [ -n "$skips" ] || exit 3
      \(try append(.passed(peakMemory: 0)))
      """, to: script)
    let launcher = StepLauncher(
      program: ChapterProgram(executable: script), root: URL.temporaryDirectory, writesPages: false)
    let chapter: Chapter = Curriculum.chapters[0]
    return try await launcher.grade(chapter.steps[0], of: chapter, target: target).status
  }

  @Test func `an answer is graded again without the solution`() async throws {
    #expect(try await status(dyingIn: ReferenceServer.call, target: .learner) == .passed)
  }

  @Test func `an answer's own crash is its verdict`() async throws {
    #expect(try await status(dyingIn: "first()", target: .learner) == .crashed)
  }

  @Test func `the solution's crash is its own verdict`() async throws {
    #expect(try await status(dyingIn: ReferenceServer.call, target: .solution) == .crashed)
  }
}
