package import Contracts
internal import RaftTesting
internal import Simulator

/// Every history up to a size, the smallest first. Clients, keys and values have their names in the
/// order in which they appear, so that no two histories differ in names alone.
///
/// The time of a call or a return is its place among all of them: 1, 2, 3 and so on.
package enum HistoryEnumerator {
  /// Operations on one key that may overlap, each of another client. A put may have no answer: then
  /// its client gives up at once. A get finds nothing, or the value of any put in the history, be
  /// it possible or not.
  package static func overlapping(upTo most: Int) -> [[ClientOperation]] {
    (1...most).flatMap { extend([], to: $0) }
  }

  /// The next event is a call, or the return of an operation that is under way.
  private static func extend(_ history: [ClientOperation], to count: Int) -> [[ClientOperation]] {
    let open = history.indices.filter { history[$0].returned == .max }
    if history.count == count, open.isEmpty { return withAllReadResults(history) }
    let now = Int64(history.count * 2 - open.count + 1)
    let put = KeyValue.Operation.put(key: "x", value: "\(history.count(where: \.isPut) + 1)")
    let calls = [(put, Int64.max), (put, now + 1), (.get(key: "x"), .max)].map { next, returned in
      ClientOperation(
        client: history.count + 1, next, called: now, returned: returned, ending: .unknown)
    }
    let returns = open.map { index in
      var history = history
      history[index] = history[index].completed(with: .done, at: now)
      return history
    }
    return ((history.count < count ? calls.map { history + [$0] } : []) + returns)
      .flatMap { extend($0, to: count) }
  }

  /// The history with everything that its gets may have found.
  private static func withAllReadResults(_ operations: [ClientOperation]) -> [[ClientOperation]] {
    let values = [nil] + (0..<operations.count(where: \.isPut)).map { "\($0 + 1)" }
    return operations.reduce([[]]) { histories, next in
      let possible =
        next.isPut ? [next] : values.map { next.completed(with: .value($0), at: next.returned) }
      return histories.flatMap { history in possible.map { history + [$0] } }
    }
  }

  /// Some histories with every kind of operation on one key, the shortest first.
  ///
  /// - Parameter old: of a hundred answers, how many are those of an earlier moment.
  static func random(
    upTo most: Int, clients: Int, pendingPercent: Int = 0, stalePercent: Int = 0
  ) -> [[ClientOperation]] {
    (1...most).flatMap { count in
      let busy = HistoryGenerator(
        clientCount: clients, keyCount: 1, operationCount: count, valueCount: 2,
        unansweredPercent: pendingPercent, stalePercent: stalePercent)
      return (1...100).map { busy.history(seed: $0).normalized }
    }
  }

  /// Up to four operations one after another, at keys that belong to one client each. Of five,
  /// those in which a third client finds nothing in the end: they show how far causes reach.
  package static let singleWriter = serial(upTo: 5, isSingleWriter: true).filter {
    $0.count < 5 || $0[0].isPut && !$0[4].isPut && $0[4].version == 0 && $0[4].client == 3
  }

  /// Long ones, in which causes are seen before their effects, and then one more get: for each
  /// client and each key, it finds any version.
  package static let longCausal: [[ClientOperation]] = (UInt64(1)...6).flatMap { seed in
    // Each client has two of them.
    let keys = ["x", "y", "z", "u", "v", "w"]
    var chance = SeededGenerator(seed: seed)
    var history: [ClientOperation] = []
    func newest(_ key: String) -> Int { history.count { $0.isPut && $0.key == key } }
    while history.count < 20 {
      let client = chance.pick(from: 3) + 1
      if chance.pick(from: 2) == 0 {
        let key = keys[client * 2 - 1 - chance.pick(from: 2)]
        history.append(.put(client, key, newest(key) + 1))
      } else {
        let key = keys[chance.pick(from: 6)]
        let old = ClientOperation.get(client, key, chance.pick(from: newest(key) + 1))
        let isAllowed =
          chance.pick(from: 2) == 0 && ConsistencyOracle.satisfies(nil, history + [old])
        history.append(isAllowed ? old : .get(client, key, newest(key)))
      }
    }
    return (1...3).flatMap { client in
      keys.flatMap { key in
        (0...newest(key)).map { [].then(history + [.get(client, key, $0)]) }
      }
    }
  }

  /// What a client must know by its last get lies far back, or is not what it seems.
  static let distantDependencies: [[ClientOperation]] = [
    [
      .put(1, "x", 1), .get(2, "z", 0), .put(1, "y", 1), .put(1, "y", 2), .get(2, "y", 2),
      .get(2, "z", 0), .get(2, "x", 0),
    ],
    [
      .put(1, "x", 1), .get(2, "x", 1), .get(2, "z", 0), .put(2, "y", 1), .get(3, "y", 1),
      .get(3, "z", 0), .get(3, "x", 0),
    ],
    [
      .put(1, "x", 1), .put(1, "x", 2), .get(2, "x", 2), .put(2, "y", 1), .get(3, "y", 1),
      .put(3, "z", 1), .get(4, "z", 1), .get(4, "x", 0),
    ],
    [.put(1, "x", 1), .get(2, "x", 0), .put(2, "y", 1), .get(1, "y", 1), .get(1, "x", 0)],
    [.put(1, "x", 1), .put(1, "y", 1), .put(1, "x", 2), .get(2, "x", 1), .get(2, "y", 0)],
    [.put(1, "x", 1), .put(1, "y", 1), .put(1, "x", 2), .get(2, "x", 2), .get(2, "y", 0)],
  ].map { [].then($0) }

  /// Client 1 has put x ten times. Then a client finds the last one, or the one before it, though
  /// it must know the last: for each of the four promises another history.
  static let tenVersions: [[ClientOperation]] = [10, 9].flatMap { found in
    [
      [.get(1, "x", found)],
      [.get(2, "x", 10), .get(2, "x", found)],
      [.put(1, "z", 1), .get(2, "z", 1), .get(2, "x", found)],
      [.get(2, "x", 10), .put(2, "y", 1), .get(3, "y", 1), .get(3, "x", found)],
    ].map { [].then((1...10).map { .put(1, "x", $0) } + $0) }
  }

  /// Operations one after another, on two keys, by three clients at most. A get finds nothing, or
  /// what has been put until then.
  ///
  /// - Parameter isOwned: whether every key belongs to one client, which alone puts there.
  package static func serial(upTo most: Int, isSingleWriter: Bool) -> [[ClientOperation]] {
    var found: [[ClientOperation]] = []
    var longest: [[ClientOperation]] = [[]]
    for _ in 1...most {
      longest = longest.flatMap { history in
        nextOperations(after: history, isSingleWriter: isSingleWriter).map { history.then([$0]) }
      }
      found += longest
    }
    return found
  }

  private static func nextOperations(after history: [ClientOperation], isSingleWriter: Bool)
    -> [ClientOperation]
  {
    let clients = min(3, (history.map(\.client).max() ?? 0) + 1)
    let keys = ["x", "y"].prefix(Set(history.map(\.key)).count + 1)
    return (1...clients).flatMap { client in
      keys.flatMap { key -> [ClientOperation] in
        let puts = history.filter { $0.isPut && $0.key == key }
        let isTaken = isSingleWriter && puts.contains { $0.client != client }
        return (isTaken ? [] : [.put(client, key, puts.count + 1)])
          + (0...puts.count).map { .get(client, key, $0) }
      }
    }
  }
}

extension ClientOperation {
  var isGet: Bool { if case .get = operation { true } else { false } }

  func completed(with answer: KeyValue.Answer, at time: Int64) -> ClientOperation {
    ClientOperation(client: client, operation, called: called, returned: time, ending: .ok(answer))
  }

  /// An operation with its answer. `then` says when it happens.
  init(_ client: Int, _ operation: KeyValue.Operation, _ answer: KeyValue.Answer) {
    self.init(client: client, operation, called: 0, returned: 0, ending: .ok(answer))
  }

  package static func put(_ client: Int, _ key: String, _ version: Int) -> ClientOperation {
    ClientOperation(client, .put(key: key, value: "\(version)"), .done)
  }

  /// A get that finds this version; 0 stands for nothing.
  package static func get(_ client: Int, _ key: String, _ version: Int) -> ClientOperation {
    ClientOperation(client, .get(key: key), .value(version > 0 ? "\(version)" : nil))
  }
}

extension [ClientOperation] {
  var isComplete: Bool { allSatisfy { $0.answer != nil } }

  /// Whether no two overlap.
  var isSerial: Bool { zip(self, dropFirst()).allSatisfy { $0.returned < $1.called } }

  /// These operations, and then others, one after another.
  package func then(_ others: [ClientOperation]) -> Self {
    let start = last?.returned ?? 0
    return self
      + others.enumerated().map { index, next in
        let called = start + Int64(index * 2 + 1)
        return ClientOperation(
          client: next.client, next.operation, called: called, returned: called + 1,
          ending: next.ending)
      }
  }
}
