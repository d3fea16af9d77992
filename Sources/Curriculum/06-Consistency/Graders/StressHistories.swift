package import Contracts
internal import RaftTesting

/// Long histories: some as they come, and some in which a search can get lost.
enum StressHistories {
  /// Those of busy clients. In half of them some answers are old.
  static var busy: [[ClientOperation]] {
    (1...20).map {
      HistoryGenerator(stalePercent: $0 % 2 == 0 ? 3 : 0).history(seed: $0).normalized
    }
  }

  /// In each round three clients put at once, and the next round begins when all have returned.
  /// Then one of them gets a value of the last round, or of the first.
  static func rounds(_ count: Int, isConsistent: Bool) -> [ClientOperation] {
    (0..<count).flatMap { overlappingPuts(3, after: $0 * 3) }
      .then([.get(1, "x", isConsistent ? count * 3 : 1)])
  }

  /// Twenty clients put at once. Then the first value is found, and again; or another in between.
  static var highlyConcurrent: [[ClientOperation]] {
    [[1, 1], [1, 2, 1]].map { found in overlappingPuts(20).then(found.map { .get(1, "x", $0) }) }
  }

  /// Eight clients put at once, and another one finds these values, one after another.
  static func concurrentPuts(thenReading values: [Int]) -> [ClientOperation] {
    overlappingPuts(8).then(values.map { .get(9, "x", $0) })
  }

  /// So many clients put, and get no answer. Then another one finds these values.
  static func pendingPuts(_ clients: Int, thenReading values: [Int]) -> [ClientOperation] {
    overlappingPuts(clients).map(\.unanswered).then(values.map { .get(clients + 1, "x", $0) })
  }

  /// So many clients swap, each the value of the one before it, and all succeed. Before the first
  /// of them returns, another client finds what nobody has put. Then any of them may have happened.
  static func swapChain(_ clients: Int) -> [ClientOperation] {
    let get = ClientOperation(
      client: clients + 1, .get(key: "x"), called: 0, returned: Int64(clients + 1),
      ending: .ok(.value("0")))
    return [get]
      + (1...clients).map { client in
        ClientOperation(
          client: client,
          .compareAndSet(
            key: "x", expected: client > 1 ? "\(client - 1)" : nil, value: "\(client)"),
          called: Int64(client), returned: Int64(clients + 1 + client), ending: .ok(.swapped(true)))
      }
  }

  /// At each key three clients put at once. Then, key by key, one of the values is found; or, at
  /// the last key, first one of them and then another.
  static func manyKeys(_ count: Int, isLinearizable: Bool) -> [ClientOperation] {
    func key(_ number: Int) -> String { "k\(number % count + 1)" }
    let gets = (1...count).map { ClientOperation.get(1, key($0), $0) }
    return overlappingPuts(count * 3, at: key).then(
      gets + (isLinearizable ? [] : [.get(1, "k1", count * 2)]))
  }

  /// Each client puts one more than the one before it, after so many earlier puts.
  private static func overlappingPuts(
    _ clients: Int, after earlier: Int = 0, at key: (Int) -> String = { _ in "x" }
  ) -> [ClientOperation] {
    (1...clients).map { client in
      ClientOperation(
        client: client, .put(key: key(client), value: "\(earlier + client)"),
        called: Int64(earlier * 2 + client), returned: Int64(earlier * 2 + clients + client),
        ending: .ok(.done))
    }
  }
}

extension [ClientOperation] {
  /// The history without one operation; nil where it has no such one.
  func removingOperation(at index: Int) -> Self? {
    guard indices.contains(index) else { return nil }
    return ClientHistory(Array(self[..<index] + self[(index + 1)...])).normalized
  }

  /// The same where values count up: without a put, later ones at its key are one less.
  func removingAndRenumbering(at index: Int) -> Self? {
    guard indices.contains(index) else { return nil }
    let gone = self[index]
    let left = (self[..<index] + self[(index + 1)...]).map { next -> ClientOperation in
      guard gone.isPut, next.key == gone.key, next.version >= gone.version else { return next }
      return next.isPut
        ? .put(next.client, next.key, next.version - 1)
        : .get(next.client, next.key, next.version - 1)
    }
    return [].then(left)
  }
}

extension ClientHistory {
  /// The history as a judge of chapter 6 gets it: without what no server took, with a new name for
  /// each client that goes on without an answer, and with no two calls or returns at one moment.
  package var normalized: [ClientOperation] {
    let taken = operations.filter { $0.ending != .failed }.sorted { $0.called < $1.called }
    // At the same moment calls come first: such operations overlap.
    let moments = taken.indices
      .flatMap { [(taken[$0].called, 0, $0), (taken[$0].returned, 1, $0)] }.sorted(by: <)
    var times = taken.map { _ in [Int64(0), 0] }
    for (index, moment) in moments.enumerated() { times[moment.2][moment.1] = Int64(index + 1) }
    let clients = taken.map(\.client).max() ?? 0
    var lost: [Int: Int] = [:]
    return zip(taken, times).map { operation, times in
      let client = operation.client + clients * lost[operation.client, default: 0]
      if operation.answer == nil { lost[operation.client, default: 0] += 1 }
      return ClientOperation(
        client: client, operation.operation, called: times[0], returned: times[1],
        ending: operation.ending)
    }
  }
}
