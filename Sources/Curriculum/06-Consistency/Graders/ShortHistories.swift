package import Contracts
internal import Simulator

/// Random histories that are a little too long to enumerate.
///
/// They use so few keys and values that nearly every operation affects the others. Each one starts
/// out valid, and many get a single flaw, so the verdict usually depends on one detail.
package enum ShortHistories {
  /// The histories for the first search.
  package static let sample: [[ClientOperation]] = sample(size: 10)

  /// Fewer histories, for the steps that usually rely on the first search.
  package static let smallSample: [[ClientOperation]] = sample(size: 4)

  /// A message can't show an empty value clearly, so those histories come last.
  private static func sample(size: Int) -> [[ClientOperation]] {
    sampled(count: 70 * size) + sampled(count: 30 * size, hasRetries: true)
      + sampled(count: 10 * size, valueSets: [["", "0"]])
  }

  /// Returns histories of three to eight operations, shortest first.
  ///
  /// - Parameters:
  ///   - valueSets: The values that a history may use. They don't have to be numbers.
  ///   - hasRetries: Whether the same write times out again and again, on a single key.
  static func sampled(
    count: Int, valueSets: [[String]] = [["1", "2"], ["1", "2", "3"], ["a", "b"]],
    hasRetries: Bool = false
  ) -> [[ClientOperation]] {
    (0..<count).map { index in
      history(
        operationCount: 3 + index * 6 / count, values: valueSets[index % valueSets.count],
        hasRetries: hasRetries, seed: UInt64(index))
    }
  }

  private struct Timing {
    let client: Int
    let callTime: Int
    let returnTime: Int
    /// The time when the store applies the operation.
    let effectTime: Int
    let isPending: Bool
  }

  private static func history(operationCount: Int, values: [String], hasRetries: Bool, seed: UInt64)
    -> [ClientOperation]
  {
    var rng = SeededGenerator(seed: seed)
    let keys = hasRetries ? ["x"] : rng.pick(["x"], ["x", "y"])
    let alteredIndex = rng.oneIn(2) ? rng.nextIndex(below: operationCount) : nil
    var store = KeyValue.Store()
    var history: [ClientOperation] = []
    let retried = write(on: "x", values: values, using: &rng)
    let hasTimeouts = hasRetries || rng.oneIn(2)
    for timing in timings(count: operationCount, hasTimeouts: hasTimeouts, using: &rng) {
      let key = rng.pick(from: keys)
      var operation = rng.oneIn(3) ? .get(key: key) : write(on: key, values: values, using: &rng)
      if hasRetries, timing.isPending { operation = retried }
      var response = store.apply(operation)
      if history.count == alteredIndex { response = altering(response, values, using: &rng) }
      history.append(
        ClientOperation(
          client: timing.client, operation, callTime: Int64(timing.callTime),
          returnTime: Int64(timing.returnTime),
          completion: timing.isPending ? .unknown : .ok(response)))
    }
    return ClientHistory(history).normalized
  }

  /// Returns each operation's timing, in the order that the store applies them.
  private static func timings(count: Int, hasTimeouts: Bool, using rng: inout SeededGenerator)
    -> [Timing]
  {
    let clientCount = rng.int(in: 2...4)
    // If one client's operations all take effect late, the history is only sequentially consistent.
    let firstClientLag = rng.pick(0, 0, 0, 12)
    var idleSince = Array(repeating: 0, count: clientCount)
    var timings: [Timing] = []
    for _ in 0..<count {
      let client = rng.nextIndex(below: clientCount)
      let callTime = idleSince[client] + rng.int(in: 1...6)
      var effectTime = callTime + rng.int(in: 0...4)
      idleSince[client] = effectTime + rng.int(in: 0...4)
      let isPending = hasTimeouts && rng.oneIn(3)
      if isPending { effectTime += rng.int(in: 0...16) }
      if client == 0 { effectTime += firstClientLag }
      timings.append(
        Timing(
          client: client + 1, callTime: callTime, returnTime: idleSince[client],
          effectTime: effectTime, isPending: isPending))
    }
    return timings.sorted { $0.effectTime < $1.effectTime }
  }

  private static func write(
    on key: String, values: [String], using rng: inout SeededGenerator
  ) -> KeyValue.Operation {
    let value = rng.pick(from: values)
    switch rng.nextIndex(below: 7) {
    case 0...2: return .put(key: key, value: value)
    case 3: return .delete(key: key)
    case 4: return .compareAndSet(key: key, expected: nil, value: value)
    default: return .compareAndSet(key: key, expected: rng.pick(from: values), value: value)
    }
  }

  /// Returns a different response.
  private static func altering(
    _ response: KeyValue.Response, _ values: [String], using rng: inout SeededGenerator
  ) -> KeyValue.Response {
    switch response {
    case .value(let value):
      let choices: [String?] = values + [nil]
      return .value(rng.pick(from: choices.filter { $0 != value }))
    case .deleted(let hadValue): return .deleted(!hadValue)
    case .swapped(let isSwapped): return .swapped(!isSwapped)
    default: return .notUnderstood
    }
  }
}
