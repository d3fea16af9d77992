public import Contracts
public import Raft
internal import Simulator
internal import Tracing

/// The result that a client sees after submitting a command.
public enum SubmitResult: Hashable, Sendable {
  case answered(Outcome)
  /// The server was down or doesn't accept commands, so the command isn't in any log.
  case unreachable
  /// The server crashed before responding. The command may or may not be in a log.
  case crashed
  /// The client stopped waiting. The command may or may not be in a log.
  case timedOut
}

extension Cluster {
  /// Calls a server's `propose` handler, and persists its state before returning.
  ///
  /// - Returns: Nil if the server is down, is paused, or doesn't accept commands.
  @discardableResult
  public func propose(_ command: Command, to id: ServerID) async -> ProposalResult? {
    guard let incarnation = machine(id)?.incarnation, incarnation.isOpen else { return nil }
    return await incarnation.host?.propose(command)
  }

  /// Submits a command to a server as a client would, and waits for the result.
  ///
  /// The server's `submit` runs in its own task, which continues after a timeout. The server's
  /// state is persisted before the client gets a response. A paused server handles the command when
  /// it resumes.
  public func submit(
    _ command: Command, to id: ServerID, timeout: Duration? = nil
  ) async -> SubmitResult {
    submissionCount += 1
    let number = submissionCount
    guard let incarnation = machine(id)?.incarnation, incarnation.isOpen else {
      return .unreachable
    }
    return await withUnsafeContinuation { continuation in
      incarnation.clients[number] = .init(command: command, continuation: continuation)
      guard incarnation.host?.submit(command, requestID: number) == true else {
        return incarnation.respond(.unreachable, requestID: number)
      }
      if let timeout {
        after(timeout.nanoseconds) { incarnation.respond(.timedOut, requestID: number) }
      }
    }
  }
}

extension SimulatedHost {
  func propose(_ command: Command) async -> ProposalResult? {
    guard let commands else { return nil }
    // This call bypasses `submit`, so a server that persists its own state must be told to save.
    defer {
      if let storage { incarnation.spawn { [server] in try? await storage.persist(server) } }
    }
    return await server.withIsolation { server in
      CallMonitor.beginCall()
      guard !incarnation.hasEnded, !machine.isPaused else { return nil }
      machine.raiseFloodLimitForCommand()
      let before = observe(server, recordsChange: true)
      let proposal = commands.propose(server, command)
      let after = observe(server, recordsChange: false)
      cluster.recordCall(
        .propose(command, proposal), incarnation: incarnation, before: before, after: after)
      machine.save(after)
      return proposal
    }
  }

  func submit(_ command: Command, requestID: Int) -> Bool {
    guard let commands else { return false }
    let task: Task<Void, Never> = incarnation.spawn { [self] in
      await server.submit(command, requestID: requestID, host: self, commands)
    }
    incarnation.clients[requestID]?.task = task
    return true
  }

  /// Returns whether the server can accept the command now. Runs atomically with `submit`.
  fileprivate func beginSubmission(
    _ command: Command, requestID: Int, server: isolated Server
  ) -> Bool {
    guard !incarnation.hasEnded else { return false }
    if machine.isPaused {
      machine.deferUntilResumed { [self] in _ = submit(command, requestID: requestID) }
      return false
    }
    _ = observe(server, recordsChange: true)
    machine.raiseFloodLimitForCommand()
    incarnation.unansweredRequests.insert(requestID)
    cluster.record(.submitted(incarnation.id, command, number: requestID))
    incarnation.observeSoon()
    return true
  }

  /// Persists the server's state, and then responds to the client.
  fileprivate func finishSubmission(_ outcome: Outcome, requestID: Int, server: isolated Server) {
    guard !incarnation.hasEnded else { return }
    incarnation.unansweredRequests.remove(requestID)
    machine.save(observe(server, recordsChange: true))
    incarnation.respond(.answered(outcome), requestID: requestID)
  }
}

extension ServerContract {
  /// Accepts a command and starts serving it, with no suspension point in between.
  fileprivate func submit(
    _ command: Command, requestID: Int, host: SimulatedHost<Self>, _ commands: CommandHooks<Self>
  ) async {
    guard host.beginSubmission(command, requestID: requestID, server: self) else { return }
    CallMonitor.beginCall()
    let outcome = await commands.serve(self, command)
    host.finishSubmission(outcome, requestID: requestID, server: self)
  }
}

extension Incarnation {
  /// Responds to a client that's still waiting. If the server is paused, the response is deferred.
  func respond(_ result: SubmitResult, requestID number: Int) {
    guard let client = clients[number] else { return }
    if result != .timedOut, machine.isPaused {
      return machine.deferUntilResumed { [self] in respond(result, requestID: number) }
    }
    clients[number] = nil
    // A cancellation handler runs the server's code, which a paused server can't do.
    if result == .timedOut, cluster.options.cancelsAbandonedSubmissions, !machine.isPaused {
      client.task?.cancel()
      observeSoon()
    }
    respond(result, to: client, requestID: number)
  }

  func respond(_ result: SubmitResult, to client: WaitingClient, requestID number: Int) {
    cluster.record(.clientResponse(id, client.command, result, number: number))
    client.continuation.resume(returning: result)
  }
}
