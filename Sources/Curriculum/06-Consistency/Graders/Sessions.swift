internal import Contracts
internal import Lab

/// 6.6 to 6.8: what one client sees, and the models of stores.
extension ConsistencyChecks {
  // MARK: - 6.6

  static var sessions: [Check] {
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
      check(
        id, sentence, calling: "keeps(.\(guarantee), history)",
        asking: { _ in "whether this history keeps .\(guarantee)" },
        says: { $0.keeps(guarantee, $1) }, is: { Truth.keeps(guarantee, $0) },
        without: History.withoutCounted
      ) {
        EveryHistory.owned.filter { $0.count < 5 || guarantee == .writesFollowReads }
          + EveryHistory.deep + EveryHistory.tenVersions + EveryHistory.lastGets
      }
    }
  }

  // MARK: - 6.7

  @Checks static var causal: [Check] {
    causal("6.7.causes", "No client sees an effect and then something older than its cause.") {
      EveryHistory.owned + EveryHistory.deep + EveryHistory.tenVersions + EveryHistory.lastGets
    }
    causal("6.7.chains", "What caused a cause is a cause as well.") { chains }
  }

  private static func causal(
    _ id: String, _ sentence: String, _ histories: @escaping @Sendable () -> [History]
  ) -> Check {
    check(
      id, sentence, calling: "isCausal(history)",
      asking: { _ in "whether causes are seen before their effects" },
      says: { $0.isCausal($1) }, is: { Truth.keeps(nil, $0) }, without: History.withoutCounted,
      on: histories)
  }

  /// Each client sees what the one before it has put, and puts something itself. The last one looks
  /// for the first.
  private static var chains: [History] {
    (4...7).flatMap { last in
      let chain = (2...last).flatMap { client -> History in
        [.get(client, "k\(client - 1)", 1), .put(client, "k\(client)", 1)]
      }
      return [0, 1].map { History().then([.put(1, "k1", 1)] + chain + [.get(last, "k1", $0)]) }
    }
  }

  // MARK: - 6.8

  /// The histories of a store, and the model that the weakest of them keeps.
  private typealias Store = (model: ConsistencyModel, histories: [History])

  private static func store(_ histories: History...) -> Store {
    (histories.map(Truth.strongestModel).min() ?? .linearizable, histories)
  }

  @Checks static var stores: [Check] {
    models("6.8.converges", "A store keeps no model if its clients never see the same.") {
      EveryHistory.inTurn(upTo: 3, isOwned: true).flatMap(\.withEnds).map { store($0) }
    } isRight: {
      ($0 == .broken) == ($1 == .broken)
    }

    models("6.8.strongest", "The strongest model is the first that holds, from the top.") {
      (EveryHistory.inTurn(upTo: 3, isOwned: true).map { $0.withEnds[0] } + separating
        + EveryHistory.tenVersions.map { $0.withEnds[0] }).map { store($0) }
    }
    models(
      "6.8.gives-up", "Where a search gives up, it is unknown which model the store keeps.",
      steps: 3, mayGiveUp: true
    ) { [store(separating[0])] }
    models("6.8.weakest", "A store promises no more than the weakest of its histories keeps.") {
      separating.flatMap { [store($0, separating[0]), store(separating[0], $0)] }
    }

    models("6.8.stores", "Each of five stores keeps one model, and none above it.") {
      ConsistencyModel.allCases.map { model in
        (model, (1...20).map { MisbehavingStore(model, seed: $0).history(operations: 11) })
      }
    }
  }

  private static func models(
    _ id: String, _ sentence: String, steps: Int = steps, mayGiveUp: Bool = false,
    _ stores: @escaping @Sendable () -> [Store],
    isRight: @escaping @Sendable (ConsistencyModel, ConsistencyModel) -> Bool = { $0 == $1 }
  ) -> Check {
    check(
      id, sentence, calling: "strongestModel(of: histories)", steps: steps, mayGiveUp: mayGiveUp,
      on: stores,
      showing: \.histories[0]
    ) { runs, judge, store in
      let said = try judge.strongestModel(of: store.histories)
      if isRight(said, store.model) { return }
      throw runs.broken(
        "It was asked for the model of a store. This is the weakest of its histories.",
        store.histories.first { Truth.strongestModel(of: $0) == store.model } ?? [],
        said: ".\(said)", right: ".\(store.model)")
    }
  }

  /// The shortest histories that tell each model from the next.
  private static var separating: [History] {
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
    ].map { History().then($0).withEnds[0] }
  }
}

extension [ClientOperation] {
  /// The history with a quiet end, in which every client reads every key: once what was put last,
  /// and once, where that is something else, with one client that never sees a key's last put.
  var withEnds: [Self] {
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
