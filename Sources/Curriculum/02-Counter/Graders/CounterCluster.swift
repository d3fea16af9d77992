internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import Simulator

/// Servers that send each other their counts over a network that loses, delays, repeats and
/// reorders messages. The faults are drawn from the simulation's seed.
final class CounterCluster<State: CounterChapter>: Sendable {
  static var rounds: Int { 4 }
  /// How long a sender waits for a reply.
  private static var replyTimeout: Duration { .milliseconds(250) }

  private let simulation: Simulation
  private let servers = Locked<[ServerID: State]>([:])
  private let hasFaults = Locked(true)
  /// What each server knew when it was last looked at, and the count that it last sent.
  private let known = Locked<[ServerID: [ServerID: Int]]>([:])
  private let lastSent = Locked<[ServerID: Int]>([:])
  /// What each server knows at the end, by server.
  let counters = Locked<[[ServerID: Int]]>([])
  /// The first broken promise, and how many events had been recorded by then.
  let firstViolation = Locked<(happened: String, events: Int)?>(nil)

  /// Runs so many servers: some rounds over a bad network, then one over a good one.
  init(servers count: Int, in simulation: Simulation) async {
    self.simulation = simulation
    let ids = (1...count).map { ServerID($0) }
    let states = ids.map { id in
      CounterChecks<State>.makeState(
        id: id, peers: ids.filter { $0 != id }, network: Endpoint(from: id, cluster: self))
    }
    servers.value = Dictionary(uniqueKeysWithValues: zip(ids, states))
    for id in ids { record(id, "starts at 0") }
    await runConcurrently(count) { number in
      { [self] in
        for _ in 1...Self.rounds {
          let pause = Int.random(in: 0...300, using: &simulation.rng)
          try? await simulation.clock.sleep(for: .milliseconds(pause))
          await states[number - 1].exchange()
          await inspect(ServerID(number))
        }
      }
    }
    // Messages that are still under way arrive before the network changes.
    try? await simulation.clock.sleep(for: .seconds(1))
    hasFaults.value = false
    for state in states { await state.exchange() }
    for (id, state) in zip(ids, states) {
      await inspect(id)
      counters.value.append(await state.counters)
    }
  }

  /// Whether every server knows every other's count, as after a round without faults they must.
  var hasConverged: Bool {
    let counters = counters.value
    return counters.allSatisfy { known in
      counters.indices.allSatisfy { known[ServerID($0 + 1)] == counters[$0][ServerID($0 + 1)] }
    }
  }

  /// A small table: what each server, one a line, knows of each, one a column.
  var table: [String] {
    let ids = counters.value.indices.map { ServerID($0 + 1) }
    func row(_ head: String, _ cells: [String]) -> String {
      ([head.padded(to: 6)] + cells.map { $0.rightAligned(to: 4) }).joined()
    }
    return [row("knows", ids.map(\.description))]
      + zip(ids, counters.value).map { id, known in
        row("\(id)", ids.map { known[$0].map(\.description) ?? "-" })
      }
  }
}

// MARK: - The network

extension CounterCluster {
  /// One server's way into the network.
  private struct Endpoint: Network {
    let from: ServerID
    let cluster: CounterCluster

    func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
      guard let count = request as? Count,
        let reply = try await cluster.send(count, from: from, to: peer) as? R.Reply
      else { throw Unreachable(peer) }
      return reply
    }
  }

  private func send(
    _ request: Count, from sender: ServerID, to peer: ServerID
  ) async throws -> Count.Reply {
    await inspect(sender)
    validate(request, from: sender)
    record(sender, "sends \(request.value) to \(peer)")
    guard let server = servers.value[peer], peer != sender else { throw Unreachable(peer) }
    let (way, back) = (randomDelay(), randomDelay())
    let (isLost, isReplyLost, isRepeated) = (
      shouldInjectFault(20), shouldInjectFault(20), shouldInjectFault(20)
    )
    if isRepeated {
      _ = deliver(request, to: server, peer, after: randomDelay(), isDuplicate: true)
    }
    let delivery = isLost ? nil : deliver(request, to: server, peer, after: way, isDuplicate: false)
    guard let delivery, !isReplyLost, way + back <= Self.replyTimeout else {
      try await simulation.clock.sleep(for: Self.replyTimeout)
      record(sender, "no reply from \(peer)")
      throw Unreachable(peer)
    }
    let reply = await delivery.value
    try await simulation.clock.sleep(for: back)
    record(sender, "\(peer) replies \(reply.value)")
    return reply
  }

  /// Brings the request to its receiver, whether or not its sender still waits for the reply.
  private func deliver(
    _ request: Count, to server: State, _ id: ServerID, after delay: Duration, isDuplicate: Bool
  ) -> Task<Count.Reply, Never> {
    Task { [self] in
      try? await simulation.clock.sleep(for: delay)
      let reply = await server.visit { server in
        let reply = server.receive(request)
        validate(id, counters: server.counters)
        return reply
      }
      record(id, "gets \(request.value) from \(request.sender)" + (isDuplicate ? " again" : ""))
      return reply
    }
  }

  /// Some messages are slower than the deadline, so that one can still arrive after later ones,
  /// when its sender waits for it no longer.
  private func randomDelay() -> Duration {
    let milliseconds = shouldInjectFault(25) ? 100...600 : 1...50
    return .milliseconds(Int.random(in: milliseconds, using: &simulation.rng))
  }

  /// True so often in a hundred times, as long as the network has faults.
  private func shouldInjectFault(_ percent: Int) -> Bool {
    Int.random(in: 0..<100, using: &simulation.rng) < percent && hasFaults.value
  }

  private func record(_ id: ServerID, _ text: String) { simulation.record("\(id)", text) }
}

// MARK: - Impossible values

extension CounterCluster {
  /// Notes what a server knows at the moment.
  private func inspect(_ id: ServerID) async {
    await servers.value[id]?.visit { validate(id, counters: $0.counters) }
  }

  private func validate(_ id: ServerID, counters: [ServerID: Int]) {
    for (other, before) in known.value[id] ?? [:] {
      let now = counters[other] ?? 0
      if now < before { report("\(id) knew \(before) of \(other), and now it knows \(now).") }
    }
    known.value[id] = counters
    for (other, count) in counters where other != id {
      let own = known.value[other]?[other] ?? 0
      if count > own { report("\(id) knows \(count) of \(other), which is only at \(own).") }
    }
  }

  private func validate(_ request: Count, from sender: ServerID) {
    if request.sender != sender {
      report("\(sender) sent a count in the name of \(request.sender).")
    }
    let before = lastSent.value[sender] ?? 0
    if request.value < before { report("\(sender) sent \(request.value) after \(before).") }
    lastSent.value[sender] = request.value
  }

  private func report(_ happened: String) {
    if firstViolation.value == nil { firstViolation.value = (happened, simulation.trace.count) }
  }
}
