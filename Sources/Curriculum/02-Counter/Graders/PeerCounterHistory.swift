internal import Contracts
internal import Grading
internal import Raft
internal import Simulator

/// A random series of ticks, messages, and exchanges at one server, compared with a model.
struct PeerCounterHistory<State: CounterContract> {
  typealias Properties = PeerCounterProperties

  /// The kinds of events in a history. Each stage adds to those before it.
  enum Stage: Comparable, Sendable {
    case handlers
    /// One exchange at a time, whose requests also finish one at a time.
    case exchanges
    case overlappingExchanges
    /// Any server of a cluster of any size, with huge counts and long runs of exchanges.
    case anything
  }

  /// A request that's in flight.
  struct PendingRequest {
    let send: ManualNetwork.Send
    /// The count that the peer was known to have at the time. Its reply can't be lower.
    let minReply: Int
  }

  let history: RandomHistory
  let stage: Stage
  let id: ServerID
  let peers: [ServerID]
  let network = ManualNetwork()
  let state: State
  /// The counts that the server should have, without those that are 0.
  var counts: [ServerID: Int] = [:]
  var pending: [PendingRequest] = []
  var peersWithLosses: Set<ServerID> = []
  /// The number of calls to `exchange()` that haven't returned.
  let exchangesInProgress = SharedVariable(0)
  /// The server's counts when an exchange last returned, if one did during the current event.
  let countsAtReturn = SharedVariable<[ServerID: Int]?>(nil)

  init(_ history: RandomHistory, stage: Stage) {
    self.history = history
    self.stage = stage
    var rng: SeededGenerator = history.setup
    var numbers: [Int] = rng.pick([1, 2, 3], [1, 2, 3], [1, 2, 3, 5], [1, 2, 3, 5, 8])
    if stage == .anything {
      numbers = rng.oneIn(15) ? Array(1...40) : rng.pick([4], [1, 2], [7, 3], [1, 2, 3], numbers)
      numbers.swapAt(0, rng.nextIndex(below: numbers.count))
    }
    id = ServerID(numbers[0])
    peers = numbers.dropFirst().map { ServerID($0) }
    state = CounterChecks<State>.makeState(id: id, peers: peers, network: network)
  }

  mutating func run() async throws {
    defer { replyToEverything() }
    history.recordSetup("server", "\(id), whose peers are \(describe(peers))")
    // Rule 2.7.single-server checks where the count starts.
    raise(id, to: await state.counts[id] ?? 0)
    for var rng in history.events { try await playEvent(&rng) }
  }

  private mutating func playEvent(_ rng: inout SeededGenerator) async throws {
    switch rng.int(in: 1...(stage == .handlers ? 3 : 10)) {
    case 1: try await tick()
    case 2 where !peers.isEmpty: try await receiveRequest(&rng)
    case 3 where !peers.isEmpty: try await receiveReply(&rng)
    case 4 where stage == .anything && peers.count < 5 && rng.oneIn(2):
      try await playLongRun(&rng)
    case 5 where stage > .exchanges && !pending.isEmpty: try await finishAllRequests(&rng)
    case 6...9 where !pending.isEmpty: try await finishOneRequest(&rng)
    case _ where stage == .exchanges && !pending.isEmpty: try await finishOneRequest(&rng)
    default:
      let count: Int = stage == .exchanges ? 1 : rng.pick(1, 1, 2)
      history.record(count == 1 ? "exchange()" : "exchange(), called twice concurrently")
      try await startExchanges(count)
    }
  }

  var highestCount: Int { counts.values.max() ?? 0 }

  mutating func raise(_ server: ServerID, to count: Int) {
    if count > counts[server, default: 0] { counts[server] = count }
  }

  /// Returns a count for a message from `peer`, which may be stale, repeated, or new.
  func randomCount(of peer: ServerID, _ rng: inout SeededGenerator) -> Int {
    let known: Int = counts[peer, default: 0]
    if stage == .anything, rng.oneIn(20) { return highestCount + rng.pick(1_000, 1 << 32) }
    return rng.pick(
      0, rng.int(in: 0...known), known, known + 1, known + 2, counts[id, default: 0], highestCount,
      highestCount + rng.int(in: 1...5))
  }
}

// MARK: - The handlers

extension PeerCounterHistory {
  private mutating func tick() async throws {
    let before: [ServerID: Int] = counts
    let expected: Int = highestCount + 1
    counts[id] = expected
    history.record("tick()")
    let count: Int = await state.tick()
    try history.expect(
      Properties.tick,
      "\(id)'s highest known count was \(expected - 1), but tick() returned \(count).",
      [Fact("\(id) before", describe(before))],
      equal: ComparedValue("returns", expected: expected, actual: count))
    try expectCounts(
      await state.counts, Properties.tick,
      "tick() returned \(count), but \(id) has the wrong counts afterward.")
  }

  private mutating func receiveRequest(_ rng: inout SeededGenerator) async throws {
    let peer: ServerID = rng.pick(from: peers)
    let request = Count(sender: peer, value: randomCount(of: peer, &rng))
    history.record("receives \(request)")
    let reply: Count.Reply = await state.receive(request)
    try await expectRecorded(request.value, from: peer, by: Properties.requestHandler)
    let expected = Count.Reply(value: counts[id, default: 0])
    try history.expect(
      reply == expected, Properties.receive.suspecting([Properties.requestHandler]),
      "\(id) didn't reply with its own count.", expected: "\(expected)", actual: "\(reply)")
  }

  private mutating func receiveReply(_ rng: inout SeededGenerator) async throws {
    let peer: ServerID = rng.pick(from: peers)
    let reply = Count.Reply(value: randomCount(of: peer, &rng))
    history.record("receives \(reply) from \(peer)")
    await state.receive(reply, from: peer)
    try await expectRecorded(reply.value, from: peer, by: Properties.replyHandler)
  }

  private mutating func expectRecorded(_ count: Int, from peer: ServerID, by handler: String)
    async throws
  {
    let known: Int = counts[peer, default: 0]
    raise(peer, to: count)
    let actual: [ServerID: Int] = await state.counts
    try history.expect(
      actual[peer, default: 0] >= known, Properties.monotonic.suspecting([handler]),
      "\(id)'s count for \(peer) was \(known), but a message lowered it.",
      expected: "count \(max(known, count))", actual: "count \(actual[peer, default: 0])")
    try expectCounts(
      actual, Properties.receive.suspecting([handler]),
      "\(id)'s counts are wrong after a message from \(peer).")
  }

  /// Compares the server's counts with the model's. A count of 0 is the same as none.
  func expectCounts(
    _ actual: [ServerID: Int], _ property: @autoclosure () -> RandomHistory.Property,
    _ summary: @autoclosure () -> String
  ) throws {
    let nonzero: [ServerID: Int] = actual == counts ? actual : actual.filter { $0.value != 0 }
    try history.expect(
      nonzero == counts, property(), summary(), expected: describe(counts),
      actual: describe(nonzero))
  }

  func describe(_ counts: [ServerID: Int]) -> String { CounterChecks<State>.list(counts) }

  func describe(_ servers: [ServerID]) -> String {
    servers.isEmpty ? "nobody" : servers.map(\.description).joined(separator: ", ")
  }
}
