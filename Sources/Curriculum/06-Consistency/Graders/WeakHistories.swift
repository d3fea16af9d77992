package import Contracts
internal import Simulator

/// Histories for the session guarantees and causal consistency that are too long to enumerate.
///
/// A checker can miss a violation only if it misses every stale get, so the most revealing
/// histories have just one. Each may violate the *other* guarantees any number of times.
package enum WeakHistories {
  package typealias History = [ClientOperation]

  // MARK: - Random histories

  /// Returns histories that barely satisfy or barely violate the guarantee, while keeping each
  /// subset of the other three and ignoring the rest.
  package static func sampled(testing guarantee: SessionGuarantee) -> [History] {
    var subsets: [[SessionGuarantee]] = [[guarantee]]
    for other in SessionGuarantee.allCases where other != guarantee {
      subsets += subsets.map { $0 + [other] }
    }
    // Keeping only the guarantee under test allows the most unusual histories, so it gets the most.
    let plans = Array(repeating: [guarantee], count: 24) + subsets + subsets
    return plans.enumerated().flatMap { seed, kept in
      variations(of: history(keeping: kept, seed: UInt64(seed)), testing: guarantee)
    }
  }

  /// Histories that are barely causally consistent, or barely not.
  static let causal: [History] = (1...40).flatMap {
    variations(of: history(keeping: [nil], seed: $0), testing: nil)
  }

  /// Returns a history that satisfies the given guarantees, where nil means causal consistency.
  private static func history(keeping guarantees: [SessionGuarantee?], seed: UInt64) -> History {
    var rng = SeededGenerator(seed: seed)
    let clientCount = rng.int(in: 2...4)
    let keys = Array(["x", "y", "z", "u", "v"].prefix(rng.int(in: 2...5)))
    var trackers = guarantees.map(MinimumVersions.init)
    var newestVersions: [String: Int] = [:]
    var history: History = []
    for index in 0..<rng.int(in: 10...18) {
      // The clients take the first turns in order, so that their numbers have no gaps.
      let client = index < clientCount ? index + 1 : rng.int(in: 1...clientCount)
      let ownKeys = keys.indices.filter { $0 % clientCount + 1 == client }.map { keys[$0] }
      let operation: ClientOperation
      if !ownKeys.isEmpty, index == 0 || rng.oneIn(2) {
        let key = rng.pick(from: ownKeys)
        newestVersions[key, default: 0] += 1
        operation = .put(client, key, newestVersions[key, default: 0])
      } else {
        let key = rng.pick(from: rng.oneIn(5) ? keys : newestVersions.keys.sorted())
        let newest = newestVersions[key, default: 0]
        let oldest = trackers.map { $0[client, key] }.max() ?? 0
        let any = rng.int(in: oldest...newest)
        operation = .get(client, key, rng.pick(oldest, any, newest, newest))
      }
      for tracker in trackers.indices { trackers[tracker].record(operation) }
      history.append(operation)
    }
    return history
  }

  /// Returns a history that satisfies the guarantee, and copies that each have one get that
  /// doesn't. In the last copy, every client instead reads the oldest versions that it may.
  private static func variations(of history: History, testing guarantee: SessionGuarantee?)
    -> [History]
  {
    var minimums = MinimumVersions(for: guarantee)
    var variations: [History] = [history]
    for (index, operation) in history.enumerated() {
      let minimum = minimums[operation.client, operation.key]
      if !operation.isPut, minimum > 0 {
        var variation = history
        variation[index] = .get(operation.client, operation.key, minimum - 1)
        variations.append(variation)
      }
      minimums.record(operation)
    }

    let minimumsAtEnd = minimums
    var oldestReads: History = []
    for client in Set(history.map(\.client)).sorted() {
      for key in Set(history.map(\.key)).sorted() {
        let minimum = minimumsAtEnd[client, key]
        if minimum > 0 {
          variations.append(history + [.get(client, key, minimum - 1), .get(client, key, minimum)])
        }
        let get = ClientOperation.get(client, key, minimums[client, key])
        minimums.record(get)
        oldestReads.append(get)
      }
    }
    return (variations + [history + oldestReads]).map { [].then($0) }
  }

  // MARK: - The shortest violations

  /// Returns the guarantee's shortest violations and their corrected versions, each by itself and
  /// with every possible extra operation at every position.
  package static func nearShortestViolations(of guarantee: SessionGuarantee) -> [History] {
    let prefixes: [(operations: History, reader: Int)] =
      switch guarantee {
      // These take at most four operations, so `HistoryEnumerator.serial` has them already.
      case .readYourWrites, .monotonicReads: []
      case .monotonicWrites:
        [1, 2].map { ([.put(1, "x", 1), .put(1, "y", 1), .get($0, "y", 1)], $0) }
      case .writesFollowReads:
        [(1, 1), (1, 2), (2, 1), (2, 2), (2, 3)].map { writer, reader in
          let write: History = [.put(1, "x", 1), .get(writer, "x", 1), .put(writer, "y", 1)]
          return (write + [.get(reader, "y", 1)], reader)
        }
      }
    let shortest: [History] = prefixes.flatMap { operations, reader in
      [0, 1].map { operations + [.get(reader, "x", $0)] }
    }
    return (shortest + shortest.flatMap(insertions)).map { [].then($0) }
  }

  /// Returns every way to add one operation, which can also involve a new client or a new key.
  private static func insertions(into history: History) -> [History] {
    let clients = 1...(history.map(\.client).max() ?? 0) + 1
    var histories: [History] = []
    for key in ["x", "y", "z"] {
      let writer = history.first { $0.isPut && $0.key == key }?.client
      for index in 0...history.count {
        let before = Array(history[..<index])
        let after = Array(history[index...])
        let newest = before.count { $0.isPut && $0.key == key }
        // After an extra put, each get still has to read the same put as before.
        let renumbered = after.map { operation in
          guard operation.key == key, operation.version > newest else { return operation }
          return operation.withVersion(operation.version + 1)
        }
        for client in clients {
          for version in 0...newest {
            histories.append(before + [.get(client, key, version)] + after)
          }
          if writer == nil || writer == client {
            histories.append(before + [.put(client, key, newest + 1)] + renumbered)
          }
        }
      }
    }
    return histories
  }
}
