internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// Something that takes its time, and a record of what became of it.
struct SimulatedOperation: Sendable {
  /// What it does when it is cancelled.
  enum CancellationBehavior: CaseIterable, Sendable {
    case throwsCancellationError
    case ignoresCancellation
    case throwsAnotherError
  }

  let world: TasksEnvironment
  let duration: Duration
  /// How long it goes on after it was cancelled.
  var cleanup = Duration.zero
  var onCancel = CancellationBehavior.throwsCancellationError
  /// When it noticed that it was cancelled; nil if it never did.
  let cancellationTime = Locked<Duration?>(nil)
  /// Whether it is over, however it ended.
  let hasFinished = Locked(false)

  /// What comes of running it with a deadline.
  func outcome(within limit: Duration, on state: some TasksChapter) async -> CallOutcome<Int> {
    await world.outcome { try await state.withDeadline(limit) { try await run() } }
  }

  func run() async throws -> Int {
    world.record("operation", "begins")
    defer { hasFinished.value = true }
    do {
      if onCancel == .ignoresCancellation {
        await world.sleepIgnoringCancellation(duration)
      } else {
        try await world.clock.sleep(for: duration)
      }
    } catch {
      cancellationTime.value = world.now
      world.record("operation", "is cancelled")
      if cleanup > .zero {
        await world.sleepIgnoringCancellation(cleanup)
        world.record("operation", "has cleaned up")
      }
      throw onCancel == .throwsAnotherError ? WorkbookError.interrupted : error
    }
    world.record("operation", "has 7")
    return 7
  }
}
