internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

extension ClientsChecks {
  /// Covers what the random histories can't, because they tell calls apart by their operations.
  static var identicalCallsCheck: Check {
    Check(RandomHistory.Property.ownResponse.rule(at: "7.5"), call: "execute(operation)") { check in
      let create = KeyValue.Operation.compareAndSet(key: "x", expected: nil, value: "1")
      for operation in [.get(key: "x"), .put(key: "x", value: "1"), .delete(key: "x"), create] {
        try check.runSeeds(4) { simulation in
          let client = State(servers: [1, 2, 3], network: EchoNetwork(simulation), maxAttempts: 30)
          // Register first in half the runs. In the others, the five calls race to register.
          if simulation.randomInt(below: 2) == 0 { _ = await client.execute(.get(key: "y")) }
          let results = TaskResults<KeyValue.Response?>()
          await runConcurrently(5) { number in { results[number] = await client.execute(operation) }
          }
          let count = Set(results.inOrder.compactMap(\.self)).count
          try check.expect(
            count == 5,
            "Five concurrent “\(operation.command.text)” calls didn't each get their own response.",
            expected: "responses to 5 different commands", actual: "only \(count)")
        }
      }
    }
  }
}

/// A leader whose responses name their commands, so that a mix-up is visible.
private struct EchoNetwork: ClientTransport {
  private let simulation: Simulation
  private let lastID: SharedVariable<Int> = SharedVariable(0)

  init(_ simulation: Simulation) { self.simulation = simulation }

  func send(_ request: ClientRequest, to server: ServerID) async throws -> Contracts.Outcome {
    simulation.record("client", "sends to \(server): \(request.command.text)")
    try await backOff()
    if case .command(let command) = request {
      return .applied(.value("\(command.clientID)/\(command.sequenceNumber)"))
    }
    lastID.value += 1
    return .applied(.registered(lastID.value))
  }

  func backOff() async throws { try await simulation.pauseClient() }
}
