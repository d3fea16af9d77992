package import Contracts
internal import Linearizability
internal import RaftTesting

/// Long histories. Some are random, and others make a naive search take exponential time.
enum StressHistories {
  /// Random histories with many overlapping operations. Half of them contain stale responses.
  static var randomHistories: [[ClientOperation]] {
    (1...20).map {
      HistoryGenerator(stalePercent: $0 % 2 == 0 ? 3 : 0).history(seed: $0).normalized
    }
  }

  /// Returns rounds of three concurrent puts, followed by a get. The get reads a value from the
  /// last round if `isConsistent` is true, and from the first round otherwise.
  static func rounds(_ count: Int, isConsistent: Bool) -> [ClientOperation] {
    (0..<count).flatMap { overlappingPuts(3, earlierPuts: $0 * 3) }
      .then([.get(1, "x", isConsistent ? count * 3 : 1)])
  }

  /// Two histories, each with 20 concurrent puts. In one, a client then reads 1 twice; in the
  /// other, it reads 1, then 2, then 1 again.
  static var highlyConcurrent: [[ClientOperation]] {
    [[1, 1], [1, 2, 1]].map { values in overlappingPuts(20).then(values.map { .get(1, "x", $0) }) }
  }

  /// Returns eight concurrent puts, followed by another client reading `values` in order.
  static func concurrentPuts(thenReading values: [Int]) -> [ClientOperation] {
    overlappingPuts(8).then(values.map { .get(9, "x", $0) })
  }

  /// Returns concurrent puts that get no response, followed by another client reading `values`.
  static func pendingPuts(_ clients: Int, thenReading values: [Int]) -> [ClientOperation] {
    overlappingPuts(clients).map(\.asPending).then(values.map { .get(clients + 1, "x", $0) })
  }

  /// Two histories in which a slow put overlaps all of another client's operations, and has to
  /// take effect just before the last one.
  ///
  /// Placing it any sooner leaves the same store, so the search visits 140 dead ends that differ
  /// from the way out only in their counts. A lossy memo confuses one with the other.
  static var slowPuts: [[ClientOperation]] {
    [(1, 2), (2, 1)].map { slow, busy in
      let reads: [ClientOperation] = Array(repeating: .get(busy, "x", 1), count: 140)
      let ending: [ClientOperation] = [.put(busy, "x", 2), .get(busy, "x", 2), .get(busy, "x", 1)]
      let session: [ClientOperation] = [].then([.put(busy, "x", 1)] + reads + ending)
      let put: ClientOperation = ClientOperation(
        client: slow, .put(key: "x", value: "1"), callTime: -1,
        returnTime: (session.last?.returnTime ?? 0) + 1, completion: .ok(.done))
      return ClientHistory([put] + session).normalized
    }
  }

  /// Returns concurrent, successful swaps, each of which replaces the previous swap's value.
  ///
  /// Before any swap returns, another client reads a value that nobody wrote. At that point, any
  /// of the swaps may have taken effect.
  static func swapChain(_ clients: Int) -> [ClientOperation] {
    let get = ClientOperation(
      client: clients + 1, .get(key: "x"), callTime: 0, returnTime: Int64(clients + 1),
      completion: .ok(.value("0")))
    return [get]
      + (1...clients).map { client in
        ClientOperation(
          client: client,
          .compareAndSet(
            key: "x", expected: client > 1 ? "\(client - 1)" : nil, value: "\(client)"),
          callTime: Int64(client), returnTime: Int64(clients + 1 + client),
          completion: .ok(.swapped(true)))
      }
  }

  /// Returns three concurrent puts per key, followed by one get per key. If `isLinearizable` is
  /// false, one more get reads a different value from the last key.
  static func manyKeys(_ count: Int, isLinearizable: Bool) -> [ClientOperation] {
    func key(_ number: Int) -> String { "k\(number % count + 1)" }
    let gets = (1...count).map { ClientOperation.get(1, key($0), $0) }
    return overlappingPuts(count * 3, key: key).then(
      gets + (isLinearizable ? [] : [.get(1, "k1", count * 2)]))
  }

  /// Returns a serial history in which one client writes each key, and another then reads it.
  static func easyKeys(_ count: Int) -> [ClientOperation] {
    [].then((1...count).flatMap { [.put(1, "k\($0)", 1), .get(2, "k\($0)", 1)] })
  }

  /// Returns one concurrent put per client, with consecutive values starting at `earlier + 1`.
  private static func overlappingPuts(
    _ clients: Int, earlierPuts earlier: Int = 0, key: (Int) -> String = { _ in "x" }
  ) -> [ClientOperation] {
    (1...clients).map { client in
      ClientOperation(
        client: client, .put(key: key(client), value: "\(earlier + client)"),
        callTime: Int64(earlier * 2 + client), returnTime: Int64(earlier * 2 + clients + client),
        completion: .ok(.done))
    }
  }
}

extension [ClientOperation] {
  /// Returns the history without the operation at `index`, or nil if the index is out of range.
  func removingOperation(at index: Int) -> Self? {
    guard indices.contains(index) else { return nil }
    return ClientHistory(Array(self[..<index] + self[(index + 1)...])).normalized
  }

  /// Removes an operation like `removingOperation(at:)`, and keeps each key's versions consecutive.
  func removingAndRenumbering(at index: Int) -> Self? {
    guard indices.contains(index) else { return nil }
    let removed = self[index]
    let remaining = (self[..<index] + self[(index + 1)...]).map { operation -> ClientOperation in
      guard removed.isPut, operation.key == removed.key, operation.version >= removed.version else {
        return operation
      }
      return operation.withVersion(operation.version - 1)
    }
    return [].then(remaining)
  }
}

extension ClientHistory {
  /// The history in the form that a chapter 6 checker expects.
  ///
  /// Failed operations are dropped, a client that continues after a timeout gets a new ID, and
  /// every call and return has a distinct timestamp.
  package var normalized: [ClientOperation] {
    let nonFailed = operations.filter { $0.completion != .failed }.sorted {
      $0.callTime < $1.callTime
    }
    // On a tie, calls come before returns, so the operations count as concurrent.
    let events = nonFailed.indices
      .flatMap { [(nonFailed[$0].callTime, 0, $0), (nonFailed[$0].returnTime, 1, $0)] }.sorted(
        by: <)
    var times = nonFailed.map { _ in [Int64(0), 0] }
    for (index, event) in events.enumerated() { times[event.2][event.1] = Int64(index + 1) }
    let maxClientID = nonFailed.map(\.client).max() ?? 0
    var timeoutCounts: [Int: Int] = [:]
    return zip(nonFailed, times).map { operation, times in
      let client = operation.client + maxClientID * timeoutCounts[operation.client, default: 0]
      if operation.response == nil { timeoutCounts[operation.client, default: 0] += 1 }
      return ClientOperation(
        client: client, operation.operation, callTime: times[0], returnTime: times[1],
        completion: operation.completion)
    }
  }
}
