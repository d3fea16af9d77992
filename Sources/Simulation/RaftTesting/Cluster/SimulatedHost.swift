package import Contracts
package import Raft
internal import Simulator
internal import Tracing

/// A host with its server's type erased.
package protocol AnySimulatedHost: AnyObject, Sendable {
  var anyServer: any ServerContract { get }
  var initialState: ServerState { get }
  /// Calls `onReady` after the server recovers its state, or immediately if it has no files.
  func open(onReady: @escaping @Sendable () -> Void)
  /// Delivers a request, or two copies of it back to back.
  func deliver(_ envelope: Envelope, twice: Bool)
  func fireTimer(_ kind: TimerKind, generation: Int)
  /// Starts a task that observes changes made by the server's own tasks.
  func scheduleObservation()
  /// Observes the server's state before returning.
  func observeNow() async
  /// Starts reading the server's commit stream, if it has one.
  func startConsumer()
  /// Calls `propose`. Returns nil if the server is down, is paused, or doesn't accept commands.
  func propose(_ command: Command) async -> ProposalResult?
  /// Starts `submit` for a waiting client. Returns false if the server doesn't accept commands.
  func submit(_ command: Command, requestID: Int) -> Bool
  /// Persists the state and sends a request. Returns the message number, or nil after a crash.
  func dispatch(_ request: AnyMessage, to peer: ServerID) async -> Int?
}

/// Runs one incarnation of a server according to the host contract.
///
/// Anything that doesn't need the server's type lives outside this generic class. Confined to the
/// simulation's thread.
final class SimulatedHost<Server: ServerContract>: AnySimulatedHost, @unchecked Sendable {
  let server: Server
  let incarnation: Incarnation
  let commands: CommandHooks<Server>?
  /// Nil if this host persists state for its server.
  let storage: PersistenceHooks<Server>?
  var initialState: ServerState

  init(
    _ incarnation: Incarnation, saved: PersistentState, commands: CommandHooks<Server>?,
    storage: PersistenceHooks<Server>? = nil
  ) {
    self.incarnation = incarnation
    self.commands = commands
    self.storage = storage
    server = Server(
      ServerSetup(
        id: incarnation.id,
        peers: incarnation.cluster.initialMembers.filter { $0 != incarnation.id },
        network: incarnation, electionTimer: incarnation.electionTimer,
        heartbeatTimer: incarnation.heartbeatTimer, persistedState: saved,
        directory: incarnation.folder,
        lease: incarnation.lease, initialConfiguration: incarnation.cluster.initialMembers,
        clock: incarnation.clock))
    initialState = ServerState(ServerReport(persistent: saved))
  }

  var anyServer: any ServerContract { server }
  var cluster: Cluster { incarnation.cluster }
  var machine: SimulatedMachine { incarnation.machine }

  func deliver(_ envelope: Envelope, twice: Bool) {
    if storage != nil { return handleAsync(envelope, twice: twice) }
    incarnation.spawn { [self] in
      await server.withIsolation { server in
        CallMonitor.beginCall()
        receive(envelope, twice: twice, on: server)
      }
    }
  }

  func fireTimer(_ kind: TimerKind, generation: Int) {
    incarnation.spawn { [self] in
      await server.timerFired(kind) { isDue(kind, generation: generation, on: $0) }
    }
  }

  func scheduleObservation() { incarnation.spawn { [self] in await observeNow() } }

  func observeNow() async {
    await server.withIsolation { server in
      if !incarnation.hasEnded { _ = observe(server, recordsChange: true) }
    }
  }

  func dispatch(_ request: AnyMessage, to peer: ServerID) async -> Int? {
    await server.withIsolation { server in
      guard !incarnation.hasEnded, machine.checkFloodLimit() else { return nil }
      let state = observe(server, recordsChange: true)
      return incarnation.send(request, to: peer, senderState: state, inReplyTo: nil)
    }
  }
}

extension Incarnation {
  /// Returns a host that supports the server's capabilities: commands, its own files and snapshots.
  func makeHost<Server: ServerContract>(
    serverType type: Server.Type, saved: PersistentState
  ) -> any AnySimulatedHost {
    func makeSnapshotHost<S: SnapshotsContract>(_: S.Type) -> any AnySimulatedHost {
      SimulatedHost<S>(self, saved: saved, commands: CommandHooks(), storage: PersistenceHooks<S>())
    }
    func makeDiskHost<S: DisksContract>(_: S.Type) -> any AnySimulatedHost {
      SimulatedHost<S>(self, saved: saved, commands: CommandHooks(), storage: PersistenceHooks<S>())
    }
    func makeReplicationHost<S: ReplicationContract>(_: S.Type) -> any AnySimulatedHost {
      SimulatedHost<S>(self, saved: saved, commands: CommandHooks())
    }
    if let type = type as? any SnapshotsContract.Type { return makeSnapshotHost(type) }
    if let type = type as? any DisksContract.Type { return makeDiskHost(type) }
    if let type = type as? any ReplicationContract.Type { return makeReplicationHost(type) }
    return SimulatedHost<Server>(self, saved: saved, commands: nil)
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
    // Sending a message normally triggers the save, but a single server never sends one.
    if machine.peers.isEmpty { machine.save(state) }
    cluster.stateDidChange(of: incarnation, from: before, to: state, recordsChange: recordsChange)
    if let storage, report.lastApplied > before.lastApplied { takeSnapshot(using: storage) }
    return state
  }

  /// Returns whether a timeout is still current. Runs atomically with the timeout's handler.
  private func isDue(_ kind: TimerKind, generation: Int, on server: isolated Server) -> Bool {
    guard !incarnation.hasEnded, incarnation.timer(kind).generation == generation else {
      return false
    }
    if machine.isPaused {
      machine.deferUntilResumed { [incarnation] in
        incarnation.fireTimer(kind, generation: generation)
      }
      return false
    }
    _ = observe(server, recordsChange: true)
    cluster.record(.timer(.timerExpired, kind, server: incarnation.id))
    incarnation.observeSoon()
    return true
  }

  /// Calls the handler, persists the state and sends the reply, all without suspending.
  private func receive(_ envelope: Envelope, twice: Bool, on server: isolated Server) {
    guard !incarnation.hasEnded else { return machine.drop(envelope) }
    if machine.isPaused {
      return machine.deferUntilResumed { [incarnation] in
        incarnation.host?.deliver(envelope, twice: twice)
      }
    }
    cluster.record(.delivered(envelope))
    let first = handle(envelope, on: server)
    guard twice, !incarnation.hasEnded else { return }
    cluster.record(.delivered(envelope))
    let second = handle(envelope, on: server)
    cluster.checkInvariants {
      $0.checkDuplicateDelivery(envelope, afterFirst: first, afterSecond: second)
    }
  }

  private func handle(_ envelope: Envelope, on server: isolated Server) -> ServerState {
    let before = observe(server, recordsChange: true)
    guard let reply = server.deliver(envelope.message) else {
      handleAsync(envelope, stateBefore: before)
      return before
    }
    let after = observe(server, recordsChange: false)
    if !incarnation.hasEnded { send(reply, inReplyTo: envelope, before: before, after: after) }
    return after
  }

  /// Records the handler call, checks invariants, and then sends the reply.
  func send(
    _ reply: AnyMessage, inReplyTo envelope: Envelope, before: ServerState, after: ServerState,
    lastRecorded: ServerState? = nil
  ) {
    cluster.recordCall(
      .deliver(envelope.message, from: envelope.from, reply: reply), incarnation: incarnation,
      before: before, after: after, lastRecorded: lastRecorded)
    _ = incarnation.send(reply, to: envelope.from, senderState: after, inReplyTo: envelope)
  }
}

extension Incarnation: Network {
  package func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    guard let request = request as? any RaftRequest else { throw RPCTimeout(peer) }
    guard let number = await host?.dispatch(AnyMessage(request), to: peer) else {
      _ = try await waitForShutdown()
      throw CancellationError()
    }
    let reply = try await self.waitForReply(to: number, from: peer)
    guard let reply = reply.base as? R.Reply else { throw RPCTimeout(peer) }
    return reply
  }
}
