import Curriculum
import SwiftSource
import Testing

@testable import Grading
@testable import Platform

@Suite(.concurrent) struct YieldLoopTests {
  /// Ways to count, in which BODY stands for the rest of the loop's body.
  private static let counts: [String] = [
    "for _ in 0..<20 { BODY }", "for attempt in 1...limit {\nBODY\n}", "for _ in peers { BODY }",
    "for _ in stride(from: 20, to: 0, by: -1) { BODY }",
    "for _ in 0..<20 where !Task.isCancelled { BODY }",
    "var i = 0; while i < 20 { BODY; i += 1 }", "var i: Int = 20; while (0 != i) { i -= 1; BODY }",
    "var i = 0; while i <= Self.limit * 2, !Task.isCancelled { i = i + 1\nBODY }",
    "var i = 0; while true { BODY; i += 1; if i == 20 { break } }",
    "var i = 0; repeat { BODY; i+=1 } while i<20",
    "var i = 9; repeat {\nBODY\ni -= 1\n} while i > 0",
  ]

  private func calls(in code: String) -> [ForbiddenAPI.Call] {
    ForbiddenAPI.calls(in: SourceFile("func f() async {\n\(code)\nisHeld = true\n}").tokens)
  }

  @Test(
    arguments: counts,
    [
      "await Task.yield()", "await Task<Never, Never>.yield() // Let others run.",
      "await Task.yield(); await Task.yield()", "try Task.checkCancellation(); await Task.yield()",
      #"print("waiting for \(holder(of: lock))"); await Task.yield()"#,
    ])
  func `a loop that only yields is a sleep`(_ loop: String, _ body: String) {
    let found: [ForbiddenAPI.Call] = calls(in: loop.replacing("BODY", with: body + "\n"))
    #expect(found.map(\.line) == [2] && found.allSatisfy(\.isSleep))
  }

  @Test(
    arguments: counts,
    [
      "if isReady { break }; await Task.yield()", "total += 1; await Task.yield()",
      "guard await other.isBusy else { return }; await Task.yield()", "step(); await Task.yield()",
      "continuation.yield(1)",
    ])
  func `a loop that polls or works between its yields isn't`(_ loop: String, _ body: String) {
    #expect(calls(in: "var total = 0; " + loop.replacing("BODY", with: body)) == [])
  }

  @Test(arguments: [
    "await Task.yield()", "while !isReady { await Task.yield() }",
    "while !Task.isCancelled { await Task.yield() }", "repeat { await Task.yield() } while isBusy",
    "var left = 3; start { left -= 1 }; while left > 0 { await Task.yield() }",
    "var i = 0; while i < 20 && !isReady { i += 1; await Task.yield() }",
    "var i = 0; while i < 20, waiters.isEmpty { i += 1; await Task.yield() }",
    "var i = 0; repeat { i += 1; await Task.yield() } while i < 20\n&& !isReady",
    "var spins = 0; while isBusy { spins += 1; await Task.yield() }",
    "var seen = version; while seen != version { seen = version; await Task.yield() }",
    "while lastApplied < commitIndex { lastApplied += 1; await Task.yield() }",
    "for _ in 0..<20 where !isReady { await Task.yield() }",
    "for await _ in signals { await Task.yield() }",
    "for _ in (0...).prefix(while: { _ in !isReady }) { await Task.yield() }",
    "// for _ in 0..<20 { await Task.yield() }",
  ])
  func `neither is a loop that a condition can end`(_ code: String) {
    #expect(calls(in: code) == [])
  }

  @Test(
    arguments: ["for _ in 0..<20 { await Task.yield() }", "try? await Task.sleep(for: delay)"],
    Curriculum.chapters.flatMap(\.steps).map(\.number))
  func `the failure says to delete the wait, and suggests a yield only where the step does`(
    _ wait: String, _ number: String
  ) throws {
    let step: Step = try #require(Curriculum.step(number)).step
    let violation: RuleViolation = try #require(calls(in: wait).first).violation(in: step)
    #expect(violation.summary.hasPrefix("Line 2 "))
    #expect(violation.summary.contains(/doesn't fix a race.*delete the wait.*continuation/))
    let text: String = "\(violation.summary) \(violation.mismatch?.expected ?? "")"
    #expect(text.contains("Task.yield") == (number == "1.5" && wait.contains("sleep")))
  }
}
