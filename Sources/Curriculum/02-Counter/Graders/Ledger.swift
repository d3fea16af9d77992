internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// Accounts with locks that suspend, and a record of everything that is done to them.
final class Ledger: Sendable {
  fileprivate struct Waiter {
    let task: Int
    let account: Int
    let continuation: UnsafeContinuation<Void, any Error>
  }

  let simulation: Simulation
  private let accessTime: Duration
  private let storedBalances: Locked<[Int: Int]>
  /// Which task holds which account: account, then task.
  let holders = Locked<[Int: Int]>([:])
  /// In the order of arrival.
  private let waiters = Locked<[Waiter]>([])
  /// The first use of an account without its lock.
  private let firstMisuse = Locked<String?>(nil)
  private let ring = Locked<[Fact]>([])

  /// - Parameter access: how long each reading and each writing takes.
  init(_ simulation: Simulation, balances: [Int: Int], accessTime: Duration = .zero) {
    self.simulation = simulation
    self.accessTime = accessTime
    storedBalances = Locked(balances)
  }

  var balances: [Int: Int] { storedBalances.value }

  /// Which task holds and wants which account, once some wait for each other in a ring.
  var deadlock: [Fact] { ring.value }

  /// The account `number`, as the task with that number sees it.
  func account(_ number: Int, for task: Int) -> any Account {
    LedgerAccount(id: number, task: task, ledger: self)
  }

  /// After a deadlock nothing is recorded: what follows only brings the run to its end.
  func record(_ task: Int, _ text: String) {
    if deadlock.isEmpty { simulation.record("task \(task)", text) }
  }

  /// A task that holds an account for the first ten seconds.
  func hold(_ number: Int, by task: Int) -> ScheduledTask {
    ScheduledTask(0) { [self] in
      let account = account(number, for: task)
      try? await account.acquire()
      await simulation.sleep(untilSecond: 10)
      account.release()
    }
  }

  func expectNoMisuse(_ runs: CheckContext) throws {
    if let misuse = firstMisuse.value { throw runs.violation(misuse) }
  }

  func expectNoLocksHeld(_ runs: CheckContext, _ happened: String) throws {
    let held = holders.value.sorted { $0.key < $1.key }
    try runs.expect(
      held.isEmpty, happened, held.map { Fact("account \($0.key)", "is held by task \($0.value)") },
      reference: "held by no task")
  }
}

/// One account in the hands of one task.
private struct LedgerAccount: Account {
  let id: Int
  let task: Int
  let ledger: Ledger

  func acquire() async throws { try await ledger.acquire(id, task) }
  func release() { ledger.release(id, task) }
  func read() async -> Int { await ledger.read(id, task) }
  func write(_ balance: Int) async { await ledger.write(balance, to: id, task) }
}

// MARK: - What an account does

extension Ledger {
  fileprivate func acquire(_ number: Int, _ task: Int) async throws {
    // Even a free lock takes an instant, in which other tasks may come first.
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
    record(task, "has account \(number)")
  }

  private func grantOrEnqueue(_ waiter: Waiter) {
    if deadlock.isEmpty, holders.value[waiter.account] == nil {
      holders.value[waiter.account] = waiter.task
      return waiter.continuation.resume()
    }
    record(waiter.task, "waits for account \(waiter.account)")
    waiters.value.append(waiter)
    if deadlock.isEmpty { ring.value = waitCycle(from: waiter) }
    if deadlock.isEmpty { return }
    // No other task can help. All that wait get an error, so that the run comes to an end.
    let stuck = waiters.value.sorted { $0.account < $1.account }
    waiters.value = []
    for waiter in stuck { waiter.continuation.resume(throwing: WorkbookError("Deadlock")) }
  }

  /// The tasks that wait for each other in a ring, one line for each; empty if they do not.
  private func waitCycle(from first: Waiter) -> [Fact] {
    var facts: [Fact] = []
    var waiter = first
    while let holder = holders.value[waiter.account] {
      let mine = holders.value.filter { $0.value == waiter.task }.keys.sorted()
      let holds = mine.map { "account \($0)" }.joined(separator: " and ")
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

  private func removeWaiter(where isMeant: (Waiter) -> Bool) -> Waiter? {
    waiters.value.firstIndex(where: isMeant).map { waiters.value.remove(at: $0) }
  }

  fileprivate func release(_ number: Int, _ task: Int) {
    record(task, "releases account \(number)")
    guard holders.value[number] == task else {
      return recordMisuse("Task \(task) released account \(number), which it did not hold.")
    }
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
    requireLock(number, task, "wrote")
    storedBalances.value[number] = balance
    record(task, "writes account \(number): \(balance)")
  }

  private func requireLock(_ number: Int, _ task: Int, _ verb: String) {
    if holders.value[number] != task {
      recordMisuse("Task \(task) \(verb) account \(number) without holding its lock.")
    }
  }

  private func recordMisuse(_ happened: String) {
    firstMisuse.value = firstMisuse.value ?? happened
  }
}
