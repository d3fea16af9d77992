internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// A number behind a mutex that no thread waits for: it shows what real threads could do.
///
/// Real threads cannot be steered, so they are played on one. Between two uses of the mutex another
/// thread may run: there, another thread's whole call is put in.
final class SimulatedMutex: Guarded {
  /// Whether a body asked for the mutex that its own thread was holding.
  let wasReentered = Locked(false)
  /// How often the mutex was used.
  let lockCount = Locked(0)
  /// Runs whenever thread 1 has given the mutex back.
  let onUnlock = Locked<@Sendable () -> Void>({})
  private let number = Locked(0)
  private let thread = Locked(1)
  private let isHeld = Locked(false)
  private let trace = Locked<[TaskEvent]>([])

  func withLock<Result: Sendable>(_ body: (inout Int) -> Result) -> Result {
    let before = number.value
    var after = before
    if isHeld.value {
      wasReentered.value = true
      record("asks for the lock that it holds")
      return body(&after)
    }
    isHeld.value = true
    lockCount.value += 1
    record("takes the lock")
    let result = body(&after)
    record(after == before ? "reads \(before)" : "\(before) becomes \(after)")
    number.value = after
    isHeld.value = false
    record("gives it back")
    if thread.value == 1 { onUnlock.value() }
    return result
  }

  /// Runs `call` as the thread with this number.
  func run(asThread other: Int, _ call: () -> Int) -> Int {
    let before = thread.value
    thread.value = other
    defer { thread.value = before }
    record("calls nextTicket()")
    let ticket = call()
    record("has ticket \(ticket)")
    return ticket
  }

  /// The finding, with what the threads did as its trace.
  func attachingTrace(_ finding: RuleViolation) -> RuleViolation {
    var finding = finding
    finding.trace = trace.value
    return finding
  }

  private func record(_ text: String) {
    trace.value.append(TaskEvent(time: .zero, lane: "thread \(thread.value)", text: text))
  }
}
