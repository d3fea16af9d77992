internal import Contracts
internal import Grading
internal import Simulator

/// A mutex that simulates thread interleavings on a single thread.
///
/// Real threads can't be scheduled deterministically. Instead, whenever thread 1 unlocks the mutex,
/// a check can run another simulated thread's entire call.
final class SimulatedMutex: Guarded {
  /// Whether a thread tried to lock the mutex while already holding it.
  let wasReentered = SharedVariable(false)
  let lockCount = SharedVariable(0)
  /// Called each time thread 1 unlocks the mutex.
  let onUnlock = SharedVariable<@Sendable () -> Void>({})
  private let number = SharedVariable(0)
  private let thread = SharedVariable(1)
  private let isHeld = SharedVariable(false)
  private let trace = SharedVariable<[TaskEvent]>([])

  func withLock<Result: Sendable>(_ body: (inout Int) -> Result) -> Result {
    let before = number.value
    var after = before
    if isHeld.value {
      wasReentered.value = true
      record("tries to lock again")
      return body(&after)
    }
    isHeld.value = true
    lockCount.value += 1
    record("locks")
    let result = body(&after)
    record(after == before ? "reads \(before)" : "changes \(before) to \(after)")
    number.value = after
    isHeld.value = false
    record("unlocks")
    if thread.value == 1 { onUnlock.value() }
    return result
  }

  /// Runs `call` as the given simulated thread.
  func run(asThread other: Int, _ call: () -> Int) -> Int {
    let before = thread.value
    thread.value = other
    defer { thread.value = before }
    record("calls nextTicket()")
    let ticket = call()
    record("gets ticket \(ticket)")
    return ticket
  }

  /// Returns the violation with the threads' events as its trace.
  func attachingTrace(_ violation: RuleViolation) -> RuleViolation {
    var violation = violation
    violation.trace = trace.value
    return violation
  }

  private func record(_ text: String) {
    trace.value.append(TaskEvent(time: .zero, lane: "thread \(thread.value)", text: text))
  }
}
