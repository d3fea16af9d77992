import Contracts
import Curriculum06
import Simulator
import Testing

/// Compares chapter 6's oracle with a brute-force search.
@Suite(.concurrent) struct ConsistencyOracleTests {
  private typealias History = [ClientOperation]

  @Test func `three linearizability checkers agree on small histories`() {
    var counts = [true: 0, false: 0]
    for history in HistoryEnumerator.overlapping(upTo: 3)
      + sample(HistoryEnumerator.overlapping(upTo: 4), every: 9)
    {
      let expected = BruteForceSearch.hasValidOrder(of: history) {
        $0.response != nil && $0.returnTime < $1.callTime
      }
      counts[expected, default: 0] += 1
      #expect(ConsistencyOracle.isLinearizable(history) == expected, "\(history)")
      let order = ConsistencyOracle.order(of: history, where: ConsistencyOracle.isBefore)
      #expect((order != nil) == expected, "\(history)")
    }
    #expect(counts.values.allSatisfy { $0 > 500 }, "\(counts)")
  }

  @Test func `the oracle and brute force agree on every kind of operation`() {
    let histories =
      HistorySpace.oneOperation + sample(HistorySpace.twoOperations, every: 3)
      + sample(HistorySpace.threeOperations, every: 11)
      + ShortHistories.sample.filter { $0.count <= 5 }
    for history in histories {
      let isLinearizable = BruteForceSearch.hasValidOrder(of: history) {
        $0.response != nil && $0.returnTime < $1.callTime
      }
      let isSequential = BruteForceSearch.hasValidOrder(of: history) {
        $0.client == $1.client && $0.callTime < $1.callTime
      }
      #expect(ConsistencyOracle.isLinearizable(history) == isLinearizable, "\(history)")
      #expect(ConsistencyOracle.isSequential(history) == isSequential, "\(history)")
    }
  }

  @Test func `the oracle's two searches agree on random histories`() {
    var counts = [true: 0, false: 0]
    for history in ShortHistories.sample {
      let expected = ConsistencyOracle.order(of: history, where: ConsistencyOracle.isBefore) != nil
      counts[expected, default: 0] += 1
      #expect(ConsistencyOracle.isLinearizable(history) == expected, "\(history)")
    }
    #expect(counts.values.allSatisfy { $0 > 200 }, "\(counts)")
  }

  @Test func `the oracle and brute force agree on sequential consistency`() {
    var counts = [true: 0, false: 0]
    for history in sample(HistoryEnumerator.serial(upTo: 4, isSingleWriter: false), every: 3) {
      let expected = BruteForceSearch.hasValidOrder(of: history) {
        $0.client == $1.client && $0.callTime < $1.callTime
      }
      counts[expected, default: 0] += 1
      #expect(ConsistencyOracle.isSequential(history) == expected, "\(history)")
    }
    #expect(counts.values.allSatisfy { $0 > 200 }, "\(counts)")
  }

  /// In a causally consistent history, each client's gets and all of the puts can be arranged in a
  /// valid order in which causes precede their effects (Ahamad et al., 1995).
  @Test func `the oracle and brute force agree on causal consistency`() {
    var counts = [true: 0, false: 0]
    for history in sample(HistoryEnumerator.singleWriterHistories, every: 5) {
      let causes = Self.causes(in: history)
      let expected = Set(history.map(\.client)).allSatisfy { client in
        BruteForceSearch.hasValidOrder(of: history.filter { $0.isPut || $0.client == client }) {
          causes[$1, default: []].contains($0)
        }
      }
      counts[expected, default: 0] += 1
      #expect(ConsistencyOracle.satisfies(nil, history) == expected, "\(history)")
    }
    #expect(counts.values.allSatisfy { $0 > 200 }, "\(counts)")
  }

  private static func causes(in history: History) -> [ClientOperation: Set<ClientOperation>] {
    var causes: [ClientOperation: Set<ClientOperation>] = [:]
    for (index, operation) in history.enumerated() {
      let directCauses = history[..<index].filter {
        $0.client == operation.client
          || !operation.isPut && $0.isPut && $0.key == operation.key
            && $0.version == operation.version
      }
      causes[operation] = directCauses.reduce(into: Set(directCauses)) {
        $0.formUnion(causes[$1] ?? [])
      }
    }
    return causes
  }

  @Test func `each session guarantee can be violated independently of the other three`() {
    for guarantee in SessionGuarantee.allCases {
      let others = SessionGuarantee.allCases.filter { $0 != guarantee }
      #expect(
        HistoryEnumerator.singleWriterHistories.contains { history in
          !ConsistencyOracle.satisfies(guarantee, history)
            && others.allSatisfy { ConsistencyOracle.satisfies($0, history) }
        }, "\(guarantee)")
    }
  }

  @Test(arguments: ConsistencyModel.allCases)
  func `each simulated store satisfies its own model but no stronger model`(
    _ model: ConsistencyModel
  ) {
    let models = (1...20).map {
      ConsistencyOracle.strongestModel(of: SimulatedStore(model, seed: $0).history(operations: 11))
    }
    #expect(models.min() == model)
  }

  @Test func `normalizing drops failures, renumbers clients, and makes timestamps unique`() {
    func get(_ client: Int, _ called: Int64, _ ending: ClientOperation.Completion)
      -> ClientOperation
    {
      ClientOperation(
        client: client, .get(key: "x"), callTime: called, returnTime: called + 10,
        completion: ending)
    }
    let history = ClientHistory([
      get(1, 0, .unknown), get(2, 10, .ok(.value(nil))), get(3, 10, .failed),
      get(1, 20, .ok(.value(nil))),
    ]).normalized
    #expect(history.map(\.client) == [1, 2, 3])
    // Operations that share a timestamp overlap.
    #expect(history.map(\.callTime) == [1, 2, 4])
    #expect(history.map(\.returnTime) == [3, 5, 6])
  }

  private func sample(_ histories: [History], every step: Int) -> [History] {
    stride(from: 0, to: histories.count, by: step).map { histories[$0] }
  }
}

/// Tries every order of a history's operations, with every subset of the pending operations.
private enum BruteForceSearch {
  static func hasValidOrder(
    of history: [ClientOperation],
    where mustPrecede: (ClientOperation, ClientOperation) -> Bool
  ) -> Bool {
    let pending = history.filter { $0.response == nil }
    return (0..<1 << pending.count).contains { subsetMask in
      let omitted = pending.enumerated().filter { subsetMask >> $0.offset & 1 == 0 }.map(\.element)
      return permutations(of: history.filter { !omitted.contains($0) }).contains { order in
        isLegal(order)
          && !order.indices.contains { index in
            order[index...].contains { mustPrecede($0, order[index]) }
          }
      }
    }
  }

  private static func isLegal(_ order: [ClientOperation]) -> Bool {
    var values: [String: String] = [:]
    for clientOperation in order {
      let response: KeyValue.Response
      switch clientOperation.operation {
      case .put(let key, let value):
        values[key] = value
        response = .done
      case .get(let key): response = .value(values[key])
      case .delete(let key): response = .deleted(values.removeValue(forKey: key) != nil)
      case .compareAndSet(let key, let expected, let value):
        response = .swapped(values[key] == expected)
        if values[key] == expected { values[key] = value }
      }
      if let received = clientOperation.response, received != response { return false }
    }
    return true
  }

  private static func permutations(of operations: [ClientOperation]) -> [[ClientOperation]] {
    guard !operations.isEmpty else { return [[]] }
    return operations.indices.flatMap { index in
      var rest = operations
      let first = rest.remove(at: index)
      return permutations(of: rest).map { [first] + $0 }
    }
  }
}
