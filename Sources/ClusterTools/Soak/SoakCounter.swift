internal import Contracts
internal import Foundation
internal import Grading
internal import Platform
internal import Synchronization

/// Clients that count together while servers fail: each gets the counter, and puts the next number
/// if no other client has.
///
/// Their commands have numbers, so they ask until they have an answer. If one of these commands is
/// carried out twice, or never, the counter is wrong in the end.
package final class SoakCounter: Sendable {
  private static let clientCount = 3
  private static let key = "counter"
  /// How long a client waits for one server. A server that has trouble may need longer: then the
  /// command is sent again, and the log may have it twice.
  private static let attemptTimeout = Duration.milliseconds(300)
  /// How long it goes on. A round of trouble is over in seconds.
  private static let retryTimeout = Duration.seconds(60)

  /// What the clients did, all together.
  private struct Tally {
    /// How often one was told that it had put the next number.
    var increments = 0
    /// When that happened last, and the longest time without it.
    var lastIncrement = ContinuousClock.now
    var longestPause = Duration.zero
    /// How often one has sent a command that may have been in a log already.
    var retries = 0
    /// What ended the first one that ended early.
    var firstError: String?
  }

  private let ports: [Int]
  private let threads = ClientThreads()
  private let tally = Mutex(Tally())

  private let readsWithoutSession: Bool

  /// - Parameter readsWithoutSession: whether to use plain gets, which can take the ReadIndex path.
  package init(ports: [Int], readsWithoutSession: Bool = false) {
    self.ports = ports
    self.readsWithoutSession = readsWithoutSession
  }

  /// Lets every client begin.
  package func start() {
    threads.start(Self.clientCount) { index in
      do {
        try self.runClient(using: StoreClient(ports: self.ports, startingAt: index))
      } catch {
        self.tally.withLock { $0.firstError = $0.firstError ?? "\(error)" }
      }
    }
  }

  /// Does not wait for the clients: a cluster that is broken may never answer them.
  package func stop() { threads.stop() }

  /// The longest time without a client that counted, while `body` runs, and until one counts again.
  package func longestPause(
    within limit: Duration, while body: () async throws -> Void
  ) async throws -> Duration? {
    tally.withLock { $0.longestPause = .zero }
    try await body()
    let end = ContinuousClock.now
    while tally.withLock({ $0.lastIncrement }) < end {
      guard ContinuousClock.now < end + limit else { return nil }
      try await Task.sleep(for: .milliseconds(5))
    }
    return tally.withLock { $0.longestPause }
  }

  /// Lets every client finish what it has begun, compares the counter with what they were told, and
  /// says what came of it.
  package func verify(_ fleet: LocalCluster) async throws -> String {
    try await threads.finish()
    let tally = tally.withLock { $0 }
    func failure(_ happened: String, _ facts: [Fact] = []) -> RuleViolation {
      let rule = "However often a client asks, a command is carried out once."
      return fleet.violation(happened, rule, "§8", facts)
    }
    if let problem = tally.firstError { throw failure(problem) }
    let reply = StoreClient(ports: fleet.clientPorts).run(
      .get(key: Self.key), timeout: .seconds(30))
    guard case .answered(.value(let value)) = reply else {
      throw failure("All servers run again, and the counter can't be read.")
    }
    guard Int(value ?? "0") == tally.increments else {
      throw failure(
        "\(Self.clientCount) clients counted together, and the counter is wrong.",
        [Fact("increments", "\(tally.increments)"), Fact("the counter", value ?? "no value")])
    }
    return
      "\(Self.clientCount) clients counted to \(tally.increments) together, and the counter is "
      + "right. They sent \(tally.retries) commands more than once."
  }

  /// The work of one client, which numbers its commands.
  private func runClient(using store: StoreClient) throws {
    var client: Int?
    var number = 0
    func call(_ operation: KeyValue.Operation) throws -> KeyValue.Answer {
      if client == nil, case .registered(let new) = try send(ClientRequest.register, using: store) {
        client = new
      }
      number += 1
      let command = NumberedCommand(
        client: client ?? 0, number: number, firstAwaited: number, operation)
      let answer = try send(ClientRequest.command(command), using: store)
      guard answer == .expired else { return answer }
      throw WorkbookError(
        "The servers have forgotten client \(command.client), which still asks them.")
    }
    while threads.shouldContinue {
      let (get, known) = (KeyValue.Operation.get(key: Self.key), tally.withLock { $0.increments })
      let read = readsWithoutSession ? try send(get, using: store) : try call(get)
      guard case .value(let value) = read else { continue }
      guard !readsWithoutSession || value.flatMap(Int.init) ?? 0 >= known else {
        throw WorkbookError(
          "A read returned \(value ?? "nothing") after the counter had reached \(known).")
      }
      let next = "\((value.flatMap(Int.init) ?? 0) + 1)"
      let answer = try call(.compareAndSet(key: Self.key, expected: value, value: next))
      guard answer == .swapped(true) else { continue }
      tally.withLock { tally in
        let now = ContinuousClock.now
        tally.increments += 1
        tally.longestPause = max(tally.longestPause, now - tally.lastIncrement)
        tally.lastIncrement = now
      }
    }
  }

  /// Asks until there is an answer.
  private func send(_ request: some StoreRequest, using store: StoreClient) throws
    -> KeyValue.Answer
  {
    let deadline = ContinuousClock.now + Self.retryTimeout
    while ContinuousClock.now < deadline {
      switch store.attempt(request, timeout: Self.attemptTimeout) {
      case .answered(let answer): return answer
      case .retryable: break
      case .unknown: tally.withLock { $0.retries += 1 }
      case .rejected(let reason), .mismatched(let reason): throw WorkbookError(reason)
      }
      store.moveToNextServer()
      Thread.sleep(forTimeInterval: 0.02)
    }
    throw WorkbookError("No answer came within \(ResultFormatter.describe(Self.retryTimeout)).")
  }
}
