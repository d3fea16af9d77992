package import Contracts
package import Grading
internal import Platform
package import Raft
package import Simulator
package import Tracing

extension CheckContext {
  /// Plays with the learner's server among scripted peers.
  ///
  /// - Parameters:
  ///   - disk: what is on the server's own disk; nil where its host saves for it.
  ///   - founders: the servers with which the cluster began; nil for all.
  ///   - seeds: under how many seeds; nil for once, in the plain order of arrival.
  ///   - script: what its peers answer. Where none is given, none can be reached.
  package func withServer<State: RaftServer>(
    _: State.Type, servers: Int = 3, id: ServerID = 1,
    saved: PersistentState = PersistentState(), disk: DiskContents? = nil,
    founders: [ServerID]? = nil, seeds: UInt64? = nil,
    peers script: @escaping ScriptedPeers.Script = { _, _ in .unreachable() },
    _ body: @escaping @Sendable (ServerHarness<State>) async throws -> Void
  ) throws {
    @Sendable func play(_ simulation: Simulation) async throws {
      let seed = UInt64(simulation.randomInt(below: 1 << 30))
      let folder = disk.map { SimulatedFolder($0, in: simulation, seed: seed) }
      try await body(
        ServerHarness(
          simulation, servers: servers, id: id, saved: saved, folder: folder, founders: founders,
          script))
    }
    if let seeds { try self.runSeeds(seeds, play) } else { try runOnce(play) }
  }

  /// Runs `body` for one size under every schedule, and for a larger one under seeds: there, even
  /// the reference has too many schedules to try them all.
  package func everySchedule(
    of small: Int, andSeedsOf large: Int,
    _ body: @escaping @Sendable (Simulation, _ servers: Int) async throws -> Void
  ) throws {
    try runEverySchedule { try await body($0, small) }
    try runSeeds(100) { try await body($0, large) }
  }
}

/// The learner's server among scripted peers: S1, unless its number is what a check is about.
///
/// The scene is the server's host. It starts a conversation in a task of its own and waits for
/// none. So checks judge what the server sends and reports as time passes, and not when a call
/// returns.
package struct ServerHarness<State: RaftServer>: Sendable {
  package let simulation: Simulation
  package let id: ServerID
  package let peers: [ServerID]
  package let network: ScriptedPeers
  package let timers = RecordedTimers()
  /// When the heartbeat timer elapses next; nil while it does not run.
  private let heartbeatDue = Locked<Duration?>(nil)
  /// Pieces of logs, for `whole`.
  let logFragments: Locked<[Log]>
  package let server: State
  /// The server's own disk; nil where its host saves for it.
  package let folder: SimulatedFolder?

  package init(
    _ simulation: Simulation, servers: Int, id: ServerID = 1,
    saved: PersistentState = PersistentState(), folder: SimulatedFolder? = nil,
    lease: Duration? = nil, founders: [ServerID]? = nil, _ script: @escaping ScriptedPeers.Script
  ) {
    self.simulation = simulation
    self.id = id
    self.folder = folder
    logFragments = Locked([saved.log])
    peers = RaftTesting.peers(of: id, in: servers)
    simulation.clearAttachments()
    network = ScriptedPeers(of: id, simulation, script)
    server = State(
      ServerSetup(
        id: id, peers: peers, network: network, electionTimer: timers.election,
        heartbeatTimer: timers.heartbeat, saved: saved, folder: folder,
        lease: lease.map { Lease(duration: $0) { simulation.now } }, founders: founders,
        clock: ServerClock { simulation.now }))
    network.record(.started(id, ServerReport(persistent: saved)), of: id)
    for peer in peers {
      network.record(.started(peer, ServerReport(persistent: PersistentState())), of: peer)
    }
  }

  /// Makes the server the leader of the next term, by its rules alone. Its first heartbeat is due.
  package func makeLeader() async {
    let peers = peers
    await invoke(handler: "becomeCandidate, and votes of its peers") { server in
      let request = server.becomeCandidate()
      for peer in peers where server.report.role == .candidate {
        let reply = RequestVote.Reply(term: request.term, voteGranted: true)
        server.receive(reply, from: peer, to: request)
      }
    }
    timers.clearEffects()
    heartbeatDue.value = simulation.now
    let report = await server.report
    // Where a rule of elections is not right yet, the server does not lead, and its messages show
    // that.
    let deed = report.role == .leader ? "leads" : "has every vote, and is a \(report.role.rawValue)"
    simulation.record("\(id)", "\(deed) in term \(report.currentTerm)")
  }

  /// S1 gets a request for its vote in term 5, from S3.
  package func deliverTerm5VoteRequest() async {
    await deliver(RequestVote(term: 5, candidateID: 3))
  }

  /// S1 gets a request of a peer.
  ///
  /// - Returns: what it replies.
  @discardableResult
  package func deliver<R: RaftRequest>(_ request: R) async -> R.Reply? {
    let message = AnyMessage(request)
    if let new = request as? AppendEntries { remember(new.entries, after: new.prevLogIndex) }
    simulation.record("\(request.sender)", "sends \(id) \(message.shortDescription)")
    let number = network.recordSent(message, by: request.sender, to: id)
    simulation.recordEvent(Trace.Event(.delivered, id, peer: request.sender, number: number))
    let reply = await invoke(handler: message.kind.request) {
      $0.deliver(message)
    } describe: { event, reply in
      (event.peer, event.number) = (request.sender, number)
      event.message = reply.map { Trace.Message($0.base) }
    }
    return reply?.base as? R.Reply
  }

  /// Calls rules of the server as one step, and keeps for the picture what they changed.
  @discardableResult
  package func invoke<Result: Sendable>(
    handler rule: String, _ call: @Sendable (isolated State) -> Result,
    describe: (inout Trace.Event, Result) -> Void = { _, _ in }
  ) async -> Result {
    let (before, result, after) = await server.visit { ($0.report, call($0), $0.report) }
    var event = Trace.Event.changed(id, by: rule, from: before, to: after)
    describe(&event, result)
    network.record(event, of: id)
    return result
  }

  /// Notes for the picture what the server's disk holds now.
  package func recordSave(_ disk: PersistentState, before: PersistentState) {
    simulation.recordEvent(.saved(id, disk, before: before))
  }

  /// The election timer elapses.
  package func fireElectionTimer() {
    simulation.record("host", "election timeout")
    simulation.recordEvent(.timer(.timerElapsed, .election, of: id))
    timers.election.expire()
    simulation.spawn { await server.electionTimeoutElapsed() }
  }

  /// The heartbeat timer elapses.
  package func fireHeartbeatTimer() {
    simulation.record("host", "heartbeat interval")
    simulation.recordEvent(.timer(.timerElapsed, .heartbeat, of: id))
    timers.heartbeat.expire()
    heartbeatDue.value = nil
    simulation.spawn { await server.heartbeatIntervalElapsed() }
  }

  /// Lets virtual time pass until `time`; the timers stand still.
  package func wait(until time: Duration) async {
    if time > simulation.now { try? await simulation.clock.sleep(for: time - simulation.now) }
  }

  /// Lets virtual time pass until `time`, in which the heartbeat timer elapses whenever it is due:
  /// after 50 ms, or at once where the server fires it.
  ///
  /// - Parameter pause: how often the host looks whether a rule has called the timer.
  package func run(until time: Duration, pollInterval pause: Duration = .milliseconds(1)) async {
    while simulation.now < time {
      switch timers.heartbeat.takeEffect() {
      case .restarted: heartbeatDue.value = simulation.now + .milliseconds(50)
      case .fired: heartbeatDue.value = simulation.now
      case .stopped: heartbeatDue.value = nil
      case nil: break
      }
      if let due = heartbeatDue.value, due <= simulation.now { fireHeartbeatTimer() }
      // Only a running task can touch the timer, so skip the polls before the next one runs.
      let idle = min(simulation.nextActivity, heartbeatDue.value ?? time, time) - simulation.now
      let polls = max(1, (idle.nanoseconds + pause.nanoseconds - 1) / pause.nanoseconds)
      await wait(until: min(time, simulation.now + pause * polls))
    }
  }

  /// The receivers of the server's messages, in order.
  package var recipients: [ServerID] { network.sentRPCs.map(\.peer) }

  /// The same in words, each receiver as often as it was sent something.
  package var recipientsDescription: String {
    recipients.isEmpty ? "no peer" : recipients.map(\.description).joined(separator: ", ")
  }

  /// A server that got a message although it is no peer, if there is one.
  package var nonPeerRecipient: ServerID? { recipients.first { !peers.contains($0) } }
}

extension ServerHarness where State: SnapshotsChapter {
  /// Has S1 take a snapshot, as its host may at any time.
  package func takeSnapshot() async { await invoke(handler: "takeSnapshot") { $0.takeSnapshot() } }
}

/// Every server of every cluster of these sizes.
package func forEachServer(
  inClustersOf sizes: ClosedRange<Int>, _ body: (_ servers: Int, _ id: ServerID) throws -> Void
) rethrows {
  for servers in sizes {
    for number in 1...servers { try body(servers, ServerID(number)) }
  }
}

/// The other servers of a cluster of that size.
package func peers(of id: ServerID, in servers: Int) -> [ServerID] {
  (1...servers).map { ServerID($0) }.filter { $0 != id }
}

extension Simulation {
  /// One of `0..<count`, drawn from this run's seed.
  package func randomInt(below count: Int) -> Int { Int.random(in: 0..<count, using: &rng) }
}
