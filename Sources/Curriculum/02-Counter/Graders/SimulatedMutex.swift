internal import Contracts
internal import Grading
internal import Simulator

/// A mutex that simulates thread interleavings on a single thread.
///
/// Real threads can't be scheduled deterministically. Instead, whenever thread 1 unlocks the mutex,
/// a check can run another simulated thread's entire call.
final class SimulatedMutex: IntMutex {
  /// Whether a thread tried to lock the mutex while already holding it.
  let wasReentered = SharedVariable(false)
  let lockCount = SharedVariable(0)
  /// Called each time thread 1 unlocks the mutex.
  let onUnlock = SharedVariable<@Sendable () -> Void>({})
  private let number = SharedVariable(0)
  private let currentThread = SharedVariable(1)
  private let isHeld = SharedVariable(false)
  private let trace = SharedVariable<[TaskEvent]>([])

  func withLock<Result: Sendable>(_ body: (inout Int) -> Result) -> Result {
    let oldValue = number.value
    var newValue = oldValue
    if isHeld.value {
      wasReentered.value = true
      record("tries to lock again")
      return body(&newValue)
    }
    isHeld.value = true
    lockCount.value += 1
    record("locks")
    let result = body(&newValue)
    record(newValue == oldValue ? "reads \(oldValue)" : "changes \(oldValue) to \(newValue)")
    number.value = newValue
    isHeld.value = false
    record("unlocks")
    if currentThread.value == 1 { onUnlock.value() }
    return result
  }

  func run(asThread other: Int, _ call: () -> Int) -> Int {
    let previousThread = currentThread.value
    currentThread.value = other
    defer { currentThread.value = previousThread }
    record("calls nextTicket()")
    let ticket = call()
    record("gets ticket \(ticket)")
    return ticket
  }

  /// Throws a violation if `condition` is false. The violation's trace shows the threads' events.
  func expect(
    _ condition: Bool, _ check: CheckContext, _ summary: String, expected: String, actual: String
  ) throws {
    guard !condition else { return }
    var violation = check.violation(summary, expected: expected, actual: actual)
    violation.trace = trace.value
    throw violation
  }

  private func record(_ text: String) {
    trace.value.append(TaskEvent(time: .zero, lane: "thread \(currentThread.value)", text: text))
  }
}
