package import Contracts
internal import Linearizability
internal import RaftTesting

/// Computes chapter 6's expected results independently of the reference solution's algorithms.
///
/// It uses the cluster tests' linearizability checker, a search with no step limit, and single
/// passes over the history. Tests compare both the oracle and the solution with brute force.
package enum ConsistencyOracle {
  package static func isBefore(_ first: ClientOperation, _ second: ClientOperation) -> Bool {
    first.response != nil && first.returnTime < second.callTime
  }

  static func isInProgramOrder(_ first: ClientOperation, _ second: ClientOperation) -> Bool {
    first.client == second.client && first.callTime < second.callTime
  }

  /// Returns whether the history is linearizable.
  ///
  /// `LinearizabilityChecker` ignores the result of a delete, so a key with a successful delete
  /// is checked again with `order(of:where:)`.
  package static func isLinearizable(_ history: [ClientOperation]) -> Bool {
    if history.count <= maxBruteForceCount { return hasOrder(history, where: isBefore) }
    return LinearizabilityChecker.result(for: ClientHistory(history)) == .linearizable
      && Set(history.filter { $0.response == .deleted(true) }.map(\.key)).allSatisfy { key in
        order(of: history.filter { $0.key == key }, where: isBefore) != nil
      }
  }

  /// Returns the operation whose response first makes the history nonlinearizable.
  package static func firstImpossibleOperation(in history: [ClientOperation]) -> ClientOperation? {
    var answered = history.filter { $0.response != nil }.sorted { $0.returnTime < $1.returnTime }[
      ...]
    // Binary search works because a nonlinearizable prefix can't become linearizable later.
    var firstViolation: ClientOperation?
    while !answered.isEmpty {
      let middle = (answered.startIndex + answered.endIndex) / 2
      if isLinearizable(prefix(of: history, asOf: answered[middle].returnTime)) {
        answered = answered[(middle + 1)...]
      } else {
        firstViolation = answered[middle]
        answered = answered[..<middle]
      }
    }
    return firstViolation
  }

  /// Returns the history as of `time`. Operations that return later are marked as pending.
  static func prefix(of history: [ClientOperation], asOf time: Int64) -> [ClientOperation] {
    history.filter { $0.callTime <= time }.map { $0.returnTime <= time ? $0 : $0.asPending }
  }

  package static func isSequential(_ history: [ClientOperation]) -> Bool {
    if history.count <= maxBruteForceCount { return hasOrder(history, where: isInProgramOrder) }
    return order(of: history) { _, _ in false } != nil
  }

  /// The length up to which trying every order is faster than setting up a smarter search. Most of
  /// the graded histories are this short.
  private static let maxBruteForceCount: Int = 4

  private static func hasOrder(
    _ remaining: [ClientOperation], from store: KeyValue.Store = KeyValue.Store(),
    where mustPrecede: (_ first: ClientOperation, _ second: ClientOperation) -> Bool
  ) -> Bool {
    if remaining.allSatisfy({ $0.response == nil }) { return true }
    for (index, next) in remaining.enumerated() {
      var store = store
      let response = store.apply(next.operation)
      guard next.response == nil || next.response == response else { continue }
      var rest = remaining
      rest.remove(at: index)
      if rest.contains(where: { mustPrecede($0, next) }) { continue }
      if hasOrder(rest, from: store, where: mustPrecede) { return true }
    }
    return false
  }

  /// Returns an order that explains the responses and respects both each client's own order and
  /// `mustPrecede`, or nil if there is none.
  package static func order(
    of history: [ClientOperation],
    where mustPrecede: (_ first: ClientOperation, _ second: ClientOperation) -> Bool
  ) -> [ClientOperation]? {
    let clients = Dictionary(grouping: history, by: \.client).sorted { $0.key < $1.key }
    var visited: Set<SearchState> = []

    func search(
      _ remaining: [ArraySlice<ClientOperation>], _ store: KeyValue.Store
    ) -> [ClientOperation]? {
      let next = remaining.compactMap(\.first)
      if next.allSatisfy({ $0.response == nil }) { return [] }
      let state = SearchState(remainingCounts: remaining.map(\.count), store: store)
      guard visited.insert(state).inserted else { return nil }
      for (client, operations) in remaining.enumerated() {
        guard let first = operations.first, !next.contains(where: { mustPrecede($0, first) }) else {
          continue
        }
        var (stillRemaining, store) = (remaining, store)
        stillRemaining[client].removeFirst()
        let answer = store.apply(first.operation)
        if first.response == nil || first.response == answer,
          let rest = search(stillRemaining, store)
        {
          return [first] + rest
        }
      }
      return nil
    }
    return search(clients.map { $0.value[...] }, KeyValue.Store())
  }

  private struct SearchState: Hashable {
    let remainingCounts: [Int]
    let store: KeyValue.Store
  }

  /// Returns whether every get reads at least the version that `guarantee` requires. Pass nil to
  /// check causal consistency.
  package static func satisfies(
    _ guarantee: SessionGuarantee?, _ history: [ClientOperation]
  ) -> Bool {
    var minimums = MinimumVersions(for: guarantee)
    for operation in history {
      if operation.version < minimums[operation.client, operation.key] { return false }
      minimums.record(operation)
    }
    return true
  }

  /// Returns the strongest model that a history satisfies. The history must end with final reads.
  package static func strongestModel(of history: [ClientOperation]) -> ConsistencyModel {
    let (clients, keys) = (Set(history.map(\.client)), Set(history.map(\.key)))
    let hasConverged = history.suffix(clients.count * keys.count).allSatisfy { get in
      get.version == history.count { $0.isPut && $0.key == get.key }
    }
    if !hasConverged { return .broken }
    if isLinearizable(history) { return .linearizable }
    if isSequential(history) { return .sequential }
    return satisfies(nil, history) ? .causal : .eventual
  }
}
