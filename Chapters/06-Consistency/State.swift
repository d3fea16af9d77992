import Contracts

/// Chapter 6: a judge, which says whether what clients were told can be true.
public struct State: ConsistencyChapter {
  /// How many operations a search may try before it gives up.
  let steps: Int

  public init(steps: Int) { self.steps = steps }

  // MARK: - One order for all clients

  /// Whether `first` was over before `second` began.
  public func isBefore(_ first: ClientOperation, _ second: ClientOperation) -> Bool {
    todo("6.1 Real-time order")
  }

  /// Whether a new store that gets these operations, one after another, answers each of them as the
  /// clients were answered.
  public func explains(_ order: [ClientOperation]) -> Bool {
    todo("6.2 Validating an order")
  }

  /// An order that explains a history, and in which every operation happens between its call and
  /// its return; nil if there is none. Throws `Undecided` after too many steps.
  public func linearization(of history: [ClientOperation]) throws -> [ClientOperation]? {
    todo("6.3 Linearizability")
  }

  /// An order that explains a history, has the operations of each client in their own order, and
  /// `first` before `second` where `mustPrecede(first, second)`; nil if there is none.
  func order(
    of history: [ClientOperation],
    where mustPrecede: (_ first: ClientOperation, _ second: ClientOperation) -> Bool
  ) throws -> [ClientOperation]? {
    todo("6.3 Linearizability")
  }

  /// How far a search has come: what matters for all that follows.
  struct Situation: Hashable {
    /// How many operations of each client have happened.
    var done: [Int]
    var store: KeyValue.Store
  }

  /// The first answer, in the order of time, that no order explains together with those before it;
  /// nil if there is none.
  public func firstImpossible(in history: [ClientOperation]) throws -> ClientOperation? {
    todo("6.4 Finding the first violation")
  }

  /// An order that explains a history, and has the operations of each client in their own order;
  /// nil if there is none. Throws `Undecided` after too many steps.
  public func sequentialOrder(of history: [ClientOperation]) throws -> [ClientOperation]? {
    todo("6.5 Sequential consistency")
  }

  // MARK: - What one client sees

  /// Whether no client was answered with something older than `guarantee` allows.
  public func keeps(_ guarantee: SessionGuarantee, _ history: [ClientOperation]) -> Bool {
    todo("6.6 Session guarantees")
  }

  /// What a client had done before it put what `get` found.
  func behind(_ get: ClientOperation, in history: [ClientOperation]) -> [ClientOperation] {
    todo("6.6 Session guarantees")
  }

  /// Where in the history the put is that `get` found.
  func source(of get: ClientOperation, in history: [ClientOperation]) -> Int? {
    todo("6.6 Session guarantees")
  }

  /// Whether every client saw causes before their effects.
  public func isCausal(_ history: [ClientOperation]) -> Bool {
    todo("6.7 Causal consistency")
  }

  /// The strongest model that every one of a store's histories keeps. At the end of each, every
  /// client has read every key once more, long after the last put.
  public func strongestModel(of histories: [[ClientOperation]]) throws -> ConsistencyModel {
    todo("6.8 Classifying five stores")
  }

  /// The same as `linearization(of:)`, found for each key alone.
  public func linearizationByKey(of history: [ClientOperation]) throws -> [ClientOperation]? {
    todo("6.9 Checking keys separately")
  }
}
