internal import Contracts
internal import Lab
internal import Platform
internal import Raft
internal import Simulator

/// Servers that send each other their counts over a network that loses, delays, repeats and
/// reorders messages. The faults are drawn from the simulation's seed.
final class CountCluster<State: CounterChapter>: Sendable {
  static var rounds: Int { 4 }
  /// How long a sender waits for a reply.
  private static var deadline: Duration { .milliseconds(250) }

  private let simulation: Simulation
  private let servers = Shared<[ServerID: State]>([:])
  private let hasFaults = Shared(true)
  /// What each server knew when it was last looked at, and the count that it last sent.
  private let known = Shared<[ServerID: [ServerID: Int]]>([:])
  private let sent = Shared<[ServerID: Int]>([:])
  /// What each server knows at the end, by server.
  let counters = Shared<[[ServerID: Int]]>([])
  /// The first broken promise, and how many events had been recorded by then.
  let problem = Shared<(happened: String, events: Int)?>(nil)

  /// Runs so many servers: some rounds over a bad network, then one over a good one.
  init(servers count: Int, in simulation: Simulation) async {
    self.simulation = simulation
    let ids = (1...count).map { ServerID($0) }
    let states = ids.map { id in
      CounterChecks<State>.makeState(
        id: id, peers: ids.filter { $0 != id }, network: Line(from: id, cluster: self))
    }
    servers.value = Dictionary(uniqueKeysWithValues: zip(ids, states))
    for id in ids { tell(id, "starts at 0") }
    await atOnce(count) { number in
      { [self] in
        for _ in 1...Self.rounds {
          let pause = Int.random(in: 0...300, using: &simulation.random)
          try? await simulation.clock.sleep(for: .milliseconds(pause))
          await states[number - 1].exchange()
          await look(at: ServerID(number))
        }
      }
    }
    // Messages that are still under way arrive before the network changes.
    try? await simulation.clock.sleep(for: .seconds(1))
    hasFaults.value = false
    for state in states { await state.exchange() }
    for (id, state) in zip(ids, states) {
      await look(at: id)
      counters.value.append(await state.counters)
    }
  }

  /// Whether every server knows every other's count, as after a round without faults they must.
  var isAgreed: Bool {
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

extension CountCluster {
  /// One server's way into the network.
  private struct Line: Network {
    let from: ServerID
    let cluster: CountCluster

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
    await look(at: sender)
    note(request, from: sender)
    tell(sender, "sends \(request.value) to \(peer)")
    guard let server = servers.value[peer], peer != sender else { throw Unreachable(peer) }
    let (way, back) = (delay(), delay())
    let (isLost, isReplyLost, isRepeated) = (isFault(20), isFault(20), isFault(20))
    if isRepeated { _ = deliver(request, to: server, peer, after: delay(), again: true) }
    let delivery = isLost ? nil : deliver(request, to: server, peer, after: way, again: false)
    guard let delivery, !isReplyLost, way + back <= Self.deadline else {
      try await simulation.clock.sleep(for: Self.deadline)
      tell(sender, "no reply from \(peer)")
      throw Unreachable(peer)
    }
    let reply = await delivery.value
    try await simulation.clock.sleep(for: back)
    tell(sender, "\(peer) replies \(reply.value)")
    return reply
  }

  /// Brings the request to its receiver, whether or not its sender still waits for the reply.
  private func deliver(
    _ request: Count, to server: State, _ id: ServerID, after delay: Duration, again: Bool
  ) -> Task<Count.Reply, Never> {
    Task { [self] in
      try? await simulation.clock.sleep(for: delay)
      let reply = await server.visit { server in
        let reply = server.receive(request)
        note(id, knows: server.counters)
        return reply
      }
      tell(id, "gets \(request.value) from \(request.sender)" + (again ? " again" : ""))
      return reply
    }
  }

  /// Some messages are slower than the deadline, so that one can still arrive after later ones,
  /// when its sender waits for it no longer.
  private func delay() -> Duration {
    let milliseconds = isFault(25) ? 100...600 : 1...50
    return .milliseconds(Int.random(in: milliseconds, using: &simulation.random))
  }

  /// True so often in a hundred times, as long as the network has faults.
  private func isFault(_ percent: Int) -> Bool {
    Int.random(in: 0..<100, using: &simulation.random) < percent && hasFaults.value
  }

  private func tell(_ id: ServerID, _ text: String) { simulation.record("\(id)", text) }
}

// MARK: - Impossible values

extension CountCluster {
  /// Notes what a server knows at the moment.
  private func look(at id: ServerID) async {
    await servers.value[id]?.visit { note(id, knows: $0.counters) }
  }

  private func note(_ id: ServerID, knows counters: [ServerID: Int]) {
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

  private func note(_ request: Count, from sender: ServerID) {
    if request.sender != sender {
      report("\(sender) sent a count in the name of \(request.sender).")
    }
    let before = sent.value[sender] ?? 0
    if request.value < before { report("\(sender) sent \(request.value) after \(before).") }
    sent.value[sender] = request.value
  }

  private func report(_ happened: String) {
    if problem.value == nil { problem.value = (happened, simulation.trace.count) }
  }
}
