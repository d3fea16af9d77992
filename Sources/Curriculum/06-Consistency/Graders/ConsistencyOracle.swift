package import Contracts
internal import RaftTesting

/// What is right, by other ways than those of the reference: the search that judges the clusters of
/// chapter 4, a search that knows no limit, and walks through the history.
///
/// Tests compare both with programs that try every order.
package enum ConsistencyOracle {
  /// Whether `first` was over before `second` began.
  package static func isBefore(_ first: ClientOperation, _ second: ClientOperation) -> Bool {
    first.answer != nil && first.returned < second.called
  }

  /// `LinearizabilityChecker` does not ask whether a delete found a value. So each key at which one did is
  /// searched again.
  package static func isLinearizable(_ history: [ClientOperation]) -> Bool {
    LinearizabilityChecker.result(for: ClientHistory(history)) == .linearizable
      && Set(history.filter { $0.answer == .deleted(true) }.map(\.key)).allSatisfy { key in
        order(of: history.filter { $0.key == key }, where: isBefore) != nil
      }
  }

  /// The answer after which there is no order any more, whatever is answered later.
  package static func firstImpossible(in history: [ClientOperation]) -> ClientOperation? {
    var answered = history.filter { $0.answer != nil }.sorted { $0.returned < $1.returned }[...]
    // Once there is no order, there is none later. So half of them are ruled out each time.
    var first: ClientOperation?
    while !answered.isEmpty {
      let middle = (answered.startIndex + answered.endIndex) / 2
      if isLinearizable(prefix(of: history, at: answered[middle].returned)) {
        answered = answered[(middle + 1)...]
      } else {
        first = answered[middle]
        answered = answered[..<middle]
      }
    }
    return first
  }

  /// What the clients knew at a moment: the calls until then, and the answers until then.
  static func prefix(of history: [ClientOperation], at moment: Int64) -> [ClientOperation] {
    history.filter { $0.called <= moment }.map { $0.returned <= moment ? $0 : $0.unanswered }
  }

  package static func isSequential(_ history: [ClientOperation]) -> Bool {
    order(of: history) { _, _ in false } != nil
  }

  /// An order that explains the answers, keeps that of each client, and has `first` before `second`
  /// where `mustPrecede(first, second)`.
  package static func order(
    of history: [ClientOperation],
    where mustPrecede: (_ first: ClientOperation, _ second: ClientOperation) -> Bool
  ) -> [ClientOperation]? {
    let clients = Dictionary(grouping: history, by: \.client).sorted { $0.key < $1.key }
    var hopeless: Set<SearchState> = []

    func rest(_ left: [ArraySlice<ClientOperation>], _ store: KeyValue.Store) -> [ClientOperation]?
    {
      let next = left.compactMap(\.first)
      if next.allSatisfy({ $0.answer == nil }) { return [] }
      guard hopeless.insert(SearchState(remaining: left.map(\.count), store: store)).inserted else {
        return nil
      }
      for (client, own) in left.enumerated() {
        guard let first = own.first, !next.contains(where: { mustPrecede($0, first) }) else {
          continue
        }
        var (after, store) = (left, store)
        after[client].removeFirst()
        let answer = store.apply(first.operation)
        if first.answer == nil || first.answer == answer, let rest = rest(after, store) {
          return [first] + rest
        }
      }
      return nil
    }
    return rest(clients.map { $0.value[...] }, KeyValue.Store())
  }

  /// How many operations of each client are left, and what the store holds.
  private struct SearchState: Hashable {
    let remaining: [Int]
    let store: KeyValue.Store
  }

  /// Whether each get finds at least the version that its client must see by then. With nil for
  /// `guarantee`, that is every version among its causes.
  ///
  /// What a client must see grows with what it does. A put carries with it what has to be seen by
  /// every client that finds it.
  package static func satisfies(_ guarantee: SessionGuarantee?, _ history: [ClientOperation])
    -> Bool
  {
    // By client, the newest version at each key: what it must see, and what its next put carries.
    var (seen, told): ([Int: [String: Int]], [Int: [String: Int]]) = ([:], [:])
    var carried: [ClientOperation: [String: Int]] = [:]
    for next in history {
      if next.isPut {
        carried[next] = guarantee == nil ? seen[next.client] : told[next.client]
      } else if next.version < seen[next.client]?[next.key] ?? 0 {
        return false
      }
      let isSeen = [nil, next.isPut ? .readYourWrites : .monotonicReads].contains(guarantee)
      let isTold = guarantee == (next.isPut ? .monotonicWrites : .writesFollowReads)
      let own = [next.key: next.version]
      if isSeen { seen[next.client, default: [:]].merge(own, uniquingKeysWith: max) }
      if isTold { told[next.client, default: [:]].merge(own, uniquingKeysWith: max) }
      let found = history.first { $0.isPut && $0.key == next.key && $0.version == next.version }
      if !next.isPut, let causes = found.flatMap({ carried[$0] }) {
        seen[next.client, default: [:]].merge(causes, uniquingKeysWith: max)
      }
    }
    return true
  }

  /// The strongest model that a history keeps, at whose end every client reads every key.
  package static func strongestModel(of history: [ClientOperation]) -> ConsistencyModel {
    let (clients, keys) = (Set(history.map(\.client)), Set(history.map(\.key)))
    let isTheSame = history.suffix(clients.count * keys.count).allSatisfy { get in
      get.version == history.count { $0.isPut && $0.key == get.key }
    }
    if !isTheSame { return .broken }
    if isLinearizable(history) { return .linearizable }
    if isSequential(history) { return .sequential }
    return satisfies(nil, history) ? .causal : .eventual
  }
}
