internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// 2.6, continued: a task that is cancelled while it moves an amount.
extension CounterChecks {
  static var transferCancellationCheck: Check {
    Check(
      "2.6.cancelled",
      "Cancelled while it waits for a lock, it throws and gives the other one back.",
      section: "chapter 2, A transfer", calling: transferCall
    ) { runs in
      for (source, target) in [(1, 2), (2, 1), (1, 1)] {
        for busy in Set([source, target]).sorted() {
          try runs.runOnce { simulation in
            let order = TransferRequest(4, from: source, to: target)
            try await checkCancelledTransfer(order, waitingFor: busy, simulation, runs)
          }
        }
      }
      try runs.runOnce { try await checkConcurrentTransferSucceeds($0, runs) }
      // Reading and writing take 2 s each, and it is cancelled in the middle of every one.
      for second in [1, 3, 5, 7] {
        try runs.runOnce { simulation in
          let ledger = Ledger(simulation, balances: [1: 10, 2: 0], accessTime: .seconds(2))
          let ends = Locked<[TransferResult]>([])
          await simulation.cancel(atSecond: second, onCancel: { ledger.record(1, "is cancelled") })
          {
            ends.value = await runTransfers([TransferRequest(4, from: 1, to: 2)], in: ledger)
          }
          let isDone = ends.value == [.returned(true)]
          if ledger.balances != (isDone ? [1: 6, 2: 4] : [1: 10, 2: 0]) {
            throw runs.violation(
              "Task 1 was cancelled while it moved 4 from 10 in one account to the other.",
              facts(ledger, ends.value),
              reference: "true, balances 6, 4; or an error, balances 10, 0")
          }
        }
      }
    }
  }

  /// Task 1 waits for account 2 and is cancelled. So account 1 has 10 all the time, and task 2 can
  /// have 6 of them.
  private static func checkConcurrentTransferSucceeds(
    _ simulation: Simulation, _ runs: CheckContext
  ) async throws {
    let ledger = Ledger(simulation, balances: [1: 10, 2: 0, 3: 0])
    let state = makeState()
    let ends = TaskResults<TransferResult>()
    await simulation.runScheduled([
      ledger.hold(2, by: 3),
      ScheduledTask(1) {
        await simulation.cancel(atSecond: 3, onCancel: { ledger.record(1, "is cancelled") }) {
          await runTransfer(
            TransferRequest(6, from: 1, to: 2), task: 1, on: state, in: ledger, ends)
        }
      },
      ScheduledTask(2) {
        await runTransfer(TransferRequest(6, from: 1, to: 3), task: 2, on: state, in: ledger, ends)
      },
    ])
    if ends[2] != .returned(true) || ledger.balances != [1: 4, 2: 0, 3: 6] {
      throw runs.violation(
        "Task 1 wanted 6 from an account with 10, and was cancelled while it waited for the other "
          + "account. Task 2 wanted 6 as well, and there was enough for it.",
        facts(ledger, ends.inOrder), reference: "task 2: true, balances 4, 0, 6")
    }
  }

  private static func checkCancelledTransfer(
    _ order: TransferRequest, waitingFor busy: Int, _ simulation: Simulation, _ runs: CheckContext
  ) async throws {
    let before = [order.target: 0].merging([order.source: 10]) { $1 }
    let ledger = Ledger(simulation, balances: before)
    let state = makeState()
    let ends = TaskResults<TransferResult>()
    await simulation.runScheduled([
      ledger.hold(busy, by: 2),
      ScheduledTask(1) {
        await simulation.cancel(atSecond: 2, onCancel: { ledger.record(1, "is cancelled") }) {
          await runTransfer(order, task: 1, on: state, in: ledger, ends)
        }
      },
    ])
    try ledger.expectNoMisuse(runs)
    try ledger.expectNoLocksHeld(
      runs, "Task 1 was cancelled while it waited for account \(busy), and a lock is still held.")
    guard case .threw = ends[1], ledger.balances == before else {
      throw runs.violation(
        "Task 1 was cancelled while it waited for account \(busy), and did not just throw.",
        [
          Fact("balances", describe(ledger.balances)),
          Fact("it said", ends[1]?.description ?? "nothing"),
        ], reference: "throws CancellationError, balances \(describe(before))")
    }
  }
}
