internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

enum ReadEvent: CaseIterable {
  case read, write, heartbeat, replies, delay, loss, election, reelection, rivalElection
  case rivalWrite, rivalEntries, restart, timeout, partition, recovery, pause, quorumRound

  var weight: Int {
    switch self {
    case .read, .replies: 6
    case .write, .heartbeat, .election, .rivalWrite, .rivalEntries: 3
    case .delay, .rivalElection, .timeout, .pause, .quorumRound: 2
    case .loss, .reelection, .restart, .partition, .recovery: 1
    }
  }
}

extension ReadHistory {
  func run() async throws {
    var events = drawEvents()
    let mayFollow = (step == 6 || stage == .nonLeader) && !peers.isEmpty
    if stage.startsAsFollower || mayFollow && rng.oneIn(2) {
      events.removeAll { $0 == .election && stage != .turnover && !rng.oneIn(3) }
      await electRival(server, includesS1: true)
      await hearFromRival(server, maxCount: 100)
    } else if !rng.oneIn(stage == .nonLeader ? 2 : 8) {
      try await elect(server)
    }
    try await settle()
    switch stage {
    case .longTerm: try await leadForLong()
    case .longOutage: try await loseManyRounds()
    case .backlog: try await readBehindBacklog()
    default: break
    }
    let callOdds = step >= 3 ? rng.pick(0, 3, 1) : 0
    let final = rng
    for event in history.events {
      rng = event
      switch stage {
      case .sharing: try await commitBetweenCalls()
      case .overtaking: try await overtakeCall()
      case .queueing: try await disturbQueue()
      default:
        if try await perform(rng.pick(from: events)) { try await settle() }
        guard rng.oneIn(callOdds) else { continue }
        try await startCall()
        try await settle()
      }
    }
    rng = final
    // One more call shows what state the history has left S1 in.
    if calls.isEmpty { try await startCall() }
    try await recover()
    if stage == .queueing { try await serveInEveryRole() }
  }

  /// Starts a call, and holds back its replies until something has changed and another has begun.
  private func overtakeCall() async throws {
    let change: [ReadEvent] = rng.pick(
      [.write, .heartbeat], [.loss, .write, .heartbeat], [.rivalElection],
      [.rivalElection, .rivalEntries],
      [.rivalElection, .rivalEntries], [.rivalElection, .election], [.reelection, .heartbeat])
    for event in [.write, .read, .heartbeat, .delay] + change + [.read, .replies, .replies] {
      if try await perform(event) { try await settle() }
    }
  }

  /// Returns the events to draw from. An event that appears more often is more likely.
  private func drawEvents() -> [ReadEvent] {
    switch stage {
    case .stableLeader:
      [.read, .read, .write, .heartbeat, .replies, .loss, .recovery, .quorumRound, .quorumRound]
    case .follower, .backlog:
      [.read, .rivalWrite, .delay, .replies, .rivalEntries].flatMap { [$0, $0, $0] }
        + rng.pick([], [.reelection], [.recovery], [.rivalElection, .loss])
    case .turnover:
      [
        .read, .read, .quorumRound, .replies, .replies, .rivalWrite, .rivalWrite, .rivalElection,
        .election, .election,
      ]
        + rng.pick([], [.reelection], [.restart], [.rivalEntries])
    default:
      // Leave some events out and make others frequent, so that histories differ in kind.
      ReadEvent.allCases.flatMap {
        repeatElement($0, count: $0.weight * rng.pick($0.weight > 2 ? 1 : 0, 1, 1, 3))
      }
    }
  }

  /// Starts an event, and returns whether S1 has yet to react to it.
  func perform(_ event: ReadEvent) async throws -> Bool {
    switch event {
    case .read: try await startCall()
    case .write where isLeader: write()
    case .write, .rivalWrite:
      writeThroughRival()
      return false
    case .heartbeat where isLeader || timers.heartbeat.isRunning: try await sendRound()
    case .quorumRound where isLeader && !peers.isEmpty:
      try await sendRound()
      let fastest = peers.shuffled(using: &rng).prefix(quorum.size - 1)
      let rpcs = network.inFlight.filter { $0.round == round && fastest.contains($0.peer) }
      deliver(rpcs)
      record("In response to round \(round), \(rpcs.map(describeReply).joined(separator: "; ")).")
    case .replies, .delay, .loss: return try await transmit(event)
    case .election where !isLeader: try await elect(server)
    case .reelection where isLeader: try await reelect(server)
    case .reelection where rival != nil:
      await electRival(server, candidate: rival, includesS1: false)
      await hearFromRival(server, maxCount: rng.pick(0, 1, 100))
    case .rivalElection: await electRival(server, includesS1: rng.oneIn(2))
    case .rivalEntries where rival != nil:
      await hearFromRival(server, maxCount: rng.pick(0, 1, 1, 100), isDelayed: rng.oneIn(3))
    case .restart:
      record("S1 crashes and restarts.")
      start(from: report.persistent)
    case .timeout where step >= 5 && isLeader: try await timeOut()
    case .partition where step >= 5 && isLeader && !peers.isEmpty: try await partition()
    case .recovery: try await recover()
    case .pause:
      advance(by: .milliseconds(rng.int(in: 1...100)))
      return false
    default: return false
    }
    return true
  }

  func write() {
    let command = makeWrite()
    log.append(LogEntry(term: report.currentTerm, command: command))
    record("A client submits “\(command.text)” to S1, which appends it at index \(log.lastIndex).")
    history.simulation.spawn { [server] in _ = await server?.submit(command) }
  }

  // MARK: - Elections

  private func elect(_ server: isolated State) throws {
    if !rng.oneIn(4) { hearFromRival(server, maxCount: 100, isDelayed: rng.oneIn(2)) }
    guard !isLeader else { return }
    let voters = peers.filter { _ in !rng.oneIn(8) }
    advance(by: electionTimeout)
    awaitPromises(of: voters + [1])
    try collectVotes(from: voters, for: server.becomeCandidate(), server)
  }

  func collectVotes(from voters: [ServerID], for request: RequestVote, _ server: isolated State)
    throws
  {
    let oldLog: Log = log
    for voter in voters where server.report.role == .candidate {
      guard let reply = models[voter]?.receive(request) else { continue }
      server.receive(reply, from: voter, to: request)
    }
    observe(server)
    record("S1 \(isLeader ? "wins" : "starts") an election in term \(request.term).")
    if isLeader { try expectNoOp(after: oldLog) }
  }

  /// Deposes S1 and tries to reelect it, before any of its waiting tasks can resume.
  private func reelect(_ server: isolated State) throws {
    guard !peers.isEmpty else { return }
    record("S1's waiting tasks don't get to run until after its next election.")
    electRival(server, includesS1: true)
    if rng.oneIn(2) { writeThroughRival() }
    try elect(server)
  }

  /// Fires the leader's election timer. A timeout is long enough for at least one more round.
  private func timeOut() async throws {
    try await sendRound()
    advance(by: electionTimeout)
    let (before, responders) = (report, sinceTimeout.peers)
    record("S1's election timer fires.")
    timers.election.expire()
    history.simulation.spawn { [server] in await server?.electionTimeoutElapsed() }
    try await runTasks(mayStepDown: true)
    try expectCheckQuorum(before: before, responders: responders)
  }

  /// Leaves the leader one server short of a quorum.
  private func partition() async throws {
    let (term, reachable) = (
      report.currentTerm, peers.shuffled(using: &rng).prefix(quorum.size - 2)
    )
    record(
      "For three election timeouts, "
        + (reachable.isEmpty ? "no peer replies." : "only \(reachable.listed) can reply."))
    isQuiet = true
    defer { isQuiet = false }
    // A reply from before the partition may count for the first timeout, and a solution may be
    // patient enough to wait for two more.
    for _ in 1...3 where isLeader && report.currentTerm == term {
      try await sendRound()
      deliver(network.inFlight.filter { $0.round == round && reachable.contains($0.peer) })
      try await runTasks()
      if isLeader { try await timeOut() }
    }
    try expectSteppedDown(from: term)
  }

  // MARK: - Messages

  /// Delivers, delays or drops one RPC, or several from the same round.
  private func transmit(_ event: ReadEvent) async throws -> Bool {
    let inFlight = network.inFlight
    guard let latest = inFlight.last else { return false }
    let rpc = rng.pick(latest, inFlight[0], rng.pick(from: inFlight))
    let skipOdds = rng.pick(0, 2, 1)
    let rpcs = inFlight.filter {
      $0 === rpc || rpc.round != nil && $0.round == rpc.round && !rng.oneIn(skipOdds)
    }
    var name: String { rpc.round.map { "round \($0)" } ?? "S1's \(rpc.request.kind.request)" }
    switch event {
    case .delay:
      for rpc in rpcs { rpc.reply = rpc.reply ?? reply(to: rpc.request, from: rpc.peer) }
      record("The network delivers \(name) to \(rpcs.map(\.peer).listed), but delays any reply.")
      return false
    case .loss:
      record("The network drops \(name) to \(rpcs.map(\.peer).listed).")
      for rpc in rpcs { finish(rpc, with: nil) }
    default:
      advance(by: .milliseconds(rng.pick(1, 5, 20)))
      deliver(rpcs)
      record("In response to \(name), \(rpcs.map(describeReply).joined(separator: "; ")).")
      if let reply = rpc.reply?.base as? ReadIndex.Reply { try await expectUnaffected(by: reply) }
    }
    return true
  }

  private func describeReply(to rpc: HeldNetwork.RPC) -> String {
    guard let reply = rpc.reply else { return "\(rpc.peer) sends nothing" }
    if reply.term > rpc.request.term { return "\(rpc.peer) reports term \(reply.term)" }
    switch reply.base {
    case let reply as AppendEntries.Reply:
      return "\(rpc.peer) \(reply.success ? "acknowledges it" : "rejects the entries")"
    case let reply as ReadIndex.Reply:
      return "\(rpc.peer) returns \(reply.index.map { "index \($0)" } ?? "no index")"
    default: return "\(rpc.peer) replies"
    }
  }

  func deliver(_ rpcs: [HeldNetwork.RPC]) {
    for rpc in rpcs {
      rpc.reply = rpc.reply ?? reply(to: rpc.request, from: rpc.peer)
      finish(rpc, with: rpc.reply)
    }
  }

  /// Passes a reply to S1, or fails the RPC, and notes what that proves for each pending call.
  func finish(_ rpc: HeldNetwork.RPC, with reply: AnyMessage?) {
    network.finish(rpc, with: reply)
    noteTerm(of: reply, to: rpc)
    for call in calls { call.note(reply, to: rpc, lease: lease) }
    if reply != nil, rpc.round != nil, rpc.request.term < report.currentTerm { hasOldReply = true }
    guard rpc.isAcknowledged(by: reply) else { return }
    let isRejection = (reply?.base as? AppendEntries.Reply)?.success == false
    for call in calls {
      let isOvertaken = rpc.round ?? .max <= call.start.round && call.responders.contains(rpc.peer)
      if isRejection || isOvertaken { call.hasUnusualReply = true }
    }
    if rpc.number >= acknowledged[rpc.peer]?.number ?? 0 { acknowledged[rpc.peer] = rpc }
    answered[rpc.peer] = max(answered[rpc.peer] ?? 0, rpc.round ?? 0)
    if rpc.request.term == report.currentTerm, rpc.round ?? 0 > sinceTimeout.round {
      sinceTimeout.peers.insert(rpc.peer)
    }
  }

  /// Fires the heartbeat timer.
  func sendRound() async throws {
    if !isHeartbeatDue { advance(by: .milliseconds(50)) }
    isHeartbeatDue = false
    round += 1
    record(isLeader ? "S1 starts heartbeat round \(round)." : "S1's heartbeat timer fires.")
    timers.heartbeat.expire()
    let (sentCount, wasLeader) = (network.sentCount, isLeader)
    HeldNetwork.round.withValue(round) {
      _ = history.simulation.spawn { [self] in
        await step >= 3 ? server.heartbeatIntervalElapsed() : sendEntries(server)
      }
    }
    try await runTasks()
    if step >= 3 { try expectRound(since: sentCount, wasLeader: wasLeader) }
  }

  /// Replaces `heartbeatIntervalElapsed` in the steps before it's written.
  private func sendEntries(_ server: isolated State) {
    for peer in peers where isLeader && report.nextIndex[peer] ?? 1 > report.log.baseIndex {
      let request = server.makeAppendEntries(for: peer)
      history.simulation.spawn { [network] in
        guard let reply = try? await network.send(request, to: peer) else { return }
        await server.receive(reply, from: peer, to: request)
      }
    }
  }

  /// Lets S1 react to an event. If it fires its heartbeat timer, the round usually starts at once.
  func settle() async throws {
    try await runTasks()
    if isHeartbeatDue, !rng.oneIn(6) { try await sendRound() }
  }
}
