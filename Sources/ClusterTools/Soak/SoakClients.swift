internal import Contracts
internal import Foundation
internal import Platform
internal import Simulator
internal import Synchronization

/// Clients that write and read while servers fail, and remember everything.
final class SoakClients: Sendable {
  static let count = 8
  /// Keys in use at a time, and operations after which new ones take their place: few enough to
  /// meet each other, and few enough on one key that all orders of them can be looked at.
  private static let activeKeyCount = 4
  private static let operationsPerKey = 60
  /// How long a client waits for one answer: a little longer than a server does.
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

  /// What was asked and answered so far.
  var history: ClientHistory { ClientHistory(operations.withLock { $0 }) }

  /// How many operations are over.
  var count: Int { operations.withLock { $0.count } }

  /// Lets every client begin.
  func start() { threads.start(Self.count) { self.runClient($0) } }

  /// Lets every client finish what it has begun.
  func finish() async throws { try await threads.finish() }

  private func runClient(_ number: Int) {
    var chance = SeededGenerator(seed: seed &* 1_000 &+ UInt64(number))
    let store = StoreClient(ports: ports, startingAt: number)
    var client = number
    var seen: [String: String] = [:]
    var count = 0
    while threads.shouldContinue {
      let index = startedCount.add(1, ordering: .relaxed).oldValue
      count += 1
      let value = "\(number)-\(count)"
      let operation = Self.operation(index, value, seen, using: &chance)
      let done = record(operation, as: client) { store.attempt(operation, timeout: Self.timeout) }
        .done
      if case .ok(.value(let value)) = done.ending { seen[operation.key] = value }
      // An operation without an answer may take effect at any later time. So its client ends there,
      // and the next operation belongs to a new client: each client of the history does one thing
      // at a time.
      if done.ending == .unknown { client += Self.count }
      if done.ending == .failed { store.moveToNextServer() }
      Thread.sleep(forTimeInterval: Double.random(in: 0..<0.02, using: &chance))
    }
  }

  private static func operation(
    _ index: Int, _ value: String, _ seen: [String: String], using chance: inout SeededGenerator
  ) -> KeyValue.Operation {
    let key =
      "k\(index / (operationsPerKey * activeKeyCount))-\(Int.random(in: 0..<activeKeyCount, using: &chance))"
    switch Int.random(in: 0..<100, using: &chance) {
    case 0..<40: return .put(key: key, value: value)
    case 40..<80: return .get(key: key)
    case 80..<95: return .compareAndSet(key: key, expected: seen[key], value: value)
    default: return .delete(key: key)
    }
  }

  /// Has a client ask, and remembers what it asked, when, and what came of it.
  private func record(
    _ operation: KeyValue.Operation, as client: Int, _ ask: () -> StoreClient.Response
  ) -> (done: ClientOperation, reply: StoreClient.Response) {
    let called = MonotonicClock.nanoseconds
    let reply = ask()
    let returned = MonotonicClock.nanoseconds
    let ending: ClientOperation.Ending =
      switch reply {
      case .answered(let answer): .ok(answer)
      case .retryable, .rejected: .failed
      case .unknown, .mismatched: .unknown
      }
    let done = ClientOperation(
      client: client, operation, called: called, returned: returned, ending: ending)
    operations.withLock { $0.append(done) }
    return (done, reply)
  }

  /// Reads every key once more, when all is over: what was acknowledged must be seen.
  ///
  /// - Returns: a key that could not be read, and why; nil where all could.
  func readAll() -> (key: String, reason: String)? {
    let store = StoreClient(ports: ports)
    for key in Set(history.operations.map(\.operation.key)).sorted() {
      let read = record(.get(key: key), as: 0) { store.run(.get(key: key), timeout: .seconds(15)) }
      if let reason = read.reply.reason { return (key, reason) }
    }
    return nil
  }
}
