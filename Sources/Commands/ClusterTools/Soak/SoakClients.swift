internal import Contracts
internal import Foundation
internal import Platform
internal import Simulator
internal import Synchronization

/// Clients that read and write during a soak test, and record every operation.
final class SoakClients: Sendable {
  static let count = 8
  /// Only a few keys are active at a time, so that clients contend for them. Each key is retired
  /// after about `operationsPerKey` operations to keep the linearizability check tractable.
  private static let activeKeyCount = 4
  private static let operationsPerKey = 60
  /// Slightly longer than a server's own timeout.
  private static let timeout = Duration.seconds(6)

  private let ports: [Int]
  private let seed: UInt64
  private let operations = Mutex<[ClientOperation]>([])
  private let startedCount = Atomic(0)
  private let threads = ClientThreads()

  init(ports: [Int], seed: UInt64) {
    self.ports = ports
    self.seed = seed
  }

  var history: ClientHistory { ClientHistory(operations.withLock { $0 }) }

  var count: Int { operations.withLock { $0.count } }

  func start() { threads.start(Self.count) { self.runClient($0) } }

  func finish() async throws { try await threads.finish() }

  private func runClient(_ number: Int) {
    var rng = SeededGenerator(seed: seed &* 1_000 &+ UInt64(number))
    let store = StoreClient(ports: ports, firstServerIndex: number)
    var clientID = number
    var lastReadValues: [String: String] = [:]
    var count = 0
    while threads.shouldContinue {
      let index = startedCount.add(1, ordering: .relaxed).oldValue
      count += 1
      let operation = Self.operation(index, "\(number)-\(count)", lastReadValues, using: &rng)
      let send = { store.attempt(operation, timeout: Self.timeout) }
      switch record(operation, client: clientID, send) {
      case .answered(.value(let value)): lastReadValues[operation.key] = value
      case .answered: break
      case .retryable, .rejected: store.moveToNextServer()
      // An operation with an unknown outcome may take effect at any later time. Switch to a new
      // client ID, so that each client in the history has only one operation in flight.
      case .unknown, .mismatched: clientID += Self.count
      }
      Thread.sleep(forTimeInterval: Double.random(in: 0..<0.02, using: &rng))
    }
  }

  private static func operation(
    _ index: Int, _ value: String, _ lastReadValues: [String: String],
    using rng: inout SeededGenerator
  ) -> KeyValue.Operation {
    let generation = index / (operationsPerKey * activeKeyCount)
    let key = "k\(generation)-\(Int.random(in: 0..<activeKeyCount, using: &rng))"
    switch Int.random(in: 0..<100, using: &rng) {
    case 0..<40: return .put(key: key, value: value)
    case 40..<80: return .get(key: key)
    case 80..<95: return .compareAndSet(key: key, expected: lastReadValues[key], value: value)
    default: return .delete(key: key)
    }
  }

  /// Calls `send`, and adds the operation to the history with its timing and outcome.
  private func record(
    _ operation: KeyValue.Operation, client: Int, _ send: () -> StoreClient.Response
  ) -> StoreClient.Response {
    let callTime = MonotonicClock.nanoseconds
    let response = send()
    let returnTime = MonotonicClock.nanoseconds
    let outcome: ClientOperation.Completion =
      switch response {
      case .answered(let answer): .ok(answer)
      case .retryable, .rejected: .failed
      case .unknown, .mismatched: .unknown
      }
    let finished = ClientOperation(
      client: client, operation, callTime: callTime, returnTime: returnTime, completion: outcome)
    operations.withLock { $0.append(finished) }
    return response
  }

  /// Reads every key one last time, so that the history exposes any lost write.
  ///
  /// - Returns: The first key that couldn't be read and why, or nil if every read succeeded.
  func readAllKeys() -> (key: String, reason: String)? {
    let store = StoreClient(ports: ports)
    for key in Set(history.operations.map(\.operation.key)).sorted() {
      let get = KeyValue.Operation.get(key: key)
      let response = record(get, client: 0) { store.run(get, timeout: .seconds(15)) }
      if let reason = response.reason { return (key, reason) }
    }
    return nil
  }
}
