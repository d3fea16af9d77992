internal import Contracts
internal import Foundation
internal import Grading
internal import Platform
internal import Synchronization

/// Clients that increment a shared counter with compare-and-set while servers fail.
///
/// The clients use sessions, and retry each command until it's answered. If any command is applied
/// twice or lost, the final count is wrong.
package final class SoakCounter: Sendable {
  private static let clientCount = 3
  private static let key = "counter"
  /// Short enough that a slow server triggers a retry, which can duplicate a log entry.
  private static let attemptTimeout = Duration.milliseconds(300)
  /// Much longer than a round of faults, which lasts a few seconds.
  private static let retryTimeout = Duration.seconds(60)

  private struct Tally {
    /// The number of acknowledged increments.
    var increments = 0
    var lastIncrementTime = ContinuousClock.now
    var longestPause = Duration.zero
    /// The number of times a client resent a command that may already have been in a log.
    var retries = 0
    var firstError: String?
  }

  private let ports: [Int]
  private let threads = ClientThreads()
  private let tally = Mutex(Tally())
  private let readsWithoutSession: Bool

  /// With `readsWithoutSession`, the clients read with a plain get, which can use ReadIndex.
  package init(ports: [Int], readsWithoutSession: Bool = false) {
    self.ports = ports
    self.readsWithoutSession = readsWithoutSession
  }

  package func start() {
    threads.start(Self.clientCount) { index in
      do {
        try self.runClient(using: StoreClient(ports: self.ports, firstServerIndex: index))
      } catch {
        self.tally.withLock { $0.firstError = $0.firstError ?? "\(error)" }
      }
    }
  }

  /// Stops the clients without waiting, since a broken cluster may never respond to them.
  package func stop() { threads.stop() }

  /// Returns the longest gap between increments while `body` runs and until the next increment.
  /// Returns nil if there's no increment within `timeout` after `body` returns.
  package func longestPause(
    timeout: Duration, during body: () async throws -> Void
  ) async throws -> Duration? {
    tally.withLock { $0.longestPause = .zero }
    try await body()
    let end = ContinuousClock.now
    while tally.withLock({ $0.lastIncrementTime }) < end {
      guard ContinuousClock.now < end + timeout else { return nil }
      try await Task.sleep(for: .milliseconds(5))
    }
    return tally.withLock { $0.longestPause }
  }

  /// Waits for the clients, checks that each increment counted once, and returns a summary.
  package func verify(_ cluster: LocalCluster) async throws -> String {
    try await threads.finish()
    let tally = tally.withLock { $0 }
    func failure(_ summary: String, expected: String, actual: String) -> RuleViolation {
      let rule = "A command is applied exactly once, no matter how often its client retries."
      return cluster.violation(summary, rule, "§8", expected: expected, actual: actual)
    }
    if let error = tally.firstError {
      throw failure(error, expected: "a valid response to every command", actual: "a client error")
    }
    let response = StoreClient(ports: cluster.clientPorts).run(
      .get(key: Self.key), timeout: .seconds(30))
    guard case .answered(.value(let value)) = response else {
      throw cluster.missedDeadline(
        "All servers are running again, but the counter can't be read.",
        "A connected quorum is enough to make progress.", "§5.3",
        expected: "counter \(tally.increments)", actual: "a failed read")
    }
    guard Int(value ?? "0") == tally.increments else {
      throw failure(
        "The counter doesn't match the increments acknowledged to its \(Self.clientCount) clients.",
        expected: "counter \(tally.increments)", actual: "counter \(value ?? "missing")")
    }
    return "\(Self.clientCount) clients incremented a counter \(tally.increments) times with "
      + "\(tally.retries) retries, and its value is correct."
  }

  private func runClient(using store: StoreClient) throws {
    var clientID: Int?
    var number = 0
    func call(_ operation: KeyValue.Operation) throws -> KeyValue.Response {
      if clientID == nil, case .registered(let id) = try send(ClientRequest.register, to: store) {
        clientID = id
      }
      number += 1
      let command = SessionCommand(
        clientID: clientID ?? 0, sequenceNumber: number, lowestInFlight: number, operation)
      let answer = try send(ClientRequest.command(command), to: store)
      guard answer == .expired else { return answer }
      throw WorkbookError("Client \(command.clientID)'s session expired while it was still active.")
    }
    while threads.shouldContinue {
      let (get, minimum) = (KeyValue.Operation.get(key: Self.key), tally.withLock { $0.increments })
      let read = readsWithoutSession ? try send(get, to: store) : try call(get)
      guard case .value(let value) = read else { continue }
      let count = value.flatMap(Int.init) ?? 0
      guard !readsWithoutSession || count >= minimum else {
        throw WorkbookError(
          "A read returned \(value ?? "nothing") after the counter had reached \(minimum).")
      }
      let answer = try call(.compareAndSet(key: Self.key, expected: value, value: "\(count + 1)"))
      guard answer == .swapped(true) else { continue }
      tally.withLock { tally in
        let now = ContinuousClock.now
        tally.increments += 1
        tally.longestPause = max(tally.longestPause, now - tally.lastIncrementTime)
        tally.lastIncrementTime = now
      }
    }
  }

  /// Retries a request until it gets an answer.
  private func send(_ request: some StoreRequest, to store: StoreClient) throws -> KeyValue.Response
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
    throw WorkbookError(
      "A client got no response within \(ResultFormatter.describe(Self.retryTimeout)). "
        + "Your machine may be busy.")
  }
}
