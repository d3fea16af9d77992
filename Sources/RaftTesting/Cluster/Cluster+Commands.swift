public import Contracts
public import Raft
internal import Simulator
internal import Tracing

/// What a client learns about a command that it has handed to a server.
public enum SubmitResult: Hashable, Sendable {
  /// The server's answer.
  case answered(Outcome)
  /// The server was down, or takes no commands: no server has the command.
  case unreachable
  /// The server's life ended before it had answered: the command may be in a log, or in none.
  case crashed
  /// No answer came within the time that the client would wait. As after a crash, the outcome is
  /// unknown.
  case timedOut
}

extension Cluster {
  /// Calls the rule `propose` of a server, and saves before the answer leaves it.
  ///
  /// - Returns: nil if the server is down, stands still, or takes no commands.
  @discardableResult
  public func propose(_ command: Command, at id: ServerID) async -> Proposal? {
    await machine(id)?.incarnation?.host?.propose(command)
  }

  /// Hands a command to a server as a client does, and waits for what becomes of it.
  ///
  /// The server's `submit` runs in a task of its own, which goes on when the client waits no
  /// longer. The server's state is saved before the client gets the answer. A server that stands
  /// still takes the command, and answers, when it goes on.
  public func submit(
    _ command: Command, at id: ServerID, timeout: Duration? = nil
  ) async -> SubmitResult {
    submissionCount += 1
    let number = submissionCount
    guard let life = machine(id)?.incarnation, life.isOpen else { return .unreachable }
    return await withUnsafeContinuation { continuation in
      life.clients[number] = Incarnation.WaitingClient(command: command, continuation: continuation)
      guard life.host?.submit(command, as: number) == true else {
        return life.respond(.unreachable, to: number)
      }
      if let timeout { after(timeout.nanoseconds) { life.respond(.timedOut, to: number) } }
    }
  }
}

extension SimulatedHost {
  func propose(_ command: Command) async -> Proposal? {
    guard let commands else { return nil }
    // A server that saves by itself does so for the clients of `submit`.
    defer {
      if let saving { incarnation.cluster.spawn { [server] in try? await saving.save(server) } }
    }
    return await server.visit { server in
      guard !incarnation.hasEnded, !incarnation.machine.isPaused else { return nil }
      incarnation.machine.allowForCommand()
      let before = observe(server, recordsChange: true)
      let proposal = commands.propose(server, command)
      let after = observe(server, recordsChange: false)
      incarnation.cluster.recordCall(
        .propose(command, proposal), of: incarnation, before: before, after: after)
      incarnation.machine.save(after)
      return proposal
    }
  }

  func submit(_ command: Command, as number: Int) -> Bool {
    guard let commands else { return false }
    incarnation.cluster.spawn { [self] in
      await server.submit(command, as: number, to: self, commands)
    }
    return true
  }

  /// Whether a command is taken now, in the same step as the conversation that it starts.
  fileprivate func beginSubmission(
    _ command: Command, as number: Int, at server: isolated Server
  ) -> Bool {
    guard !incarnation.hasEnded else { return false }
    if incarnation.machine.isPaused {
      incarnation.machine.deferUntilResumed { [self] in _ = submit(command, as: number) }
      return false
    }
    _ = observe(server, recordsChange: true)
    incarnation.machine.allowForCommand()
    incarnation.cluster.record(.submitted(incarnation.id, command, number: number))
    incarnation.observeSoon()
    return true
  }

  /// Saves, and lets the client have its answer.
  fileprivate func finishSubmission(
    _ outcome: Outcome, to number: Int, at server: isolated Server
  ) {
    guard !incarnation.hasEnded else { return }
    incarnation.machine.save(observe(server, recordsChange: true))
    incarnation.respond(.answered(outcome), to: number)
  }
}

extension RaftServer {
  /// Takes a command and starts its conversation without a gap between the two.
  fileprivate func submit(
    _ command: Command, as number: Int, to host: SimulatedHost<Self>, _ commands: Commands<Self>
  ) async {
    guard host.beginSubmission(command, as: number, at: self) else { return }
    let outcome = await commands.serve(self, command)
    host.finishSubmission(outcome, to: number, at: self)
  }
}

extension Incarnation {
  /// Gives a client its answer, unless it has one already; later, if the server stands still.
  func respond(_ submission: SubmitResult, to number: Int) {
    guard let client = clients[number] else { return }
    if submission != .timedOut, machine.isPaused {
      return machine.deferUntilResumed { [self] in respond(submission, to: number) }
    }
    clients[number] = nil
    respond(submission, to: client, number)
  }

  func respond(_ submission: SubmitResult, to client: WaitingClient, _ number: Int) {
    cluster.record(.clientResponse(id, client.command, submission, number: number))
    client.continuation.resume(returning: submission)
  }
}
