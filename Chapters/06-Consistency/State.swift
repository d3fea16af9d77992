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
    // TODO: 6.1 Decide whether real time forces `first` to take effect before `second`.
    todo("6.1 Real-time order")
  }

  /// Returns whether applying these operations in order to an empty store produces the responses
  /// that the clients received.
  public func explains(_ order: [ClientOperation]) -> Bool {
    // TODO: 6.2 Check the clients' responses against what a single store would have returned.
    todo("6.2 Validating an order")
  }

  /// Returns an order that explains the history, with each operation taking effect between its call
  /// and its return, or nil if there is none. Throws `BudgetExceeded` if the search gives up.
  public func linearization(of history: [ClientOperation]) throws -> [ClientOperation]? {
    // TODO: 6.3 Find a valid order that respects real time.
    todo("6.3 Linearizability")
  }

  /// Returns an order that explains the history, or nil if there is none. It keeps each client's
  /// own order, and puts `first` before `second` whenever `mustPrecede(first, second)` is true.
  func order(
    of history: [ClientOperation],
    where mustPrecede: (_ first: ClientOperation, _ second: ClientOperation) -> Bool
  ) throws -> [ClientOperation]? {
    // TODO: 6.3 Search for a valid order, without exceeding `searchBudget`.
    todo("6.3 Linearizability")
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
    // TODO: 6.4 Find the earliest response that no order can explain.
    todo("6.4 Finding the first violation")
  }

  /// Returns an order that explains the history and preserves each client's own order, or nil if
  /// there is none. Throws `BudgetExceeded` if the search gives up.
  public func sequentialOrder(of history: [ClientOperation]) throws -> [ClientOperation]? {
    // TODO: 6.5 Find a valid order that only has to respect each client's own order.
    todo("6.5 Sequential consistency")
  }

  // MARK: - Weaker models

  /// Returns whether every read in the history satisfies the given session guarantee.
  public func satisfies(_ guarantee: SessionGuarantee, _ history: [ClientOperation]) -> Bool {
    // TODO: 6.6 Check each read against what the guarantee says its client must see.
    todo("6.6 Session guarantees")
  }

  /// Finds the put that `get` observed, and returns the operations its client performed before it.
  func writerSession(before get: ClientOperation, in history: [ClientOperation])
    -> [ClientOperation]
  {
    // TODO: 6.6 Return what the writer had done before the put that this get observed.
    todo("6.6 Session guarantees")
  }

  /// Returns the index of the put that `get` observed, or nil if there is none.
  func observedPutIndex(_ get: ClientOperation, in history: [ClientOperation]) -> Int? {
    // TODO: 6.6 Find the put whose value this get returned.
    todo("6.6 Session guarantees")
  }

  /// Returns whether the history is causally consistent.
  public func isCausallyConsistent(_ history: [ClientOperation]) -> Bool {
    // TODO: 6.7 Check that no read returns an older value than one in its causal past.
    todo("6.7 Causal consistency")
  }

  /// Returns the strongest model that all of a store's histories satisfy. Each history ends with
  /// every client reading every key, long after the last put.
  public func strongestModel(of histories: [[ClientOperation]]) throws -> ConsistencyModel {
    // TODO: 6.8 Use your checkers to classify the store that produced these histories.
    todo("6.8 Classifying five stores")
  }

  /// Finds a linearization, like `linearization(of:)`, but searches each key separately.
  public func linearizationByKey(of history: [ClientOperation]) throws -> [ClientOperation]? {
    // TODO: 6.9 Optional: linearize each key by itself, and combine the results into one order.
    todo("6.9 Checking keys separately")
  }
}
