import Platform
import Testing

@testable import Grading
@testable import Simulator

/// Tests the generation and shrinking of random histories, on a stack with an optional bug.
@Suite(.concurrent) struct RandomHistoryTests {
  private static let order: RandomHistory.Property = .init(
    "The last value in is the first out.", section: "stacks", in: "pop")

  /// - Parameter capacity: The number of values that the stack holds before it drops new ones.
  private func check(capacity: Int) -> Check {
    .randomHistories(step: "1.1", "A stack works.", call: "pop()", count: 30, length: 80) {
      history in
      var (stack, model) = ([Int](), [Int]())
      for (value, var rng) in history.events.enumerated() {
        if rng.oneIn(2) {
          history.record("push")
          model.append(value)
          if stack.count < capacity { stack.append(value) }
        } else if !model.isEmpty {
          history.record("pop")
          try history.expect(
            Self.order, "pop() returned the wrong value.",
            equal: ComparedValue("value", expected: model.popLast(), actual: stack.popLast()))
        }
      }
    }
  }

  private func shrunkViolation(capacity: Int) throws -> RuleViolation {
    let error = try #require(throws: ShrinkableViolation.self) {
      try check(capacity: capacity).run()
    }
    return try #require(try error.shrink())
  }

  @Test func `an event is numbered without counting the earlier ones`() throws {
    let check: Check = .randomHistories(step: "1.1", "", call: "pop()", count: 1, length: 1) {
      history in
      // A scan of the earlier records, which takes quadratic time, would count this one too.
      history.recordSetup("event source", "a stack")
      for _ in 1...3 { history.record("push") }
      try history.expect(false, Self.order, "", expected: "", actual: "")
    }
    let error = try #require(throws: ShrinkableViolation.self) { try check.run() }
    #expect(error.violation.facts.last?.label == "event 3")
  }

  @Test func `correct code passes`() throws {
    #expect(try check(capacity: .max).run() == nil)
    #expect(check(capacity: .max).isEngine)
  }

  @Test func `the calls before and after an expectation are timed separately`() throws {
    let monitor: CallMonitor = CallMonitor.install()
    defer { CallMonitor.installed.value = nil }
    let calls: Locked<[CallMonitor.Call?]> = Locked([])
    let property = RandomHistory.Property("A stack pops.", section: "")
    let check: Check = .randomHistories(
      step: "1.1", "A stack works.", call: "pop()", count: 1, length: 1
    ) { history in
      calls.withLock { $0.append(monitor.call) }
      try history.expect(true, property, "", expected: "", actual: "")
      calls.withLock { $0.append(monitor.call) }
    }
    _ = try check.run()
    #expect(calls.value.map { $0?.timeout } == [TimeLimit.call, TimeLimit.call])
    #expect(calls.value[0] != calls.value[1])
  }

  @Test(arguments: [0, 3, 6])
  func `a failure shrinks to the events that cause it`(_ capacity: Int) throws {
    let violation = try shrunkViolation(capacity: capacity)
    #expect(violation.facts.map(\.value) == Array(repeating: "push", count: capacity + 1) + ["pop"])
    #expect(violation.facts.last?.label == "event \(capacity + 2)")
  }

  @Test func `an unexpected error is shown with only the probes that cause it`() throws {
    struct Overflow: Error {}
    let check = Check.randomHistories(step: "1.1", "It works.", call: "pop()", count: 1, length: 1)
    {
      history in
      var probed: Set<Int> = []
      for number in 1...20 where history.shouldProbe() {
        history.record("probe \(number)")
        probed.insert(number)
        if probed.isSuperset(of: [3, 11]) { throw Overflow() }
      }
    }
    let error = try #require(throws: ShrinkableViolation.self) { try check.run() }
    let violation = try #require(try error.shrink())
    #expect(violation.facts.map(\.value) == ["probe 3", "probe 11"])
    #expect(violation.mismatch?.actual == "Overflow()")
  }

  @Test func `a property keeps its statement when it's blamed on an event`() {
    let event = RandomHistory.Property("It grows.", section: "", ids: ["1.1.grows"], in: "push")
    let violation = Self.order.during(event).violation(
      at: "1.1", "", [], expected: "1", actual: "2")
    #expect(violation.rule.id == "1.1.grows" && violation.rule.statement == "It grows.")
    #expect(violation.rule.detail == "\(Self.order.statement) (stacks)")
    #expect(violation.functions == ["push", "pop"])
  }

  @Test func `a failure cites the property, and is the same on every run`() throws {
    let violation = try shrunkViolation(capacity: 2)
    #expect(violation.rule.id == "1.1.history")
    #expect(violation.rule.detail == "The last value in is the first out. (stacks)")
    #expect(violation.functions == ["pop"])
    #expect(try shrunkViolation(capacity: 2) == violation)
  }
}
