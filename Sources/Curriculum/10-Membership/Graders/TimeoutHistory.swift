internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// Runs S1's election timer in a fixed configuration, while things happen during its pre-votes.
///
/// Timeouts pile up behind silent peers, so an answer's calls may overlap, take turns or be
/// canceled. Instead of predicting which, the history checks that the requests S1 really sent
/// justify what it did. It's confined to the simulation's thread.
final class TimeoutHistory<State: MembershipContract>: @unchecked Sendable {
  /// What the history does when S1's election timer is due.
  enum Trigger {
    case timeout
    /// Calls `requestPreVotes()`, unless an earlier call is waiting.
    case call
    /// Calls it regardless.
    case overlappingCall
  }

  private enum Event: CaseIterable {
    case timeout, heartbeat, steadyLeader, voteRequest, newTerm, pause, nextReply, outage

    var weight: Int { self == .timeout ? 5 : self == .heartbeat ? 2 : 1 }
  }

  static var minimumTimeout: Duration { .milliseconds(150) }

  let history: RandomHistory
  let trigger: Trigger
  let harness: ServerHarness<State>
  let peers: ElectionPeers
  let quorum: Quorum
  var report: ServerReport = ServerReport(persistent: PersistentState())
  /// When the election timer fired, or `requestPreVotes()` was called.
  var triggerTimes: [Duration] = []
  /// When S1 accepted each heartbeat, and in which term.
  var contacts: [(term: Term, time: Duration)] = []
  /// The calls of `requestPreVotes()` whose results haven't been checked, oldest first.
  var calls: [PreVoteCall] = []
  var hasWonPreVote: Bool = false
  var checkedRequestCount: Int = 0
  /// When S1 was first seen as the leader of its current term.
  var leadershipStart: Duration?
  private var timerDue: Duration = .zero
  private var isQuiet: Bool = false
  private var rng: SeededGenerator

  var now: Duration { harness.simulation.now }

  init(_ history: RandomHistory, trigger: Trigger) {
    self.history = history
    self.trigger = trigger
    rng = history.setup
    let size: Int = rng.pick(3, 3, 4, 5)
    let peers = ElectionPeers(RaftTesting.peers(of: 1, clusterSize: size), history.simulation)
    self.peers = peers
    quorum = Quorum(of: size)
    let folder = SimulatedFolder(simulation: history.simulation)
    folder.syncLatency = 50...100
    harness = ServerHarness(history.simulation, servers: size, folder: folder) {
      peers.reply(to: $0, from: $1)
    }
    timerDue = drawTimeout()
    history.recordSetup("cluster", "\(size) servers; a lost request times out after 500 ms")
  }

  func run() async throws {
    let events: [Event] = Event.allCases.flatMap { event in
      repeatElement(event, count: event.weight * (event == .timeout ? 1 : rng.pick(0, 1, 1, 2)))
    }
    let final: SeededGenerator = rng
    for event in history.events {
      rng = event
      try await perform(rng.pick(from: events))
    }
    rng = final
    try await finish()
  }

  private func perform(_ event: Event) async throws {
    switch event {
    case .timeout:
      if !rng.oneIn(4) { peers.drawAnswers(using: &rng) }
      try await advanceToTimeout()
      try await advance(by: .milliseconds(rng.pick(0, 0, 4, 30)))
    case .heartbeat: try await hearFromLeader(count: 1)
    case .steadyLeader: try await hearFromLeader(count: 14)
    case .voteRequest:
      let candidate: ServerID = rng.pick(from: peers.ids)
      let term: Term = peers.startTerm(on: candidate, after: report.currentTerm)
      record("\(candidate) asks S1 for its vote in term \(term)")
      await harness.deliver(RequestVote(term: term, candidateID: candidate))
      try await advance(by: .zero)
    case .newTerm: moveAhead(rng.pick(from: peers.ids))
    case .pause:
      let duration: Duration = .milliseconds(rng.pick(10, 60, 140, 520))
      record("\(ResultFormatter.describe(duration)) pass")
      try await advance(by: duration)
    case .nextReply:
      // The next event then races with whatever the reply or the failure wakes.
      let time: Duration = min(await harness.simulation.nextActivityTime(), timerDue)
      await harness.wait(until: time)
      if time < timerDue { try await perform(rng.pick(.heartbeat, .voteRequest)) }
    case .outage: try await isolate(timeoutCount: rng.pick(3, 3, 8))
    }
  }

  func record(_ text: @autoclosure () -> String) {
    guard !isQuiet else { return }
    history.record("(\(now.nanoseconds / 1_000_000) ms) \(text())")
  }

  // MARK: - Other servers

  private func hearFromLeader(count: Int) async throws {
    report = await harness.server.report
    let (leader, term) = peers.chooseLeader(atLeast: report.currentTerm, using: &rng)
    record(
      "\(leader), leader of term \(term), sends S1 "
        + (count == 1 ? "a heartbeat" : "\(count) heartbeats, 50 ms apart"))
    for number in 1...count {
      let reply = await harness.deliver(AppendEntries(term: term, leaderID: leader))
      if reply?.term == term { contacts.append((term, now)) }
      try await advance(by: number < count ? .milliseconds(50) : .zero)
    }
  }

  private func moveAhead(_ peer: ServerID) {
    let term: Term = peers.startTerm(on: peer, after: report.currentTerm)
    record("\(peer) moves to term \(term), but S1 doesn't hear of it")
  }

  private func isolate(timeoutCount: Int) async throws {
    record("S1 can't reach any peer for \(timeoutCount) election timeouts")
    peers.answer(from: [])
    isQuiet = true
    defer { isQuiet = false }
    for _ in 1...timeoutCount { try await advanceToTimeout() }
  }

  /// Lets S1 reach a quorum, perhaps after a long outage, and checks that it can still be elected.
  private func finish() async throws {
    if rng.oneIn(8) { try await isolate(timeoutCount: 50) }
    let count: Int = rng.pick(quorum.size - 1, quorum.size - 1, peers.ids.count)
    let reachable: [ServerID] = Array(peers.ids.shuffled(using: &rng).prefix(count))
    if !rng.oneIn(3) { moveAhead(reachable[0]) }
    record("from now on, \(reachable.listed) would vote for S1, and can be reached in 8 ms")
    peers.answer(from: reachable)
    isQuiet = true
    hasWonPreVote = false
    // An answer may wait out a lost request, and then another while it learns of the higher term.
    // If it retries them, that takes twice as long.
    let limit: Duration = .seconds(5)
    let deadline: Duration = now + limit
    while !hasSucceeded, now < deadline { try await advance(by: .milliseconds(50)) }
    try expectSuccess(within: limit)
    guard case .timeout = trigger else { return }
    try history.expect(no: await harness.findUnreachedPeer(), .recovers)
    try history.expect(no: await harness.findUnservedClient("put x 1"), .recovers)
  }

  var hasSucceeded: Bool {
    guard case .timeout = trigger else { return hasWonPreVote }
    return report.role == .leader && peers.acknowledgedTerm == report.currentTerm
      && report.currentTerm >= peers.highestReachableTerm
  }

  // MARK: - Time

  private func drawTimeout() -> Duration {
    now + Self.minimumTimeout + .milliseconds(rng.pick(1, 10, 60, 150))
  }

  /// Lets time pass, and fires the election timer whenever it's due.
  private func advance(by duration: Duration) async throws {
    let end: Duration = now + duration
    repeat {
      try await runTasks(until: min(end, timerDue))
      if timerDue <= now { try await fire() }
    } while now < end
  }

  private func advanceToTimeout() async throws {
    try await runTasks(until: now)
    // A server that restarts its timer whenever a quorum replies may never time out.
    for _ in 1...3 where timerDue > now { try await runTasks(until: timerDue) }
    if timerDue <= now { try await fire() }
  }

  private func runTasks(until time: Duration) async throws {
    await harness.run(until: time, pollInterval: .milliseconds(5))
    // This is long enough for an fsync.
    await harness.wait(for: .milliseconds(1))
    // The restart may have been earlier, but a timer that fires late is harmless.
    if harness.timers.election.takeEffect() != nil { timerDue = drawTimeout() }
    try await checkEverything()
  }

  private func fire() async throws {
    timerDue = drawTimeout()
    switch trigger {
    case .timeout:
      record("S1's election timer fires; \(peers.description)")
      harness.fireElectionTimer()
    case .call, .overlappingCall:
      guard trigger == .overlappingCall || calls.isEmpty else { return }
      record("S1 calls `requestPreVotes()`; \(peers.description)")
      let call = PreVoteCall(start: now)
      calls.append(call)
      harness.simulation.spawn { [server = harness.server] in
        call.result = await server.requestPreVotes()
      }
    }
    triggerTimes.append(now)
    try await runTasks(until: now)
  }
}

/// A call of `requestPreVotes()`. It's confined to the simulation's thread.
final class PreVoteCall: @unchecked Sendable {
  let start: Duration
  var result: Bool?

  init(start: Duration) { self.start = start }
}
