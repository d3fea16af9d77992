internal import Contracts
internal import Platform
internal import Simulator

/// The lock of one `State`. Notes which tasks get it, in which order, and whether two ever have it
/// at once.
final class LockWatch<State: CounterChapter>: Sendable {
  /// Why, and when, a task went on without the lock.
  struct Refusal: Sendable {
    let error: String
    let time: Duration
  }

  /// Two tasks that had the lock at the same time.
  struct Clash: Sendable {
    let first, second: Int
    /// Whether the second one had waited, so that a release woke it.
    let wasWoken: Bool
  }

  /// A task captures it before it starts: work after its last call would be one more job in the
  /// schedule.
  let state: State
  let simulation: Simulation
  /// The tasks that have had the lock, in the order in which they got it.
  let order = Shared<[Int]>([])
  let clash = Shared<Clash?>(nil)
  /// The tasks that went on without the lock.
  let refusals = Shared<[Int: Refusal]>([:])
  private let holder = Shared<Int?>(nil)
  /// The task whose question for the lock was the last event.
  private let asking = Shared<Int?>(nil)

  init(_ state: State, in simulation: Simulation) {
    self.state = state
    self.simulation = simulation
  }

  /// A task that comes at this second, takes the lock, holds it for some seconds and gives it back.
  func task(_ number: Int, at second: Int, holding seconds: Int = 0) -> Entrance {
    Entrance(second) { [state] in await state.holdLock(task: number, for: seconds, watch: self) }
  }

  /// A task that is cancelled. It asks for the lock when it comes, or at the second `askingAt`.
  func task(_ number: Int, at second: Int, askingAt: Int? = nil, cancelledAt: Int) -> Entrance {
    Entrance(second) { [self, state] in
      await simulation.cancel(atSecond: cancelledAt, saying: { tell(number, "is cancelled") }) {
        if let askingAt { await self.simulation.sleep(untilSecond: askingAt) }
        await state.holdLock(task: number, watch: self)
      }
    }
  }

  func asks(_ number: Int) {
    tell(number, "asks for the lock")
    asking.value = number
  }

  func gets(_ number: Int) {
    tell(number, "has the lock")
    if let first = holder.value, clash.value == nil {
      clash.value = Clash(first: first, second: number, wasWoken: asking.value != number)
    }
    asking.value = nil
    holder.value = number
    order.value.append(number)
  }

  func releases(_ number: Int) {
    tell(number, "releases it")
    if holder.value == number { holder.value = nil }
    asking.value = nil
  }

  func isRefused(_ number: Int, _ error: any Error) {
    tell(number, "throws \(error)")
    refusals.value[number] = Refusal(error: "\(error)", time: simulation.now)
  }

  private func tell(_ number: Int, _ text: String) { simulation.record("task \(number)", text) }
}

extension CounterChapter {
  /// Takes the lock, holds it for a while, and gives it back. It is recorded on the actor, so that
  /// the events stand in their real order.
  func holdLock(task number: Int, for seconds: Int = 0, watch: LockWatch<Self>) async {
    watch.asks(number)
    do { try await acquire() } catch { return watch.isRefused(number, error) }
    watch.gets(number)
    await elsewhere(for: .seconds(seconds), watch.simulation)
    watch.releases(number)
    release()
  }

  /// Takes the lock and keeps it.
  func takeLock(task number: Int, watch: LockWatch<Self>) async {
    watch.asks(number)
    do { try await acquire() } catch { return watch.isRefused(number, error) }
    watch.gets(number)
  }

  /// Holds the lock twice, the second time as soon as possible after the first.
  func holdLockAgain(task number: Int, for seconds: Int, watch: LockWatch<Self>) async {
    await holdLock(task: number, for: seconds, watch: watch)
    await holdLock(task: number, watch: watch)
  }

  /// Time spent off the actor, which serves others meanwhile.
  private nonisolated func elsewhere(for duration: Duration, _ simulation: Simulation) async {
    if duration > .zero { try? await simulation.clock.sleep(for: duration) }
  }
}

/// What tasks do from a given second on.
struct Entrance: Sendable {
  let second: Int
  let task: @Sendable () async -> Void

  init(_ second: Int, _ task: @escaping @Sendable () async -> Void) {
    self.second = second
    self.task = task
  }
}

extension Simulation {
  /// Starts each task at its second, the earliest first, and waits for all of them.
  func play(_ entrances: [Entrance]) async {
    await withDiscardingTaskGroup { group in
      for entrance in entrances {
        await sleep(untilSecond: entrance.second)
        group.addTask(operation: entrance.task)
      }
    }
  }

  func sleep(untilSecond second: Int) async {
    let wait = Duration.seconds(second) - now
    if wait > .zero { try? await clock.sleep(for: wait) }
  }

  /// Runs `task` and cancels it at that second.
  func cancel(
    atSecond second: Int, saying tell: () -> Void, _ task: @escaping @Sendable () async -> Void
  ) async {
    await withDiscardingTaskGroup { group in
      group.addTask(operation: task)
      await sleep(untilSecond: second)
      tell()
      group.cancelAll()
    }
  }
}
