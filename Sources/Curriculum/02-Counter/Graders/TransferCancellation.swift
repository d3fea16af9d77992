internal import Contracts
internal import Lab
internal import Platform
internal import Simulator

/// 2.6, continued: a task that is cancelled while it moves an amount.
extension CounterChecks {
  static var cancelledTransfer: Check {
    Check(
      "2.6.cancelled",
      "Cancelled while it waits for a lock, it throws and gives the other one back.",
      section: "chapter 2, A transfer", calling: transferCall
    ) { runs in
      for (source, target) in [(1, 2), (2, 1), (1, 1)] {
        for busy in Set([source, target]).sorted() {
          try runs.once { simulation in
            let order = TransferOrder(4, from: source, to: target)
            try await judgeCancelled(order, waitingFor: busy, simulation, runs)
          }
        }
      }
      try runs.once { try await judgeBesideCancelled($0, runs) }
      // Reading and writing take 2 s each, and it is cancelled in the middle of every one.
      for second in [1, 3, 5, 7] {
        try runs.once { simulation in
          let ledger = Ledger(simulation, balances: [1: 10, 2: 0], access: .seconds(2))
          let ends = Shared<[TransferEnd]>([])
          await simulation.cancel(atSecond: second, saying: { ledger.tell(1, "is cancelled") }) {
            ends.value = await carryOut([TransferOrder(4, from: 1, to: 2)], in: ledger)
          }
          let isDone = ends.value == [.returned(true)]
          if ledger.balances != (isDone ? [1: 6, 2: 4] : [1: 10, 2: 0]) {
            throw runs.broken(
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
  private static func judgeBesideCancelled(
    _ simulation: Simulation, _ runs: CheckRuns
  ) async throws {
    let ledger = Ledger(simulation, balances: [1: 10, 2: 0, 3: 0])
    let state = makeState()
    let ends = Answers<TransferEnd>()
    await simulation.play([
      ledger.occupy(2, by: 3),
      Entrance(1) {
        await simulation.cancel(atSecond: 3, saying: { ledger.tell(1, "is cancelled") }) {
          await make(TransferOrder(6, from: 1, to: 2), task: 1, by: state, in: ledger, ends)
        }
      },
      Entrance(2) {
        await make(TransferOrder(6, from: 1, to: 3), task: 2, by: state, in: ledger, ends)
      },
    ])
    if ends[2] != .returned(true) || ledger.balances != [1: 4, 2: 0, 3: 6] {
      throw runs.broken(
        "Task 1 wanted 6 from an account with 10, and was cancelled while it waited for the other "
          + "account. Task 2 wanted 6 as well, and there was enough for it.",
        facts(ledger, ends.inOrder), reference: "task 2: true, balances 4, 0, 6")
    }
  }

  private static func judgeCancelled(
    _ order: TransferOrder, waitingFor busy: Int, _ simulation: Simulation, _ runs: CheckRuns
  ) async throws {
    let before = [order.target: 0].merging([order.source: 10]) { $1 }
    let ledger = Ledger(simulation, balances: before)
    let state = makeState()
    let ends = Answers<TransferEnd>()
    await simulation.play([
      ledger.occupy(busy, by: 2),
      Entrance(1) {
        await simulation.cancel(atSecond: 2, saying: { ledger.tell(1, "is cancelled") }) {
          await make(order, task: 1, by: state, in: ledger, ends)
        }
      },
    ])
    try ledger.judgeMisuse(runs)
    try ledger.judgeHeld(
      runs, "Task 1 was cancelled while it waited for account \(busy), and a lock is still held.")
    guard case .threw = ends[1], ledger.balances == before else {
      throw runs.broken(
        "Task 1 was cancelled while it waited for account \(busy), and did not just throw.",
        [
          Fact("balances", describe(ledger.balances)),
          Fact("it said", ends[1]?.description ?? "nothing"),
        ], reference: "throws CancellationError, balances \(describe(before))")
    }
  }
}
