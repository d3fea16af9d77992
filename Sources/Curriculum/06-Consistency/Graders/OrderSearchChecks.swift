internal import Contracts
internal import Grading
internal import Tracing

/// 6.3 to 6.5, and 6.9: the searches for one order.
extension ConsistencyChecks {
  /// The functions that look for an order.
  private enum Search {
    case linearization, sequentialOrder, linearizationByKey

    func order(of history: History, by judge: State) throws -> History? {
      switch self {
      case .linearization: try judge.linearization(of: history)
      case .sequentialOrder: try judge.sequentialOrder(of: history)
      case .linearizationByKey: try judge.linearizationByKey(of: history)
      }
    }

    func hasOrder(for history: History) -> Bool {
      self == .sequentialOrder
        ? ConsistencyOracle.isSequential(history) : ConsistencyOracle.isLinearizable(history)
    }

    func mustPrecede(_ first: ClientOperation, _ second: ClientOperation) -> Bool {
      self == .sequentialOrder
        ? first.client == second.client && first.called < second.called
        : ConsistencyOracle.isBefore(first, second)
    }
  }

  /// Compares the order that is found with the truth: whether there is one, and whether this is it.
  private static func searchCheck(
    _ id: String, _ sentence: String, by search: Search = .linearization, steps: Int = maxSteps,
    mayGiveUp: Bool = false, on histories: @escaping @Sendable () -> [History]
  ) -> Check {
    makeCheck(
      id, sentence, calling: "\(search)(of: history)", steps: steps, mayGiveUp: mayGiveUp,
      on: histories, showing: \.self, shrinking: History.removingOperation
    ) { runs, judge, history in
      guard let said = try search.order(of: history, by: judge) else {
        guard search.hasOrder(for: history) else { return }
        let right =
          history.count > 6 ? nil : ConsistencyOracle.order(of: history, where: search.mustPrecede)
        throw runs.violation(
          "There is an order that explains these answers.", history, actual: "nil",
          expected: right?.summary ?? "an order")
      }
      guard let flaw = flaw(in: said, of: history, where: search.mustPrecede) else { return }
      throw runs.violation(
        "The order that it found does not explain this history: \(flaw).", history,
        actual: said.summary,
        expected: search.hasOrder(for: history) ? "another order" : "nil, as there is none")
    }
  }

  /// Why an order is none that explains the history; nil if it is one.
  static func flaw(
    in order: History, of history: History,
    where mustPrecede: (_ first: ClientOperation, _ second: ClientOperation) -> Bool
  ) -> String? {
    var left = history
    var store = KeyValue.Store()
    for next in order {
      guard let index = left.firstIndex(of: next) else {
        return history.contains(next)
          ? "\(next.summary) is in it twice" : "\(next.summary) is not what was asked and answered"
      }
      left.remove(at: index)
      if let other = left.first(where: { mustPrecede($0, next) }) {
        return "\(other.summary) comes after \(next.summary)"
      }
      let answer = store.apply(next.operation)
      if next.answer != nil, next.answer != answer {
        return "there, \(next.summary) is answered \(Trace.describe(answer))"
      }
    }
    return left.first { $0.answer != nil }.map { "\($0.summary) is not in it" }
  }

  // MARK: - 6.3

  @Checks static var linearizabilityChecks: [Check] {
    searchCheck("6.3.in-turn", "Where no operations overlap, the order of time is the only one.") {
      HistoryEnumerator.overlapping(upTo: 3).filter { $0.isComplete && $0.isSerial }
    }

    searchCheck("6.3.overlap", "Operations that overlap may have happened in any order.") {
      // Of four, those with two puts, both of which may have been found.
      HistoryEnumerator.overlapping(upTo: 4).filter { history in
        history.isComplete && !history.isSerial
          && (history.count < 4
            || history.count(where: \.isPut) == 2 && history.allSatisfy { $0.version > 0 })
      }
    }

    searchCheck(
      "6.3.no-answer",
      "An operation without an answer may have happened soon, may happen late, or never."
    ) {
      HistoryEnumerator.overlapping(upTo: 3).filter { !$0.isComplete }
        + [StressHistories.pendingPuts(2, thenReading: [1, 2])]
        + HistoryEnumerator.random(upTo: 5, clients: 3, pendingPercent: 40, stalePercent: 10)
    }

    searchCheck("6.3.memory", "What has led nowhere once is not tried again.", steps: 100_000) {
      [true, false].map { StressHistories.rounds(25, isConsistent: $0) }
        + [[1], [1, 2, 1]].map { StressHistories.pendingPuts(8, thenReading: $0) }
    }
    searchCheck("6.3.any-operation", "All keys are one store, and so are all operations on them.") {
      HistoryEnumerator.random(upTo: 5, clients: 3, stalePercent: 20) + StressHistories.busy
    }

    searchCheck(
      "6.3.gives-up",
      "A search that has taken all its steps knows nothing: it throws Undecided.", steps: 2_000,
      mayGiveUp: true
    ) { [StressHistories.rounds(1, isConsistent: true)] + StressHistories.highlyConcurrent }
  }

  // MARK: - 6.4

  @Checks static var firstViolationChecks: [Check] {
    firstViolationCheck(
      "6.4.none", "Where an order explains all answers, none of them is impossible."
    ) {
      HistoryEnumerator.overlapping(upTo: 3).filter(ConsistencyOracle.isLinearizable)
    }

    firstViolationCheck(
      "6.4.first",
      "The first impossible answer is the first, in the order of returns, after which no order "
        + "is left."
    ) { HistoryEnumerator.overlapping(upTo: 3) + StressHistories.busy }

    firstViolationCheck(
      "6.4.gives-up", "Where the search gives up, it is unknown which answer is impossible.",
      steps: 500, mayGiveUp: true
    ) { StressHistories.highlyConcurrent + [StressHistories.swapChain(12)] }
  }

  private static func firstViolationCheck(
    _ id: String, _ sentence: String, steps: Int = maxSteps, mayGiveUp: Bool = false,
    on histories: @escaping @Sendable () -> [History]
  ) -> Check {
    oracleCheck(
      id, sentence, calling: "firstImpossible(in: history)", steps: steps, mayGiveUp: mayGiveUp,
      summary: { _ in "for the first impossible answer" },
      actual: { try $0.firstImpossible(in: $1) }, expected: ConsistencyOracle.firstImpossible,
      describing: { $0?.summary ?? "nil: an order explains them all" },
      shrinking: History.removingOperation, on: histories
    )
  }

  // MARK: - 6.5

  static var sequentialConsistencyChecks: [Check] {
    @Sendable func histories(_ keys: Int) -> [History] {
      HistoryEnumerator.serial(upTo: 4, isSingleWriter: false).filter {
        Set($0.map(\.key)).count == keys
      }
    }
    return [
      searchCheck(
        "6.5.no-clock",
        "Between clients time does not count: an answer may be old. Each client's own order stays.",
        by: .sequentialOrder
      ) {
        histories(1) + HistoryEnumerator.random(upTo: 4, clients: 2, stalePercent: 30)
          + [[].then([.put(1, "x", 1)] + (1...20).map { _ in .get(2, "x", 0) })]
      },
      searchCheck(
        "6.5.all-keys", "One order has to explain the answers at all keys together.",
        by: .sequentialOrder
      ) { histories(2) },
      searchCheck(
        "6.5.no-answer", "An operation without an answer may happen late, or never.",
        by: .sequentialOrder
      ) {
        HistoryEnumerator.serial(upTo: 3, isSingleWriter: false).map { history in
          ClientHistory(history.map { $0.isPut && $0.version == 1 ? $0.unanswered : $0 }).normalized
        } + HistoryEnumerator.random(upTo: 4, clients: 2, pendingPercent: 40, stalePercent: 30)
      },
      searchCheck(
        "6.5.memory", "What has led nowhere once is not tried again.", by: .sequentialOrder,
        steps: 100_000
      ) { [true, false].map { StressHistories.rounds(10, isConsistent: $0) } },
      searchCheck(
        "6.5.gives-up", "A search that has taken all its steps knows nothing here either.",
        by: .sequentialOrder, steps: 200, mayGiveUp: true
      ) { [Array(1...8), (1...8).reversed()].map(StressHistories.concurrentPuts) },
    ]
  }

  // MARK: - 6.9

  /// The same search as in 6.3, made for each key alone.
  @Checks static var perKeyChecks: [Check] {
    searchCheck(
      "6.9.together", "The orders of the keys make one order, which keeps to the time.",
      by: .linearizationByKey
    ) { HistoryEnumerator.overlapping(upTo: 3) + StressHistories.busy }
    searchCheck(
      "6.9.many-keys", "What happens at one key does not matter for another.",
      by: .linearizationByKey, steps: 100_000
    ) { [true, false].map { StressHistories.manyKeys(10, isLinearizable: $0) } }

    searchCheck(
      "6.9.gives-up",
      "Where the search gives up at one key, it is unknown whether there is an order.",
      by: .linearizationByKey, steps: 2_000, mayGiveUp: true
    ) { StressHistories.highlyConcurrent }
  }
}
