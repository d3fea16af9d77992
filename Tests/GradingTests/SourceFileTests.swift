import Testing

@testable import Grading
@testable import SwiftSource

extension SourceFile {
  func forbiddenCalls(in step: Step) -> [ForbiddenAPI.Call] {
    forbiddenCalls(in: step, path: "State.swift", otherFiles: [], inheritedPaths: []).map(\.call)
  }
}

/// Tests the analysis of a learner's source file, which doesn't use the compiler.
@Suite(.concurrent) struct SourceFileTests {
  private let source = """
    import Foundation
    // usleep(1) in a comment does not count
    actor State {
      func first() async {
        let text = "Date() in a string does not"
        await clock.sleep(for: .seconds(1))
        helper()
      }
      func helper() {
        print("but \\(Date()) in an interpolation does")
      }
      func increment(pausing pause: Pause) async { await pause() }
      func increment(upTo limit: Int, asking other: Permission) async -> Bool {
        exit(0)
      }
      func unrelated() { usleep(5) }
    }
    """

  private func step(_ functions: String...) -> Step { Step("9.1", "A step", functions) }

  @Test func `functions are found by name and by argument labels`() {
    let file = SourceFile(source)
    #expect(file.line(of: "first") == 4)
    #expect(file.line(of: "increment(pausing:)") == 12)
    #expect(file.line(of: "increment(upTo:asking:)") == 13)
    #expect(file.line(of: "missing") == nil)
  }

  @Test func `protocol requirements aren't treated as functions`() {
    let file = SourceFile(
      """
      protocol Server {
        init(_ setup: Setup)
        func observe(_ term: Term)
        var report: Report { get }
        func receive(_ request: Vote) -> Reply
      }
      extension State { func receive() {} }
      """)
    #expect(file.functions.map(\.line) == [7])
  }

  @Test func `parameter types distinguish overloads with the same labels`() {
    let file = SourceFile(
      """
      actor State {
        func receive(_ request: RequestVote) -> RequestVote.Reply { todo("") }
        func receive(_ request: AppendEntries) -> AppendEntries.Reply { todo("") }
        func notify(_ all: [String: any Peer], by: Int = 3, _ done: @escaping (Int) -> Void) {}
      }
      """)
    #expect(file.line(of: "receive(_: RequestVote)") == 2)
    #expect(file.line(of: "receive(_: AppendEntries)") == 3)
    #expect(file.line(of: "notify(_: [String:any Peer], by: Int, _: @escaping(Int)->Void)") == 4)
  }

  @Test func `comments and strings are ignored, but interpolations aren't`() {
    let calls = SourceFile(source).forbiddenCalls(in: step("first"))
    #expect(calls.map(\.line) == [10])
    #expect(calls.map(\.spelling) == ["Date"])
    #expect(calls.map(\.rule.id) == ["handed-in.time"])
  }

  @Test func `a step is responsible only for the functions it calls`() {
    let file = SourceFile(source)
    #expect(file.forbiddenCalls(in: step("increment(pausing:)")).isEmpty)
    #expect(
      file.forbiddenCalls(in: step("increment(upTo:asking:)")).map(\.rule.id) == [
        "isolation.ending"
      ])
  }

  @Test func `forbidden calls outside functions count against every step`() {
    let file = SourceFile("actor State {\n let started = Date()\n func first() {}\n}")
    #expect(file.forbiddenCalls(in: step("first")).map(\.line) == [2])
  }

  @Test(arguments: [
    ("try await Task.sleep(for: .seconds(1))", "handed-in.time"),
    ("try await Task<Never, Never>.sleep(nanoseconds: 1)", "handed-in.time"),
    ("try await Task.sleep(for: clock.minimumResolution)", "handed-in.time"),
    ("try await Task.sleep(for: .seconds(1), clock: .continuous)", "handed-in.time"),
    ("usleep(10)", "handed-in.time"), ("sleep(1)", "handed-in.time"),
    ("Thread.sleep(forTimeInterval: 1)", "handed-in.time"), ("_ = Date()", "handed-in.time"),
    ("_ = ContinuousClock.now", "handed-in.time"),
    ("let clock: any Clock<Duration> = .continuous", "handed-in.time"),
    ("_ = Int.random(in: 1...4)", "handed-in.chance"), ("_ = UUID()", "handed-in.chance"),
    ("names.shuffled()", "handed-in.chance"),
    ("DispatchQueue.global().async {}", "handed-in.threads"),
    ("Thread { }.start()", "handed-in.threads"),
    ("final class Box: @unchecked Sendable {}", "isolation.walls"),
    ("nonisolated(unsafe) var x = 1", "isolation.walls"), ("exit(1)", "isolation.ending"),
  ])
  func `each forbidden call maps to its rule`(_ call: String, _ rule: String) {
    let file = SourceFile("actor State {\n func first() {\n \(call)\n }\n}")
    let violations = file.forbiddenCalls(in: step("first"))
    #expect(violations.map(\.rule.id) == [rule])
    #expect(violations.map(\.line) == [3])
    #expect(
      violations.allSatisfy { call.replacing("Never, ", with: "Never,").contains($0.spelling) })
  }

  @Test(arguments: [
    "try await clock.sleep(for: .seconds(1))", "timer.exit(0)", "func sleep(_ n: Int) {}",
    "func sleep() {}; sleep()", "try await Task.sleep(for: .seconds(1), clock: clock)",
    "names.shuffled(using: &generator)", "Int.random(in: 1...4, using: &generator)",
    "let random = 4", "// Task.sleep", "/* /* exit(0) */ usleep(1) */",
    "_ = \"\"\"\n exit(0)\n \"\"\"",
    "_ = #\"\\(exit(0))\"#", "await Task.yield()", "async let one = read()",
  ])
  func `code that only resembles a forbidden call is allowed`(_ line: String) {
    let file = SourceFile("actor State {\n func first() {\n \(line)\n }\n}")
    #expect(file.forbiddenCalls(in: step("first")).isEmpty)
  }

  @Test func `a malformed file is parsed on a best-effort basis`() {
    let file = SourceFile("actor State {\n func first( {\n let x = \"no end\n }")
    #expect(file.line(of: "first") == nil)
    #expect(SourceFile("").functions.isEmpty)
  }

  @Test func `a step's suspension points are found`() {
    #expect(SourceFile(source).awaitLines(reachableFrom: ["first"]) == [6])
  }
}
