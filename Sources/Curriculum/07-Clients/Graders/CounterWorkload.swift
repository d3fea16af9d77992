internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// A client's way to the servers of a cluster. Requests and answers may be lost on it.
final class SimulatedClientNetwork: ClientNetwork {
  private let cluster: Cluster
  /// Of a hundred requests and answers, how many are lost.
  private let lossPercent: Int
  /// The answers that are lost besides; the first one has the number 1. Refusals are not counted.
  private let droppedResponses: Set<Int>
  private let state: Mutex<(chance: SeededGenerator, answers: Int)>

  /// How long a client waits for one server.
  private static let timeout = Duration.milliseconds(200)

  init(
    to cluster: Cluster, droppingResponses answers: Set<Int> = [], lossPercent: Int = 0,
    seed: UInt64 = 0
  ) {
    self.cluster = cluster
    self.lossPercent = lossPercent
    self.droppedResponses = answers
    state = Mutex((SeededGenerator(seed: seed), 0))
  }

  func send(_ request: ClientRequest, to server: ServerID) async throws -> Contracts.Outcome {
    try await submit(request.command, to: server)
  }

  func submit(_ command: Command, to server: ServerID) async throws -> Contracts.Outcome {
    try Task.checkCancellation()
    await cluster.run(for: .milliseconds(random(below: 4) + 1))
    if random(below: 100) < lossPercent { return try await timeOut(waitingFor: server) }
    let submission = await cluster.submit(command, at: server, timeout: Self.timeout)
    guard case .answered(let outcome) = submission else {
      await cluster.run(for: .milliseconds(5))
      throw Unreachable(server)
    }
    let isChosen = state.withLock { state in
      guard case .applied = outcome else { return false }
      state.answers += 1
      return droppedResponses.contains(state.answers)
    }
    if isChosen || random(below: 100) < lossPercent { return try await timeOut(waitingFor: server) }
    await cluster.run(for: .milliseconds(random(below: 4) + 1))
    return outcome
  }

  func pause() async throws {
    try Task.checkCancellation()
    await cluster.run(for: .milliseconds(20))
  }

  private func timeOut(waitingFor server: ServerID) async throws -> Contracts.Outcome {
    await cluster.run(for: Self.timeout)
    throw Unreachable(server)
  }

  private func random(below count: Int) -> Int { state.withLock { $0.chance.pick(from: count) } }
}

/// Clients that count together: each reads the counter, and puts the next number if no other client
/// has. If one of these commands is carried out twice, the counter is wrong.
struct CounterWorkload: Sendable {
  private let cluster: Cluster
  private let clients: [any ClientsChapter]
  /// One that does not count. It gets the counter in the end.
  private let reader: any ClientsChapter

  init(_ client: any ClientsChapter.Type, on cluster: Cluster, lossPercent: Int, seed: UInt64) {
    self.cluster = cluster
    func start(_ number: UInt64) -> any ClientsChapter {
      client.init(
        servers: cluster.servers,
        network: SimulatedClientNetwork(
          to: cluster, lossPercent: lossPercent, seed: seed &* 7 &+ number), attempts: 60)
    }
    clients = (1...3).map(start)
    reader = start(4)
  }

  /// - Returns: the operations of all clients.
  func run(until end: Duration) async -> [ClientOperation] {
    await withTaskGroup { group in
      for (index, client) in clients.enumerated() {
        group.addTask { await increment(using: client, number: index + 1, until: end) }
      }
      return await group.reduce(into: []) { $0 += $1 }
    }
  }

  private func increment(
    using client: any ClientsChapter, number: Int, until end: Duration
  ) async -> [ClientOperation] {
    var operations: [ClientOperation] = []
    func call(_ operation: KeyValue.Operation) async -> KeyValue.Answer? {
      let called = cluster.now
      let answer = await client.call(operation)
      operations.append(
        ClientOperation(
          client: number, operation, called: called.nanoseconds, returned: cluster.now.nanoseconds,
          ending: answer.map { .ok($0) } ?? .unknown))
      return answer
    }
    while cluster.now < end, !cluster.hasFailures {
      await cluster.run(for: .milliseconds(5))
      guard case .value(let value) = await call(.get(key: "counter")) else { continue }
      let next = "\((value.flatMap(Int.init) ?? 0) + 1)"
      _ = await call(.compareAndSet(key: "counter", expected: value, value: next))
    }
    return operations
  }

  /// Compares the counter with what the clients were told, and then judges all their answers.
  ///
  /// - Parameter isCalm: whether nothing has gone wrong, so that every call must have an answer.
  /// - Returns: remarks about the clients.
  func verify(_ operations: [ClientOperation], isFaultFree: Bool) async throws -> [String] {
    let operations = operations.sorted { $0.called < $1.called }
    let increments = operations.filter { $0.operation != .get(key: "counter") }
    let counted = increments.count { $0.answer == .swapped(true) }
    let unknown = increments.count { $0.answer == nil }
    func problem(
      _ rule: Rule, _ happened: String, _ facts: [Fact] = [], at time: Duration? = nil
    ) -> RuleViolation {
      rule.violation(happened, facts, at: time, isAboutClients: true)
    }
    if isFaultFree, let first = operations.first(where: { $0.answer == nil }) {
      throw problem(
        .availability, "Nothing went wrong, and a client got no answer to a call.",
        [Fact("the call", first.operation.command.text)])
    }
    guard case .value(let value) = await reader.call(.get(key: "counter")) else {
      throw problem(.availability, "Nothing stood in the way any more, and a client got no answer.")
    }
    let found = value.flatMap(Int.init) ?? 0
    guard counted + unknown > 0 else {
      throw problem(.availability, "Three clients tried to count, and none of them succeeded.")
    }
    var violation: LinearizabilityChecker.Violation?
    if case .violated(let first) = LinearizabilityChecker.result(for: ClientHistory(operations)) {
      violation = first
    }
    guard (counted...counted + unknown).contains(found) else {
      throw problem(
        .atMostOnce,
        "Three clients counted together, and the counter is wrong."
          + (violation.map { " It began with this: \($0.summary)" } ?? ""),
        (violation?.facts ?? []) + [
          Fact("increments", "\(counted)" + (unknown > 0 ? ", and \(unknown) unknown" : "")),
          Fact("the counter", "\(found)"),
        ], at: violation?.time)
    }
    if let violation {
      throw problem(.linearizability, violation.summary, violation.facts, at: violation.time)
    }
    return [
      "3 clients: they were told of \(counted) increments, and \(unknown) have an unknown outcome."
    ]
  }
}
