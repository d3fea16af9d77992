internal import Contracts
internal import Grading

/// 6.6 to 6.8: what one client sees, and the models of stores.
extension ConsistencyChecks {
  // MARK: - 6.6

  static var sessionGuaranteeChecks: [Check] {
    let rules: [(String, String, SessionGuarantee)] = [
      ("6.6.read-your-writes", "A client sees what it has put.", .readYourWrites),
      ("6.6.monotonic-reads", "What a client sees at a key never gets older.", .monotonicReads),
      (
        "6.6.monotonic-writes",
        "A client that has seen a put sees also what the same client had put before it.",
        .monotonicWrites
      ),
      (
        "6.6.writes-follow-reads",
        "A client that has seen a put sees also what the client that put it had seen before.",
        .writesFollowReads
      ),
    ]
    return rules.map { id, sentence, guarantee in
      oracleCheck(
        id, sentence, calling: "keeps(.\(guarantee), history)",
        summary: { _ in "whether this history keeps .\(guarantee)" },
        actual: { $0.keeps(guarantee, $1) },
        expected: { ConsistencyOracle.satisfies(guarantee, $0) },
        shrinking: History.removingAndRenumbering
      ) {
        HistoryEnumerator.singleWriter.filter { $0.count < 5 || guarantee == .writesFollowReads }
          + HistoryEnumerator.distantDependencies + HistoryEnumerator.tenVersions
          + HistoryEnumerator.longCausal
      }
    }
  }

  // MARK: - 6.7

  @Checks static var causal: [Check] {
    causalCheck("6.7.causes", "No client sees an effect and then something older than its cause.") {
      HistoryEnumerator.singleWriter + HistoryEnumerator.distantDependencies
        + HistoryEnumerator.tenVersions + HistoryEnumerator.longCausal
    }
    causalCheck("6.7.chains", "What caused a cause is a cause as well.") { causalChains }
  }

  private static func causalCheck(
    _ id: String, _ sentence: String, _ histories: @escaping @Sendable () -> [History]
  ) -> Check {
    oracleCheck(
      id, sentence, calling: "isCausal(history)",
      summary: { _ in "whether causes are seen before their effects" },
      actual: { $0.isCausal($1) }, expected: { ConsistencyOracle.satisfies(nil, $0) },
      shrinking: History.removingAndRenumbering,
      on: histories)
  }

  /// Each client sees what the one before it has put, and puts something itself. The last one looks
  /// for the first.
  private static var causalChains: [History] {
    (4...7).flatMap { last in
      let chain = (2...last).flatMap { client -> History in
        [.get(client, "k\(client - 1)", 1), .put(client, "k\(client)", 1)]
      }
      return [0, 1].map { History().then([.put(1, "k1", 1)] + chain + [.get(last, "k1", $0)]) }
    }
  }

  // MARK: - 6.8

  /// The histories of a store, and the model that the weakest of them keeps.
  private typealias StoreCase = (model: ConsistencyModel, histories: [History])

  private static func storeCase(_ histories: History...) -> StoreCase {
    (histories.map(ConsistencyOracle.strongestModel).min() ?? .linearizable, histories)
  }

  @Checks static var classificationChecks: [Check] {
    classificationCheck(
      "6.8.converges", "A store keeps no model if its clients never see the same."
    ) {
      HistoryEnumerator.serial(upTo: 3, isSingleWriter: true).flatMap(\.withFinalReads).map {
        storeCase($0)
      }
    } isRight: {
      ($0 == .broken) == ($1 == .broken)
    }

    classificationCheck(
      "6.8.strongest", "The strongest model is the first that holds, from the top."
    ) {
      (HistoryEnumerator.serial(upTo: 3, isSingleWriter: true).map { $0.withFinalReads[0] }
        + distinguishingHistories
        + HistoryEnumerator.tenVersions.map { $0.withFinalReads[0] }).map { storeCase($0) }
    }
    classificationCheck(
      "6.8.gives-up", "Where a search gives up, it is unknown which model the store keeps.",
      steps: 3, mayGiveUp: true
    ) { [storeCase(distinguishingHistories[0])] }
    classificationCheck(
      "6.8.weakest", "A store promises no more than the weakest of its histories keeps."
    ) {
      distinguishingHistories.flatMap {
        [storeCase($0, distinguishingHistories[0]), storeCase(distinguishingHistories[0], $0)]
      }
    }

    classificationCheck("6.8.stores", "Each of five stores keeps one model, and none above it.") {
      ConsistencyModel.allCases.map { model in
        (model, (1...20).map { SimulatedStore(model, seed: $0).history(operations: 11) })
      }
    }
  }

  private static func classificationCheck(
    _ id: String, _ sentence: String, steps: Int = maxSteps, mayGiveUp: Bool = false,
    _ stores: @escaping @Sendable () -> [StoreCase],
    isRight: @escaping @Sendable (ConsistencyModel, ConsistencyModel) -> Bool = { $0 == $1 }
  ) -> Check {
    makeCheck(
      id, sentence, calling: "strongestModel(of: histories)", steps: steps, mayGiveUp: mayGiveUp,
      on: stores,
      showing: \.histories[0]
    ) { runs, judge, store in
      let said = try judge.strongestModel(of: store.histories)
      if isRight(said, store.model) { return }
      throw runs.violation(
        "It was asked for the model of a store. This is the weakest of its histories.",
        store.histories.first { ConsistencyOracle.strongestModel(of: $0) == store.model } ?? [],
        actual: ".\(said)", expected: ".\(store.model)")
    }
  }

  /// The shortest histories that tell each model from the next.
  private static var distinguishingHistories: [History] {
    [
      [.put(1, "x", 1), .get(2, "x", 1)],
      [.put(1, "x", 1), .get(2, "x", 0)],
      [.put(1, "x", 1), .get(1, "y", 0), .put(2, "y", 1), .get(2, "x", 0)],
      [.put(1, "x", 1), .get(2, "x", 1), .put(2, "y", 1), .get(3, "y", 1), .get(3, "x", 0)],
      // No client comes right after the one that it depends on, so all four promises are kept.
      [
        .put(1, "x", 1), .get(2, "x", 1), .put(2, "y", 1), .get(3, "y", 1), .put(3, "z", 1),
        .get(4, "z", 1), .get(4, "x", 0),
      ],
    ].map { History().then($0).withFinalReads[0] }
  }
}

extension [ClientOperation] {
  /// The history with a quiet end, in which every client reads every key: once what was put last,
  /// and once, where that is something else, with one client that never sees a key's last put.
  var withFinalReads: [Self] {
    let keys = Set(map(\.key)).sorted()
    let gets = Set(map(\.client)).sorted().flatMap { client in
      keys.map { key in ClientOperation.get(client, key, count { $0.isPut && $0.key == key }) }
    }
    let missing = gets.indices.filter { gets[$0].version > 0 }.map { index in
      var gets = gets
      gets[index] = .get(gets[index].client, gets[index].key, gets[index].version - 1)
      return gets
    }
    return ([gets] + missing).map(then)
  }
}
