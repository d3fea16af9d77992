// If your code doesn't compile, run `swift run workbook check 6`, which explains the error.

import Contracts

/// Chapter 6: a checker that decides which consistency models a history of operations satisfies.
public struct State: ConsistencyContract {
  /// The maximum number of operations a search may try before it gives up.
  let searchBudget: Int

  public init(searchBudget: Int) { self.searchBudget = searchBudget }

  // MARK: - A single order for all clients

  /// Returns whether `first` completed before `second` was called.
  public func precedes(_ first: ClientOperation, _ second: ClientOperation) -> Bool {
    first.response != nil && first.returnTime < second.callTime
  }

  /// Returns whether applying these operations in order to an empty store produces the responses
  /// that the clients received.
  public func explains(_ order: [ClientOperation]) -> Bool {
    var store = KeyValue.Store()
    return order.allSatisfy { clientOperation in
      let response = store.apply(clientOperation.operation)
      return clientOperation.response == nil || clientOperation.response == response
    }
  }

  /// Returns an order that explains the history, with each operation taking effect between its call
  /// and its return, or nil if there is none. Throws `BudgetExceeded` if the search gives up.
  public func linearization(of history: [ClientOperation]) throws -> [ClientOperation]? {
    try order(of: history) { precedes($0, $1) }
  }

  /// Returns an order that explains the history, or nil if there is none. It keeps each client's
  /// own order, and puts `first` before `second` whenever `mustPrecede(first, second)` is true.
  func order(
    of history: [ClientOperation],
    where mustPrecede: (_ first: ClientOperation, _ second: ClientOperation) -> Bool
  ) throws -> [ClientOperation]? {
    let clients = Dictionary(grouping: history, by: \.client).sorted { $0.key < $1.key }
      .map { $0.value.sorted { $0.callTime < $1.callTime } }
    var order: [ClientOperation] = []
    var visited: Set<SearchState> = []
    var attempts = 0

    func search(from state: SearchState) throws -> Bool {
      let candidates = clients.indices.filter { state.appliedCounts[$0] < clients[$0].count }
        .map { (client: $0, operation: clients[$0][state.appliedCounts[$0]]) }
      // An operation without a response may never have taken effect, so it can be left out.
      if candidates.allSatisfy({ $0.operation.response == nil }) { return true }
      for (client, operation) in candidates {
        if candidates.contains(where: { mustPrecede($0.operation, operation) }) { continue }
        attempts += 1
        if attempts > searchBudget { throw BudgetExceeded() }
        var successor = state
        successor.appliedCounts[client] += 1
        let response = successor.store.apply(operation.operation)
        guard operation.response == nil || operation.response == response,
          visited.insert(successor).inserted
        else { continue }
        order.append(operation)
        if try search(from: successor) { return true }
        order.removeLast()
      }
      return false
    }

    let start = SearchState(appliedCounts: clients.map { _ in 0 }, store: KeyValue.Store())
    return try search(from: start) ? order : nil
  }

  /// A search state: everything that determines how the search can continue.
  struct SearchState: Hashable {
    /// The number of operations applied so far, for each client.
    var appliedCounts: [Int]
    /// The store after those operations.
    var store: KeyValue.Store
  }

  /// Returns the first operation, by return time, whose response makes the history nonlinearizable,
  /// or nil if the history is linearizable.
  public func firstViolation(in history: [ClientOperation]) throws -> ClientOperation? {
    if try linearization(of: history) != nil { return nil }
    let completed = history.filter { $0.response != nil }.sorted { $0.returnTime < $1.returnTime }
    return try completed.first { suspect in
      // The history as it looked at the moment when the suspect returned.
      let prefix = history.filter { $0.callTime < suspect.returnTime }
        .map { $0.returnTime > suspect.returnTime ? $0.asPending : $0 }
      return try linearization(of: prefix) == nil
    }
  }

  /// Returns an order that explains the history and preserves each client's own order, or nil if
  /// there is none. Throws `BudgetExceeded` if the search gives up.
  public func sequentialOrder(of history: [ClientOperation]) throws -> [ClientOperation]? {
    try order(of: history) { _, _ in false }
  }

  // MARK: - Weaker models

  /// Returns whether every read in the history satisfies the given session guarantee.
  public func satisfies(_ guarantee: SessionGuarantee, _ history: [ClientOperation]) -> Bool {
    history.indices.allSatisfy { index in
      let get = history[index]
      let session = history[..<index].filter { $0.client == get.client }
      let dependencies =
        switch guarantee {
        case .readYourWrites: session.filter(\.isPut)
        case .monotonicReads: session.filter { !$0.isPut }
        case .monotonicWrites:
          session.flatMap { writerSession(before: $0, in: history) }.filter(\.isPut)
        case .writesFollowReads:
          session.flatMap { writerSession(before: $0, in: history) }.filter { !$0.isPut }
        }
      return get.isPut || dependencies.allSatisfy { $0.key != get.key || $0.version <= get.version }
    }
  }

  /// Finds the put that `get` observed, and returns the operations its client performed before it.
  func writerSession(before get: ClientOperation, in history: [ClientOperation])
    -> [ClientOperation]
  {
    guard !get.isPut, let put = observedPutIndex(get, in: history) else { return [] }
    return history[..<put].filter { $0.client == history[put].client }
  }

  /// Returns the index of the put that `get` observed, or nil if there is none.
  func observedPutIndex(_ get: ClientOperation, in history: [ClientOperation]) -> Int? {
    history.firstIndex { $0.isPut && $0.key == get.key && $0.version == get.version }
  }

  /// Returns whether the history is causally consistent.
  public func isCausallyConsistent(_ history: [ClientOperation]) -> Bool {
    var causalPasts: [Set<Int>] = []
    for (index, operation) in history.enumerated() {
      var causes: Set<Int> = []
      let previous = history[..<index].lastIndex { $0.client == operation.client }
      let put = operation.isPut ? nil : observedPutIndex(operation, in: history)
      for cause in [previous, put].compactMap(\.self) {
        causes.formUnion(causalPasts[cause] + [cause])
      }
      let isStale = causes.contains {
        history[$0].key == operation.key && history[$0].version > operation.version
      }
      if isStale { return false }
      causalPasts.append(causes)
    }
    return true
  }

  /// Returns the strongest model that all of a store's histories satisfy. Each history ends with
  /// every client reading every key, long after the last put.
  public func strongestModel(of histories: [[ClientOperation]]) throws -> ConsistencyModel {
    try histories.map { history in
      let newestVersions = Dictionary(grouping: history, by: \.key).mapValues {
        $0.map(\.version).max()
      }
      let finalReads = Dictionary(grouping: history) { "\($0.client) \($0.key)" }
        .compactMap(\.value.last)
      guard finalReads.allSatisfy({ $0.version == newestVersions[$0.key] }) else { return .broken }
      if try linearization(of: history) != nil { return .linearizable }
      if try sequentialOrder(of: history) != nil { return .sequential }
      return isCausallyConsistent(history) ? .causal : .eventual
    }.min() ?? .linearizable
  }

  /// Finds a linearization, like `linearization(of:)`, but searches each key separately.
  public func linearizationByKey(of history: [ClientOperation]) throws -> [ClientOperation]? {
    var points: [(time: Int64, index: Int, operation: ClientOperation)] = []
    for keyHistory in Dictionary(grouping: history, by: \.key).values {
      guard let order = try linearization(of: keyHistory) else { return nil }
      var time = Int64.min
      for operation in order {
        // Use the earliest possible linearization point: after the call and the previous operation.
        time = max(time, operation.callTime)
        points.append((time, points.count, operation))
      }
    }
    return points.sorted { ($0.time, $0.index) < ($1.time, $1.index) }.map(\.operation)
  }
}
