package import Contracts
package import Grading
package import Raft
package import Simulator
package import Tracing

extension CheckContext {
  /// Runs `body` with a harness for the learner's server.
  ///
  /// - Parameters:
  ///   - disk: The server's own disk, or nil if the host persists the server's state.
  ///   - initialConfiguration: The initial configuration, or nil for all servers.
  ///   - seeds: How many random schedules to try, or nil to run once with the default schedule.
  ///   - script: How the peers reply. By default, they're unreachable.
  package func withServer<State: ServerContract>(
    _: State.Type, servers: Int = 3, id: ServerID = 1, saved: PersistentState = PersistentState(),
    disk: DiskContents? = nil, initialConfiguration: [ServerID]? = nil, seeds: UInt64? = nil,
    peers script: @escaping ScriptedPeers.Script = { _, _ in .unreachable() },
    _ body: @escaping @Sendable (ServerHarness<State>) async throws -> Void
  ) throws {
    @Sendable func run(_ simulation: Simulation) async throws {
      let seed = UInt64(simulation.randomInt(below: 1 << 30))
      let folder = disk.map { SimulatedFolder($0, simulation: simulation, seed: seed) }
      try await body(
        ServerHarness(
          simulation, servers: servers, id: id, saved: saved, folder: folder,
          initialConfiguration: initialConfiguration,
          script))
    }
    if let seeds { try runSeeds(seeds, run) } else { try runOnce(run) }
  }

  /// Runs `body` under every schedule for a small cluster, and under random schedules for a large
  /// cluster. Even with the reference solution, a large cluster has too many schedules to try.
  package func exploreSchedules(
    exhaustiveClusterSize small: Int, sampledClusterSize large: Int,
    _ body: @escaping @Sendable (Simulation, _ servers: Int) async throws -> Void
  ) throws {
    try runEverySchedule { try await body($0, small) }
    try runSeeds(100) { try await body($0, large) }
  }
}

/// Hosts the learner's server, which is S1 by default, among scripted peers.
///
/// Like a real host, it starts each `async` method in its own task and doesn't wait for it. Checks
/// therefore look at what the server sends and reports over time, not at when a call returns.
package struct ServerHarness<State: ServerContract>: Sendable {
  package let simulation: Simulation
  package let id: ServerID
  package let peers: [ServerID]
  package let network: ScriptedPeers
  package let timers = RecordedTimers()
  /// When the heartbeat timer next fires, or nil if it isn't running.
  private let heartbeatDue = SharedVariable<Duration?>(nil)
  /// The entries seen so far, for `uncompacted(_:)`.
  let logFragments: SharedVariable<[Log]>
  let leadership = SharedVariable(LeadershipRecord())
  package let server: State
  /// The server's own disk, or nil if the host persists the server's state.
  package let folder: SimulatedFolder?

  package init(
    _ simulation: Simulation, servers: Int, id: ServerID = 1,
    saved: PersistentState = PersistentState(), folder: SimulatedFolder? = nil,
    lease: Duration? = nil, initialConfiguration: [ServerID]? = nil,
    _ script: @escaping ScriptedPeers.Script
  ) {
    self.simulation = simulation
    self.id = id
    self.folder = folder
    logFragments = SharedVariable([saved.log])
    peers = RaftTesting.peers(of: id, clusterSize: servers)
    simulation.clearAttachments()
    simulation.countAppliedEntriesAsProgress()
    network = ScriptedPeers(
      sender: id, simulation, hasLog: State.self is any ReplicationContract.Type, script)
    RunLog.narrate("\(id)", "starts")
    let setup = ServerSetup(
      id: id, peers: peers, network: network, electionTimer: timers.election,
      heartbeatTimer: timers.heartbeat, persistedState: saved, directory: folder,
      lease: lease.map { Lease(duration: $0) { simulation.now } },
      initialConfiguration: initialConfiguration,
      clock: ServerClock { simulation.now })
    server = RunLog.withLabel("\(id)") { State(setup) }
    RunLog.label(server, as: "\(id)")
    network.record(
      .started(id, ServerReport(persistent: saved), initialConfiguration: initialConfiguration),
      for: id)
    for peer in peers {
      network.record(.started(peer, ServerReport(persistent: PersistentState())), for: peer)
    }
  }

  /// Calls handlers to make the server leader of the next term. Its first heartbeat is due at once.
  package func makeLeader() async { _ = await makeLeader(behind: []) }

  /// Delivers `requests` and then makes the server leader, without letting any task run in between.
  ///
  /// - Returns: The server's state afterward.
  package func makeLeader(behind requests: [AnyMessage]) async -> ServerReport {
    let peers = peers
    await invoke(handler: "becomeCandidate, then a vote from each peer") { server in
      for request in requests { _ = deliver(request, to: server) }
      let request = server.becomeCandidate()
      for peer in peers where server.report.role == .candidate {
        let reply = RequestVote.Reply(term: request.term, voteGranted: true)
        server.receive(reply, from: peer, to: request)
      }
    }
    timers.clearEffects()
    heartbeatDue.value = simulation.now
    let report = await server.report
    // Trace the actual role, because buggy election handlers can keep the server from winning.
    let outcome =
      report.role == .leader ? "becomes leader" : "has every vote, but is a \(report.role.rawValue)"
    simulation.record("\(id)", "\(outcome) in term \(report.currentTerm)")
    return report
  }

  package func deliverTerm5VoteRequest() async {
    await deliver(RequestVote(term: 5, candidateID: 3))
  }

  @discardableResult
  package func deliver<R: RaftRequest>(_ request: R) async -> R.Reply? {
    let message = AnyMessage(request)
    if let append = request as? AppendEntries {
      remember(append.entries, after: append.prevLogIndex)
    }
    simulation.record(
      "\(request.sender)", "sends \(message.description(hasLog: network.hasLog)) to \(id)")
    let number = network.recordSent(message, from: request.sender, to: id)
    simulation.recordEvent(Trace.Event(.delivered, id, peer: request.sender, number: number))
    let reply = await invoke(handler: message.kind.request) {
      deliver(message, to: $0)
    } describe: { event, reply in
      (event.peer, event.number) = (request.sender, number)
      event.message = reply.map { Trace.Message($0.base) }
    }
    return reply?.base as? R.Reply
  }

  /// Calls one or more handlers as a single step, and traces the state change.
  @discardableResult
  package func invoke<Result: Sendable>(
    handler: String, _ call: @Sendable (isolated State) -> Result,
    describe: (inout Trace.Event, Result) -> Void = { _, _ in }
  ) async -> Result {
    let (before, result, after) = await server.withIsolation { server in
      CallMonitor.beginCall()
      let before: ServerReport = server.report
      noteRole(in: before)
      let result: Result = call(server)
      let after: ServerReport = server.report
      noteRole(in: after)
      return (before, result, after)
    }
    var event = Trace.Event.changed(id, handler: handler, from: before, to: after)
    describe(&event, result)
    network.record(event, for: id)
    return result
  }

  package func recordSave(_ disk: PersistentState, before: PersistentState) {
    simulation.recordEvent(.saved(id, disk, before: before))
  }

  package func fireElectionTimer() {
    simulation.record("host", "election timer fires")
    simulation.recordEvent(.timer(.timerExpired, .election, server: id))
    timers.election.expire()
    simulation.spawn { await server.electionTimeoutElapsed() }
  }

  package func fireHeartbeatTimer() {
    simulation.record("host", "heartbeat timer fires")
    simulation.recordEvent(.timer(.timerExpired, .heartbeat, server: id))
    timers.heartbeat.expire()
    heartbeatDue.value = nil
    simulation.spawn { await server.heartbeatIntervalElapsed() }
  }

  /// Advances virtual time to `time` without firing any timers.
  package func wait(until time: Duration) async {
    if time > simulation.now { try? await simulation.clock.sleep(for: time - simulation.now) }
  }

  /// Advances virtual time to `time`, firing the heartbeat timer whenever it's due: 50 ms after the
  /// timer is restarted, or immediately if the server calls `fire()`.
  ///
  /// - Parameter pollInterval: How often to check whether a handler has touched the timer.
  package func run(until time: Duration, pollInterval: Duration = .milliseconds(1)) async {
    while simulation.now < time {
      var nextActivity: Duration = await simulation.nextActivityTime()
      switch timers.heartbeat.takeEffect() {
      case .restarted: heartbeatDue.value = simulation.now + .milliseconds(50)
      case .fired: heartbeatDue.value = simulation.now
      case .stopped: heartbeatDue.value = nil
      case nil: break
      }
      if let due = heartbeatDue.value, due <= simulation.now {
        fireHeartbeatTimer()
        nextActivity = simulation.now
      }
      // Only a running task can touch the timer, so don't poll again until a task runs.
      let idle = min(nextActivity, heartbeatDue.value ?? time, time) - simulation.now
      let polls = max(
        1, (idle.nanoseconds + pollInterval.nanoseconds - 1) / pollInterval.nanoseconds)
      await wait(until: min(time, simulation.now + pollInterval * polls))
    }
  }

  package func wait(for duration: Duration) async { await wait(until: simulation.now + duration) }

  package func run(for duration: Duration, pollInterval: Duration = .milliseconds(1)) async {
    await run(until: simulation.now + duration, pollInterval: pollInterval)
  }

  package var recipients: [ServerID] { network.sentRPCs.map(\.peer) }

  /// The recipients as a list, including repeats.
  package var recipientsDescription: String {
    recipients.isEmpty ? "no peer" : recipients.map(\.description).joined(separator: ", ")
  }

  package var nonPeerRecipient: ServerID? { recipients.first { !peers.contains($0) } }
}

extension ServerHarness where State: SnapshotsContract {
  /// Tells the server to take a snapshot, as a real host can at any time.
  package func takeSnapshot() async { await invoke(handler: "takeSnapshot") { $0.takeSnapshot() } }
}

/// Calls `body` for every combination of cluster size and server ID.
package func forEachServer(
  clusterSizes sizes: ClosedRange<Int>, _ body: (_ servers: Int, _ id: ServerID) throws -> Void
) rethrows {
  for servers in sizes {
    for number in 1...servers { try body(servers, ServerID(number)) }
  }
}

package func peers(of id: ServerID, clusterSize servers: Int) -> [ServerID] {
  (1...servers).map { ServerID($0) }.filter { $0 != id }
}

extension Simulation {
  /// Returns a number in `0..<count` from this run's random number generator.
  package func randomInt(below count: Int) -> Int { Int.random(in: 0..<count, using: &rng) }
}
