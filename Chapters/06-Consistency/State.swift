import Contracts

/// Chapter 6: a checker that decides which consistency models a history of operations satisfies.
public struct State: ConsistencyChapter {
  /// The maximum number of operations a search may try before it gives up.
  let steps: Int

  public init(steps: Int) { self.steps = steps }

  // MARK: - A single order for all clients

  /// Returns whether `first` completed before `second` was called.
  public func isBefore(_ first: ClientOperation, _ second: ClientOperation) -> Bool {
    todo("6.1 Real-time order")
  }

  /// Returns whether applying these operations in order to an empty store produces the responses
  /// that the clients received.
  public func explains(_ order: [ClientOperation]) -> Bool {
    todo("6.2 Validating an order")
  }

  /// Returns an order that explains the history, with each operation taking effect between its call
  /// and its return, or nil if there is none. Throws `Undecided` if the search runs out of steps.
  public func linearization(of history: [ClientOperation]) throws -> [ClientOperation]? {
    todo("6.3 Linearizability")
  }

  /// Returns an order that explains the history, or nil if there is none. It keeps each client's
  /// own order, and puts `first` before `second` whenever `mustPrecede(first, second)` is true.
  func order(
    of history: [ClientOperation],
    where mustPrecede: (_ first: ClientOperation, _ second: ClientOperation) -> Bool
  ) throws -> [ClientOperation]? {
    todo("6.3 Linearizability")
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
    todo("6.4 Finding the first violation")
  }

  /// Returns an order that explains the history and preserves each client's own order, or nil if
  /// there is none. Throws `Undecided` if the search runs out of steps.
  public func sequentialOrder(of history: [ClientOperation]) throws -> [ClientOperation]? {
    todo("6.5 Sequential consistency")
  }

  // MARK: - Weaker models

  /// Returns whether every read in the history satisfies the given session guarantee.
  public func keeps(_ guarantee: SessionGuarantee, _ history: [ClientOperation]) -> Bool {
    todo("6.6 Session guarantees")
  }

  /// Finds the put that `get` observed, and returns the operations its client performed before it.
  func behind(_ get: ClientOperation, in history: [ClientOperation]) -> [ClientOperation] {
    todo("6.6 Session guarantees")
  }

  /// Returns the index of the put that `get` observed, or nil if there is none.
  func source(of get: ClientOperation, in history: [ClientOperation]) -> Int? {
    todo("6.6 Session guarantees")
  }

  /// Returns whether the history is causally consistent.
  public func isCausal(_ history: [ClientOperation]) -> Bool {
    todo("6.7 Causal consistency")
  }

  /// Returns the strongest model that all of a store's histories satisfy. Each history ends with
  /// every client reading every key, long after the last put.
  public func strongestModel(of histories: [[ClientOperation]]) throws -> ConsistencyModel {
    todo("6.8 Classifying five stores")
  }

  /// Finds a linearization, like `linearization(of:)`, but searches each key separately.
  public func linearizationByKey(of history: [ClientOperation]) throws -> [ClientOperation]? {
    todo("6.9 Checking keys separately")
  }
}
