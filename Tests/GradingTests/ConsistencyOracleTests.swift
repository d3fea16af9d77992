import Contracts
import Curriculum06
import Simulator
import Testing

/// What chapter 6 takes for the truth, beside programs that try every order.
@Suite(.concurrent) struct ConsistencyOracleTests {
  private typealias History = [ClientOperation]

  @Test func `every small history is linearizable or not, by three programs`() {
    var counts = [true: 0, false: 0]
    for history in HistoryEnumerator.overlapping(upTo: 3)
      + sample(HistoryEnumerator.overlapping(upTo: 4), 9)
    {
      let expected = BruteForceSearch.hasValidOrder(of: history) {
        $0.answer != nil && $0.returned < $1.called
      }
      counts[expected, default: 0] += 1
      #expect(ConsistencyOracle.isLinearizable(history) == expected, "\(history)")
      let order = ConsistencyOracle.order(of: history, where: ConsistencyOracle.isBefore)
      #expect((order != nil) == expected, "\(history)")
    }
    #expect(counts.values.allSatisfy { $0 > 500 }, "\(counts)")
  }

  @Test func `every small history is sequential or not, by two programs`() {
    var counts = [true: 0, false: 0]
    for history in sample(HistoryEnumerator.serial(upTo: 4, isSingleWriter: false), 3) {
      let expected = BruteForceSearch.hasValidOrder(of: history) {
        $0.client == $1.client && $0.called < $1.called
      }
      counts[expected, default: 0] += 1
      #expect(ConsistencyOracle.isSequential(history) == expected, "\(history)")
    }
    #expect(counts.values.allSatisfy { $0 > 200 }, "\(counts)")
  }

  /// A history is causal if every client has an order of its own: of all puts and its own gets, with
  /// causes before their effects (Ahamad and others, 1995).
  @Test func `every small history is causal or not, by two programs`() {
    var counts = [true: 0, false: 0]
    for history in sample(HistoryEnumerator.singleWriter, 5) {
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
    for (place, next) in history.enumerated() {
      let direct = history[..<place].filter {
        $0.client == next.client
          || !next.isPut && $0.isPut && $0.key == next.key && $0.version == next.version
      }
      causes[next] = direct.reduce(into: Set(direct)) { $0.formUnion(causes[$1] ?? []) }
    }
    return causes
  }

  @Test func `each promise is broken by a history that keeps the other three`() {
    for guarantee in SessionGuarantee.allCases {
      let others = SessionGuarantee.allCases.filter { $0 != guarantee }
      #expect(
        HistoryEnumerator.singleWriter.contains { history in
          !ConsistencyOracle.satisfies(guarantee, history)
            && others.allSatisfy { ConsistencyOracle.satisfies($0, history) }
        }, "\(guarantee)")
    }
  }

  @Test(arguments: ConsistencyModel.allCases)
  func `a store keeps the model that it is made for, and none above it`(_ model: ConsistencyModel) {
    let models = (1...20).map {
      ConsistencyOracle.strongestModel(of: SimulatedStore(model, seed: $0).history(operations: 11))
    }
    #expect(models.min() == model)
  }

  @Test func `a judge gets no failures, no client after a lost answer, and no moment twice`() {
    func get(_ client: Int, _ called: Int64, _ ending: ClientOperation.Ending) -> ClientOperation {
      ClientOperation(
        client: client, .get(key: "x"), called: called, returned: called + 10, ending: ending)
    }
    let history = ClientHistory([
      get(1, 0, .unknown), get(2, 10, .ok(.value(nil))), get(3, 10, .failed),
      get(1, 20, .ok(.value(nil))),
    ]).normalized
    #expect(history.map(\.client) == [1, 2, 3])
    // What touches overlaps.
    #expect(history.map(\.called) == [1, 2, 4])
    #expect(history.map(\.returned) == [3, 5, 6])
  }

  private func sample(_ histories: [History], _ step: Int) -> [History] {
    stride(from: 0, to: histories.count, by: step).map { histories[$0] }
  }
}

/// Tries every order of a history's operations, and of every part of it that has all the answers.
private enum BruteForceSearch {
  static func hasValidOrder(
    of history: [ClientOperation],
    where mustPrecede: (ClientOperation, ClientOperation) -> Bool
  ) -> Bool {
    let open = history.filter { $0.answer == nil }
    return (0..<1 << open.count).contains { chosen in
      let left = open.enumerated().filter { chosen >> $0.offset & 1 == 0 }.map(\.element)
      return permutations(of: history.filter { !left.contains($0) }).contains { order in
        isLegal(order)
          && !order.indices.contains { place in
            order[place...].contains { mustPrecede($0, order[place]) }
          }
      }
    }
  }

  private static func isLegal(_ order: [ClientOperation]) -> Bool {
    var values: [String: String] = [:]
    for next in order {
      switch next.operation {
      case .put(let key, let value): values[key] = value
      case .get(let key):
        if let answer = next.answer, answer != .value(values[key]) { return false }
      default: return false
      }
    }
    return true
  }

  private static func permutations(of operations: [ClientOperation]) -> [[ClientOperation]] {
    guard !operations.isEmpty else { return [[]] }
    return operations.indices.flatMap { place in
      var rest = operations
      let first = rest.remove(at: place)
      return permutations(of: rest).map { [first] + $0 }
    }
  }
}
