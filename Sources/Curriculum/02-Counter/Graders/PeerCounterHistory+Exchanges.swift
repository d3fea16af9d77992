internal import Contracts
internal import Grading
internal import Raft
internal import Simulator

/// The events that start exchanges and finish their requests.
extension PeerCounterHistory {
  mutating func startExchanges(_ number: Int) async throws {
    let isAlone: Bool = number == 1 && pending.isEmpty
    let values: [Int] = (1...number).map { highestCount + $0 }
    raise(id, to: highestCount + number)
    for _ in 1...number {
      exchangesInProgress.value += 1
      history.simulation.spawn { [state, countsAtReturn, exchangesInProgress] in
        await state.exchange { counts in
          countsAtReturn.value = counts
          exchangesInProgress.value -= 1
        }
      }
    }
    await history.simulation.waitUntilIdle()
    let sends: [ManualNetwork.Send] = network.takeNewSends()
    pending += sends.map { PendingRequest(send: $0, minReply: counts[$0.peer, default: 0]) }
    try await verifyRecipients(of: sends, exchangeCount: number, isAlone: isAlone)
    let property = isAlone ? Properties.sends : Properties.ownCount
    for peer in peers {
      let expected: [Count] = values.map { Count(sender: id, value: $0) }
      let actual: [Count] = sends.filter { $0.peer == peer }.map(\.request)
      try history.expect(
        actual == expected, property,
        "\(id)'s highest known count was \(values[0] - 1), and it sent \(peer) the wrong request.",
        expected: "sends \(describe(expected))", actual: "sends \(describe(actual))")
    }
    try expectCounts(
      await state.counts, Properties.sends, "\(id) didn't tick exactly once per exchange.")
    try verifyProgress(Properties.sends)
  }

  private mutating func verifyRecipients(
    of sends: [ManualNetwork.Send], exchangeCount: Int, isAlone: Bool
  ) async throws {
    let expected: [ServerID] = peers.flatMap { repeatElement($0, count: exchangeCount) }.sorted()
    let actual: [ServerID] = sends.map(\.peer).sorted()
    guard actual != expected else { return }
    var property = Properties.sends
    var summary = "\(id) didn't send exactly one request to each peer."
    if let stray = actual.first(where: { !peers.contains($0) }) {
      summary =
        stray == id
        ? "\(id) sent a message to itself." : "\(id) contacted \(stray), which isn't a peer."
    } else if actual.count < expected.count {
      // Find out whether the missing requests are only late.
      replyToEverything()
      await history.simulation.waitUntilIdle()
      let lateCount: Int = network.takeNewSends().count
      if actual.count + lateCount == expected.count {
        property = isAlone ? Properties.concurrent : Properties.ownCount
        summary = "\(id) waited for a reply before it sent all of its requests."
      } else if let peer = peers.first(where: {
        peersWithLosses.contains($0) && !actual.contains($0)
      }) {
        property = Properties.lost
        summary = "\(id) skipped \(peer), which had failed to reply to earlier requests."
      }
    }
    try history.expect(
      false, property, summary, expected: "sends to \(describe(expected))",
      actual: "sends to \(describe(actual))")
  }

  mutating func finishOneRequest(_ rng: inout SeededGenerator) async throws {
    let request: PendingRequest = pending.remove(at: rng.nextIndex(below: pending.count))
    let outcome: ManualNetwork.Outcome = randomOutcome(of: request, &rng)
    history.record(describe(outcome, of: request))
    try await finish([(request, outcome)])
  }

  mutating func finishAllRequests(_ rng: inout SeededGenerator) async throws {
    let outcomes = pending.map { ($0, randomOutcome(of: $0, &rng)) }
    pending = []
    history.record(
      "at the same moment, " + outcomes.map { describe($1, of: $0) }.joined(separator: "; "))
    try await finish(outcomes)
  }

  /// Runs many exchanges in a row, while some peers are down or slow and the others are idle.
  mutating func playLongRun(_ rng: inout SeededGenerator) async throws {
    let silent: [ServerID] = peers.filter { _ in rng.oneIn(2) }
    let isSlow: Bool = rng.oneIn(4)
    let count: Int = isSlow ? 12 : rng.pick(6, 6, 12, 12, 25, 110)
    let silence: String = isSlow ? "stays in flight" : "is lost"
    history.record(
      "exchange(), \(count) times in a row. "
        + (silent.isEmpty ? "" : "Every request to \(describe(silent)) \(silence). ")
        + "Any reply repeats the peer's last count.")
    for _ in 1...count {
      try await startExchanges(1)
      let requests = pending.suffix(peers.count)
      pending.removeLast(peers.count)
      var outcomes: [(PendingRequest, ManualNetwork.Outcome)] = []
      for request in requests {
        if !silent.contains(request.send.peer) {
          outcomes.append((request, .reply(request.minReply)))
        } else if isSlow {
          pending.append(request)
        } else {
          outcomes.append((request, .loss))
        }
      }
      try await finish(outcomes)
    }
  }

  /// Lets every exchange end, even one that retries until it gets a reply.
  func replyToEverything() {
    network.repliesImmediately.value = true
    for send in pending.map(\.send) + network.takeNewSends() { send.gate.open(with: .reply(0)) }
  }

  private func randomOutcome(of request: PendingRequest, _ rng: inout SeededGenerator)
    -> ManualNetwork.Outcome
  {
    if rng.oneIn(3) { return .loss }
    return .reply(max(request.minReply, randomCount(of: request.send.peer, &rng)))
  }

  private mutating func finish(_ outcomes: [(PendingRequest, ManualNetwork.Outcome)]) async throws {
    let before: [ServerID: Int] = counts
    var property = Properties.concurrent
    for (request, outcome) in outcomes {
      switch outcome {
      case .reply(let count): raise(request.send.peer, to: count)
      case .loss:
        peersWithLosses.insert(request.send.peer)
        property = Properties.lost
      }
      request.send.gate.open(with: outcome)
    }
    await history.simulation.waitUntilIdle()
    if let extra = network.takeNewSends().first {
      extra.gate.open(with: .reply(0))
      try history.expect(
        false, property, "\(id) sent \(extra.peer) another request, without a new exchange.",
        expected: "sends nothing", actual: "sends \(extra.request)")
    }
    let actual: [ServerID: Int] = await state.counts
    for (server, count) in before.sorted(by: { $0.key < $1.key }) {
      try history.expect(
        actual[server, default: 0] >= count, Properties.neverDecreases,
        "\(id)'s count for \(server) decreased.", expected: "count at least \(count)",
        actual: "count \(actual[server, default: 0])")
    }
    try expectCounts(
      actual, counts == before ? property : Properties.concurrent,
      "\(id)'s counts don't match the replies that have arrived.")
    try verifyProgress(property)
  }

  /// Checks that exactly those exchanges have returned that have no request in flight.
  ///
  /// - Parameter cause: The property to report if the event made the server cancel a request.
  private func verifyProgress(_ cause: RandomHistory.Property) throws {
    if let canceled = network.firstCanceled.value {
      try history.expect(
        false, cause, "\(id) stopped waiting for \(canceled.peer) to reply to \(canceled.request).",
        expected: "request stays in flight", actual: "request is canceled")
    }
    let expected: Int = Set(pending.map(\.send.request.value)).count
    let actual: Int = exchangesInProgress.value
    try history.expect(
      actual == expected, actual < expected ? Properties.sends : Properties.returns,
      actual < expected
        ? "exchange() returned without waiting for the last reply."
        : "An exchange has no request in flight, but it hasn't returned.",
      expected: "exchanges in progress: \(expected)", actual: "exchanges in progress: \(actual)")
    guard let counts = countsAtReturn.value else { return }
    countsAtReturn.value = nil
    try expectCounts(
      counts, Properties.lost, "exchange() returned before it had recorded every reply.")
  }

  private func describe(_ outcome: ManualNetwork.Outcome, of request: PendingRequest) -> String {
    let send: ManualNetwork.Send = request.send
    switch outcome {
    case .reply(let count): return "\(send.peer) replies \(count) to \(send.request)"
    case .loss: return "\(send.request) to \(send.peer) times out"
    }
  }

  private func describe(_ requests: [Count]) -> String {
    requests.map(\.description).joined(separator: " and ")
  }
}

extension CounterContract {
  /// Runs an exchange, and reports the counts before any other task can change them.
  fileprivate func exchange(reportingTo report: @Sendable ([ServerID: Int]) -> Void) async {
    await exchange()
    report(counts)
  }
}
