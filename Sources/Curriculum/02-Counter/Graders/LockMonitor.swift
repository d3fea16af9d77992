internal import Contracts
internal import Simulator

/// Records the order in which tasks acquire a `State`'s lock, and detects overlapping holders.
final class LockMonitor<State: CounterContract>: Sendable {
  struct FailedAcquire: Sendable {
    let error: String
    let time: Duration
  }

  /// Two tasks that held the lock at the same time.
  struct Overlap: Sendable {
    let first, second: Int
    /// Whether the second task had been waiting, which means that `release()` resumed it.
    let wasWoken: Bool
  }

  /// The state under test. Tasks capture it directly. Reading it through the monitor could leave
  /// cleanup work after a task's last `await`, and that work would add a job to every schedule.
  let state: State
  let simulation: Simulation
  let acquisitionOrder = SharedVariable<[Int]>([])
  /// When each task's latest call to `acquire()` returned.
  let acquisitionTimes: SharedVariable<[Int: Duration]> = SharedVariable([:])
  let overlap = SharedVariable<Overlap?>(nil)
  /// The failed calls to `acquire()`, keyed by task.
  let failures = SharedVariable<[Int: FailedAcquire]>([:])
  private let holder = SharedVariable<Int?>(nil)
  /// The task that just called `acquire()`, if nothing else has happened since.
  private let lastRequester = SharedVariable<Int?>(nil)

  init(_ state: State, simulation: Simulation) {
    self.state = state
    self.simulation = simulation
  }

  /// Returns a task that starts at `second`, acquires the lock, holds it, and releases it.
  func task(_ number: Int, startingAt second: Int, holdingFor seconds: Int = 0) -> ScheduledTask {
    ScheduledTask(atSecond: second) { [state] in
      await state.holdLock(task: number, for: seconds, monitor: self)
    }
  }

  /// Returns a task that calls `acquire()`, immediately by default, and gets canceled.
  func task(_ number: Int, startingAt second: Int, acquiringAt: Int? = nil, canceledAt: Int)
    -> ScheduledTask
  {
    ScheduledTask(atSecond: second) { [self, state] in
      await simulation.runAndCancel(
        atSecond: canceledAt, onCancel: { record(number, "is canceled") }
      ) {
        if let acquiringAt { await self.simulation.sleep(untilSecond: acquiringAt) }
        await state.holdLock(task: number, monitor: self)
      }
    }
  }

  func willAcquire(_ number: Int) {
    record(number, "calls acquire()")
    lastRequester.value = number
  }

  func didAcquire(_ number: Int) {
    record(number, "holds the lock")
    if let first = holder.value, overlap.value == nil {
      overlap.value = Overlap(first: first, second: number, wasWoken: lastRequester.value != number)
    }
    lastRequester.value = nil
    holder.value = number
    acquisitionOrder.value.append(number)
    acquisitionTimes.value[number] = simulation.now
  }

  func willRelease(_ number: Int) {
    record(number, "calls release()")
    if holder.value == number { holder.value = nil }
    lastRequester.value = nil
  }

  func didFail(_ number: Int, _ error: any Error) {
    record(number, "throws \(error)")
    failures.value[number] = FailedAcquire(error: "\(error)", time: simulation.now)
  }

  private func record(_ number: Int, _ text: String) { simulation.record("task \(number)", text) }
}

extension CounterContract {
  /// Acquires the lock, holds it for `seconds`, and releases it.
  ///
  /// The events are recorded on the actor so that they appear in their true order.
  func holdLock(task number: Int, for seconds: Int = 0, monitor: LockMonitor<Self>) async {
    monitor.willAcquire(number)
    do { try await acquire() } catch { return monitor.didFail(number, error) }
    monitor.didAcquire(number)
    await sleepOffActor(for: .seconds(seconds), monitor.simulation)
    monitor.willRelease(number)
    release()
  }

  func holdLockForever(task number: Int, monitor: LockMonitor<Self>) async {
    monitor.willAcquire(number)
    do { try await acquire() } catch { return monitor.didFail(number, error) }
    monitor.didAcquire(number)
  }

  func holdLockTwice(task number: Int, for seconds: Int, monitor: LockMonitor<Self>) async {
    await holdLock(task: number, for: seconds, monitor: monitor)
    await holdLock(task: number, monitor: monitor)
  }

  /// Leaves the actor for `duration`, so that other tasks can run on it.
  private nonisolated func sleepOffActor(for duration: Duration, _ simulation: Simulation) async {
    if duration > .zero { try? await simulation.clock.sleep(for: duration) }
  }
}

struct ScheduledTask: Sendable {
  let second: Int
  let body: @Sendable () async -> Void

  init(atSecond second: Int, _ body: @escaping @Sendable () async -> Void) {
    self.second = second
    self.body = body
  }
}

extension Simulation {
  /// Starts the tasks, which must be sorted by time, and waits for them all.
  func runScheduled(_ tasks: [ScheduledTask]) async {
    await withDiscardingTaskGroup { group in
      for task in tasks {
        await sleep(untilSecond: task.second)
        group.addTask(operation: task.body)
      }
    }
  }

  func sleep(untilSecond second: Int) async {
    let wait = Duration.seconds(second) - now
    if wait > .zero { try? await clock.sleep(for: wait) }
  }

  func runAndCancel(
    atSecond second: Int, onCancel: () -> Void, _ task: @escaping @Sendable () async -> Void
  ) async {
    await withDiscardingTaskGroup { group in
      group.addTask(operation: task)
      await sleep(untilSecond: second)
      onCancel()
      group.cancelAll()
    }
  }
}
