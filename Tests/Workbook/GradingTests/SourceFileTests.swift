import Testing

@testable import Grading
@testable import SwiftSource

extension SourceFile {
  func forbiddenCalls(in step: Step) -> [ForbiddenAPI.Call] {
    forbiddenCalls(from: step.functions, path: "State.swift", otherFiles: [], inheritedPaths: [])
      .map(\.call)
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
    #expect(calls.map(\.rule.id) == ["injected.clock"])
  }

  @Test func `a step is responsible only for the functions it calls`() {
    let file = SourceFile(source)
    #expect(file.forbiddenCalls(in: step("increment(pausing:)")).isEmpty)
    #expect(
      file.forbiddenCalls(in: step("increment(upTo:asking:)")).map(\.rule.id) == [
        "isolation.no-exit"
      ])
  }

  @Test func `forbidden calls outside functions count against every step`() {
    let file = SourceFile("actor State {\n let started = Date()\n func first() {}\n}")
    #expect(file.forbiddenCalls(in: step("first")).map(\.line) == [2])
  }

  @Test(arguments: [
    ("try await Task.sleep(for: .seconds(1))", "injected.clock"),
    ("try await Task<Never, Never>.sleep(nanoseconds: 1)", "injected.clock"),
    ("try await Task.sleep(for: clock.minimumResolution)", "injected.clock"),
    ("try await Task.sleep(for: .seconds(1), clock: .continuous)", "injected.clock"),
    ("usleep(10)", "injected.clock"), ("sleep(1)", "injected.clock"),
    ("Thread.sleep(forTimeInterval: 1)", "injected.clock"), ("_ = Date()", "injected.clock"),
    ("_ = ContinuousClock.now", "injected.clock"),
    ("let clock: any Clock<Duration> = .continuous", "injected.clock"),
    ("_ = Int.random(in: 1...4)", "injected.randomness"), ("_ = UUID()", "injected.randomness"),
    ("names.shuffled()", "injected.randomness"),
    ("DispatchQueue.global().async {}", "injected.threads"),
    ("Thread { }.start()", "injected.threads"),
    ("final class Box: @unchecked Sendable {}", "isolation.unchecked"),
    ("nonisolated(unsafe) var x = 1", "isolation.unchecked"), ("exit(1)", "isolation.no-exit"),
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
