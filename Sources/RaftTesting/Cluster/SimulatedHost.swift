internal import Contracts
internal import Raft
internal import Tracing

/// What the rest of the cluster knows of a host, whatever the type of its server.
protocol AnySimulatedHost: AnyObject, Sendable {
  var anyServer: any RaftServer { get }
  /// The server before anything has happened to it.
  var initialState: ServerState { get }
  /// Calls `begin` once the server knows what it knew: at once, unless it has files of its own.
  func open(then begin: @escaping @Sendable () -> Void)
  /// Delivers a request; `twice` if the network brings it twice in a row.
  func deliver(_ envelope: Envelope, twice: Bool)
  func fireTimer(_ kind: TimerKind, generation: Int)
  /// Sees what the server's own conversations have changed.
  func scheduleObservation()
  /// The same in a visit of its own, which is over when this returns.
  func observeNow() async
  /// Begins to read the server's commits, if it is one of chapter 4.
  func startConsumer()
  /// Calls `propose`; nil if the server is down, stands still, or takes no commands.
  func propose(_ command: Command) async -> Proposal?
  /// Begins the conversation `submit` for the client of this number; false as above.
  func submit(_ command: Command, as number: Int) -> Bool
  /// Saves, then puts the request on the wire; nil if the server's life is over.
  func dispatch(_ request: AnyMessage, to peer: ServerID) async -> Int?
}

/// Runs one life of a server of type `Server`, as the contract says.
///
/// Generic and therefore thin: whatever can be done without the server's type is done elsewhere.
final class SimulatedHost<Server: RaftServer>: AnySimulatedHost, @unchecked Sendable {
  let server: Server
  let incarnation: Incarnation
  let commands: Commands<Server>?
  /// Nil where this host saves for its server.
  let saving: Saving<Server>?
  var initialState: ServerState

  init(
    _ life: Incarnation, restoring saved: PersistentState, commands: Commands<Server>?,
    saving: Saving<Server>? = nil
  ) {
    self.incarnation = life
    self.commands = commands
    self.saving = saving
    server = Server(
      ServerSetup(
        id: life.id, peers: life.cluster.initialMembers.filter { $0 != life.id },
        network: life, electionTimer: life.electionTimer, heartbeatTimer: life.heartbeatTimer,
        saved: saved, folder: life.folder, lease: life.lease, founders: life.cluster.initialMembers,
        clock: life.clock))
    initialState = ServerState(ServerReport(persistent: saved))
  }

  var anyServer: any RaftServer { server }

  func deliver(_ envelope: Envelope, twice: Bool) {
    if saving != nil { return handleAsync(envelope, twice: twice) }
    incarnation.cluster.spawn { [self] in
      await server.visit { receive(envelope, twice: twice, at: $0) }
    }
  }

  func fireTimer(_ kind: TimerKind, generation: Int) {
    incarnation.cluster.spawn { [self] in
      await server.elapse(kind) { isDue(kind, generation, at: $0) }
    }
  }

  func scheduleObservation() {
    incarnation.cluster.spawn { [self] in await observeNow() }
  }

  func observeNow() async {
    await server.visit { server in
      if !incarnation.hasEnded { _ = observe(server, recordsChange: true) }
    }
  }

  func dispatch(_ request: AnyMessage, to peer: ServerID) async -> Int? {
    await server.visit { server in
      guard !incarnation.hasEnded, incarnation.machine.checkFloodLimit() else { return nil }
      let situation = observe(server, recordsChange: true)
      return incarnation.send(request, to: peer, as: situation, answering: nil)
    }
  }
}

extension Incarnation {
  /// A host that does all that a server of this type can: commands, files of its own, snapshots.
  func makeHost<Server: RaftServer>(
    of type: Server.Type, restoring saved: PersistentState
  ) -> any AnySimulatedHost {
    func compacting<Own: SnapshotsChapter>(_: Own.Type) -> any AnySimulatedHost {
      SimulatedHost<Own>(self, restoring: saved, commands: Commands(), saving: Saving<Own>())
    }
    func saving<Own: DisksChapter>(_: Own.Type) -> any AnySimulatedHost {
      SimulatedHost<Own>(self, restoring: saved, commands: Commands(), saving: Saving<Own>())
    }
    func replicating<Own: ReplicationChapter>(_: Own.Type) -> any AnySimulatedHost {
      SimulatedHost<Own>(self, restoring: saved, commands: Commands())
    }
    if let type = type as? any SnapshotsChapter.Type { return compacting(type) }
    if let type = type as? any DisksChapter.Type { return saving(type) }
    if let type = type as? any ReplicationChapter.Type { return replicating(type) }
    return SimulatedHost<Server>(self, restoring: saved, commands: nil)
  }
}

extension SimulatedHost {
  /// Reads the server's report, and tells the cluster what has changed since the last time.
  func observe(_ server: isolated Server, recordsChange: Bool) -> ServerState {
    let before = incarnation.state ?? initialState
    let report = server.report
    guard report != before.report else { return before }
    let situation = ServerState(report)
    incarnation.state = situation
    // A server alone commits what it has just appended, and sends no message that would make it
    // save.
    if incarnation.machine.peers.isEmpty { incarnation.machine.save(situation) }
    incarnation.cluster.stateDidChange(
      of: incarnation, from: before, to: situation, recordsChange: recordsChange)
    if let saving, report.lastApplied > before.lastApplied { takeSnapshot(by: saving) }
    return situation
  }

  /// Whether an expiry still counts, in the same step as the conversation that it starts.
  private func isDue(_ kind: TimerKind, _ generation: Int, at server: isolated Server) -> Bool {
    guard !incarnation.hasEnded, incarnation.timer(kind).generation == generation else {
      return false
    }
    if incarnation.machine.isPaused {
      incarnation.machine.deferUntilResumed { [incarnation] in
        incarnation.fireTimer(kind, generation: generation)
      }
      return false
    }
    _ = observe(server, recordsChange: true)
    incarnation.cluster.record(.timer(.timerElapsed, kind, of: incarnation.id))
    incarnation.observeSoon()
    return true
  }

  /// Calls the rule for a request, saves, and puts the reply on the wire: one step.
  private func receive(_ envelope: Envelope, twice: Bool, at server: isolated Server) {
    guard !incarnation.hasEnded else { return incarnation.machine.drop(envelope) }
    if incarnation.machine.isPaused {
      return incarnation.machine.deferUntilResumed { [incarnation] in
        incarnation.host?.deliver(envelope, twice: twice)
      }
    }
    incarnation.cluster.record(.delivered(envelope))
    let after = handle(envelope, at: server)
    guard twice, !incarnation.hasEnded else { return }
    incarnation.cluster.record(.delivered(envelope))
    let again = handle(envelope, at: server)
    incarnation.cluster.checkInvariants {
      $0.checkDuplicateDelivery(envelope, after: after, again: again)
    }
  }

  private func handle(_ envelope: Envelope, at server: isolated Server) -> ServerState {
    let before = observe(server, recordsChange: true)
    guard let reply = server.deliver(envelope.message) else {
      handleAsync(envelope, from: before)
      return before
    }
    let after = observe(server, recordsChange: false)
    guard !incarnation.hasEnded else { return after }
    incarnation.cluster.recordCall(
      .deliver(envelope.message, from: envelope.from, reply: reply), of: incarnation,
      before: before,
      after: after)
    _ = incarnation.send(reply, to: envelope.from, as: after, answering: envelope)
    return after
  }
}

/// The server's way to its peers.
extension Incarnation: Network {
  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    guard let request = request as? any RaftRequest else { throw Unreachable(peer) }
    guard let number = await host?.dispatch(AnyMessage(request), to: peer) else {
      _ = try await waitForShutdown()
      throw CancellationError()
    }
    let reply = try await self.reply(to: number, from: peer)
    guard let reply = reply.base as? R.Reply else { throw Unreachable(peer) }
    return reply
  }
}
