public import Contracts
internal import Raft
internal import Simulator

/// The number of simulated clients, and how they behave.
public struct ClientWorkload: Hashable, Sendable {
  public var clientCount: Int
  /// Keep this small, so that clients contend for the same keys.
  public var keyCount: Int
  /// The pause between operations, in milliseconds.
  public var thinkTime: ClosedRange<Int>
  /// The one-way delay between a client and a server, in milliseconds.
  let latency = 1...4
  /// How long a client waits for one server to respond.
  let requestTimeout = Duration.milliseconds(800)
  /// How long a client keeps looking for a server that accepts its command.
  public var retryTimeout: Duration
  /// Whether reads go to a random server instead of the presumed leader.
  public var readsFromAnyServer: Bool
  /// Whether clients send gets. Without them, only the responses to writes reveal values.
  package var includesReads: Bool = true

  public init(
    clientCount: Int = 3, keyCount: Int = 3, thinkTime: ClosedRange<Int> = 10...80,
    retryTimeout: Duration = .seconds(2), readsFromAnyServer: Bool = false
  ) {
    self.clientCount = clientCount
    self.keyCount = keyCount
    self.thinkTime = thinkTime
    self.retryTimeout = retryTimeout
    self.readsFromAnyServer = readsFromAnyServer
  }
}

/// Simulated clients that run random operations and record them in a shared history.
///
/// Confined to the simulation's thread.
public final class ClientPool: @unchecked Sendable {
  private let cluster: Cluster
  private let workload: ClientWorkload
  private let clients: [SimulatedClient]
  /// While this is true, no client starts an operation.
  package var isPaused: Bool = false
  private var isStopped = false
  private var tasks: [Task<Void, Never>] = []
  private var finishedOperations: [ClientOperation] = []

  public init(cluster: Cluster, workload: ClientWorkload = ClientWorkload(), seed: UInt64) {
    self.cluster = cluster
    self.workload = workload
    clients = (1...max(workload.clientCount, 1)).map {
      SimulatedClient(number: $0, cluster: cluster, workload: workload, seed: seed)
    }
    for client in clients { tasks.append(cluster.spawn { [self] in await run(client) }) }
  }

  /// The finished operations, in the order they were called.
  public var history: ClientHistory {
    ClientHistory(finishedOperations.sorted { ($0.callTime, $0.client) < ($1.callTime, $1.client) })
  }

  /// Stops the clients, and waits for their pending operations.
  public func stop() async {
    isStopped = true
    for task in tasks { await task.value }
    tasks = []
    cluster.clientHistory = history
  }

  /// Adds a final read of every key to the history. Call this after `stop()`.
  public func readAllKeys() async {
    for key in 1...max(workload.keyCount, 1) {
      finishedOperations.append(await clients[0].perform(.get(key: SimulatedClient.keyName(key))))
    }
    cluster.clientHistory = history
  }

  private func run(_ client: SimulatedClient) async {
    while !isStopped, !client.hasEnded, !cluster.shouldStop {
      await client.pauseBetweenOperations()
      guard !isStopped, !client.hasEnded, !cluster.shouldStop else { return }
      if isPaused {
        await client.sleep(20)
      } else {
        finishedOperations.append(await client.perform(client.nextOperation()))
      }
    }
  }
}

/// A client that finds the leader and submits one command at a time.
///
/// A rejected operation has no effect, so the client retries it on another server. The client never
/// retries after an unknown outcome, because a retry could apply the command twice (§8). Confined
/// to the simulation's thread.
final class SimulatedClient: @unchecked Sendable {
  private let number: Int
  private let cluster: Cluster
  private let workload: ClientWorkload
  private var rng: SeededGenerator
  private var presumedLeader: ServerID
  private var writeCount = 0
  private(set) var hasEnded = false
  /// The last value seen for each key, used as the expected value in `compareAndSet`.
  private var lastSeenValues: [String: String] = [:]

  init(number: Int, cluster: Cluster, workload: ClientWorkload, seed: UInt64) {
    self.number = number
    self.cluster = cluster
    self.workload = workload
    rng = SeededGenerator(seed: seed ^ UInt64(number) &* 0xC1_1E_27)
    presumedLeader = cluster.servers[(number - 1) % cluster.servers.count]
  }

  static func keyName(_ number: Int) -> String { "key\(number)" }

  /// Returns a random operation, usually a put or a get. No value is written twice.
  func nextOperation() -> KeyValue.Operation {
    let key = Self.keyName(rng.int(in: 1...max(workload.keyCount, 1)))
    let choice = rng.int(in: 1...100)
    if choice <= 35, workload.includesReads { return .get(key: key) }
    if (36...42).contains(choice) { return .delete(key: key) }
    writeCount += 1
    let value = "\(number).\(writeCount)"
    if (43...80).contains(choice) { return .put(key: key, value: value) }
    return .compareAndSet(key: key, expected: lastSeenValues[key], value: value)
  }

  /// Runs an operation, and returns its record for the history.
  func perform(_ operation: KeyValue.Operation) async -> ClientOperation {
    let called = cluster.now
    let ending = await submit(operation, retryingUntil: called + workload.retryTimeout)
    updateLastSeen(operation, ending)
    return ClientOperation(
      client: number, operation, callTime: called.nanoseconds,
      returnTime: cluster.now.nanoseconds, completion: ending)
  }

  private func submit(
    _ operation: KeyValue.Operation, retryingUntil deadline: Duration
  ) async -> ClientOperation.Completion {
    while cluster.now < deadline, !hasEnded, !cluster.shouldStop {
      await sleep(rng.int(in: workload.latency))
      let recipient = target(for: operation)
      let result = await cluster.submit(
        operation.command, to: recipient, timeout: workload.requestTimeout)
      await sleep(rng.int(in: workload.latency))
      switch result {
      case .answered(.applied(let answer)): return .ok(answer)
      case .answered(.unknown), .crashed, .timedOut:
        presumedLeader = nextServer(after: recipient)
        return .unknown
      case .answered(.refused(let leader?)) where leader != recipient:
        presumedLeader = leader
        // The server's leader hint might name a server that's down, so pause before retrying.
        await sleep(5)
      case .answered(.refused), .unreachable:
        presumedLeader = nextServer(after: recipient)
        await sleep(rng.int(in: 10...40))
      }
    }
    return .failed
  }

  private func target(for operation: KeyValue.Operation) -> ServerID {
    guard workload.readsFromAnyServer, case .get = operation else { return presumedLeader }
    return cluster.servers[rng.nextIndex(below: cluster.servers.count)]
  }

  private func nextServer(after id: ServerID) -> ServerID {
    ServerID(max(id.number, 0) % cluster.servers.count + 1)
  }

  private func updateLastSeen(_ operation: KeyValue.Operation, _ ending: ClientOperation.Completion)
  {
    switch (operation, ending) {
    case (.put(let key, let value), .ok),
      (.compareAndSet(let key, _, let value), .ok(.swapped(true))):
      lastSeenValues[key] = value
    case (.get(let key), .ok(.value(let value))): lastSeenValues[key] = value
    case (.delete(let key), .ok): lastSeenValues[key] = nil
    default: break
    }
  }

  func pauseBetweenOperations() async { await sleep(rng.int(in: workload.thinkTime)) }

  /// Sleeps in virtual time, or until the simulation ends.
  func sleep(_ milliseconds: Int) async {
    await withUnsafeContinuation { (continuation: UnsafeContinuation<Void, Never>) in
      let due = cluster.simulation.nanoseconds + Int64(milliseconds) * 1_000_000
      cluster.simulation.wake(at: due) { [self] isCanceled in
        if isCanceled { hasEnded = true }
        continuation.resume()
      }
    }
  }
}
