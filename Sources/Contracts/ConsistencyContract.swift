/// The requirements for your `State` in chapter 6: a checker that decides whether a history
/// satisfies a consistency model.
///
/// Each client performs one operation at a time and stops if it doesn't get a response. No two
/// calls or returns in a history have the same timestamp.
public protocol ConsistencyContract: Sendable {
  /// Creates a checker whose searches throw `BudgetExceeded` after `searchBudget` operations.
  init(searchBudget: Int)

  /// Returns whether `first` completed before `second` was called (step 6.1).
  func precedes(_ first: ClientOperation, _ second: ClientOperation) -> Bool

  /// Returns whether this order produces the responses that the clients received (step 6.2).
  func explains(_ order: [ClientOperation]) -> Bool

  /// Returns a valid order that respects real time, or nil if there is none (step 6.3).
  func linearization(of history: [ClientOperation]) throws -> [ClientOperation]?

  /// Returns the first operation whose response breaks linearizability, if any (step 6.4).
  func firstViolation(in history: [ClientOperation]) throws -> ClientOperation?

  /// Returns a valid order that preserves each client's own order, if any exists (step 6.5).
  func sequentialOrder(of history: [ClientOperation]) throws -> [ClientOperation]?

  /// Returns whether every read in the history satisfies the session guarantee (step 6.6).
  func satisfies(_ guarantee: SessionGuarantee, _ history: [ClientOperation]) -> Bool

  /// Returns whether the history is causally consistent (step 6.7).
  func isCausallyConsistent(_ history: [ClientOperation]) -> Bool

  /// Returns the strongest model that all the histories satisfy (step 6.8).
  func strongestModel(of histories: [[ClientOperation]]) throws -> ConsistencyModel

  /// Finds a linearization by searching each key separately (step 6.9).
  func linearizationByKey(of history: [ClientOperation]) throws -> [ClientOperation]?
}

/// An error thrown when a search exhausts its budget before it knows whether a valid order exists.
public struct BudgetExceeded: Error, Hashable {
  public init() {}
}

/// A guarantee that a store can make to each individual client (Terry et al., 1994).
public enum SessionGuarantee: String, CaseIterable, Sendable {
  /// A client sees its own writes.
  case readYourWrites
  /// Once a client has seen a value, it never sees an older value.
  case monotonicReads
  /// A client that reads a write also sees the writer's earlier writes.
  case monotonicWrites
  /// A client that reads a write also sees everything that the writer had previously read.
  case writesFollowReads
}

/// A guarantee that a store can make across all its clients. Later cases are stronger.
public enum ConsistencyModel: Int, CaseIterable, Comparable, Sendable {
  /// No guarantee. Clients may never agree.
  case broken
  /// Once writes stop, all clients eventually see the same values.
  case eventual
  /// A client that sees a write also sees everything that could have caused that write.
  case causal
  /// All operations appear in a single order that preserves each client's own order.
  case sequential
  /// All operations appear in a single order, each taking effect between its call and its return.
  case linearizable

  public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

extension ClientOperation {
  /// A copy of this operation as it looked before the client received a response.
  public var asPending: ClientOperation {
    ClientOperation(
      client: client, operation, callTime: callTime, returnTime: returnTime, completion: .unknown)
  }
}

/// Helpers for steps 6.6 to 6.8. In those steps, each key has a single writer, which writes the
/// values "1", "2", "3", and so on. A higher value is therefore always newer.
extension ClientOperation {
  public var isPut: Bool { if case .put = operation { true } else { false } }

  public var key: String { operation.key }

  /// The number that this operation wrote or read, or 0 if the key had no value.
  public var version: Int {
    switch (operation, response) {
    case (.put(_, let value), _), (.get, .value(let value?)): Int(value) ?? 0
    default: 0
    }
  }
}
