internal import Commands
internal import Contracts
internal import Foundation
internal import Lab
internal import Synchronization

/// Clients that count together while servers fail: each gets the counter, and puts the next number
/// if no other client has.
///
/// Their commands have numbers, so they ask until they have an answer. If one of these commands is
/// carried out twice, or never, the counter is wrong in the end.
final class SoakCounter: Sendable {
  static let clients = 3
  static let key = "counter"

  /// What a client did.
  struct Count: Sendable {
    /// How often it was told that it had put the next number.
    var counted = 0
    /// How often it has sent a command that may have been in a log already.
    var repeated = 0
    /// What ended it early.
    var problem: String?
  }

  /// When any client was told last that it had counted, and the longest time without that.
  private struct Pace {
    var last = ContinuousClock.now
    var longestPause = Duration.zero
  }

  private let ports: [Int]
  private let threads = SoakThreads()
  private let counts = Mutex<[Count]>([])
  private let pace = Mutex(Pace())

  /// The longest time without a client that counted, while `body` runs, and until one counts again.
  func longestPause(
    within limit: Duration, while body: () async throws -> Void
  ) async throws -> Duration? {
    pace.withLock { $0.longestPause = .zero }
    try await body()
    let end = ContinuousClock.now
    while pace.withLock({ $0.last }) < end {
      guard ContinuousClock.now < end + limit else { return nil }
      try await Task.sleep(for: .milliseconds(5))
    }
    return pace.withLock { $0.longestPause }
  }

  init(ports: [Int]) { self.ports = ports }

  /// Lets every client begin.
  func start() {
    threads.start(Self.clients) { client in
      let count = self.count(askingFirst: client)
      self.counts.withLock { $0.append(count) }
    }
  }

  /// Does not wait for the clients: a cluster that is broken may never answer them.
  func abandon() { threads.stop() }

  /// Lets every client finish what it has begun, and adds up what they did.
  func finish() async throws -> Count {
    try await threads.finish()
    return counts.withLock { counts in
      counts.reduce(into: Count()) {
        $0.counted += $1.counted
        $0.repeated += $1.repeated
        $0.problem = $0.problem ?? $1.problem
      }
    }
  }

  private func count(askingFirst index: Int) -> Count {
    var client = NumberedClient(store: StoreClient(ports: ports, askingFirst: index))
    var counted = 0
    do {
      while threads.goOn {
        guard case .value(let value) = try client.call(.get(key: Self.key)) else { continue }
        let next = "\((value.flatMap(Int.init) ?? 0) + 1)"
        let answer = try client.call(
          .compareAndSet(key: Self.key, expected: value, value: next))
        if answer == .swapped(true) {
          counted += 1
          noteSuccess()
        }
      }
      return Count(counted: counted, repeated: client.repeated)
    } catch {
      return Count(counted: counted, repeated: client.repeated, problem: "\(error)")
    }
  }
}

extension SoakCounter {
  private func noteSuccess() {
    pace.withLock { pace in
      let now = ContinuousClock.now
      pace.longestPause = max(pace.longestPause, now - pace.last)
      pace.last = now
    }
  }
}

extension Fleet {
  /// Compares the counter with what the clients were told, and says what came of it.
  func judge(_ count: SoakCounter.Count) throws -> String {
    func failure(_ happened: String, _ facts: [Fact] = []) -> BrokenPromise {
      breach(happened, "However often a client asks, a command is carried out once.", "§8", facts)
    }
    if let problem = count.problem { throw failure(problem) }
    let reply = StoreClient(ports: clientPorts)
      .run(.get(key: SoakCounter.key), limit: .seconds(30))
    guard case .answered(.value(let value)) = reply else {
      throw failure("All servers run again, and the counter can't be read.")
    }
    guard Int(value ?? "0") == count.counted else {
      throw failure(
        "\(SoakCounter.clients) clients counted together, and the counter is wrong.",
        [Fact("increments", "\(count.counted)"), Fact("the counter", value ?? "no value")])
    }
    return
      "\(SoakCounter.clients) clients counted to \(count.counted) together, and the counter is "
      + "right. They sent \(count.repeated) commands more than once."
  }
}

/// A client that numbers its commands, and asks until it has an answer.
private struct NumberedClient {
  let store: StoreClient
  private var client: Int?
  private var number = 0
  private(set) var repeated = 0

  /// How long it waits for one server. A server that has trouble may need longer: then the command
  /// is sent again, and the log may have it twice.
  private static let limit = Duration.milliseconds(300)
  /// How long it goes on. A round of trouble is over in seconds.
  private static let patience = Duration.seconds(60)

  init(store: StoreClient) { self.store = store }

  mutating func call(_ operation: KeyValue.Operation) throws(Trouble) -> KeyValue.Answer {
    if client == nil, case .registered(let client) = try ask(.register) { self.client = client }
    number += 1
    let command = NumberedCommand(
      client: client ?? 0, number: number, firstAwaited: number, operation)
    let answer = try ask(.command(command))
    guard answer != .expired else {
      throw Trouble("The servers have forgotten client \(command.client), which still asks them.")
    }
    return answer
  }

  private mutating func ask(_ request: ClientRequest) throws(Trouble) -> KeyValue.Answer {
    let deadline = ContinuousClock.now + Self.patience
    while ContinuousClock.now < deadline {
      switch store.attempt(request, limit: Self.limit) {
      case .answered(let answer): return answer
      case .refused: break
      case .unknown: repeated += 1
      case .rejected(let reason), .unfitting(let reason): throw Trouble(reason)
      }
      store.askNext()
      Thread.sleep(forTimeInterval: 0.02)
    }
    throw Trouble("No answer came within \(Messages.describe(Self.patience)).")
  }
}
