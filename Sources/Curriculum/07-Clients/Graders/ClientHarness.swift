internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Runs the learner's client against scripted servers with consecutive IDs.
struct ClientHarness<State: ClientsChapter>: Sendable {
  let simulation: Simulation
  let servers: ScriptedServers
  let client: State

  init(
    _ simulation: Simulation, servers count: Int = 3, firstID: Int = 1, attempts: Int = 30,
    _ script: @escaping ScriptedServers.Script
  ) {
    self.simulation = simulation
    servers = ScriptedServers(simulation, script)
    client = State(
      servers: (0..<count).map { ServerID(firstID + $0) }, network: servers, attempts: attempts)
  }

  /// Returns the result of `call`, or nil if it hasn't returned after a minute.
  func outcome(
    of call: @escaping @Sendable (State) async -> KeyValue.Answer?
  ) async -> KeyValue.Answer?? {
    let results = TaskResults<KeyValue.Answer?>()
    let task = simulation.spawn { [client] in results[1] = await call(client) }
    await wait(atMost: .seconds(60)) { results[1] != nil }
    task.cancel()
    return results[1]
  }

  func wait(atMost limit: Duration, until isDone: () -> Bool = { false }) async {
    let deadline = simulation.now + limit
    while simulation.now < deadline, !isDone() {
      try? await simulation.clock.sleep(for: .milliseconds(5))
    }
  }
}

extension KeyValue.Answer?? {
  /// A description of a call's result, where the outer nil means that the call never returned.
  var resultDescription: String {
    switch self {
    case nil: "still waiting"
    case .some(nil): "nil"
    case .some(let answer?): answer.shortDescription
    }
  }

  /// Returns a description such as "done after 3 requests".
  func description(afterRequests count: Int) -> String {
    "\(resultDescription) after \(count) \(count == 1 ? "request" : "requests")"
  }
}
