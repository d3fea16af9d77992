internal import Contracts
internal import Raft
internal import Tracing

/// A host with its server's type erased.
protocol AnySimulatedHost: AnyObject, Sendable {
  var anyServer: any RaftServer { get }
  var initialState: ServerState { get }
  /// Calls `begin` once the server has recovered, which is immediately unless it has its own files.
  func open(then begin: @escaping @Sendable () -> Void)
  /// Delivers a request, or two copies of it back to back.
  func deliver(_ envelope: Envelope, twice: Bool)
  func fireTimer(_ kind: TimerKind, generation: Int)
  /// Starts a task that observes changes made by the server's own tasks.
  func scheduleObservation()
  /// Observes the server, and returns when that's done.
  func observeNow() async
  /// Starts reading the server's commit stream, if it has one.
  func startConsumer()
  /// Calls `propose`. Returns nil if the server is down, is paused, or doesn't accept commands.
  func propose(_ command: Command) async -> Proposal?
  /// Starts `submit` for a waiting client. Returns false if the server doesn't accept commands.
  func submit(_ command: Command, as number: Int) -> Bool
  /// Persists, and then sends the request. Returns its number, or nil if the server has crashed.
  func dispatch(_ request: AnyMessage, to peer: ServerID) async -> Int?
}

/// Runs one incarnation of a server according to the host contract.
///
/// Anything that doesn't need the server's type lives outside this generic class. Confined to the
/// simulation's thread.
final class SimulatedHost<Server: RaftServer>: AnySimulatedHost, @unchecked Sendable {
  let server: Server
  let incarnation: Incarnation
  let commands: Commands<Server>?
  /// Nil if this host persists state for its server.
  let saving: Saving<Server>?
  var initialState: ServerState

  init(
    _ incarnation: Incarnation, restoring saved: PersistentState, commands: Commands<Server>?,
    saving: Saving<Server>? = nil
  ) {
    self.incarnation = incarnation
    self.commands = commands
    self.saving = saving
    server = Server(
      ServerSetup(
        id: incarnation.id,
        peers: incarnation.cluster.initialMembers.filter { $0 != incarnation.id },
        network: incarnation, electionTimer: incarnation.electionTimer,
        heartbeatTimer: incarnation.heartbeatTimer,
        saved: saved, folder: incarnation.folder, lease: incarnation.lease,
        founders: incarnation.cluster.initialMembers,
        clock: incarnation.clock))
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
      let state = observe(server, recordsChange: true)
      return incarnation.send(request, to: peer, as: state, answering: nil)
    }
  }
}

extension Incarnation {
  /// Returns a host that supports the server's capabilities: commands, its own files and snapshots.
  func makeHost<Server: RaftServer>(
    of type: Server.Type, restoring saved: PersistentState
  ) -> any AnySimulatedHost {
    func compacting<Concrete: SnapshotsChapter>(_: Concrete.Type) -> any AnySimulatedHost {
      SimulatedHost<Concrete>(
        self, restoring: saved, commands: Commands(), saving: Saving<Concrete>())
    }
    func saving<Concrete: DisksChapter>(_: Concrete.Type) -> any AnySimulatedHost {
      SimulatedHost<Concrete>(
        self, restoring: saved, commands: Commands(), saving: Saving<Concrete>())
    }
    func replicating<Concrete: ReplicationChapter>(_: Concrete.Type) -> any AnySimulatedHost {
      SimulatedHost<Concrete>(self, restoring: saved, commands: Commands())
    }
    if let type = type as? any SnapshotsChapter.Type { return compacting(type) }
    if let type = type as? any DisksChapter.Type { return saving(type) }
    if let type = type as? any ReplicationChapter.Type { return replicating(type) }
    return SimulatedHost<Server>(self, restoring: saved, commands: nil)
  }
}

extension SimulatedHost {
  /// Reads the server's report, and notifies the cluster of any change.
  func observe(_ server: isolated Server, recordsChange: Bool) -> ServerState {
    let before = incarnation.state ?? initialState
    let report = server.report
    guard report != before.report else { return before }
    let state = ServerState(report)
    incarnation.state = state
    // A single server commits as soon as it appends, without sending a message to trigger a save.
    if incarnation.machine.peers.isEmpty { incarnation.machine.save(state) }
    incarnation.cluster.stateDidChange(
      of: incarnation, from: before, to: state, recordsChange: recordsChange)
    if let saving, report.lastApplied > before.lastApplied { takeSnapshot(by: saving) }
    return state
  }

  /// Returns whether a timeout is still current. Runs in the same step as the method that it
  /// starts.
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

  /// Calls the handler, persists, and sends the reply, all in one step.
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
      before: before, after: after)
    _ = incarnation.send(reply, to: envelope.from, as: after, answering: envelope)
    return after
  }
}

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
