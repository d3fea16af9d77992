internal import Contracts
internal import Lab
internal import Raft
internal import Simulator

/// How a host treats a server that saves by itself, and requests whose replies take time.
extension Host {
  func open(then begin: @escaping @Sendable () -> Void) {
    guard let saving else { return begin() }
    life.cluster.spawn { [self] in await server.open(for: self, saving, then: begin) }
  }

  /// Has the server take a snapshot, if so much has been applied.
  func takeSnapshot(by saving: Saving<Server>) {
    guard let takeSnapshot = saving.takeSnapshot, let every = life.cluster.options.snapshotEvery
    else { return }
    life.cluster.spawn { [self] in
      let report = await server.report
      guard !life.isOver, report.lastApplied.number - report.log.baseIndex.number >= every
      else { return }
      // While the server saves, it is seen that its log has become shorter.
      life.lookSoon()
      // Where the disk fails, the host stops the server.
      try? await takeSnapshot(server)
    }
  }

  /// Hands the server a request, and puts its reply on the wire when the server has saved.
  func converse(_ envelope: Envelope, twice: Bool) {
    for _ in 0..<(twice ? 2 : 1) {
      life.cluster.spawn { [self] in
        await server.converse(envelope, for: self) { hand(envelope, to: $0) }
      }
    }
  }

  /// Goes on with a request that the server has, and for which it has no rule.
  func converse(_ envelope: Envelope, from before: Situation) {
    life.cluster.spawn { [self] in
      await server.converse(envelope, for: self) { _ in before }
    }
  }

  /// The server before the request, in the step in which it gets it; nil where it does not.
  fileprivate func hand(_ envelope: Envelope, to server: isolated Server) -> Situation? {
    guard !life.isOver else {
      life.machine.lose(envelope)
      return nil
    }
    if life.machine.isPaused {
      life.machine.hold { [life] in life.host?.deliver(envelope, twice: false) }
      return nil
    }
    life.cluster.record(.delivered(envelope))
    return see(server, isLook: true)
  }

  fileprivate func send(
    _ reply: AnyMessage, to envelope: Envelope, before: Situation, at server: isolated Server
  ) {
    guard !life.isOver else { return }
    // Other looks may have recorded changes while the server saved: start from the last of them.
    let told = life.situation ?? before
    let after = see(server, isLook: false)
    life.cluster.noteCall(
      .deliver(envelope.message, from: envelope.from, reply: reply), of: life, before: before,
      after: after, told: told)
    _ = life.send(reply, to: envelope.from, as: after, answering: envelope)
  }
}

extension RaftServer {
  fileprivate func open(
    for host: Host<Self>, _ saving: Saving<Self>, then begin: @Sendable () -> Void
  ) async {
    do {
      try await saving.open(self)
      if host.life.cluster.options.rewritesFiles { try await saving.rewrite(self) }
    } catch {
      // A disk that fails is no mistake of the server's.
      guard !host.life.isOver, host.life.folder?.hasFailed == false else { return }
      return host.life.cluster.judge { $0.cannotOpen(host.life.id, because: error) }
    }
    guard !host.life.isOver else { return }
    host.firstSituation = Situation(report)
    begin()
  }

  fileprivate func converse(
    _ envelope: Envelope, for host: Host<Self>,
    from begin: @Sendable (isolated Self) -> Situation?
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
    let simulation = Simulation(schedule: .inOrder, limits: Limits(steps: 10_000))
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
