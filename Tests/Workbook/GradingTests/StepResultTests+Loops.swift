import Foundation
import Testing

@testable import Grading
@testable import Platform
@testable import SwiftSource

/// Tests for code that's stopped at an arbitrary point, where the innermost frame may be innocent.
extension StepResultTests {
  /// Returns the result of a process that stopped with frames on these lines, innermost first.
  private func stop(
    at lines: [Int], loop header: String, marker: String = ExceededLimit.loop.marker,
    signal: Int32 = SIGTRAP, depth: Int = 0, inside innerFrames: [String] = []
  ) -> StepResult {
    let code = """
      actor State {
        func first() {
          middle()
        }
        func middle() {
          \(header) {
            inner()
          }
        }
        func inner() {
          for peer in peers { print(peer) }
        }
        var isBusy: Bool { true }
      }
      """
    let frames: [String] = lines.map {
      "  \(depth)   0x0000 f() + 1 in runner at /x/\(file):\($0):3"
    }
    return makeResult(
      [checkingLine], output: ([marker] + innerFrames + frames).joined(separator: "\n"),
      exitStatus: .signaled(signal), source: SourceFile(code))
  }

  @Test(
    arguments: [
      "while isBusy", "while peers.contains(where: { $0 > 1 })", "repeat", "for _ in 1...",
    ],
    [[11, 7, 3], [7, 3]])
  func `wherever a loop is stopped, its own function is named`(header: String, lines: [Int]) {
    let result: StepResult = stop(at: lines, loop: header)
    #expect(result.violation?.summary.hasPrefix("middle() never returned") == true)
    #expect(result.position?.line == 7)
    #expect(result.isPositionGuessed)
    #expect(result.violation?.facts == (lines[0] == 11 ? [Fact("was running in", "inner()")] : []))
  }

  @Test func `without an unbounded loop, only the outermost call is known not to return`() {
    let result: StepResult = stop(at: [11, 7, 3], loop: "for _ in 1...count")
    #expect(result.violation?.summary.hasPrefix("first() never returned") == true)
    #expect(result.location?.stack.map(\.position.line) == [3, 7, 11])
  }

  @Test(arguments: ["State.inner()", "closure #1 in State.inner()", "inner<A>()"], [false, true])
  func `a call that's stopped at an instruction with no line is still on the stack`(
    symbol: String, isInLibrary: Bool
  ) {
    let library: [String] = isInLibrary ? ["  0   0x0000 swift_retain + 9 in libswiftCore.so"] : []
    let frame: String = "  1   0x0000 \(symbol) + 118 in runner at /x/\(file)"
    let result: StepResult = stop(at: [7, 3], loop: "while isBusy", inside: library + [frame])
    #expect(result.location?.stack.map(\.name) == ["first()", "middle()", "inner()"])
  }

  @Test(arguments: [true, false])
  func `a looping function is named even if its frame has no line, or is missing`(hasFrame: Bool) {
    let frame: String = "  1   0x0000 State.middle() + 118 in runner at /x/\(file)"
    let result: StepResult = stop(at: [3], loop: "while isBusy", inside: hasFrame ? [frame] : [])
    #expect(result.violation?.summary.hasPrefix("middle() never returned") == true)
  }

  @Test(arguments: [10, 12])
  func `a loop is named even if a stop at its callee's entry or exit hides its frame`(line: Int) {
    let result: StepResult = stop(at: [line, 3], loop: "while isBusy")
    #expect(result.violation?.summary.hasPrefix("middle() never returned") == true)
    #expect(result.location?.stack.map(\.position.line) == [3, 7, line])
  }

  @Test(arguments: [("", "middle()"), ("public ", "inner()")])
  func `a hidden loop is assumed only if the grader can't have made the call`(
    access: String, culprit: String
  ) {
    let code: String = """
      actor State {
        public func middle() { while isBusy { inner() } }
        \(access)func inner() {}
      }
      """
    let result: StepResult = makeResult(
      [checkingLine],
      output: ExceededLimit.loop.marker + "\n  0   0x0000 f() + 1 in runner at /x/\(file):3:3",
      exitStatus: .signaled(SIGTRAP), source: SourceFile(code))
    #expect(result.violation?.summary.hasPrefix("\(culprit) never returned") == true)
  }

  @Test func `a computed property with no line is on the stack too`() {
    let frame: String = "  1   0x0000 State.isBusy.getter + 118 in runner at /x/\(file)"
    let result: StepResult = stop(at: [6, 3], loop: "while isBusy", inside: [frame])
    #expect(result.location?.stack.map(\.name) == ["first()", "middle()", "isBusy"])
  }

  @Test(arguments: [("State.inner()", 10), ("closure #1 in State.middle()", 7)])
  func `a crash with no line is blamed on its own function`(symbol: String, line: Int) {
    let result: StepResult = stop(
      at: [7, 3], loop: "do", marker: "x.swift:1: Fatal error: no", signal: SIGILL,
      inside: ["  1   0x0000 \(symbol) + 118 in runner at /x/\(file)"])
    #expect(result.position?.line == line)
  }

  @Test func `a loop that runs out of memory is named too`() {
    let result: StepResult = stop(
      at: [11, 7, 3], loop: "while true", marker: ExceededLimit.memory.marker)
    #expect(result.violation?.summary == "middle() crashed: it exceeded the memory limit.")
  }

  @Test func `a stack overflow names the recursive function`() {
    let lines: [Int] = [11] + Array(repeating: 7, count: 4)
    let result: StepResult = stop(at: lines, loop: "do", marker: "", signal: SIGSEGV, depth: 9_000)
    #expect(result.violation?.summary.hasPrefix("middle() crashed: the stack overflowed") == true)
  }

  @Test func `a trap inside a loop keeps its own line`() {
    let result: StepResult = stop(
      at: [11, 7, 3], loop: "while true", marker: "x.swift:1: Fatal error: no", signal: SIGILL)
    #expect(result.violation?.summary == "inner() crashed: no.")
  }
}
