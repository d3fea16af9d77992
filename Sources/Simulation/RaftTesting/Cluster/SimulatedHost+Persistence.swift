internal import Contracts
internal import Raft
internal import Simulator

// Support for servers that manage their own persistence or handle requests asynchronously.
extension SimulatedHost {
  func open(onReady: @escaping @Sendable () -> Void) {
    guard let storage else { return onReady() }
    incarnation.spawn { [self] in await server.open(host: self, storage: storage, onReady: onReady)
    }
  }

  /// Tells the server to take a snapshot if enough entries have been applied.
  func takeSnapshot(using storage: PersistenceHooks<Server>) {
    guard let takeSnapshot = storage.takeSnapshot, let interval = cluster.options.snapshotInterval
    else { return }
    incarnation.spawn { [self] in
      let report = await server.report
      guard !incarnation.hasEnded,
        report.lastApplied.number - report.log.baseIndex.number >= interval
      else { return }
      // Observe the compacted log while the server is still persisting the snapshot.
      incarnation.observeSoon()
      // Ignore the error, because the machine stops a server whose disk fails.
      try? await takeSnapshot(server)
    }
  }

  /// Delivers a request, and sends the reply once the server has persisted its state.
  func handleAsync(_ envelope: Envelope, twice: Bool) {
    for _ in 0..<(twice ? 2 : 1) {
      incarnation.spawn { [self] in
        await server.handleAsync(envelope, host: self) { beginHandling(envelope, on: $0) }
      }
    }
  }

  /// Finishes handling a request that was already delivered but has no synchronous handler.
  func handleAsync(_ envelope: Envelope, stateBefore: ServerState) {
    incarnation.spawn { [self] in
      await server.handleAsync(envelope, host: self) { _ in stateBefore }
    }
  }

  /// Returns the server's state before it handles the request, or nil if it's down or paused.
  fileprivate func beginHandling(_ envelope: Envelope, on server: isolated Server) -> ServerState? {
    guard !incarnation.hasEnded else {
      machine.drop(envelope)
      return nil
    }
    if machine.isPaused {
      machine.deferUntilResumed { [incarnation] in
        incarnation.host?.deliver(envelope, twice: false)
      }
      return nil
    }
    cluster.record(.delivered(envelope))
    return observe(server, recordsChange: true)
  }

  fileprivate func send(
    _ reply: AnyMessage, inReplyTo envelope: Envelope, stateBefore: ServerState,
    from server: isolated Server
  ) {
    guard !incarnation.hasEnded else { return }
    // The state might have changed during the save, so trace the change from the last known state.
    let lastRecorded = incarnation.state ?? stateBefore
    let after = observe(server, recordsChange: false)
    send(reply, inReplyTo: envelope, before: stateBefore, after: after, lastRecorded: lastRecorded)
  }
}

extension ServerContract {
  fileprivate func open(
    host: SimulatedHost<Self>, storage: PersistenceHooks<Self>, onReady: @Sendable () -> Void
  ) async {
    do {
      try await storage.recover(self)
      if host.cluster.options.rewritesFiles { try await storage.compactWAL(self) }
    } catch {
      // Don't blame the server for an error caused by a crash or a disk failure.
      guard !host.incarnation.hasEnded, host.incarnation.folder?.hasFailed == false else { return }
      return host.cluster.checkInvariants {
        $0.reportOpenFailure(host.incarnation.id, error: error)
      }
    }
    guard !host.incarnation.hasEnded else { return }
    host.initialState = ServerState(report)
    onReady()
  }

  fileprivate func handleAsync(
    _ envelope: Envelope, host: SimulatedHost<Self>,
    onBegin: @Sendable (isolated Self) -> ServerState?
  ) async {
    guard let before = onBegin(self) else { return }
    // If persisting fails, no reply is sent and the machine stops the server.
    guard let reply = try? await route(envelope.message) else { return }
    host.send(reply, inReplyTo: envelope, stateBefore: before, from: self)
  }
}

extension DisksContract {
  /// Returns the state that a server of this type recovers from `contents`.
  ///
  /// The server runs in a separate simulation, which ends before this method returns.
  static func recoveredState(from contents: DiskContents) throws -> PersistentState {
    let simulation = Simulation(schedule: .inOrder, limits: SimulationLimits(maxSteps: 10_000))
    return try simulation.run { simulation in
      let timer = RecordedTimer()
      let server = Self(
        ServerSetup(
          id: 1, peers: [], network: NoNetwork(), electionTimer: timer, heartbeatTimer: timer,
          directory: SimulatedFolder(contents, simulation: simulation)))
      try await server.recover()
      return await server.report.persistent
    }
  }
}
