public import Contracts
internal import Simulator

/// Clients of a single store whose operations overlap, drawn from a seed. They need no cluster, so
/// a history of thousands of operations costs little.
public struct HistoryGenerator: Sendable {
  public let clientCount: Int
  public let keyCount: Int
  public let operationCount: Int
  /// Out of how many values a client takes the one that it puts; nil where none is put twice.
  public let valueCount: Int?
  /// Of a hundred operations, how many are refused, and how many get no answer.
  public let rejectedPercent: Int
  public let unansweredPercent: Int
  /// Of a hundred answers, how many are those of an earlier moment.
  public let stalePercent: Int

  public init(
    clientCount: Int = 4, keyCount: Int = 3, operationCount: Int = 60, valueCount: Int? = nil,
    rejectedPercent: Int = 0,
    unansweredPercent: Int = 2, stalePercent: Int = 0
  ) {
    self.clientCount = clientCount
    self.keyCount = keyCount
    self.operationCount = operationCount
    self.valueCount = valueCount
    self.rejectedPercent = rejectedPercent
    self.unansweredPercent = unansweredPercent
    self.stalePercent = stalePercent
  }

  /// Every operation happens at some moment between its call and its return; one that gets no
  /// answer may also happen later, or never.
  public func history(seed: UInt64) -> ClientHistory {
    var chance = SeededGenerator(seed: seed)
    var free = Array(repeating: 0, count: clientCount)
    let calls = (0..<operationCount).map { _ in
      let client = chance.pick(from: clientCount)
      let called = free[client] + 1 + chance.pick(from: 2)
      let happened = called + chance.pick(from: 8)
      free[client] = happened + chance.pick(from: 8)
      return (client: client + 1, called: called, happened: happened, returned: free[client])
    }
    var store = KeyValue.Store()
    var earlier: [KeyValue.Store] = []
    var late: [(moment: Int, operation: KeyValue.Operation)] = []
    return ClientHistory(
      calls.sorted { $0.happened < $1.happened }.enumerated().map { number, call in
        for next in late where next.moment <= call.happened { _ = store.apply(next.operation) }
        late.removeAll { $0.moment <= call.happened }
        let operation = randomOperation(number, from: store, using: &chance)
        let ending: ClientOperation.Ending
        switch chance.pick(from: 100) {
        case ..<rejectedPercent: ending = .failed
        case ..<(rejectedPercent + unansweredPercent):
          ending = .unknown
          let isNever = chance.pick(from: 3) == 0
          if !isNever { late.append((call.happened + chance.pick(from: 20), operation)) }
        default:
          earlier.append(store)
          let answer = store.apply(operation)
          var other = earlier[chance.pick(from: earlier.count)]
          ending = .ok(chance.pick(from: 100) < stalePercent ? other.apply(operation) : answer)
        }
        return ClientOperation(
          client: call.client, operation, called: Int64(call.called),
          returned: Int64(call.returned), ending: ending)
      })
  }

  /// Mostly gets and puts. A compareAndSet expects what is there, or nothing, or something else.
  private func randomOperation(
    _ number: Int, from store: KeyValue.Store, using chance: inout SeededGenerator
  ) -> KeyValue.Operation {
    let key = ["x", "y", "z", "u", "v"][chance.pick(from: min(keyCount, 5))]
    let value = "\(valueCount.map { chance.pick(from: $0) } ?? number)"
    switch chance.pick(from: 10) {
    case 0...4: return .get(key: key)
    case 5...7: return .put(key: key, value: value)
    case 8: return .delete(key: key)
    default:
      var store = store
      var expected = [nil, "\(chance.pick(from: valueCount ?? operationCount))"][
        chance.pick(from: 2)]
      if case .value(let found) = store.apply(.get(key: key)), chance.pick(from: 2) == 0 {
        expected = found
      }
      return .compareAndSet(key: key, expected: expected, value: value)
    }
  }
}
