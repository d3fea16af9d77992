internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Step 9.10: clients retry their commands while a single server takes snapshots and restarts.
///
/// The other checks compare the learner's store with another copy of itself, so they can't tell if
/// it has no sessions worth saving. This one compares it with a model.
struct RetryHistory<State: SnapshotsContract> {
  private enum Event { case command, retry, snapshot, restart }

  static var check: Check {
    .randomHistories(
      step: "9.10", "The rules so far hold when clients retry across snapshots and restarts.",
      call: Check.wholeServer, count: 10, length: 16, properties: [.appliesOnce]
    ) { history in
      var run = RetryHistory(history)
      try await run.run()
    }
  }

  private let history: RandomHistory
  private var harness: ServerHarness<State>
  private var model: KeyValue.Store = KeyValue.Store()
  private var clientIDs: [Int] = []
  /// Each client's latest command, and the response that it got.
  private var latest: [Int: (command: SessionCommand, response: KeyValue.Response)] = [:]
  private var commandCount: Int = 0

  private init(_ history: RandomHistory) {
    self.history = history
    let folder = SimulatedFolder(simulation: history.simulation)
    harness = ServerHarness(history.simulation, servers: 1, folder: folder) { _, _ in
      .unreachable()
    }
  }

  private mutating func run() async throws {
    history.recordSetup("cluster", "1 server, with which two clients register")
    try await harness.server.recover()
    await harness.makeLeader()
    for _ in 1...2 {
      if case .registered(let id) = await submit(.register) { clientIDs.append(id) }
    }
    guard Situation.isReached("the clients register", if: clientIDs.count == 2) else { return }
    for var rng in history.events {
      let client: Int = rng.pick(from: clientIDs)
      switch rng.pick(Event.command, .command, .retry, .snapshot, .restart) {
      case .command: try await sendCommand(from: client, using: &rng)
      case .retry: try await retry(from: client)
      case .snapshot: try await takeSnapshot()
      case .restart: try await restart()
      }
    }
    if history.shouldProbe() { try await takeSnapshot() }
    if history.shouldProbe() { try await restart() }
    for client in clientIDs where history.shouldProbe() { try await retry(from: client) }
  }

  private mutating func sendCommand(from client: Int, using rng: inout SeededGenerator) async throws
  {
    commandCount += 1
    let value: String = "\(commandCount)"
    let operation: KeyValue.Operation = rng.pick(
      .put(key: "x", value: value), .compareAndSet(key: "x", expected: nil, value: value),
      .delete(key: "x"), .get(key: "x"))
    let number: Int = (latest[client]?.command.sequenceNumber ?? 0) + 1
    let command = SessionCommand(
      clientID: client, sequenceNumber: number, lowestInFlight: number, operation)
    let response: KeyValue.Response = model.apply(operation)
    latest[client] = (command, response)
    history.record("client \(client) sends command \(number), `\(operation.shortDescription)`")
    try await expect(response, to: command, "The command")
  }

  private mutating func retry(from client: Int) async throws {
    guard let (command, response) = latest[client] else { return }
    history.record("client \(client) retries command \(command.sequenceNumber)")
    try await expect(response, to: command, "The retry")
  }

  private func takeSnapshot() async throws {
    history.record("S1 takes a snapshot, and persists it")
    await harness.takeSnapshot()
    try await harness.server.persist()
  }

  private mutating func restart() async throws {
    history.record("S1 restarts, and elects itself")
    try await harness.server.persist()
    harness = ServerHarness(
      history.simulation, servers: 1,
      folder: SimulatedFolder(harness.disk(), simulation: history.simulation, seed: 7)
    ) { _, _ in .unreachable() }
    try await harness.server.recover()
    await harness.makeLeader()
  }

  private mutating func expect(
    _ expected: KeyValue.Response, to command: SessionCommand, _ name: String
  ) async throws {
    let actual: KeyValue.Response? = await submit(.command(command))
    // The cluster's checks explain a command that's never applied.
    guard let actual = Situation.reached("S1 responds", with: actual) else { return }
    var store: State.Store = await harness.server.store
    try history.expect(
      .appliesOnce, "\(name) got the wrong response, or left the wrong value.",
      equal: ComparedValue(
        "response", expected: expected, actual: actual, describe: \.shortDescription),
      ComparedValue(
        "get x →", expected: model.apply(.get(key: "x")), actual: store.apply(.get(key: "x")),
        describe: \.shortDescription))
  }

  /// Returns the store's response, or nil if there's none within a second.
  private func submit(_ request: ClientRequest) async -> KeyValue.Response? {
    let outcome = SharedVariable<Outcome?>(nil)
    history.simulation.spawn { [server = harness.server] in
      outcome.value = await server.submit(request.command)
    }
    for _ in 1...50 where outcome.value == nil {
      await harness.run(for: .milliseconds(20), pollInterval: .milliseconds(20))
    }
    guard case .applied(let response) = outcome.value else { return nil }
    return response
  }
}

extension RandomHistory.Property {
  fileprivate static let appliesOnce: Self = Self(
    "A command takes effect once, and a retry gets its original response, even after a snapshot.",
    section: "§7, §8", ids: ["9.10.retries"], in: "apply(_: SessionCommand)")
}
