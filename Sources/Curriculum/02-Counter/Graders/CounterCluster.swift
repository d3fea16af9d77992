internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import Simulator

/// A cluster of servers that exchange counts over a network that loses, delays, duplicates, and
/// reorders messages. The simulation's seed determines the faults.
final class CounterCluster<State: CounterContract>: Sendable {
  /// An impossible count that a server held or sent.
  struct Violation: Sendable {
    let summary: String
    let expected: String
    let actual: String
    /// The length of the trace when the violation was detected.
    let eventCount: Int
  }

  static var rounds: Int { 4 }
  private static var replyTimeout: Duration { .milliseconds(250) }

  private let simulation: Simulation
  private let servers = SharedVariable<[ServerID: State]>([:])
  private let hasFaults = SharedVariable(true)
  private let lastSeenCounters = SharedVariable<[ServerID: [ServerID: Int]]>([:])
  private let lastSentCounts = SharedVariable<[ServerID: Int]>([:])
  /// Each server's counters at the end of the run, in order of server ID.
  let counters = SharedVariable<[[ServerID: Int]]>([])
  let firstViolation = SharedVariable<Violation?>(nil)

  /// Runs `count` servers for several rounds with network faults, and then one fault-free round.
  init(servers count: Int, simulation: Simulation) async {
    self.simulation = simulation
    let ids = (1...count).map { ServerID($0) }
    let states = ids.map { id in
      CounterChecks<State>.makeState(
        id: id, peers: ids.filter { $0 != id }, network: Endpoint(from: id, cluster: self))
    }
    servers.value = Dictionary(uniqueKeysWithValues: zip(ids, states))
    for (id, state) in zip(ids, states) { RunLog.label(state, as: "\(id)") }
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
    // Let the messages in flight arrive before the faults stop.
    try? await simulation.clock.sleep(for: .seconds(1))
    hasFaults.value = false
    for state in states { await state.exchange() }
    for (id, state) in zip(ids, states) {
      await inspect(id)
      counters.value.append(await state.counts)
    }
  }

  private var ids: [ServerID] { counters.value.indices.map { ServerID($0 + 1) } }

  /// Each server's own count at the end of the run.
  var trueCounts: [ServerID: Int] {
    zip(ids, counters.value).reduce(into: [:]) { counts, row in counts[row.0] = row.1[row.0] }
  }

  /// Whether every server knows every other server's count. A fault-free round must achieve this.
  var hasConverged: Bool {
    counters.value.allSatisfy { known in ids.allSatisfy { known[$0] == trueCounts[$0] } }
  }

  /// A table with one row per server, showing the count it knows for each server.
  var table: [String] {
    func row(_ label: String, _ cells: [String]) -> String {
      ([label.padded(to: 6)] + cells.map { $0.rightAligned(to: 4) }).joined()
    }
    return [row("knows", ids.map(\.description))]
      + zip(ids, counters.value).map { id, known in
        row("\(id)", ids.map { known[$0].map(\.description) ?? "-" })
      }
  }
}

extension CounterCluster {
  struct Endpoint: Network {
    let from: ServerID
    let cluster: CounterCluster

    func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
      try Task.checkCancellation()
      guard let count = request as? Count,
        let reply = try await cluster.send(count, from: from, to: peer) as? R.Reply
      else { throw RPCTimeout(peer) }
      return reply
    }
  }

  private func send(
    _ request: Count, from sender: ServerID, to peer: ServerID
  ) async throws -> Count.Reply {
    await inspect(sender)
    validate(request, from: sender)
    record(sender, "sends \(request.value) to \(peer)")
    guard let server = servers.value[peer], peer != sender else { throw RPCTimeout(peer) }
    let (requestDelay, replyDelay) = (randomDelay(), randomDelay())
    let isLost = shouldInjectFault(percent: 20)
    let isReplyLost = shouldInjectFault(percent: 20)
    let isDuplicated = shouldInjectFault(percent: 20)
    // Either copy of a duplicated request can arrive first.
    let hasArrived: SharedVariable<Bool> = SharedVariable(false)
    if isDuplicated { deliver(request, to: server, peer, after: randomDelay(), hasArrived) }
    let delivery =
      isLost ? nil : deliver(request, to: server, peer, after: requestDelay, hasArrived)
    guard let delivery, !isReplyLost, requestDelay + replyDelay <= Self.replyTimeout else {
      try await simulation.clock.sleep(for: Self.replyTimeout)
      record(sender, "no reply from \(peer)")
      throw RPCTimeout(peer)
    }
    // Waiting for a task's value can't be canceled, but a sleep can.
    try await simulation.clock.sleep(for: requestDelay)
    let reply = await delivery.value
    try await simulation.clock.sleep(for: replyDelay)
    record(sender, "\(peer) replies \(reply.value)")
    return reply
  }

  /// Delivers a request after `delay`, even if the sender has already timed out.
  @discardableResult private func deliver(
    _ request: Count, to server: State, _ id: ServerID, after delay: Duration,
    _ hasArrived: SharedVariable<Bool>
  ) -> Task<Count.Reply, Never> {
    Task { [self] in
      try? await simulation.clock.sleep(for: delay)
      let reply = await server.withIsolation { server in
        let reply = server.receive(request)
        validate(id, counters: server.counts)
        return reply
      }
      let suffix: String = hasArrived.value ? " again" : ""
      hasArrived.value = true
      record(id, "receives \(request.value) from \(request.sender)\(suffix)")
      return reply
    }
  }

  /// Returns a random delay. Some exceed `replyTimeout`, so messages can arrive out of order.
  private func randomDelay() -> Duration {
    let milliseconds = shouldInjectFault(percent: 25) ? 100...600 : 1...50
    return .milliseconds(Int.random(in: milliseconds, using: &simulation.rng))
  }

  private func shouldInjectFault(percent: Int) -> Bool {
    Int.random(in: 0..<100, using: &simulation.rng) < percent && hasFaults.value
  }

  private func record(_ id: ServerID, _ text: String) { simulation.record("\(id)", text) }
}

extension CounterCluster {
  private func inspect(_ id: ServerID) async {
    await servers.value[id]?.withIsolation { validate(id, counters: $0.counts) }
  }

  private func validate(_ id: ServerID, counters: [ServerID: Int]) {
    for (other, oldCount) in lastSeenCounters.value[id] ?? [:] {
      let newCount = counters[other] ?? 0
      guard newCount < oldCount else { continue }
      report(
        "\(id)'s count for \(other) decreased from \(oldCount) to \(newCount).",
        expected: "count at least \(oldCount)", actual: "count \(newCount)")
    }
    lastSeenCounters.value[id] = counters
    for (other, count) in counters where other != id {
      let trueCount = lastSeenCounters.value[other]?[other] ?? 0
      guard count > trueCount else { continue }
      report(
        "\(id)'s count for \(other) is \(count), but \(other) has only reached \(trueCount).",
        expected: "count at most \(trueCount)", actual: "count \(count)")
    }
  }

  private func validate(_ request: Count, from sender: ServerID) {
    if request.sender != sender {
      report(
        "\(sender) sent a count that names \(request.sender) as its sender.",
        expected: "sender \(sender)", actual: "sender \(request.sender)")
    }
    let previousCount = lastSentCounts.value[sender] ?? 0
    if request.value < previousCount {
      report(
        "\(sender) sent \(request.value) after it had already sent \(previousCount).",
        expected: "sends at least \(previousCount)", actual: "sends \(request.value)")
    }
    lastSentCounts.value[sender] = request.value
  }

  private func report(_ summary: String, expected: String, actual: String) {
    guard firstViolation.value == nil else { return }
    firstViolation.value = Violation(
      summary: summary, expected: expected, actual: actual, eventCount: simulation.trace.count)
  }
}
