internal import Contracts
internal import Lab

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

    func isThere(for history: History) -> Bool {
      self == .sequentialOrder ? Truth.isSequential(history) : Truth.isLinearizable(history)
    }

    func mustPrecede(_ first: ClientOperation, _ second: ClientOperation) -> Bool {
      self == .sequentialOrder
        ? first.client == second.client && first.called < second.called
        : Truth.isBefore(first, second)
    }
  }

  /// Compares the order that is found with the truth: whether there is one, and whether this is it.
  private static func order(
    _ id: String, _ sentence: String, by search: Search = .linearization, steps: Int = steps,
    mayGiveUp: Bool = false, on histories: @escaping @Sendable () -> [History]
  ) -> Check {
    check(
      id, sentence, calling: "\(search)(of: history)", steps: steps, mayGiveUp: mayGiveUp,
      on: histories, showing: \.self, without: History.without
    ) { runs, judge, history in
      guard let said = try search.order(of: history, by: judge) else {
        guard search.isThere(for: history) else { return }
        let right = history.count > 6 ? nil : Truth.order(of: history, where: search.mustPrecede)
        throw runs.broken(
          "There is an order that explains these answers.", history, said: "nil",
          right: right?.told ?? "an order")
      }
      guard let flaw = flaw(in: said, of: history, where: search.mustPrecede) else { return }
      throw runs.broken(
        "The order that it found does not explain this history: \(flaw).", history,
        said: said.told,
        right: search.isThere(for: history) ? "another order" : "nil, as there is none")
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
          ? "\(next.told) is in it twice" : "\(next.told) is not what was asked and answered"
      }
      left.remove(at: index)
      if let other = left.first(where: { mustPrecede($0, next) }) {
        return "\(other.told) comes after \(next.told)"
      }
      let answer = store.apply(next.operation)
      if next.answer != nil, next.answer != answer {
        return "there, \(next.told) is answered \(Trace.words(answer))"
      }
    }
    return left.first { $0.answer != nil }.map { "\($0.told) is not in it" }
  }

  // MARK: - 6.3

  @Checks static var linearizable: [Check] {
    order("6.3.in-turn", "Where no operations overlap, the order of time is the only one.") {
      EveryHistory.overlapping(upTo: 3).filter { $0.isAnswered && $0.isInTurn }
    }

    order("6.3.overlap", "Operations that overlap may have happened in any order.") {
      // Of four, those with two puts, both of which may have been found.
      EveryHistory.overlapping(upTo: 4).filter { history in
        history.isAnswered && !history.isInTurn
          && (history.count < 4
            || history.count(where: \.isPut) == 2 && history.allSatisfy { $0.version > 0 })
      }
    }

    order(
      "6.3.no-answer",
      "An operation without an answer may have happened soon, may happen late, or never."
    ) {
      EveryHistory.overlapping(upTo: 3).filter { !$0.isAnswered }
        + [HardHistory.lost(2, found: [1, 2])]
        + EveryHistory.drawn(upTo: 5, clients: 3, unanswered: 40, old: 10)
    }

    order("6.3.memory", "What has led nowhere once is not tried again.", steps: 100_000) {
      [true, false].map { HardHistory.rounds(25, isPossible: $0) }
        + [[1], [1, 2, 1]].map { HardHistory.lost(8, found: $0) }
    }
    order("6.3.any-operation", "All keys are one store, and so are all operations on them.") {
      EveryHistory.drawn(upTo: 5, clients: 3, old: 20) + HardHistory.busy
    }

    order(
      "6.3.gives-up",
      "A search that has taken all its steps knows nothing: it throws Undecided.", steps: 2_000,
      mayGiveUp: true
    ) { [HardHistory.rounds(1, isPossible: true)] + HardHistory.crowds }
  }

  // MARK: - 6.4

  @Checks static var firstImpossible: [Check] {
    first("6.4.none", "Where an order explains all answers, none of them is impossible.") {
      EveryHistory.overlapping(upTo: 3).filter(Truth.isLinearizable)
    }

    first(
      "6.4.first",
      "The first impossible answer is the first, in the order of returns, after which no order "
        + "is left."
    ) { EveryHistory.overlapping(upTo: 3) + HardHistory.busy }

    first(
      "6.4.gives-up", "Where the search gives up, it is unknown which answer is impossible.",
      steps: 500, mayGiveUp: true
    ) { HardHistory.crowds + [HardHistory.chain(12)] }
  }

  private static func first(
    _ id: String, _ sentence: String, steps: Int = steps, mayGiveUp: Bool = false,
    on histories: @escaping @Sendable () -> [History]
  ) -> Check {
    check(
      id, sentence, calling: "firstImpossible(in: history)", steps: steps, mayGiveUp: mayGiveUp,
      asking: { _ in "for the first impossible answer" },
      says: { try $0.firstImpossible(in: $1) }, is: Truth.firstImpossible,
      in: { $0?.told ?? "nil: an order explains them all" }, without: History.without, on: histories
    )
  }

  // MARK: - 6.5

  static var sequential: [Check] {
    @Sendable func histories(_ keys: Int) -> [History] {
      EveryHistory.inTurn(upTo: 4, isOwned: false).filter { Set($0.map(\.key)).count == keys }
    }
    return [
      order(
        "6.5.no-clock",
        "Between clients time does not count: an answer may be old. Each client's own order stays.",
        by: .sequentialOrder
      ) {
        histories(1) + EveryHistory.drawn(upTo: 4, clients: 2, old: 30)
          + [[].then([.put(1, "x", 1)] + (1...20).map { _ in .get(2, "x", 0) })]
      },
      order(
        "6.5.all-keys", "One order has to explain the answers at all keys together.",
        by: .sequentialOrder
      ) { histories(2) },
      order(
        "6.5.no-answer", "An operation without an answer may happen late, or never.",
        by: .sequentialOrder
      ) {
        EveryHistory.inTurn(upTo: 3, isOwned: false).map { history in
          ClientHistory(history.map { $0.isPut && $0.version == 1 ? $0.unanswered : $0 }).forJudge
        } + EveryHistory.drawn(upTo: 4, clients: 2, unanswered: 40, old: 30)
      },
      order(
        "6.5.memory", "What has led nowhere once is not tried again.", by: .sequentialOrder,
        steps: 100_000
      ) { [true, false].map { HardHistory.rounds(10, isPossible: $0) } },
      order(
        "6.5.gives-up", "A search that has taken all its steps knows nothing here either.",
        by: .sequentialOrder, steps: 200, mayGiveUp: true
      ) { [Array(1...8), (1...8).reversed()].map(HardHistory.found) },
    ]
  }

  // MARK: - 6.9

  /// The same search as in 6.3, made for each key alone.
  @Checks static var byKey: [Check] {
    order(
      "6.9.together", "The orders of the keys make one order, which keeps to the time.",
      by: .linearizationByKey
    ) { EveryHistory.overlapping(upTo: 3) + HardHistory.busy }
    order(
      "6.9.many-keys", "What happens at one key does not matter for another.",
      by: .linearizationByKey, steps: 100_000
    ) { [true, false].map { HardHistory.keys(10, isPossible: $0) } }

    order(
      "6.9.gives-up",
      "Where the search gives up at one key, it is unknown whether there is an order.",
      by: .linearizationByKey, steps: 2_000, mayGiveUp: true
    ) { HardHistory.crowds }
  }
}
