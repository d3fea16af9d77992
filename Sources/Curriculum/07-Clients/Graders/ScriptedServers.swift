internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// Servers that answer a client as a script says, and a record of what they were asked.
final class ScriptedServers: ClientNetwork {
  struct ReceivedRequest: Sendable {
    let request: ClientRequest
    let server: ServerID
    let time: Duration
  }

  /// What a server says; nil where the client hears nothing.
  typealias Script =
    @Sendable (_ asked: ReceivedRequest, _ before: [ReceivedRequest]) -> Contracts.Outcome?

  private let simulation: Simulation
  private let script: Script
  private let log = Mutex<[ReceivedRequest]>([])

  init(_ simulation: Simulation, _ script: @escaping Script) {
    self.simulation = simulation
    self.script = script
  }

  var received: [ReceivedRequest] { log.withLock { $0 } }

  /// The servers in the order in which they were asked.
  var contactOrder: String {
    let names = received.map(\.server.description)
    return names.isEmpty
      ? "no server"
      : names.prefix(12).joined(separator: ", ") + (names.count > 12 ? ", …" : "")
  }

  func send(_ request: ClientRequest, to server: ServerID) async throws -> Contracts.Outcome {
    try Task.checkCancellation()
    let next = ReceivedRequest(request: request, server: server, time: simulation.now)
    let before = log.withLock { log in
      log.append(next)
      return Array(log.dropLast())
    }
    simulation.record("client", "asks \(server): \(request.command.text)")
    guard let outcome = script(next, before) else {
      try await wait(.milliseconds(100))
      simulation.record("client", "hears nothing of \(server)")
      throw Unreachable(server)
    }
    try await wait(.milliseconds(2))
    simulation.record("\(server)", outcome.shortDescription)
    return outcome
  }

  func pause() async throws { try await wait(.milliseconds(20)) }

  private func wait(_ duration: Duration) async throws {
    do {
      try await simulation.clock.sleep(for: duration)
    } catch {
      // The run is over, and the client's caller has not gone away: it must not ask once more.
      guard Task.isCancelled else {
        return await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
      }
      throw error
    }
  }
}

/// The learner's client among scripted servers: S1 and so on, or others that follow each other.
struct ClientHarness<State: ClientsChapter>: Sendable {
  let simulation: Simulation
  let servers: ScriptedServers
  let client: State

  init(
    _ simulation: Simulation, servers count: Int = 3, from first: Int = 1, attempts: Int = 30,
    _ script: @escaping ScriptedServers.Script
  ) {
    self.simulation = simulation
    servers = ScriptedServers(simulation, script)
    client = State(
      servers: (0..<count).map { ServerID(first + $0) }, network: servers, attempts: attempts)
  }

  /// What a call comes to; nil if it has not returned after a minute.
  func outcome(
    of call: @escaping @Sendable (State) async -> KeyValue.Answer?
  ) async -> KeyValue.Answer?? {
    let answers = TaskResults<KeyValue.Answer?>()
    let task = simulation.spawn { [client] in answers[1] = await call(client) }
    await wait(atMost: .seconds(60)) { answers[1] != nil }
    task.cancel()
    return answers[1]
  }

  /// Lets time pass, until `isOver` holds.
  func wait(atMost limit: Duration, until isOver: () -> Bool = { false }) async {
    let end = simulation.now + limit
    while simulation.now < end, !isOver() { await wait(.milliseconds(5)) }
  }

  private func wait(_ duration: Duration) async {
    try? await simulation.clock.sleep(for: duration)
  }
}

extension KeyValue.Answer?? {
  /// "done", "nil" or "nothing yet".
  var resultDescription: String {
    switch self {
    case nil: "nothing yet"
    case .some(nil): "nil"
    case .some(let answer?): answer.shortDescription
    }
  }
}
