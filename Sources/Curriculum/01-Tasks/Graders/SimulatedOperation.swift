internal import Contracts
internal import Lab
internal import Platform
internal import Simulator

/// Something that takes its time, and a record of what became of it.
struct SimulatedOperation: Sendable {
  /// What it does when it is cancelled.
  enum Manner: CaseIterable, Sendable {
    case throwsCancellationError
    case takesNoNotice
    case throwsAnotherError
  }

  let world: TasksWorld
  let duration: Duration
  /// How long it goes on after it was cancelled.
  var cleanup = Duration.zero
  var manner = Manner.throwsCancellationError
  /// When it noticed that it was cancelled; nil if it never did.
  let cancelled = Shared<Duration?>(nil)
  /// Whether it is over, however it ended.
  let hasEnded = Shared(false)

  /// What comes of running it with a deadline.
  func outcome(within limit: Duration, on state: some TasksChapter) async -> CallOutcome<Int> {
    await world.outcome { try await state.withDeadline(limit) { try await run() } }
  }

  func run() async throws -> Int {
    world.record("operation", "begins")
    defer { hasEnded.value = true }
    do {
      if manner == .takesNoNotice {
        await world.sleepThrough(duration)
      } else {
        try await world.clock.sleep(for: duration)
      }
    } catch {
      cancelled.value = world.now
      world.record("operation", "is cancelled")
      if cleanup > .zero {
        await world.sleepThrough(cleanup)
        world.record("operation", "has cleaned up")
      }
      throw manner == .throwsAnotherError ? Trouble.interrupted : error
    }
    world.record("operation", "has 7")
    return 7
  }
}
