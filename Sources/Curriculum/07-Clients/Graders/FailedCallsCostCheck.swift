internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

extension ClientsChecks {
  /// Covers what the cluster's cost comparison can't, because its calls all succeed.
  static var failedCallsCostCheck: Check {
    Check(
      "7.5.cost", "A client that remembers its failed calls passes with a note.",
      section: "chapter 7", call: "execute(operation)"
    ) { check in
      try check.runOnce(onDeadlock: .ignored) { simulation in
        let client = State(servers: [1, 2, 3], network: FailingNetwork(simulation), maxAttempts: 2)
        let activity = "while 80 calls timed out, 80 were canceled, and 80 got `expired`"
        try await check.noteGrowth(of: client, activity) {
          for _ in 1...80 {
            _ = await client.execute(.put(key: "x", value: "1"))
            let call = simulation.spawn { _ = await client.execute(.put(key: "x", value: "2")) }
            try await simulation.clock.sleep(for: .milliseconds(1))
            call.cancel()
            await call.value
            _ = await client.execute(.get(key: "x"))
          }
        }
      }
    }
  }
}

/// A cluster that registers clients, loses their writes, and evicts them before they read.
private struct FailingNetwork: ClientTransport {
  private let simulation: Simulation
  private let lastID: SharedVariable<Int> = SharedVariable(0)

  init(_ simulation: Simulation) { self.simulation = simulation }

  func send(_ request: ClientRequest, to server: ServerID) async throws -> Contracts.Outcome {
    try await backOff()
    guard case .command(let command) = request else {
      lastID.value += 1
      return .applied(.registered(lastID.value))
    }
    guard case .get = command.operation else { throw RPCTimeout(server) }
    return .applied(.expired)
  }

  func backOff() async throws { try await simulation.pauseClient() }
}
