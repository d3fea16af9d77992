public import Contracts

/// Checks whether a history is linearizable: whether every operation could have taken effect
/// atomically at some point between its call and its return (Herlihy and Wing, 1990; Raft §8).
public enum LinearizabilityChecker {
  public enum Result: Hashable, Sendable {
    case linearizable
    case violated(Violation)
    /// The key had too many possible orderings to check them all.
    case undecided(key: String)
  }

  /// Operations on one key that have no valid ordering.
  public struct Violation: Hashable, Sendable {
    public let key: String
    /// A small set of operations that have no valid order, whatever the operations outside the set
    /// returned. The last operation has the impossible response.
    public let operations: [ClientOperation]
    public let summary: String
    /// The number of other operations on the key that were called before the impossible response.
    let irrelevantCount: Int

    /// The time of the impossible response.
    public var time: Duration { .nanoseconds(operations.last?.returnTime ?? 0) }
  }

  /// Checks a history. Keys are independent, so each key is checked separately.
  ///
  /// - Parameter budget: The maximum number of search steps per key.
  public static func result(for history: ClientHistory, budget: Int = 1_000_000) -> Result {
    let keys = Dictionary(grouping: history.operations, by: \.operation.key)
    var undecided: String?
    var earliest: (time: Int64, key: String, history: KeyHistory, number: Int)?
    for key in keys.keys.sorted() {
      let operations = KeyHistory(allOperations: keys[key] ?? [])
      switch operations.searchResult(budget: budget) {
      case .linearizable: break
      case .undecided: undecided = undecided ?? key
      case .violation(let number):
        let time = operations.allOperations[number].returnTime
        if earliest.map({ time < $0.time }) ?? true { earliest = (time, key, operations, number) }
      }
    }
    guard let earliest else { return undecided.map { .undecided(key: $0) } ?? .linearizable }
    let operations = earliest.history.counterexample(endingWith: earliest.number)
    let summary = summary(operations, allOperations: earliest.history.allOperations)
    let calledCount: Int = earliest.history.allOperations.count { $0.callTime <= earliest.time }
    return .violated(
      Violation(
        key: earliest.key, operations: operations, summary: summary,
        irrelevantCount: calledCount - operations.count))
  }
}
