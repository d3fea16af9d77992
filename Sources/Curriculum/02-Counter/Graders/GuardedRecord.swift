internal import Contracts
internal import Lab
internal import Platform
internal import Simulator

/// A number behind a mutex that no thread waits for: it shows what real threads could do.
///
/// Real threads cannot be steered, so they are played on one. Between two uses of the mutex another
/// thread may run: there, another thread's whole call is put in.
final class GuardedRecord: Guarded {
  /// Whether a body asked for the mutex that its own thread was holding.
  let usesItself = Shared(false)
  /// How often the mutex was used.
  let uses = Shared(0)
  /// Runs whenever thread 1 has given the mutex back.
  let intruder = Shared<@Sendable () -> Void>({})
  private let number = Shared(0)
  private let thread = Shared(1)
  private let isHeld = Shared(false)
  private let trace = Shared<[TaskNote]>([])

  func withLock<Result: Sendable>(_ body: (inout Int) -> Result) -> Result {
    let before = number.value
    var after = before
    if isHeld.value {
      usesItself.value = true
      tell("asks for the lock that it holds")
      return body(&after)
    }
    isHeld.value = true
    uses.value += 1
    tell("takes the lock")
    let result = body(&after)
    tell(after == before ? "reads \(before)" : "\(before) becomes \(after)")
    number.value = after
    isHeld.value = false
    tell("gives it back")
    if thread.value == 1 { intruder.value() }
    return result
  }

  /// Runs `call` as the thread with this number.
  func run(asThread other: Int, _ call: () -> Int) -> Int {
    let before = thread.value
    thread.value = other
    defer { thread.value = before }
    tell("calls nextTicket()")
    let ticket = call()
    tell("has ticket \(ticket)")
    return ticket
  }

  /// The finding, with what the threads did as its trace.
  func showing(_ finding: Finding) -> Finding {
    var finding = finding
    finding.trace = trace.value
    return finding
  }

  private func tell(_ text: String) {
    trace.value.append(TaskNote(time: .zero, lane: "thread \(thread.value)", text: text))
  }
}
