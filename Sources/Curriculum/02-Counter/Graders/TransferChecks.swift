internal import Contracts
internal import Grading
internal import Simulator

/// One transfer that a task is to make.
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

/// What a transfer came to.
enum TransferResult: Hashable, Sendable, CustomStringConvertible {
  case returned(Bool)
  case threw(String)

  var description: String {
    switch self {
    case .returned(let answer): "\(answer)"
    case .threw(let error): "threw \(error)"
    }
  }
}

/// 2.6: two locks, and no ring of tasks that wait for each other.
extension CounterChecks {
  @Checks static var transferChecks: [Check] {
    Checks.defaults(calling: transferCall, section: "chapter 2, A transfer")

    Check("2.6.moves", "The amount leaves one account and arrives in the other.") { runs in
      try checkSingleTransfer(
        runs, 4, returns: true, leaving: [1: 6, 2: 4],
        "4 were to go from 10 in one account to the other.")
      try checkSingleTransfer(
        runs, 10, returns: true, leaving: [1: 0, 2: 10], "All 10 were to go; that is not too much.")
    }

    Check("2.6.too-little", "If there is too little, it returns false and nothing changes.") {
      runs in
      try checkSingleTransfer(
        runs, 11, returns: false, leaving: [1: 10, 2: 0], "11 were to go, and there were only 10.")
    }

    Check("2.6.holds", "An account is read and written only by the task that holds its lock.") {
      runs in
      for amount in [4, 11] {
        try runs.runOnce { simulation in
          let ledger = Ledger(simulation, balances: [1: 10, 2: 0])
          await runTransfers([TransferRequest(amount, from: 1, to: 2)], in: ledger)
          try ledger.expectNoMisuse(runs)
        }
      }
    }

    Check("2.6.lets-go", "Whatever the outcome, both locks are given back.") { runs in
      // In both directions: code that always locks the source first takes the locks in two orders.
      for (source, target) in [(1, 2), (2, 1)] {
        for (amount, outcome) in [(4, "4 of 10 were moved"), (11, "11 were too much to move")] {
          try runs.runOnce { simulation in
            let ledger = Ledger(simulation, balances: [source: 10, target: 0])
            await runTransfers([TransferRequest(amount, from: source, to: target)], in: ledger)
            try ledger.expectNoLocksHeld(runs, "\(outcome), and afterwards a lock was still held.")
          }
        }
      }
    }

    Check("2.6.order", "Tasks that need several locks all take them in the same order.") { runs in
      let opposite = [TransferRequest(3, from: 1, to: 3), TransferRequest(5, from: 3, to: 1)]
      let ring = [
        TransferRequest(3, from: 1, to: 2), TransferRequest(4, from: 2, to: 3),
        TransferRequest(5, from: 3, to: 1),
      ]
      for (orders, end) in [(opposite, [1: 12, 3: 8]), (ring, [1: 12, 2: 9, 3: 9])] {
        try runs.runEverySchedule { simulation in
          let ledger = Ledger(simulation, balances: end.mapValues { _ in 10 })
          let ends = await runTransfers(orders, in: ledger)
          try runs.expect(
            ledger.deadlock.isEmpty,
            "Deadlock: \(orders.count) tasks wait for each other, and none can go on.",
            ledger.deadlock)
          try ledger.expectNoMisuse(runs)
          if ends.contains(where: { $0 != .returned(true) }) || ledger.balances != end {
            throw runs.violation(
              "\(orders.count) transfers ran at once. Each account had enough. The end is wrong.",
              facts(ledger, ends), reference: "true each time, balances \(describe(end))")
          }
        }
      }
    }

    Check(
      "2.6.same-account", "From an account to itself: one lock, taken once, and nothing moves.",
      calling: "transfer(amount, from: source, to: source)"
    ) { runs in
      for (amount, answer) in [(4, true), (10, true), (11, false)] {
        try runs.runOnce { simulation in
          let ledger = Ledger(simulation, balances: [1: 10])
          let ends = await runTransfers([TransferRequest(amount, from: 1, to: 1)], in: ledger)
          try runs.expect(
            ledger.deadlock.isEmpty,
            "The task waits for a lock that it holds itself: for ever.", ledger.deadlock)
          try ledger.expectNoMisuse(runs)
          try ledger.expectNoLocksHeld(runs, "Afterwards the lock was still held.")
          if ends != [.returned(answer)] || ledger.balances != [1: 10] {
            throw runs.violation(
              "\(amount) were to go from an account with 10 to itself, and the end is wrong.",
              facts(ledger, ends, label: "balance"), reference: "\(answer), balance 10")
          }
        }
      }
    }

    Check(
      "2.6.enough", "Looking whether there is enough and moving it happen under the same locks."
    ) { runs in
      try runs.runEverySchedule { simulation in
        let ledger = Ledger(simulation, balances: [1: 10, 2: 0, 3: 0])
        let ends = await runTransfers(
          [TransferRequest(6, from: 1, to: 2), TransferRequest(6, from: 1, to: 3)], in: ledger)
        try ledger.expectNoMisuse(runs)
        let done = ends.map { $0 == .returned(true) ? 6 : 0 }
        if done.reduce(0, +) != 6 || ledger.balances != [1: 4, 2: done[0], 3: done[1]] {
          throw runs.violation(
            "Two tasks at once wanted 6 each from an account with 10, and the result is wrong.",
            facts(ledger, ends), reference: "true for one of them, false for the other, 4 left")
        }
      }
    }

    transferCancellationCheck
  }

  static var transferCall: String { "transfer(amount, from: source, to: target)" }

  /// Carries out one order for each task, all at once, and returns what each came to.
  @discardableResult
  static func runTransfers(_ orders: [TransferRequest], in ledger: Ledger) async -> [TransferResult]
  {
    let state = makeState()
    let ends = TaskResults<TransferResult>()
    await runConcurrently(orders.count) { number in
      { await runTransfer(orders[number - 1], task: number, on: state, in: ledger, ends) }
    }
    return ends.inOrder
  }

  static func runTransfer(
    _ order: TransferRequest, task: Int, on state: State, in ledger: Ledger,
    _ ends: TaskResults<TransferResult>
  ) async {
    ledger.record(task, "\(order.amount) from \(order.source) to \(order.target)")
    do {
      let answer = try await state.transfer(
        order.amount, from: ledger.account(order.source, for: task),
        to: ledger.account(order.target, for: task))
      ledger.record(task, "returns \(answer)")
      ends[task] = .returned(answer)
    } catch {
      ledger.record(task, "throws \(error)")
      ends[task] = .threw("\(error)")
    }
  }

  /// A transfer from an account with 10 to one with 0, and what must come of it.
  private static func checkSingleTransfer(
    _ runs: CheckContext, _ amount: Int, returns answer: Bool, leaving balances: [Int: Int],
    _ happened: String
  ) throws {
    try runs.runOnce { simulation in
      let ledger = Ledger(simulation, balances: [1: 10, 2: 0])
      let ends = await runTransfers([TransferRequest(amount, from: 1, to: 2)], in: ledger)
      if ends != [.returned(answer)] || ledger.balances != balances {
        throw runs.violation(
          happened, facts(ledger, ends), reference: "\(answer), balances \(describe(balances))")
      }
    }
  }

  static func describe(_ balances: [Int: Int]) -> String {
    list(balances.sorted { $0.key < $1.key }.map(\.value))
  }

  /// What the accounts have, and what the transfers came to.
  static func facts(_ ledger: Ledger, _ ends: [TransferResult], label: String = "balances")
    -> [Fact]
  {
    let said = ends.map(\.description).joined(separator: ", ")
    return [Fact(label, describe(ledger.balances)), Fact("it said", said)]
  }
}
