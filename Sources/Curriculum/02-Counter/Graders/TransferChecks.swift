internal import Contracts
internal import Grading

struct TransferRequest: Sendable {
  let amount: Int
  let source: Int
  let target: Int

  init(_ amount: Int, from source: Int, to target: Int) {
    self.amount = amount
    self.source = source
    self.target = target
  }
}

enum TransferResult: Hashable, Sendable, CustomStringConvertible {
  case returned(Bool)
  case threw(String)

  var description: String {
    switch self {
    case .returned(let result): "returns \(result)"
    case .threw(let error): "throws \(error)"
    }
  }
}

/// Step 2.6: acquiring two locks without deadlock.
extension CounterChecks {
  @Checks static var transferChecks: [Check] {
    Checks.defaults(call: transferCall, section: "chapter 2, Lock ordering")

    Check("2.6.moves", "A transfer debits the source and credits the target.") { check in
      try checkSingleTransfer(check, amount: 4, returns: true, balances: [1: 6, 2: 4])
      try checkSingleTransfer(check, amount: 10, returns: true, balances: [1: 0, 2: 10])
    }

    Check("2.6.overdraft", "Without enough funds, a transfer returns false and moves nothing.") {
      check in
      try checkSingleTransfer(check, amount: 11, returns: false, balances: [1: 10, 2: 0])
    }

    Check("2.6.holds-lock", "A task must hold an account's lock to read or write the account.") {
      check in
      for amount in [4, 11] {
        try check.runOnce { simulation in
          let ledger = Ledger(simulation, balances: [1: 10, 2: 0])
          await runTransfers([TransferRequest(amount, from: 1, to: 2)], ledger: ledger)
          try ledger.expectNoMisuse(check)
        }
      }
    }

    Check("2.6.unlocks", "Both locks are released, whatever the outcome.") { check in
      // Try both directions, because the code may take a different path for each lock order.
      for (source, target) in [(1, 2), (2, 1)] {
        for amount in [4, 11] {
          try check.runOnce { simulation in
            let ledger = Ledger(simulation, balances: [source: 10, target: 0])
            await runTransfers([TransferRequest(amount, from: source, to: target)], ledger: ledger)
            try ledger.expectNoLocksHeld(
              check, "A lock was still held after transferring \(amount) from a balance of 10.")
          }
        }
      }
    }

    Check("2.6.order", "Tasks that need several locks all acquire them in the same order.") {
      check in
      let opposing = [TransferRequest(3, from: 1, to: 3), TransferRequest(5, from: 3, to: 1)]
      let cycle = [
        TransferRequest(3, from: 1, to: 2), TransferRequest(4, from: 2, to: 3),
        TransferRequest(5, from: 3, to: 1),
      ]
      for (requests, finalBalances) in [(opposing, [1: 12, 3: 8]), (cycle, [1: 12, 2: 9, 3: 9])] {
        try check.runEverySchedule { simulation in
          let ledger = Ledger(simulation, balances: finalBalances.mapValues { _ in 10 })
          let results = await runTransfers(requests, ledger: ledger)
          try ledger.expectNoDeadlock(
            check, "Deadlock: \(requests.count) tasks are waiting for each other's locks.")
          try ledger.expectNoMisuse(check)
          try expectOutcome(
            results, requests.map { _ in .returned(true) }, ledger: ledger, balances: finalBalances,
            check, "All \(requests.count) concurrent transfers should have succeeded in full.")
        }
      }
    }

    Check(
      "2.6.same-account", "A transfer to the same account takes the lock once and moves nothing.",
      call: "transfer(amount, from: source, to: source)"
    ) { check in
      for (amount, succeeds) in [(4, true), (10, true), (11, false)] {
        try check.runOnce { simulation in
          let ledger = Ledger(simulation, balances: [1: 10])
          let results = await runTransfers(
            [TransferRequest(amount, from: 1, to: 1)], ledger: ledger)
          try ledger.expectNoDeadlock(
            check, "Deadlock: the task is waiting for a lock that it already holds.")
          try ledger.expectNoMisuse(check)
          try ledger.expectNoLocksHeld(check, "The lock was still held after the transfer.")
          try expectOutcome(
            results, [.returned(succeeds)], ledger: ledger, balances: [1: 10], check,
            "Transferring \(amount) from an account to itself (balance 10) gave the wrong result.")
        }
      }
    }

    Check("2.6.atomic", "The balance is checked and updated under the same locks.") { check in
      try check.runEverySchedule { simulation in
        let ledger = Ledger(simulation, balances: [1: 10, 2: 0, 3: 0])
        let results = await runTransfers(
          [TransferRequest(6, from: 1, to: 2), TransferRequest(6, from: 1, to: 3)], ledger: ledger)
        try ledger.expectNoMisuse(check)
        let amounts = results.map { $0 == .returned(true) ? 6 : 0 }
        let summary = "Two concurrent transfers of 6 from a balance of 10 gave the wrong result."
        try check.expect(
          amounts.reduce(0, +) == 6, summary, [Fact("balances", describe(ledger.balances))],
          expected: "exactly one returns true", actual: describe(results))
        try check.expect(
          summary, [Fact("results", describe(results))],
          equal: balances(of: ledger, expected: [1: 4, 2: amounts[0], 3: amounts[1]]))
      }
    }

    transferCancellationCheck
    transferAtAnyMomentCheck
    randomTransfersCheck
  }

  static var transferCall: String { "transfer(amount, from: source, to: target)" }

  /// Runs each transfer in its own task, concurrently, and returns the results in order.
  @discardableResult
  static func runTransfers(_ requests: [TransferRequest], ledger: Ledger) async
    -> [TransferResult]
  {
    let state = makeState()
    let results = TaskResults<TransferResult>()
    await runConcurrently(requests.count) { number in
      {
        await runTransfer(requests[number - 1], task: number, state: state, ledger: ledger, results)
      }
    }
    return results.inOrder
  }

  static func runTransfer(
    _ request: TransferRequest, task: Int, state: State, ledger: Ledger,
    _ results: TaskResults<TransferResult>
  ) async {
    ledger.record(task, "moves \(request.amount) from \(request.source) to \(request.target)")
    do {
      let succeeded = try await state.transfer(
        request.amount, from: ledger.account(request.source, task: task),
        to: ledger.account(request.target, task: task))
      ledger.record(task, "returns \(succeeded)")
      results[task] = .returned(succeeded)
    } catch {
      ledger.record(task, "throws \(error)")
      results[task] = .threw("\(error)")
    }
  }

  /// Checks a transfer from an account with a balance of 10 to an empty account.
  private static func checkSingleTransfer(
    _ check: CheckContext, amount: Int, returns succeeds: Bool, balances: [Int: Int]
  ) throws {
    try check.runOnce { simulation in
      let ledger = Ledger(simulation, balances: [1: 10, 2: 0])
      let results = await runTransfers([TransferRequest(amount, from: 1, to: 2)], ledger: ledger)
      try expectOutcome(
        results, [.returned(succeeds)], ledger: ledger, balances: balances, check,
        "A transfer of \(amount) from an account with a balance of 10 gave the wrong result.")
    }
  }

  private static func expectOutcome(
    _ results: [TransferResult], _ expected: [TransferResult], ledger: Ledger,
    balances expectedBalances: [Int: Int], _ check: CheckContext,
    _ summary: @autoclosure () -> String
  ) throws {
    try check.expect(
      summary(),
      equal: ComparedValue("results:", expected: expected, actual: results, describe: describe),
      balances(of: ledger, expected: expectedBalances))
  }

  static func balances(of ledger: Ledger, expected: [Int: Int]) -> ComparedValue {
    ComparedValue("balances", expected: expected, actual: ledger.balances, describe: describe)
  }

  static func describe(_ balances: [Int: Int]) -> String {
    balances.sorted { $0.key < $1.key }.map { "\($1) in account \($0)" }.joined(separator: ", ")
  }

  static func describe(_ results: [TransferResult]) -> String {
    results.enumerated().map { "task \($0 + 1) \($1)" }.joined(separator: ", ")
  }
}
