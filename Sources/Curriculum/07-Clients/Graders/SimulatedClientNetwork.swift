internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// Connects a client to a simulated cluster, and can drop its requests and responses.
final class SimulatedClientNetwork: ClientTransport {
  private let cluster: Cluster
  /// The percentage of requests and responses that are dropped at random.
  private let lossPercent: Int
  /// Additional responses to drop, numbered from 1. Only `.applied` responses are counted.
  private let droppedResponses: Set<Int>
  private let state: Mutex<(rng: SeededGenerator, responseCount: Int)>
  /// How long a client waits for a server to respond.
  private static let timeout = Duration.milliseconds(200)

  init(
    cluster: Cluster, droppedResponses responses: Set<Int> = [], lossPercent: Int = 0,
    seed: UInt64 = 0
  ) {
    self.cluster = cluster
    self.lossPercent = lossPercent
    droppedResponses = responses
    state = Mutex((SeededGenerator(seed: seed), 0))
  }

  func send(_ request: ClientRequest, to server: ServerID) async throws -> Contracts.Outcome {
    try await submit(request.command, to: server)
  }

  func submit(_ command: Command, to server: ServerID) async throws -> Contracts.Outcome {
    try Task.checkCancellation()
    await cluster.run(for: .milliseconds(random(below: 4) + 1))
    if random(below: 100) < lossPercent { return try await timeOut(waitingFor: server) }
    let submission = await cluster.submit(command, to: server, timeout: Self.timeout)
    guard case .answered(let outcome) = submission else {
      await cluster.run(for: .milliseconds(5))
      throw RPCTimeout(server)
    }
    let isDropped = state.withLock { state in
      guard case .applied = outcome else { return false }
      state.responseCount += 1
      return droppedResponses.contains(state.responseCount)
    }
    if isDropped || random(below: 100) < lossPercent {
      return try await timeOut(waitingFor: server)
    }
    await cluster.run(for: .milliseconds(random(below: 4) + 1))
    return outcome
  }

  func backOff() async throws {
    try Task.checkCancellation()
    await cluster.run(for: .milliseconds(20))
  }

  private func timeOut(waitingFor server: ServerID) async throws -> Contracts.Outcome {
    await cluster.run(for: Self.timeout)
    throw RPCTimeout(server)
  }

  private func random(below count: Int) -> Int { state.withLock { $0.rng.nextIndex(below: count) } }
}
