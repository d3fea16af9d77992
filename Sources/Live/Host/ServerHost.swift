internal import Contracts
internal import Lab
internal import Platform
internal import Raft

/// What the rest of a node knows of its server's host, whatever the server's type.
protocol AnyServerHost: AnyObject, Sendable {
  /// Lets the server open its files, if it has any of its own, and starts its election timer. Then
  /// calls `begin` on the loop's thread: no request may be delivered before.
  func start(then begin: @escaping @Sendable () -> Void)
  /// Calls the rule for a peer's request, saves, and hands on the reply, on the loop's thread.
  ///
  /// - Parameter number: the peer's for this request.
  func deliver(
    _ request: AnyMessage, as number: Int, from peer: ServerID,
    then answer: @escaping @Sendable (AnyMessage) -> Void)
  /// Has the server stand for election, if its timer runs, and calls `tell` with whether it did.
  func elect(then tell: @escaping @Sendable (Bool) -> Void)
  /// Calls `tell` with the server's report, once its persistent part is on the disk.
  func look(then tell: @escaping @Sendable (ServerReport) -> Void)
  /// Whether clients may hand in commands: from chapter 4 on.
  var takesCommands: Bool { get }
  /// Whether gets have no entry in the log.
  var readsAside: Bool { get }
  /// Whether the servers of the cluster can change.
  var changesServers: Bool { get }
  /// Hands a command to the server, and calls `tell` with the outcome once that is on the disk.
  ///
  /// - Parameter isAside: whether it may be carried out without an entry in the log.
  func submit(
    _ command: Command, isAside: Bool, then tell: @escaping @Sendable (Outcome) -> Void)
  /// The timer after which the server stands for election.
  var electionTimer: HostTimer { get }
  /// Delivers nothing any more.
  func end()
}

/// Runs a server of type `Server`, as the contract says.
///
/// Generic and therefore thin: whatever can be done without the server's type is done elsewhere.
/// Each event is a task that prefers the loop, so that the server's rules run on the loop's thread.
/// A server may also use other threads safely, since it is an actor.
final class ServerHost<Server: RaftServer>: AnyServerHost, @unchecked Sendable {
  private let server: Server
  private let loop: EventLoop
  private let storage: Storage
  private let outbox: Outbox
  let electionTimer: HostTimer
  private let heartbeatTimer: HostTimer
  private let commands: Commands<Server>?
  /// Nil where the host saves for the server.
  private let saving: Saving<Server>?
  private let ask: @Sendable (Question) -> Void
  private let itself: Shared<ServerHost?>
  private let tracer: Tracer?
  private var isLookDue = false

  /// - Parameter ask: puts a question to its peer; called on the loop's thread.
  init(
    _ world: HostWorld, _ commands: Commands<Server>?, _ saving: Saving<Server>?,
    ask: @escaping @Sendable (Question) -> Void
  ) {
    let host = Shared<ServerHost?>(nil)
    itself = host
    loop = world.loop
    storage = world.storage
    outbox = world.outbox
    tracer = world.tracer
    electionTimer = HostTimer(.election, world) { host.value?.elapse($0, generation: $1) }
    heartbeatTimer = HostTimer(.heartbeat, world) { host.value?.elapse($0, generation: $1) }
    self.commands = commands
    self.saving = saving
    self.ask = ask
    let line = PeerNetwork { question in
      guard let host = host.value else { return question.answer(.failure(CancellationError())) }
      await host.dispatch(question)
    } onEnd: {
      host.value?.lookSoon()
    }
    server = Server(
      ServerSetup(
        id: world.settings.id,
        peers: world.settings.founders.filter { $0 != world.settings.id }, network: line,
        electionTimer: electionTimer, heartbeatTimer: heartbeatTimer, saved: storage.saved,
        folder: storage.folder, founders: world.settings.founders, clock: world.clock))
    host.value = self
    if let commits = commands?.commits(server) {
      // Clients get their answers from `submit`, and no other part of a node needs the commits. A
      // stream whose reader is cancelled keeps nothing, and costs nothing when a whole log is
      // applied anew.
      Task(executorPreference: loop) { for await _ in commits {} }.cancel()
    }
  }

  func start(then begin: @escaping @Sendable () -> Void) {
    Task(executorPreference: loop) { [self] in
      if let saving, let folder = storage.folder {
        do {
          try await saving.open(server)
          let state = await server.report.persistent
          if folder.wantsRewrite || state.isWorthWriting(insteadOf: folder.sizeRead) {
            try await saving.rewrite(server)
          }
        } catch {
          return folder.fail(error)
        }
      }
      await server.visit { server in
        tracer?.begin(with: server.report)
        electionTimer.restart()
      }
      loop.perform(begin)
    }
  }

  var takesCommands: Bool { commands != nil }
  var readsAside: Bool { commands?.readsAside ?? false }
  var changesServers: Bool { server is any MembershipChapter }

  func end() {
    electionTimer.stop()
    heartbeatTimer.stop()
    // The server knows its network, the network its host, and the host its server.
    itself.value = nil
  }

  func deliver(
    _ request: AnyMessage, as question: Int, from peer: ServerID,
    then answer: @escaping @Sendable (AnyMessage) -> Void
  ) {
    let number = Traffic.number(question, from: peer, isReply: false)
    Task(executorPreference: loop) { [self] in
      do {
        try await server.answer(request) { server in
          tracer?.see(server.report)
          tracer?.delivered(request, number, from: peer)
        } then: { [self] server, reply in
          let call = Tracer.Call(request: request, reply: reply, peer: peer, number: number)
          tracer?.see(server.report, after: call)
          outbox.leave(with: server.report.persistent) { answer(reply) }
        }
      } catch {
        storage.folder?.fail(error)
      }
    }
  }

  /// Starts the conversation of a timer that has elapsed.
  private func elapse(_ timer: HostTimer, generation: Int) {
    Task(executorPreference: loop) { [self] in
      await server.elapse(timer.kind) { server in
        guard timer.isPresent(generation) else { return false }
        tellElapsed(timer.kind, at: server)
        return true
      }
    }
  }

  func elect(then tell: @escaping @Sendable (Bool) -> Void) {
    Task(executorPreference: loop) { [self] in
      await server.elapse(.election) { server in
        // Not before this visit: a heartbeat that is already on its way to the server would restart
        // the timer.
        let runs = electionTimer.takeExpiry()
        if runs { tellElapsed(.election, at: server) }
        outbox.leave(with: server.report.persistent) { tell(runs) }
        return runs
      }
    }
  }

  func look(then tell: @escaping @Sendable (ServerReport) -> Void) {
    Task(executorPreference: loop) { [self] in
      await server.visit { server in
        let report = server.report
        outbox.leave(with: report.persistent) { tell(report) }
      }
    }
  }

  /// Saves, and then puts the question to the peer.
  private func dispatch(_ question: Question) async {
    await server.visit { server in
      tracer?.see(server.report)
      outbox.leave(with: server.report.persistent) { [self] in ask(question) }
    }
  }

  func submit(
    _ command: Command, isAside: Bool, then tell: @escaping @Sendable (Outcome) -> Void
  ) {
    guard let carryOut = isAside ? commands?.serve : commands?.submit else { return }
    Task(executorPreference: loop) { [self] in
      let client = tracer?.submitted(command)
      if client != nil { lookSoon() }
      await server.carryOut(command, by: carryOut) { [self] server, outcome in
        if let tracer, let client {
          tracer.see(server.report)
          tracer.answered(command, outcome, to: client)
        }
        outbox.leave(with: server.report.persistent) { tell(outcome) }
      }
    }
  }
}

// MARK: - For a trace

extension ServerHost {
  private func tellElapsed(_ kind: TimerKind, at server: isolated Server) {
    guard let tracer else { return }
    tracer.see(server.report)
    tracer.timer(.timerElapsed, kind)
    lookSoon()
  }

  /// Adds to the trace, if there is one, what a conversation will have done in a moment.
  private func lookSoon() {
    guard let tracer else { return }
    loop.perform { [self] in
      guard !isLookDue else { return }
      isLookDue = true
      // The conversation needs a few turns of the loop to call a rule with the reply that it got.
      loop.after(500_000) { [self] in
        isLookDue = false
        Task(executorPreference: loop) { [self] in
          await server.visit { tracer.see($0.report) }
        }
      }
    }
  }
}

extension RaftServer {
  /// Hands a request to the server, which may save by itself what the reply promises; and hands on
  /// the reply, if there is one, in the step in which it is there.
  fileprivate func answer(
    _ request: AnyMessage,
    after prepare: @Sendable (isolated Self) -> Void,
    then tell: @Sendable (isolated Self, AnyMessage) -> Void
  ) async throws {
    prepare(self)
    if let reply = try await route(request) { tell(self, reply) }
  }

  /// Hands on the answer in the step in which the conversation ends.
  fileprivate func carryOut(
    _ command: Command, by carryOut: @Sendable (isolated Self, Command) async -> Outcome,
    then tell: @Sendable (isolated Self, Outcome) -> Void
  ) async {
    let outcome = await carryOut(self, command)
    tell(self, outcome)
  }
}
