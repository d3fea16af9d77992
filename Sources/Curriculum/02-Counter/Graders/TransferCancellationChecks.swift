internal import Grading
internal import Simulator

/// Step 2.6, continued: canceling a task during a transfer.
extension CounterChecks {
  static var transferCancellationCheck: Check {
    Check(
      "2.6.cancelled",
      "A transfer that's canceled while waiting for a lock throws and releases the other lock.",
      section: "chapter 2, Lock ordering", call: transferCall
    ) { check in
      for (source, target) in [(1, 2), (2, 1), (1, 1)] {
        for lockedAccount in Set([source, target]).sorted() {
          try check.runOnce { simulation in
            let request = TransferRequest(4, from: source, to: target)
            try await checkCanceledTransfer(request, waitingFor: lockedAccount, simulation, check)
          }
        }
      }
      try check.runOnce { try await checkConcurrentTransferSucceeds($0, check) }
    }
  }

  static var transferAtAnyMomentCheck: Check {
    Check(
      "2.6.cancel-race",
      "Whenever a transfer is canceled, it either finishes or throws without moving anything. "
        + "Either way, it releases its locks."
    ) { check in
      try check.runCancelingAtEveryPoint(seeds: 60) { simulation, canceler in
        var expected = [1: 10, 2: 10, 3: 10]
        let ledger = Ledger(
          simulation, balances: expected, accessTime: .seconds(simulation.rng.pick(0, 1)))
        let requests = (1...simulation.rng.int(in: 1...3)).map { _ in
          TransferRequest(
            simulation.rng.pick(3, 6, 6, 11), from: simulation.rng.int(in: 1...3),
            to: simulation.rng.int(in: 1...3))
        }
        let state = makeState()
        let results = TaskResults<TransferResult>()
        await canceler.runFirst(of: requests.count) { number in
          await runTransfer(
            requests[number - 1], task: number, state: state, ledger: ledger, results)
        }
        let context = "Task 1 \(canceler.summary)"
        try ledger.expectNoDeadlock(check, "\(context), and the transfers deadlocked.")
        try ledger.expectNoMisuse(check)
        try ledger.expectNoLocksHeld(check, "\(context), and a lock was never released.")
        for (number, request) in zip(1..., requests) {
          if case .threw(let error) = results[number], number > 1 || canceler.time == nil {
            throw check.violation(
              "\(context), and task \(number) got an error without being canceled.",
              expected: "returns true or false", actual: "throws \(error)")
          }
          guard results[number] == .returned(true) else { continue }
          expected[request.source, default: 0] -= request.amount
          expected[request.target, default: 0] += request.amount
        }
        try check.expect(
          "\(context), and the balances don't match the results. Each account started with 10.",
          [Fact("results", describe(results.inOrder))],
          equal: balances(of: ledger, expected: expected))
      }
    }.asEngine()
  }

  /// Checks that a transfer that's eventually canceled doesn't cause a concurrent transfer to fail.
  ///
  /// Task 1 never gets account 2's lock, so account 1's balance stays 10 and task 2 can withdraw 6.
  private static func checkConcurrentTransferSucceeds(
    _ simulation: Simulation, _ check: CheckContext
  ) async throws {
    let ledger = Ledger(simulation, balances: [1: 10, 2: 0, 3: 0])
    let state = makeState()
    let results = TaskResults<TransferResult>()
    await simulation.runScheduled([
      ledger.holdLock(account: 2, task: 3),
      ScheduledTask(atSecond: 1) {
        await simulation.runAndCancel(atSecond: 3, onCancel: ledger.recordCancellation) {
          await runTransfer(
            .init(6, from: 1, to: 2), task: 1, state: state, ledger: ledger, results)
        }
      },
      ScheduledTask(atSecond: 2) {
        await runTransfer(.init(6, from: 1, to: 3), task: 2, state: state, ledger: ledger, results)
      },
    ])
    try check.expect(
      "Task 1 was canceled before it moved any money, so task 2's transfer should have succeeded.",
      equal: ComparedValue("task 2", expected: .returned(true), actual: results[2]) {
        $0?.description ?? "never finishes"
      }, balances(of: ledger, expected: [1: 4, 2: 0, 3: 6]))
  }

  private static func checkCanceledTransfer(
    _ request: TransferRequest, waitingFor lockedAccount: Int, _ simulation: Simulation,
    _ check: CheckContext
  ) async throws {
    let initialBalances = [request.target: 0].merging([request.source: 10]) { $1 }
    let ledger = Ledger(simulation, balances: initialBalances)
    let state = makeState()
    let results = TaskResults<TransferResult>()
    await simulation.runScheduled([
      ledger.holdLock(account: lockedAccount, task: 2),
      ScheduledTask(atSecond: 1) {
        await simulation.runAndCancel(atSecond: 2, onCancel: ledger.recordCancellation) {
          await runTransfer(request, task: 1, state: state, ledger: ledger, results)
        }
      },
    ])
    try ledger.expectNoMisuse(check)
    let context = "Task 1 was canceled while waiting for account \(lockedAccount)"
    try ledger.expectNoLocksHeld(check, "\(context), but a lock is still held.")
    guard case .threw = results[1] else {
      throw check.violation(
        "\(context), but the transfer didn't throw.", expected: "throws CancellationError()",
        actual: results[1]?.description ?? "never finishes")
    }
    try check.expect(
      "\(context), but the balances changed.",
      equal: balances(of: ledger, expected: initialBalances))
  }
}

extension Canceler {
  /// Runs tasks 1 through `count` concurrently, with task 1 as the task to cancel.
  func runFirst(of count: Int, _ task: @escaping @Sendable (Int) async -> Void) async {
    await runConcurrently(count) { number in
      { number == 1 ? await run(as: "task 1") { await task(1) } : await task(number) }
    }
  }
}
