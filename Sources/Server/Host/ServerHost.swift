internal import Contracts
internal import Networking
internal import Platform
internal import Raft
internal import Tracing

/// A type-erased `ServerHost`.
protocol AnyServerHost: AnyObject, Sendable {
  /// Lets the server open its files, if it has any, and starts its election timer.
  ///
  /// Don't deliver any request until `completion` has been called on the event loop's thread.
  func start(then completion: @escaping @Sendable () -> Void)
  /// Runs the handler for a peer's request, persists the state, and then calls `completion` with
  /// the reply on the event loop's thread.
  func deliver(
    _ request: AnyMessage, requestID: Int, from peer: ServerID,
    then completion: @escaping @Sendable (AnyMessage) -> Void)
  /// Fires the election timer if it's running, and tells `completion` whether the timer fired.
  func triggerElection(then completion: @escaping @Sendable (Bool) -> Void)
  /// Calls `completion` with the server's report once its persistent state is durable.
  func fetchReport(then completion: @escaping @Sendable (ServerReport) -> Void)
  /// Whether clients can submit commands (chapter 4 and later).
  var acceptsCommands: Bool { get }
  /// Whether the server can serve reads without appending to the log.
  var supportsLogFreeReads: Bool { get }
  var supportsMembershipChanges: Bool { get }
  /// Submits a command and calls `completion` once its outcome is durable.
  ///
  /// - Parameters:
  ///   - bypassingLog: Whether the command is allowed to execute without a log entry.
  ///   - barrier: The barrier of the client's connection, which a refusal raises.
  func submit(
    _ command: Command, bypassingLog: Bool, behind barrier: CommandBarrier?,
    then completion: @escaping @Sendable (Outcome) -> Void)
  var electionTimer: HostTimer { get }
  func stop()
}

/// Drives a `ServerContract`, delivering its messages, timers, and commands.
///
/// Each event runs in a task whose preferred executor is the event loop, so handlers normally run
/// on the loop's thread. Because the server is an actor, they can safely run on other threads too.
/// The host's own mutable state is confined to the loop's thread.
final class ServerHost<Server: ServerContract>: AnyServerHost, @unchecked Sendable {
  private let server: Server
  private let loop: EventLoop
  private let storage: NodeStorage
  private let outbox: Outbox
  let electionTimer: HostTimer
  private let heartbeatTimer: HostTimer
  private let commands: CommandHooks<Server>?
  /// The server's persistence hooks, or nil if the host persists the server's state.
  private let persistence: PersistenceHooks<Server>?
  private let sendRPC: @Sendable (PendingRPC) -> Void
  private let selfReference: Locked<ServerHost?>
  private let tracer: NodeTracer?
  /// The index at which each peer's log last failed the consistency check.
  private let mismatches: Locked<[ServerID: LogIndex]> = Locked([:])
  private var isTraceUpdateScheduled = false
  private lazy var backpressure: DiskBackpressure = DiskBackpressure { [weak self] in
    self?.saveForBackpressure()
  }

  /// - Parameter sendRPC: Sends an RPC to its peer. Called on the event loop's thread.
  init(
    _ environment: HostEnvironment, _ commands: CommandHooks<Server>?,
    _ persistence: PersistenceHooks<Server>?,
    sendRPC: @escaping @Sendable (PendingRPC) -> Void
  ) {
    let host = Locked<ServerHost?>(nil)
    selfReference = host
    loop = environment.loop
    storage = environment.storage
    outbox = environment.outbox
    tracer = environment.tracer
    let onExpiry: HostTimer.ExpiryHandler = { host.value?.handleExpiry($0, generation: $1) }
    electionTimer = HostTimer(.election, environment, onExpiry: onExpiry)
    heartbeatTimer = HostTimer(.heartbeat, environment, onExpiry: onExpiry)
    self.commands = commands
    self.persistence = persistence
    self.sendRPC = sendRPC
    let network = PeerNetwork { rpc in
      guard let host = host.value else { return rpc.complete(with: .failure(CancellationError())) }
      await host.dispatch(rpc)
    } onEnd: {
      host.value?.scheduleTraceUpdate()
    } onMismatch: { peer, index in
      host.value?.hurryHeartbeat(for: peer, afterMismatchAt: index)
    }
    let settings = environment.settings
    server = Server(
      ServerSetup(
        id: settings.id, peers: settings.initialConfiguration.filter { $0 != settings.id },
        network: network, electionTimer: electionTimer, heartbeatTimer: heartbeatTimer,
        persistedState: storage.initialState, directory: storage.folder,
        initialConfiguration: settings.initialConfiguration, clock: environment.clock))
    host.withLock { $0 = self }
    if let commits = commands?.commits(server) {
      // Clients get their responses from `submit`, so nothing needs the commit stream. Cancel it,
      // or it would buffer every commit, including the whole log after the server restarts.
      Task(executorPreference: loop) { for await _ in commits {} }.cancel()
    }
  }

  func start(then completion: @escaping @Sendable () -> Void) {
    Task(executorPreference: loop) { [self] in
      if let persistence, let folder = storage.folder {
        do {
          try await persistence.recover(server)
          let state = await server.report.persistent
          // An answer to step 9.6 may omit this, and a migration may have installed a snapshot.
          if state.currentTerm < state.log.baseTerm { await server.observe(state.log.baseTerm) }
          if folder.forcesRewrite || state.isWorthRewriting(fileSize: folder.lastReadSize) {
            try await persistence.compactWAL(server)
          }
          try await folder.finishRecovery()
        } catch {
          return folder.fail(error, isRecovering: true)
        }
      }
      await server.withIsolation { server in
        tracer?.begin(with: server.report)
        electionTimer.restart()
      }
      loop.perform(completion)
    }
  }

  var acceptsCommands: Bool { commands != nil }
  var supportsLogFreeReads: Bool { commands?.usesReadIndex ?? false }
  var supportsMembershipChanges: Bool { server is any MembershipContract }

  func stop() {
    electionTimer.stop()
    heartbeatTimer.stop()
    // Break the retain cycle between the server, its network, and this host.
    selfReference.withLock { $0 = nil }
  }

  func deliver(
    _ request: AnyMessage, requestID: Int, from peer: ServerID,
    then completion: @escaping @Sendable (AnyMessage) -> Void
  ) {
    let messageID = TrafficRecorder.messageID(requestID: requestID, requester: peer, isReply: false)
    // Nothing else can run on the actor between the handler's return and the reading of its state.
    @Sendable func handle(on server: isolated Server) async throws {
      tracer?.observe(server.report)
      tracer?.recordDelivery(request, messageID, from: peer)
      guard let reply = try await server.route(request) else { return }
      let handledRequest = NodeTracer.HandledRequest(
        request: request, reply: reply, peer: peer, messageID: messageID)
      tracer?.observe(server.report, after: handledRequest)
      outbox.send(afterPersisting: server.report.persistent) { completion(reply) }
    }
    Task(executorPreference: loop) { [self] in
      do { try await handle(on: server) } catch { storage.folder?.fail(error) }
    }
  }

  private func handleExpiry(_ timer: HostTimer, generation: Int) {
    Task(executorPreference: loop) { [self] in
      await server.timerFired(timer.kind) { server in
        guard timer.isCurrent(generation) else { return false }
        traceExpiry(timer.kind, server: server)
        return true
      }
    }
  }

  /// Brings the next heartbeat forward while a leader is searching for the end of a peer's log.
  ///
  /// A leader that backs up one entry per heartbeat is correct, but after a few hundred missed
  /// writes it would stall the cluster for half a minute. A search that's stuck isn't hurried.
  private func hurryHeartbeat(for peer: ServerID, afterMismatchAt index: LogIndex) {
    let previous: LogIndex? = mismatches.withLock { $0.updateValue(index, forKey: peer) }
    if previous != index { heartbeatTimer.hurry() }
  }

  func triggerElection(then completion: @escaping @Sendable (Bool) -> Void) {
    Task(executorPreference: loop) { [self] in
      await server.timerFired(.election) { server in
        // Expire the timer while on the server's actor. Otherwise, a queued heartbeat could run
        // first and restart the timer.
        let wasRunning = electionTimer.expireEarly()
        if wasRunning { traceExpiry(.election, server: server) }
        outbox.send(afterPersisting: server.report.persistent) { completion(wasRunning) }
        return wasRunning
      }
    }
  }

  func fetchReport(then completion: @escaping @Sendable (ServerReport) -> Void) {
    Task(executorPreference: loop) { [self] in
      await server.withIsolation { server in
        let report = server.report
        outbox.send(afterPersisting: report.persistent) { completion(report) }
      }
    }
  }

  private func dispatch(_ rpc: PendingRPC) async {
    await server.withIsolation { server in
      tracer?.observe(server.report)
      outbox.send(afterPersisting: server.report.persistent) { [self] in sendRPC(rpc) }
    }
  }

  func submit(
    _ command: Command, bypassingLog: Bool, behind barrier: CommandBarrier?,
    then completion: @escaping @Sendable (Outcome) -> Void
  ) {
    guard persistence != nil, !bypassingLog else {
      return execute(command, bypassingLog: bypassingLog, behind: barrier, then: completion)
    }
    loop.assertInLoop()
    backpressure.admit { [weak self] in
      self?.execute(command, bypassingLog: false, behind: barrier, then: completion)
    }
  }

  private func saveForBackpressure() {
    Task(executorPreference: loop) { [self] in
      // If the disk fails, `DiskFolder` stops the server.
      try? await persistence?.persist(server)
      loop.perform { [self] in backpressure.saveDidFinish() }
    }
  }

  private func execute(
    _ command: Command, bypassingLog: Bool, behind barrier: CommandBarrier?,
    then completion: @escaping @Sendable (Outcome) -> Void
  ) {
    guard let execute = bypassingLog ? commands?.serve : commands?.submit else { return }
    // Nothing else can run on the actor between the command's outcome and the reading of the state.
    @Sendable func run(on server: isolated Server, client: Int?) async {
      let isBarred: Bool = barrier?.isRaised ?? false
      let outcome: Outcome = isBarred ? .refused(leader: nil) : await execute(server, command)
      if case .refused = outcome { barrier?.raise() }
      if let tracer, let client {
        tracer.observe(server.report)
        tracer.recordOutcome(command, outcome, client: client)
      }
      outbox.send(afterPersisting: server.report.persistent) { completion(outcome) }
    }
    Task(executorPreference: loop) { [self] in
      let client = tracer?.recordSubmission(command)
      if client != nil { scheduleTraceUpdate() }
      await run(on: server, client: client)
    }
  }
}

extension ServerHost {
  private func traceExpiry(_ kind: TimerKind, server: isolated Server) {
    guard let tracer else { return }
    tracer.observe(server.report)
    tracer.recordTimer(.timerExpired, kind)
    scheduleTraceUpdate()
  }

  /// Schedules a trace update to record any changes made by the server's `async` methods.
  private func scheduleTraceUpdate() {
    guard let tracer else { return }
    loop.perform { [self] in
      guard !isTraceUpdateScheduled else { return }
      isTraceUpdateScheduled = true
      // It takes a few turns of the event loop for a reply to reach its handler.
      loop.after(500_000) { [self] in
        isTraceUpdateScheduled = false
        Task(executorPreference: loop) {
          await self.server.withIsolation { tracer.observe($0.report) }
        }
      }
    }
  }
}
