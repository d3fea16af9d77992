public import Contracts
internal import Raft
internal import Simulator

/// How many clients a cluster has, and what they do.
public struct ClientWorkload: Hashable, Sendable {
  public var clientCount: Int
  /// Over how many keys: few, so that clients get in each other's way.
  public var keyCount: Int
  /// Milliseconds between the end of an operation and the next.
  public var thinkTime: ClosedRange<Int>
  /// Milliseconds that a command, or its answer, takes between client and server.
  public var latency: ClosedRange<Int>
  /// How long a client waits for the answer of one server.
  public var requestTimeout: Duration
  /// How long it looks for a server that takes its command.
  public var retryTimeout: Duration
  /// Whether it reads from any server, and not only where the leader seems to be.
  public var readsFromAnyServer: Bool

  public init(
    clientCount: Int = 3, keyCount: Int = 3, thinkTime: ClosedRange<Int> = 10...80,
    latency: ClosedRange<Int> = 1...4, requestTimeout: Duration = .milliseconds(800),
    retryTimeout: Duration = .seconds(2), readsFromAnyServer: Bool = false
  ) {
    self.clientCount = clientCount
    self.keyCount = keyCount
    self.thinkTime = thinkTime
    self.latency = latency
    self.requestTimeout = requestTimeout
    self.retryTimeout = retryTimeout
    self.readsFromAnyServer = readsFromAnyServer
  }
}

/// The clients of a cluster: each does one operation after another until `stop`, and all of them
/// keep one history. What they do is drawn from a seed.
public final class ClientPool: @unchecked Sendable {
  private let cluster: Cluster
  private let load: ClientWorkload
  private let clients: [SimulatedClient]
  private var isStopped = false
  private var tasks: [Task<Void, Never>] = []
  private var finished: [ClientOperation] = []

  /// Lets the clients begin.
  public init(of cluster: Cluster, _ load: ClientWorkload = ClientWorkload(), seed: UInt64) {
    self.cluster = cluster
    self.load = load
    clients = (1...max(load.clientCount, 1)).map {
      SimulatedClient($0, of: cluster, load, seed: seed)
    }
    for client in clients {
      tasks.append(cluster.spawn { [self] in await run(client) })
    }
  }

  /// What the clients have asked and been answered so far, in the order of their calls.
  public var history: ClientHistory {
    ClientHistory(finished.sorted { ($0.called, $0.client) < ($1.called, $1.client) })
  }

  /// Lets every client finish what it is doing, and begin nothing more.
  public func stop() async {
    isStopped = true
    for task in tasks { await task.value }
    tasks = []
    cluster.clientHistory = history
  }

  /// Has one client read every key, to see what the store holds in the end. After `stop`.
  public func readAllKeys() async {
    for key in 1...max(load.keyCount, 1) {
      finished.append(await clients[0].perform(.get(key: SimulatedClient.name(ofKey: key))))
    }
    cluster.clientHistory = history
  }

  private func run(_ client: SimulatedClient) async {
    while !isStopped, !client.hasEnded, !cluster.shouldStop {
      await client.pauseBetweenOperations()
      guard !isStopped, !client.hasEnded, !cluster.shouldStop else { return }
      finished.append(await client.perform(client.nextOperation()))
    }
  }
}

/// One client: it finds the leader, submits one command at a time, and returns the outcome.
///
/// An operation that no server took is tried elsewhere, since it can't have taken effect. One whose
/// outcome is unknown is never tried again: it may be in a log, and would be done twice (§8).
final class SimulatedClient: @unchecked Sendable {
  private let number: Int
  private let cluster: Cluster
  private let load: ClientWorkload
  private var rng: SeededGenerator
  /// The server that it takes for the leader.
  private var server: ServerID
  private var writeCount = 0
  /// Whether the simulation has ended under it.
  private(set) var hasEnded = false
  /// What it has last seen at each key, to compare with.
  private var lastSeenValues: [String: String] = [:]

  init(_ number: Int, of cluster: Cluster, _ load: ClientWorkload, seed: UInt64) {
    self.number = number
    self.cluster = cluster
    self.load = load
    rng = SeededGenerator(seed: seed ^ UInt64(number) &* 0xC1_1E_27)
    server = cluster.servers[(number - 1) % cluster.servers.count]
  }

  static func name(ofKey number: Int) -> String { "key\(number)" }

  private func randomInt(in range: ClosedRange<Int>) -> Int {
    range.lowerBound + rng.pick(from: range.count)
  }

  /// The next operation: mostly puts and gets; each value is written once.
  func nextOperation() -> KeyValue.Operation {
    let key = Self.name(ofKey: randomInt(in: 1...max(load.keyCount, 1)))
    let choice = randomInt(in: 1...100)
    if choice <= 35 { return .get(key: key) }
    if choice <= 42 { return .delete(key: key) }
    writeCount += 1
    let value = "\(number).\(writeCount)"
    if choice <= 80 { return .put(key: key, value: value) }
    return .compareAndSet(key: key, expected: lastSeenValues[key], value: value)
  }

  /// Does an operation, and returns it with its outcome.
  func perform(_ operation: KeyValue.Operation) async -> ClientOperation {
    let called = cluster.now
    let ending = await ending(of: operation, until: called + load.retryTimeout)
    updateLastSeen(operation, ending)
    return ClientOperation(
      client: number, operation, called: called.nanoseconds,
      returned: cluster.now.nanoseconds, ending: ending)
  }

  private func ending(
    of operation: KeyValue.Operation, until end: Duration
  ) async -> ClientOperation.Ending {
    while cluster.now < end, !hasEnded, !cluster.shouldStop {
      await sleep(randomInt(in: load.latency))
      let asked = target(for: operation)
      let submission = await cluster.submit(
        operation.command, at: asked, timeout: load.requestTimeout)
      await sleep(randomInt(in: load.latency))
      switch submission {
      case .answered(.applied(let answer)):
        return .ok(answer)
      case .answered(.unknown), .crashed, .timedOut:
        server = next(after: asked)
        return .unknown
      case .answered(.refused(let leader?)) where leader != asked:
        server = leader
        // A server may still name a leader that is down, so the client waits a little before it
        // asks again.
        await sleep(5)
      case .answered(.refused), .unreachable:
        server = next(after: asked)
        await sleep(randomInt(in: 10...40))
      }
    }
    return .failed
  }

  private func target(for operation: KeyValue.Operation) -> ServerID {
    guard load.readsFromAnyServer, case .get = operation else { return server }
    return cluster.servers[rng.pick(from: cluster.servers.count)]
  }

  private func next(after id: ServerID) -> ServerID {
    ServerID(max(id.number, 0) % cluster.servers.count + 1)
  }

  private func updateLastSeen(_ operation: KeyValue.Operation, _ ending: ClientOperation.Ending) {
    switch (operation, ending) {
    case (.put(let key, let value), .ok),
      (.compareAndSet(let key, _, let value), .ok(.swapped(true))):
      lastSeenValues[key] = value
    case (.get(let key), .ok(.value(let value))): lastSeenValues[key] = value
    case (.delete(let key), .ok): lastSeenValues[key] = nil
    default: break
    }
  }

  func pauseBetweenOperations() async { await sleep(randomInt(in: load.thinkTime)) }

  /// Waits in virtual time; not any longer than the simulation runs.
  private func sleep(_ milliseconds: Int) async {
    await withUnsafeContinuation { (continuation: UnsafeContinuation<Void, Never>) in
      let due = cluster.simulation.nanoseconds + Int64(milliseconds) * 1_000_000
      cluster.simulation.wake(at: due) { [self] isCancelled in
        if isCancelled { hasEnded = true }
        continuation.resume()
      }
    }
  }
}
