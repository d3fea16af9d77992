internal import Contracts
internal import Platform
internal import Simulator

/// The lock of one `State`. Notes which tasks get it, in which order, and whether two ever have it
/// at once.
final class LockMonitor<State: CounterChapter>: Sendable {
  /// Why, and when, a task went on without the lock.
  struct FailedAcquire: Sendable {
    let error: String
    let time: Duration
  }

  /// Two tasks that had the lock at the same time.
  struct Overlap: Sendable {
    let first, second: Int
    /// Whether the second one had waited, so that a release woke it.
    let wasWoken: Bool
  }

  /// A task captures it before it starts: work after its last call would be one more job in the
  /// schedule.
  let state: State
  let simulation: Simulation
  /// The tasks that have had the lock, in the order in which they got it.
  let order = Locked<[Int]>([])
  let overlap = Locked<Overlap?>(nil)
  /// The tasks that went on without the lock.
  let failures = Locked<[Int: FailedAcquire]>([:])
  private let holder = Locked<Int?>(nil)
  /// The task whose question for the lock was the last event.
  private let lastRequester = Locked<Int?>(nil)

  init(_ state: State, in simulation: Simulation) {
    self.state = state
    self.simulation = simulation
  }

  /// A task that comes at this second, takes the lock, holds it for some seconds and gives it back.
  func task(_ number: Int, at second: Int, holding seconds: Int = 0) -> ScheduledTask {
    ScheduledTask(second) { [state] in
      await state.holdLock(task: number, for: seconds, monitor: self)
    }
  }

  /// A task that is cancelled. It asks for the lock when it comes, or at the second `askingAt`.
  func task(_ number: Int, at second: Int, acquiringAt: Int? = nil, cancelledAt: Int)
    -> ScheduledTask
  {
    ScheduledTask(second) { [self, state] in
      await simulation.cancel(atSecond: cancelledAt, onCancel: { record(number, "is cancelled") }) {
        if let acquiringAt { await self.simulation.sleep(untilSecond: acquiringAt) }
        await state.holdLock(task: number, monitor: self)
      }
    }
  }

  func willAcquire(_ number: Int) {
    record(number, "asks for the lock")
    lastRequester.value = number
  }

  func didAcquire(_ number: Int) {
    record(number, "has the lock")
    if let first = holder.value, overlap.value == nil {
      overlap.value = Overlap(first: first, second: number, wasWoken: lastRequester.value != number)
    }
    lastRequester.value = nil
    holder.value = number
    order.value.append(number)
  }

  func willRelease(_ number: Int) {
    record(number, "releases it")
    if holder.value == number { holder.value = nil }
    lastRequester.value = nil
  }

  func didFail(_ number: Int, _ error: any Error) {
    record(number, "throws \(error)")
    failures.value[number] = FailedAcquire(error: "\(error)", time: simulation.now)
  }

  private func record(_ number: Int, _ text: String) { simulation.record("task \(number)", text) }
}

extension CounterChapter {
  /// Takes the lock, holds it for a while, and gives it back. It is recorded on the actor, so that
  /// the events stand in their real order.
  func holdLock(task number: Int, for seconds: Int = 0, monitor: LockMonitor<Self>) async {
    monitor.willAcquire(number)
    do { try await acquire() } catch { return monitor.didFail(number, error) }
    monitor.didAcquire(number)
    await sleepOffActor(for: .seconds(seconds), monitor.simulation)
    monitor.willRelease(number)
    release()
  }

  /// Takes the lock and keeps it.
  func takeLock(task number: Int, monitor: LockMonitor<Self>) async {
    monitor.willAcquire(number)
    do { try await acquire() } catch { return monitor.didFail(number, error) }
    monitor.didAcquire(number)
  }

  /// Holds the lock twice, the second time as soon as possible after the first.
  func holdLockTwice(task number: Int, for seconds: Int, monitor: LockMonitor<Self>) async {
    await holdLock(task: number, for: seconds, monitor: monitor)
    await holdLock(task: number, monitor: monitor)
  }

  /// Time spent off the actor, which serves others meanwhile.
  private nonisolated func sleepOffActor(for duration: Duration, _ simulation: Simulation) async {
    if duration > .zero { try? await simulation.clock.sleep(for: duration) }
  }
}

/// What tasks do from a given second on.
struct ScheduledTask: Sendable {
  let second: Int
  let body: @Sendable () async -> Void

  init(_ second: Int, _ task: @escaping @Sendable () async -> Void) {
    self.second = second
    self.body = task
  }
}

extension Simulation {
  /// Starts each task at its second, the earliest first, and waits for all of them.
  func runScheduled(_ entrances: [ScheduledTask]) async {
    await withDiscardingTaskGroup { group in
      for entrance in entrances {
        await sleep(untilSecond: entrance.second)
        group.addTask(operation: entrance.body)
      }
    }
  }

  func sleep(untilSecond second: Int) async {
    let wait = Duration.seconds(second) - now
    if wait > .zero { try? await clock.sleep(for: wait) }
  }

  /// Runs `task` and cancels it at that second.
  func cancel(
    atSecond second: Int, onCancel tell: () -> Void, _ task: @escaping @Sendable () async -> Void
  ) async {
    await withDiscardingTaskGroup { group in
      group.addTask(operation: task)
      await sleep(untilSecond: second)
      tell()
      group.cancelAll()
    }
  }
}
