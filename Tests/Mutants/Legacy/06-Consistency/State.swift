import Contracts

/// Chapter 6: a checker that decides which consistency models a history of operations satisfies.
public struct State: ConsistencyChapter {
  /// The maximum number of operations a search may try before it gives up.
  let steps: Int

  public init(steps: Int) { self.steps = steps }

  // MARK: - A single order for all clients

  /// Returns whether `first` completed before `second` was called.
  public func isBefore(_ first: ClientOperation, _ second: ClientOperation) -> Bool {
    // BEGIN 6.1 Real-time order
    first.answer != nil && first.returned < second.called
    // END 6.1
  }

  /// Returns whether applying these operations in order to an empty store produces the responses
  /// that the clients received.
  public func explains(_ order: [ClientOperation]) -> Bool {
    // BEGIN 6.2 Validating an order
    var store = KeyValue.Store()
    return order.allSatisfy { next in
      let answer = store.apply(next.operation)
      return next.answer == nil || next.answer == answer
    }
    // END 6.2
  }

  /// Returns an order that explains the history, with each operation taking effect between its call
  /// and its return, or nil if there is none. Throws `Undecided` if the search runs out of steps.
  public func linearization(of history: [ClientOperation]) throws -> [ClientOperation]? {
    // BEGIN 6.3 Linearizability
    try order(of: history) { isBefore($0, $1) }
    // END 6.3
  }

  /// Returns an order that explains the history, or nil if there is none. It keeps each client's
  /// own order, and puts `first` before `second` whenever `mustPrecede(first, second)` is true.
  func order(
    of history: [ClientOperation],
    where mustPrecede: (_ first: ClientOperation, _ second: ClientOperation) -> Bool
  ) throws -> [ClientOperation]? {
    // BEGIN 6.3 Linearizability
    let clients = Dictionary(grouping: history, by: \.client).sorted { $0.key < $1.key }
      .map { $0.value.sorted { $0.called < $1.called } }
    var order: [ClientOperation] = []
    var seen: Set<Situation> = []
    var tried = 0

    func search(from situation: Situation) throws -> Bool {
      let next = clients.indices.filter { situation.done[$0] < clients[$0].count }
        .map { (client: $0, operation: clients[$0][situation.done[$0]]) }
      if next.allSatisfy({ $0.operation.answer == nil }) { return true }
      for (client, operation) in next {
        if next.contains(where: { mustPrecede($0.operation, operation) }) { continue }
        tried += 1
        if tried > steps { throw Undecided() }
        var after = situation
        after.done[client] += 1
        let answer = after.store.apply(operation.operation)
        guard operation.answer == nil || operation.answer == answer,
          seen.insert(after).inserted
        else { continue }
        order.append(operation)
        if try search(from: after) { return true }
        order.removeLast()
      }
      return false
    }

    let start = Situation(done: clients.map { _ in 0 }, store: KeyValue.Store())
    return try search(from: start) ? order : nil
    // END 6.3
  }

  /// A search state: everything that determines how the search can continue.
  struct Situation: Hashable {
    /// The number of operations applied so far, for each client.
    var done: [Int]
    var store: KeyValue.Store
  }

  /// Returns the first operation, by return time, whose response makes the history nonlinearizable,
  /// or nil if the history is linearizable.
  public func firstImpossible(in history: [ClientOperation]) throws -> ClientOperation? {
    // BEGIN 6.4 Finding the first violation
    if try linearization(of: history) != nil { return nil }
    let answered = history.filter { $0.answer != nil }.sorted { $0.returned < $1.returned }
    return try answered.first { last in
      let known = history.filter { $0.called < last.returned }
        .map { $0.returned > last.returned ? $0.unanswered : $0 }
      return try linearization(of: known) == nil
    }
    // END 6.4
  }

  /// Returns an order that explains the history and preserves each client's own order, or nil if
  /// there is none. Throws `Undecided` if the search runs out of steps.
  public func sequentialOrder(of history: [ClientOperation]) throws -> [ClientOperation]? {
    // BEGIN 6.5 Sequential consistency
    try order(of: history) { _, _ in false }
    // END 6.5
  }

  // MARK: - Weaker models

  /// Returns whether every read in the history satisfies the given session guarantee.
  public func keeps(_ guarantee: SessionGuarantee, _ history: [ClientOperation]) -> Bool {
    // BEGIN 6.6 Session guarantees
    history.indices.allSatisfy { index in
      let get = history[index]
      let own = history[..<index].filter { $0.client == get.client }
      let known =
        switch guarantee {
        case .readYourWrites: own.filter(\.isPut)
        case .monotonicReads: own.filter { !$0.isPut }
        case .monotonicWrites: own.flatMap { behind($0, in: history) }.filter(\.isPut)
        case .writesFollowReads: own.flatMap { behind($0, in: history) }.filter { !$0.isPut }
        }
      return get.isPut || known.allSatisfy { $0.key != get.key || $0.version <= get.version }
    }
    // END 6.6
  }

  /// Finds the put that `get` observed, and returns the operations its client performed before it.
  func behind(_ get: ClientOperation, in history: [ClientOperation]) -> [ClientOperation] {
    // BEGIN 6.6 Session guarantees
    guard !get.isPut, let put = source(of: get, in: history) else { return [] }
    return history[..<put].filter { $0.client == history[put].client }
    // END 6.6
  }

  /// Returns the index of the put that `get` observed, or nil if there is none.
  func source(of get: ClientOperation, in history: [ClientOperation]) -> Int? {
    // BEGIN 6.6 Session guarantees
    history.firstIndex { $0.isPut && $0.key == get.key && $0.version == get.version }
    // END 6.6
  }

  /// Returns whether the history is causally consistent.
  public func isCausal(_ history: [ClientOperation]) -> Bool {
    // BEGIN 6.7 Causal consistency
    var past: [Set<Int>] = []
    for (index, next) in history.enumerated() {
      var causes: Set<Int> = []
      let last = history[..<index].lastIndex { $0.client == next.client }
      let put = next.isPut ? nil : source(of: next, in: history)
      for cause in [last, put].compactMap(\.self) { causes.formUnion(past[cause] + [cause]) }
      let isOld = causes.contains {
        history[$0].key == next.key && history[$0].version > next.version
      }
      if isOld { return false }
      past.append(causes)
    }
    return true
    // END 6.7
  }

  /// Returns the strongest model that all of a store's histories satisfy. Each history ends with
  /// every client reading every key, long after the last put.
  public func strongestModel(of histories: [[ClientOperation]]) throws -> ConsistencyModel {
    // BEGIN 6.8 Classifying five stores
    try histories.map { history in
      let newest = Dictionary(grouping: history, by: \.key).mapValues { $0.map(\.version).max() }
      let last = Dictionary(grouping: history) { "\($0.client) \($0.key)" }
        .compactMap(\.value.last)
      guard last.allSatisfy({ $0.version == newest[$0.key] }) else { return .broken }
      if try linearization(of: history) != nil { return .linearizable }
      if try sequentialOrder(of: history) != nil { return .sequential }
      return isCausal(history) ? .causal : .eventual
    }.min() ?? .linearizable
    // END 6.8
  }

  /// Finds a linearization, like `linearization(of:)`, but searches each key separately.
  public func linearizationByKey(of history: [ClientOperation]) throws -> [ClientOperation]? {
    // BEGIN 6.9 Checking keys separately
    var happened: [(moment: Int64, index: Int, operation: ClientOperation)] = []
    for part in Dictionary(grouping: history, by: \.key).values {
      guard let order = try linearization(of: part) else { return nil }
      var moment = Int64.min
      for operation in order {
        // Use the earliest possible linearization point: after the call and the previous operation.
        moment = max(moment, operation.called)
        happened.append((moment, happened.count, operation))
      }
    }
    return happened.sorted { ($0.moment, $0.index) < ($1.moment, $1.index) }.map(\.operation)
    // END 6.9
  }
}
