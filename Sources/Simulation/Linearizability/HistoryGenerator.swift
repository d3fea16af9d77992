public import Contracts
internal import Simulator

/// Generates random histories of concurrent clients against a single store.
///
/// No cluster is simulated, so a history with thousands of operations is cheap.
public struct HistoryGenerator: Sendable {
  public let clientCount: Int
  public let keyCount: Int
  public let operationCount: Int
  /// The number of distinct values to write, or nil to make every value unique.
  public let valueCount: Int?
  public let rejectedPercent: Int
  public let unansweredPercent: Int
  /// The percentage of responses that are stale, meaning computed from an earlier state.
  public let stalePercent: Int

  public init(
    clientCount: Int = 4, keyCount: Int = 3, operationCount: Int = 60, valueCount: Int? = nil,
    rejectedPercent: Int = 0, unansweredPercent: Int = 2, stalePercent: Int = 0
  ) {
    self.clientCount = clientCount
    self.keyCount = keyCount
    self.operationCount = operationCount
    self.valueCount = valueCount
    self.rejectedPercent = rejectedPercent
    self.unansweredPercent = unansweredPercent
    self.stalePercent = stalePercent
  }

  /// Returns a history in which each operation takes effect between its call and its return. An
  /// unanswered operation may also take effect later, or never.
  public func history(seed: UInt64) -> ClientHistory {
    var rng = SeededGenerator(seed: seed)
    var idleSince = Array(repeating: 0, count: clientCount)
    let calls = (0..<operationCount).map { _ in
      let client = rng.nextIndex(below: clientCount)
      let called = idleSince[client] + 1 + rng.nextIndex(below: 2)
      let applied = called + rng.nextIndex(below: 8)
      idleSince[client] = applied + rng.nextIndex(below: 8)
      return (client: client + 1, called: called, applied: applied, returned: idleSince[client])
    }
    var store = KeyValue.Store()
    var pastStates: [KeyValue.Store] = []
    var delayed: [(time: Int, operation: KeyValue.Operation)] = []
    return ClientHistory(
      calls.sorted { $0.applied < $1.applied }.enumerated().map { number, call in
        for next in delayed where next.time <= call.applied { _ = store.apply(next.operation) }
        delayed.removeAll { $0.time <= call.applied }
        let operation = randomOperation(number, from: store, using: &rng)
        let ending: ClientOperation.Completion
        switch rng.nextIndex(below: 100) {
        case ..<rejectedPercent: ending = .failed
        case ..<(rejectedPercent + unansweredPercent):
          ending = .unknown
          let isLost = rng.nextIndex(below: 3) == 0
          if !isLost { delayed.append((call.applied + rng.nextIndex(below: 20), operation)) }
        default:
          pastStates.append(store)
          let answer = store.apply(operation)
          var staleStore = pastStates[rng.nextIndex(below: pastStates.count)]
          ending = .ok(
            rng.nextIndex(below: 100) < stalePercent ? staleStore.apply(operation) : answer)
        }
        return ClientOperation(
          client: call.client, operation, callTime: Int64(call.called),
          returnTime: Int64(call.returned), completion: ending)
      })
  }

  /// Returns mostly gets and puts. A swap expects nil, the current value, or a random value.
  private func randomOperation(
    _ number: Int, from store: KeyValue.Store, using rng: inout SeededGenerator
  ) -> KeyValue.Operation {
    let key = ["x", "y", "z", "u", "v"][rng.nextIndex(below: min(keyCount, 5))]
    let value = "\(valueCount.map { rng.nextIndex(below: $0) } ?? number)"
    switch rng.nextIndex(below: 10) {
    case 0...4: return .get(key: key)
    case 5...7: return .put(key: key, value: value)
    case 8: return .delete(key: key)
    default:
      var store = store
      var expected = [nil, "\(rng.nextIndex(below: valueCount ?? operationCount))"][
        rng.nextIndex(below: 2)]
      if case .value(let current) = store.apply(.get(key: key)), rng.nextIndex(below: 2) == 0 {
        expected = current
      }
      return .compareAndSet(key: key, expected: expected, value: value)
    }
  }
}
