internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// A set of accounts with async locks. It traces every access and detects deadlocks and misuse.
final class Ledger: Sendable {
  fileprivate struct Waiter {
    let task: Int
    let account: Int
    let continuation: UnsafeContinuation<Void, any Error>
  }

  let simulation: Simulation
  private let accessTime: Duration
  private let storedBalances: SharedVariable<[Int: Int]>
  /// The task holding each locked account, keyed by account.
  let holders = SharedVariable<[Int: Int]>([:])
  /// The waiting tasks, oldest first.
  private let waiters = SharedVariable<[Waiter]>([])
  /// The first access that a task made to an account without holding the account's lock.
  private let firstMisuse = SharedVariable<(summary: String, task: Int, holder: Int?)?>(nil)
  private let cycle = SharedVariable<[Fact]>([])

  /// Creates a ledger in which each read and each write takes `accessTime`.
  init(_ simulation: Simulation, balances: [Int: Int], accessTime: Duration = .zero) {
    self.simulation = simulation
    self.accessTime = accessTime
    storedBalances = SharedVariable(balances)
  }

  var balances: [Int: Int] { storedBalances.value }

  /// What each task in a deadlock holds and is waiting for. It's empty if there's no deadlock.
  var deadlock: [Fact] { cycle.value }

  /// Returns a handle to an account. Every access through the handle is attributed to `task`.
  func account(_ number: Int, task: Int) -> any Account {
    LedgerAccount(id: number, task: task, ledger: self)
  }

  /// Adds an event to the trace, unless the run has already deadlocked.
  func record(_ task: Int, _ text: String) {
    if deadlock.isEmpty { simulation.record("task \(task)", text) }
  }

  /// Records the cancellation of task 1, the only task that the checks cancel.
  func recordCancellation() { record(1, "is canceled") }

  /// Returns a task that holds an account's lock for the first ten seconds.
  func holdLock(account number: Int, task: Int) -> ScheduledTask {
    ScheduledTask(atSecond: 0) { [self] in
      let account = account(number, task: task)
      try? await account.acquire()
      await simulation.sleep(untilSecond: 10)
      account.release()
    }
  }

  func expectNoMisuse(_ check: CheckContext) throws {
    guard let misuse = firstMisuse.value else { return }
    throw check.violation(
      misuse.summary, expected: "lock held by task \(misuse.task)",
      actual: misuse.holder.map { "lock held by task \($0)" } ?? "lock not held")
  }

  func expectNoLocksHeld(_ check: CheckContext, _ summary: String) throws {
    let held = holders.value.sorted { $0.key < $1.key }
    try check.expect(
      held.isEmpty, summary, expected: "no locks held",
      actual: held.map { "account \($0.key) locked by task \($0.value)" }.joined(separator: ", "))
  }

  func expectNoDeadlock(_ check: CheckContext, _ summary: String) throws {
    try check.expect(
      deadlock.isEmpty, summary, deadlock, expected: "every transfer finishes", actual: "deadlock")
  }
}

private struct LedgerAccount: Account {
  let id: Int
  let task: Int
  let ledger: Ledger

  func acquire() async throws { try await ledger.acquire(id, task) }
  func release() { ledger.release(id, task) }
  func read() async -> Int { await ledger.read(id, task) }
  func write(_ balance: Int) async { await ledger.write(balance, to: id, task) }
}

extension Ledger {
  fileprivate func acquire(_ number: Int, _ task: Int) async throws {
    // Suspend even if the lock is free, so that another task has a chance to acquire it first.
    try await simulation.clock.sleep(for: .zero)
    try await withTaskCancellationHandler {
      try await withUnsafeThrowingContinuation {
        (continuation: UnsafeContinuation<Void, any Error>) in
        if Task.isCancelled { return continuation.resume(throwing: CancellationError()) }
        grantOrEnqueue(Waiter(task: task, account: number, continuation: continuation))
      }
    } onCancel: {
      removeWaiter { $0.account == number && $0.task == task }?
        .continuation.resume(throwing: CancellationError())
    }
    record(task, "locks account \(number)")
  }

  private func grantOrEnqueue(_ waiter: Waiter) {
    if deadlock.isEmpty, holders.value[waiter.account] == nil {
      holders.value[waiter.account] = waiter.task
      return waiter.continuation.resume()
    }
    record(waiter.task, "waits for account \(waiter.account)")
    waiters.value.append(waiter)
    if deadlock.isEmpty { cycle.value = waitCycle(from: waiter) }
    if deadlock.isEmpty { return }
    // Nothing can break the deadlock, so fail all the waiters to let the run finish.
    let deadlocked = waiters.value.sorted { $0.account < $1.account }
    waiters.value = []
    for waiter in deadlocked { waiter.continuation.resume(throwing: WorkbookError("Deadlock")) }
  }

  /// Returns one fact per task in the wait cycle that includes `first`, or [] if there's no cycle.
  private func waitCycle(from first: Waiter) -> [Fact] {
    var facts: [Fact] = []
    var waiter = first
    while let holder = holders.value[waiter.account] {
      let held = holders.value.filter { $0.value == waiter.task }.keys.sorted()
      let holds = held.map { "account \($0)" }.joined(separator: " and ")
      facts.append(
        Fact("task \(waiter.task)", "holds \(holds), waits for account \(waiter.account)"))
      if holder == first.task { return facts }
      guard let next = waiters.value.first(where: { $0.task == holder }),
        facts.count <= balances.count
      else { return [] }
      waiter = next
    }
    return []
  }

  private func removeWaiter(where predicate: (Waiter) -> Bool) -> Waiter? {
    waiters.value.firstIndex(where: predicate).map { waiters.value.remove(at: $0) }
  }

  fileprivate func release(_ number: Int, _ task: Int) {
    record(task, "releases account \(number)")
    guard holders.value[number] == task else { return requireLock(number, task, "released") }
    let next = removeWaiter { $0.account == number }
    holders.value[number] = next?.task
    next?.continuation.resume()
  }

  fileprivate func read(_ number: Int, _ task: Int) async -> Int {
    if accessTime > .zero { try? await simulation.clock.sleep(for: accessTime) }
    requireLock(number, task, "read")
    let balance = balances[number] ?? 0
    record(task, "reads account \(number): \(balance)")
    return balance
  }

  fileprivate func write(_ balance: Int, to number: Int, _ task: Int) async {
    if accessTime > .zero { try? await simulation.clock.sleep(for: accessTime) }
    requireLock(number, task, "wrote to")
    storedBalances.value[number] = balance
    record(task, "writes account \(number): \(balance)")
  }

  private func requireLock(_ number: Int, _ task: Int, _ verb: String) {
    let holder = holders.value[number]
    guard holder != task, firstMisuse.value == nil else { return }
    let summary = "Task \(task) \(verb) account \(number) without holding its lock."
    firstMisuse.value = (summary, task, holder)
  }
}
