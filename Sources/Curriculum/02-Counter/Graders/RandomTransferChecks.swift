internal import Grading
internal import Simulator

/// Step 2.6, continued: random transfers between random accounts.
extension CounterChecks {
  static var randomTransfersCheck: Check {
    Check(
      "2.6.any-transfers",
      "Transfers of any amount, between any accounts, have the same results as if they ran one "
        + "at a time."
    ) { check in
      // Single transfers come first, because their failures are easier to read.
      for maxConcurrent in [1, 3] {
        try check.runSeeds(60) { simulation in
          let ids: [Int] = simulation.rng.pick([1, 2], [1, 2, 3], [0, 1, -1], [2, 10, 258])
          let balances: [(Int, Int)] = ids.map { ($0, simulation.rng.pick(0, 1, 5, 10, 1 << 40)) }
          let ledger = Ledger(simulation, balances: Dictionary(uniqueKeysWithValues: balances))
          let state = makeState()
          for _ in 1...3 {
            let requests = (1...simulation.rng.int(in: 1...maxConcurrent)).map { _ in
              randomTransfer(among: ids, ledger: ledger)
            }
            let summary: String =
              requests.count == 1
              ? "The last transfer gave the wrong result."
              : "No order of the last \(requests.count) transfers explains their results."
            try await checkTransfers(
              requests, state: state, ledger: ledger, check, summary: summary)
          }
        }
      }
      try check.runSeeds(20) { try await checkSeparateTransfers($0, check) }
    }.asEngine()
  }

  /// Runs two transfers that share no lock, so that each can interrupt the other at any `await`.
  private static func checkSeparateTransfers(_ simulation: Simulation, _ check: CheckContext)
    async throws
  {
    let ledger = Ledger(simulation, balances: [1: 10, 2: 20, 3: 30, 4: 40])
    let ids: [Int] = [1, 2, 3, 4].shuffled(using: &simulation.rng)
    let requests: [TransferRequest] = [
      TransferRequest(simulation.rng.pick(1, 15), from: ids[0], to: ids[1]),
      TransferRequest(simulation.rng.pick(2, 25), from: ids[2], to: ids[3]),
    ]
    try await checkTransfers(
      requests, state: makeState(), ledger: ledger, check,
      summary: "Two transfers had no account in common, but one changed the other's result.")
  }

  private static func randomTransfer(among ids: [Int], ledger: Ledger) -> TransferRequest {
    let simulation: Simulation = ledger.simulation
    let source: Int = simulation.rng.pick(from: ids)
    let balance: Int = ledger.balances[source] ?? 0
    let amount: Int = simulation.rng.pick(0, 1, 5, 5, balance, balance + 1)
    return TransferRequest(amount, from: source, to: simulation.rng.pick(from: ids))
  }

  private static func checkTransfers(
    _ requests: [TransferRequest], state: State, ledger: Ledger, _ check: CheckContext,
    summary: String
  ) async throws {
    let before: [Int: Int] = ledger.balances
    let results = TaskResults<TransferResult>()
    await runConcurrently(requests.count) { number in
      {
        await runTransfer(requests[number - 1], task: number, state: state, ledger: ledger, results)
      }
    }
    try ledger.expectNoDeadlock(check, "The transfers deadlocked.")
    try ledger.expectNoMisuse(check)
    try ledger.expectNoLocksHeld(check, "A lock was still held after the transfers.")
    let actual = SerialOutcome(
      results: Dictionary(uniqueKeysWithValues: zip(0..., results.inOrder)),
      balances: ledger.balances)
    let possible = SerialOutcome(results: [:], balances: before).completions(of: requests)
    func description(of outcome: SerialOutcome) -> String {
      "\(describe(requests.indices.compactMap { outcome.results[$0] })), leaving "
        + describe(outcome.balances)
    }
    try check.expect(
      possible.contains(actual), summary,
      [Fact("before", describe(before))],
      expected: (Set(possible).count > 1 ? "for example, " : "") + description(of: possible[0]),
      actual: description(of: actual))
  }
}

/// The outcome of running some transfers one at a time.
private struct SerialOutcome: Hashable {
  /// The result of each transfer that has run, keyed by its index.
  var results: [Int: TransferResult]
  var balances: [Int: Int]

  /// Returns the outcome of every order in which the remaining transfers can run.
  func completions(of requests: [TransferRequest]) -> [SerialOutcome] {
    if results.count == requests.count { return [self] }
    return requests.indices.filter { results[$0] == nil }.flatMap { index in
      let request: TransferRequest = requests[index]
      let hasEnough: Bool = balances[request.source, default: 0] >= request.amount
      var next: SerialOutcome = self
      next.results[index] = .returned(hasEnough)
      if hasEnough {
        next.balances[request.source, default: 0] -= request.amount
        next.balances[request.target, default: 0] += request.amount
      }
      return next.completions(of: requests)
    }
  }
}
