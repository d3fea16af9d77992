internal import Contracts
internal import Raft
internal import Simulator

/// How a host treats a server that saves by itself, and requests whose replies take time.
extension SimulatedHost {
  func open(then begin: @escaping @Sendable () -> Void) {
    guard let saving else { return begin() }
    incarnation.cluster.spawn { [self] in await server.open(for: self, saving, then: begin) }
  }

  /// Has the server take a snapshot, if so much has been applied.
  func takeSnapshot(by saving: Saving<Server>) {
    guard let takeSnapshot = saving.takeSnapshot,
      let every = incarnation.cluster.options.snapshotInterval
    else { return }
    incarnation.cluster.spawn { [self] in
      let report = await server.report
      guard !incarnation.hasEnded, report.lastApplied.number - report.log.baseIndex.number >= every
      else { return }
      // While the server saves, it is seen that its log has become shorter.
      incarnation.observeSoon()
      // Where the disk fails, the host stops the server.
      try? await takeSnapshot(server)
    }
  }

  /// Hands the server a request, and puts its reply on the wire when the server has saved.
  func handleAsync(_ envelope: Envelope, twice: Bool) {
    for _ in 0..<(twice ? 2 : 1) {
      incarnation.cluster.spawn { [self] in
        await server.handleAsync(envelope, for: self) { beginHandling(envelope, to: $0) }
      }
    }
  }

  /// Goes on with a request that the server has, and for which it has no rule.
  func handleAsync(_ envelope: Envelope, from before: ServerState) {
    incarnation.cluster.spawn { [self] in
      await server.handleAsync(envelope, for: self) { _ in before }
    }
  }

  /// The server before the request, in the step in which it gets it; nil where it does not.
  fileprivate func beginHandling(_ envelope: Envelope, to server: isolated Server) -> ServerState? {
    guard !incarnation.hasEnded else {
      incarnation.machine.drop(envelope)
      return nil
    }
    if incarnation.machine.isPaused {
      incarnation.machine.deferUntilResumed { [incarnation] in
        incarnation.host?.deliver(envelope, twice: false)
      }
      return nil
    }
    incarnation.cluster.record(.delivered(envelope))
    return observe(server, recordsChange: true)
  }

  fileprivate func send(
    _ reply: AnyMessage, to envelope: Envelope, before: ServerState, at server: isolated Server
  ) {
    guard !incarnation.hasEnded else { return }
    // Other looks may have recorded changes while the server saved: start from the last of them.
    let told = incarnation.state ?? before
    let after = observe(server, recordsChange: false)
    incarnation.cluster.recordCall(
      .deliver(envelope.message, from: envelope.from, reply: reply), of: incarnation,
      before: before,
      after: after, lastRecorded: told)
    _ = incarnation.send(reply, to: envelope.from, as: after, answering: envelope)
  }
}

extension RaftServer {
  fileprivate func open(
    for host: SimulatedHost<Self>, _ saving: Saving<Self>, then begin: @Sendable () -> Void
  ) async {
    do {
      try await saving.open(self)
      if host.incarnation.cluster.options.rewritesFiles { try await saving.rewrite(self) }
    } catch {
      // A disk that fails is no mistake of the server's.
      guard !host.incarnation.hasEnded, host.incarnation.folder?.hasFailed == false else { return }
      return host.incarnation.cluster.checkInvariants {
        $0.reportOpenFailure(host.incarnation.id, because: error)
      }
    }
    guard !host.incarnation.hasEnded else { return }
    host.initialState = ServerState(report)
    begin()
  }

  fileprivate func handleAsync(
    _ envelope: Envelope, for host: SimulatedHost<Self>,
    from begin: @Sendable (isolated Self) -> ServerState?
  ) async {
    guard let before = begin(self) else { return }
    // Where saving fails, nothing leaves, and the host stops the server.
    guard let reply = try? await route(envelope.message) else { return }
    host.send(reply, to: envelope, before: before, at: self)
  }
}

extension DisksChapter {
  /// What a server of this type knows after it has started from these files.
  ///
  /// It starts in a simulation of its own, which is over when this returns.
  static func state(on contents: DiskContents) throws -> PersistentState {
    let simulation = Simulation(schedule: .inOrder, limits: SimulationLimits(maxSteps: 10_000))
    return try simulation.run { simulation in
      let timer = RecordedTimer()
      let server = Self(
        ServerSetup(
          id: 1, peers: [], network: NoNetwork(), electionTimer: timer, heartbeatTimer: timer,
          folder: SimulatedFolder(contents, in: simulation)))
      try await server.open()
      return await server.report.persistent
    }
  }
}
