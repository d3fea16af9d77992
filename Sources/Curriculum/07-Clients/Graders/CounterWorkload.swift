internal import Contracts
internal import Grading
internal import Linearizability
internal import Raft
internal import RaftTesting
internal import Simulator

/// Clients that increment a shared counter with get and compare-and-set.
///
/// If any command is applied twice, the final value doesn't match the number of increments.
struct CounterWorkload: Sendable {
  private let cluster: Cluster
  private let clients: [any ClientsContract]
  /// A separate client that reads the final value.
  private let reader: any ClientsContract

  init(_ clientType: any ClientsContract.Type, cluster: Cluster, lossPercent: Int, seed: UInt64) {
    self.cluster = cluster
    func makeClient(_ number: UInt64) -> any ClientsContract {
      clientType.init(
        servers: cluster.servers,
        network: SimulatedClientNetwork(
          cluster: cluster, lossPercent: lossPercent, seed: seed &* 7 &+ number), maxAttempts: 60)
    }
    clients = (1...3).map(makeClient)
    reader = makeClient(4)
  }

  /// Increments the counter until the time `end`, and returns all clients' operations.
  func run(until end: Duration) async -> [ClientOperation] {
    await withTaskGroup { group in
      for (index, client) in clients.enumerated() {
        group.addTask { await increment(using: client, number: index + 1, until: end) }
      }
      return await group.reduce(into: []) { $0 += $1 }
    }
  }

  private func increment(
    using client: any ClientsContract, number: Int, until end: Duration
  ) async -> [ClientOperation] {
    var operations: [ClientOperation] = []
    func call(_ operation: KeyValue.Operation) async -> KeyValue.Response? {
      let start = cluster.now
      let answer = await client.execute(operation)
      operations.append(
        ClientOperation(
          client: number, operation, callTime: start.nanoseconds,
          returnTime: cluster.now.nanoseconds,
          completion: answer.map { .ok($0) } ?? .unknown))
      return answer
    }
    while cluster.now < end, !cluster.hasFailures {
      await cluster.run(for: .milliseconds(5))
      guard case .value(let value) = await call(.get(key: "counter")) else { continue }
      let newValue = "\((value.flatMap(Int.init) ?? 0) + 1)"
      _ = await call(.compareAndSet(key: "counter", expected: value, value: newValue))
    }
    return operations
  }

  /// Verifies the counter's final value, and then that the history is linearizable.
  ///
  /// - Parameter isFaultFree: Whether the run had no faults. If so, every call must succeed.
  /// - Returns: Notes about the run.
  func verify(_ operations: [ClientOperation], isFaultFree: Bool) async throws -> [String] {
    let operations = operations.sorted { $0.callTime < $1.callTime }
    let increments = operations.filter { $0.operation != .get(key: "counter") }
    let confirmed = increments.count { $0.response == .swapped(true) }
    let unknown = increments.count { $0.response == nil }
    if isFaultFree, let unanswered = operations.first(where: { $0.response == nil }) {
      throw Rule.availability.violation(
        "A call returned no result in a run without faults.",
        [Fact("call", unanswered.operation.command.text)], expected: "a response", actual: "nil",
        showsClientOperations: true)
    }
    let finalRead = await reader.execute(.get(key: "counter"))
    guard case .value(let value) = finalRead else {
      throw Rule.availability.violation(
        "A client couldn't read the counter at the end of the run.", expected: "a value",
        actual: finalRead?.shortDescription ?? "nil", showsClientOperations: true)
    }
    let counter = value.flatMap(Int.init) ?? 0
    guard confirmed + unknown > 0 else {
      throw Rule.availability.violation(
        "None of the three clients managed to increment the counter.",
        expected: "at least 1 increment", actual: "0 increments", showsClientOperations: true)
    }
    var violation: LinearizabilityChecker.Violation?
    if case .violated(let first) = LinearizabilityChecker.result(for: ClientHistory(operations)) {
      violation = first
    }
    let possibleValues = confirmed...confirmed + unknown
    let incrementsFact = Fact("increments", "\(confirmed) confirmed, \(unknown) unknown")
    guard possibleValues.contains(counter) else {
      throw Rule.atMostOnce.violation(
        "Three clients incremented a shared counter, and its final value is wrong."
          + (violation.map { " The first sign of trouble: \($0.summary)" } ?? ""),
        (violation?.facts ?? []) + [incrementsFact],
        expected: "counter \(possibleValues.shortDescription)", actual: "counter \(counter)",
        at: violation?.time, showsClientOperations: true)
    }
    if let violation {
      var failure: RuleViolation = Rule.linearizability.violation(violation)
      failure.showsClientOperations = true
      throw failure
    }
    return [
      "3 clients made \(confirmed) confirmed increments and \(unknown) with an unknown outcome."
    ]
  }
}
