public import Contracts
internal import Lab
public import Raft
internal import Simulator

/// What a client learns about a command that it has handed to a server.
public enum Submission: Hashable, Sendable {
  /// The server's answer.
  case heard(Outcome)
  /// The server was down, or takes no commands: no server has the command.
  case unreachable
  /// The server's life ended before it had answered: the command may be in a log, or in none.
  case crashed
  /// No answer came within the time that the client would wait. As after a crash, the outcome is
  /// unknown.
  case late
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
    _ command: Command, at id: ServerID, patience: Duration? = nil
  ) async -> Submission {
    commandsHandedOver += 1
    let number = commandsHandedOver
    guard let life = machine(id)?.incarnation, life.isOpen else { return .unreachable }
    return await withUnsafeContinuation { continuation in
      life.clients[number] = Incarnation.Client(command: command, continuation: continuation)
      guard life.host?.submit(command, as: number) == true else {
        return life.tell(.unreachable, to: number)
      }
      if let patience { after(patience.nanoseconds) { life.tell(.late, to: number) } }
    }
  }
}

extension Host {
  func propose(_ command: Command) async -> Proposal? {
    guard let commands else { return nil }
    // A server that saves by itself does so for the clients of `submit`.
    defer {
      if let saving { life.cluster.spawn { [server] in try? await saving.save(server) } }
    }
    return await server.visit { server in
      guard !life.isOver, !life.machine.isPaused else { return nil }
      life.machine.noteCommand()
      let before = see(server, isLook: true)
      let proposal = commands.propose(server, command)
      let after = see(server, isLook: false)
      life.cluster.noteCall(.propose(command, proposal), of: life, before: before, after: after)
      life.machine.save(after)
      return proposal
    }
  }

  func submit(_ command: Command, as number: Int) -> Bool {
    guard let commands else { return false }
    life.cluster.spawn { [self] in await server.submit(command, as: number, to: self, commands) }
    return true
  }

  /// Whether a command is taken now, in the same step as the conversation that it starts.
  fileprivate func takes(
    _ command: Command, as number: Int, at server: isolated Server
  ) -> Bool {
    guard !life.isOver else { return false }
    if life.machine.isPaused {
      life.machine.hold { [self] in _ = submit(command, as: number) }
      return false
    }
    _ = see(server, isLook: true)
    life.machine.noteCommand()
    life.cluster.record(.submitted(life.id, command, number: number))
    life.lookSoon()
    return true
  }

  /// Saves, and lets the client have its answer.
  fileprivate func answer(
    _ outcome: Outcome, to number: Int, at server: isolated Server
  ) {
    guard !life.isOver else { return }
    life.machine.save(see(server, isLook: true))
    life.tell(.heard(outcome), to: number)
  }
}

extension RaftServer {
  /// Takes a command and starts its conversation without a gap between the two.
  fileprivate func submit(
    _ command: Command, as number: Int, to host: Host<Self>, _ commands: Commands<Self>
  ) async {
    guard host.takes(command, as: number, at: self) else { return }
    let outcome = await commands.serve(self, command)
    host.answer(outcome, to: number, at: self)
  }
}

extension Incarnation {
  /// Gives a client its answer, unless it has one already; later, if the server stands still.
  func tell(_ submission: Submission, to number: Int) {
    guard let client = clients[number] else { return }
    if submission != .late, machine.isPaused {
      return machine.hold { [self] in tell(submission, to: number) }
    }
    clients[number] = nil
    tell(submission, to: client, number)
  }

  func tell(_ submission: Submission, to client: Client, _ number: Int) {
    cluster.record(.told(id, client.command, submission, number: number))
    client.continuation.resume(returning: submission)
  }
}
