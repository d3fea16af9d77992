package import Contracts

/// Enumerates histories of puts and gets in which every put to a key writes a new value.
///
/// Shorter histories come first. Clients, keys, and values are named in order of appearance, so no
/// two histories differ only in names. Timestamps are event numbers: 1, 2, 3, and so on.
package enum HistoryEnumerator {
  /// Returns all single-key histories in which each client performs one operation.
  ///
  /// Operations can overlap. If a put gets no response, its client gives up immediately. A get
  /// returns no value or the value of any put in the history, whether or not that's linearizable.
  package static func overlapping(upTo maxCount: Int) -> [[ClientOperation]] {
    (1...maxCount).flatMap { extend([], toLength: $0) }
  }

  /// Extends `history` in every possible way. Each event is either a new call or a return.
  private static func extend(_ history: [ClientOperation], toLength count: Int)
    -> [[ClientOperation]]
  {
    let inFlight = history.indices.filter { history[$0].returnTime == .max }
    if history.count == count, inFlight.isEmpty { return withAllReadResults(history) }
    let now = Int64(history.count * 2 - inFlight.count + 1)
    let put = KeyValue.Operation.put(key: "x", value: "\(history.count(where: \.isPut) + 1)")
    let calls = [(put, Int64.max), (put, now + 1), (.get(key: "x"), .max)].map { next, returned in
      ClientOperation(
        client: history.count + 1, next, callTime: now, returnTime: returned, completion: .unknown)
    }
    let returns = inFlight.map { index in
      var history = history
      history[index] = history[index].completed(with: .done, at: now)
      return history
    }
    return ((history.count < count ? calls.map { history + [$0] } : []) + returns)
      .flatMap { extend($0, toLength: count) }
  }

  /// Returns a copy of the history for every combination of results for its `get` operations.
  private static func withAllReadResults(_ operations: [ClientOperation]) -> [[ClientOperation]] {
    let values = [nil] + (0..<operations.count(where: \.isPut)).map { "\($0 + 1)" }
    return operations.reduce([[]]) { histories, next in
      let choices =
        next.isPut ? [next] : values.map { next.completed(with: .value($0), at: next.returnTime) }
      return histories.flatMap { history in choices.map { history + [$0] } }
    }
  }

  /// All serial histories of up to four operations in which any client can write any key.
  static let multiWriterHistories: [[ClientOperation]] = serial(upTo: 4, isSingleWriter: false)

  /// All serial histories of up to four operations in which each key has a single writer.
  package static let shortSingleWriterHistories: [[ClientOperation]] =
    [[]] + serial(upTo: 4, isSingleWriter: true)

  /// The short single-writer histories, plus five-operation histories that test indirect causality.
  /// Those start with a put, and end with a third client reading no value.
  package static let singleWriterHistories: [[ClientOperation]] = {
    let longest = shortSingleWriterHistories.filter { history in
      history.count == 4 && history[0].isPut && history.contains { $0.client == 2 }
    }
    return shortSingleWriterHistories
      + longest.flatMap { history in ["x", "y"].map { history.then([.get(3, $0, 0)]) } }
  }()

  /// Histories in which the last get depends on a distant operation, or only appears to.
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

  /// Two histories per session guarantee. The guarantee requires a client to see version 10 of x.
  /// The client reads version 10 in one history and version 9 in the other.
  static let tenVersionHistories: [[ClientOperation]] = [10, 9].flatMap { version in
    [
      [.get(1, "x", version)],
      [.get(2, "x", 10), .get(2, "x", version)],
      [.put(1, "z", 1), .get(2, "z", 1), .get(2, "x", version)],
      [.get(2, "x", 10), .put(2, "y", 1), .get(3, "y", 1), .get(3, "x", version)],
    ].map { [].then((1...10).map { .put(1, "x", $0) } + $0) }
  }

  /// Returns all histories of nonoverlapping operations by up to three clients on two keys. A get
  /// returns no value or any value written earlier.
  ///
  /// - Parameter isSingleWriter: Whether each key is written by only one client.
  package static func serial(upTo maxCount: Int, isSingleWriter: Bool) -> [[ClientOperation]] {
    var histories: [[ClientOperation]] = []
    var longest: [[ClientOperation]] = [[]]
    for _ in 1...maxCount {
      longest = longest.flatMap { history in
        nextOperations(after: history, isSingleWriter: isSingleWriter).map { history.then([$0]) }
      }
      histories += longest
    }
    return histories
  }

  private static func nextOperations(
    after history: [ClientOperation], isSingleWriter: Bool
  ) -> [ClientOperation] {
    let clients = min(3, (history.map(\.client).max() ?? 0) + 1)
    let keys = ["x", "y"].prefix(Set(history.map(\.key)).count + 1)
    return (1...clients).flatMap { client in
      keys.flatMap { key -> [ClientOperation] in
        let puts = history.filter { $0.isPut && $0.key == key }
        let hasOtherWriter = isSingleWriter && puts.contains { $0.client != client }
        return (hasOtherWriter ? [] : [.put(client, key, puts.count + 1)])
          + (0...puts.count).map { .get(client, key, $0) }
      }
    }
  }
}

extension ClientOperation {
  func completed(with answer: KeyValue.Response, at time: Int64) -> ClientOperation {
    ClientOperation(
      client: client, operation, callTime: callTime, returnTime: time, completion: .ok(answer))
  }

  /// Creates a completed operation with placeholder times, which `then(_:)` fills in.
  init(_ client: Int, _ operation: KeyValue.Operation, _ answer: KeyValue.Response) {
    self.init(client: client, operation, callTime: 0, returnTime: 0, completion: .ok(answer))
  }

  package static func put(_ client: Int, _ key: String, _ version: Int) -> ClientOperation {
    ClientOperation(client, .put(key: key, value: "\(version)"), .done)
  }

  /// Returns a get that reads the given version, where 0 means no value.
  package static func get(_ client: Int, _ key: String, _ version: Int) -> ClientOperation {
    ClientOperation(client, .get(key: key), .value(version > 0 ? "\(version)" : nil))
  }

  /// Returns a copy of a put or get that writes or reads another version, with placeholder times.
  func withVersion(_ version: Int) -> ClientOperation {
    isPut ? .put(client, key, version) : .get(client, key, version)
  }
}

extension [ClientOperation] {
  var isComplete: Bool { allSatisfy { $0.response != nil } }

  var hasOneKey: Bool { allSatisfy { $0.key == self[0].key } }

  /// Whether no two operations overlap.
  var isSerial: Bool { zip(self, dropFirst()).allSatisfy { $0.returnTime < $1.callTime } }

  /// Returns this history followed by `others`, which run one at a time.
  package func then(_ others: [ClientOperation]) -> Self {
    let start = last?.returnTime ?? 0
    return self
      + others.enumerated().map { index, original in
        let called = start + Int64(index * 2 + 1)
        return ClientOperation(
          client: original.client, original.operation, callTime: called, returnTime: called + 1,
          completion: original.completion)
      }
  }
}
