internal import Contracts
internal import Networking
internal import Platform
internal import Raft
internal import Tracing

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
  func triggerElection(then tell: @escaping @Sendable (Bool) -> Void)
  /// Calls `tell` with the server's report, once its persistent part is on the disk.
  func fetchReport(then tell: @escaping @Sendable (ServerReport) -> Void)
  /// Whether clients may hand in commands: from chapter 4 on.
  var acceptsCommands: Bool { get }
  /// Whether gets have no entry in the log.
  var supportsLogFreeReads: Bool { get }
  /// Whether the servers of the cluster can change.
  var supportsMembershipChanges: Bool { get }
  /// Hands a command to the server, and calls `tell` with the outcome once that is on the disk.
  ///
  /// - Parameter isAside: whether it may be carried out without an entry in the log.
  func submit(
    _ command: Command, bypassingLog: Bool, then tell: @escaping @Sendable (Outcome) -> Void)
  /// The timer after which the server stands for election.
  var electionTimer: HostTimer { get }
  /// Delivers nothing any more.
  func stop()
}

/// Runs a server of type `Server`, as the contract says.
///
/// Generic and therefore thin: whatever can be done without the server's type is done elsewhere.
/// Each event is a task that prefers the loop, so that the server's rules run on the loop's thread.
/// A server may also use other threads safely, since it is an actor.
final class ServerHost<Server: RaftServer>: AnyServerHost, @unchecked Sendable {
  private let server: Server
  private let loop: EventLoop
  private let storage: NodeStorage
  private let outbox: Outbox
  let electionTimer: HostTimer
  private let heartbeatTimer: HostTimer
  private let commands: Commands<Server>?
  /// Nil where the host saves for the server.
  private let saving: Saving<Server>?
  private let sendRPC: @Sendable (PendingRPC) -> Void
  private let selfReference: Locked<ServerHost?>
  private let tracer: NodeTracer?
  private var isTraceUpdateScheduled = false

  /// - Parameter ask: puts a question to its peer; called on the loop's thread.
  init(
    _ world: HostEnvironment, _ commands: Commands<Server>?, _ saving: Saving<Server>?,
    sendRPC: @escaping @Sendable (PendingRPC) -> Void
  ) {
    let host = Locked<ServerHost?>(nil)
    selfReference = host
    loop = world.loop
    storage = world.storage
    outbox = world.outbox
    tracer = world.tracer
    electionTimer = HostTimer(.election, world) { host.value?.handleExpiry($0, generation: $1) }
    heartbeatTimer = HostTimer(.heartbeat, world) { host.value?.handleExpiry($0, generation: $1) }
    self.commands = commands
    self.saving = saving
    self.sendRPC = sendRPC
    let line = PeerNetwork { question in
      guard let host = host.value else {
        return question.complete(with: .failure(CancellationError()))
      }
      await host.dispatch(question)
    } onEnd: {
      host.value?.scheduleTraceUpdate()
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
          if folder.wantsRewrite || state.isWorthRewriting(fileSize: folder.lastReadSize) {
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

  var acceptsCommands: Bool { commands != nil }
  var supportsLogFreeReads: Bool { commands?.readsAside ?? false }
  var supportsMembershipChanges: Bool { server is any MembershipChapter }

  func stop() {
    electionTimer.stop()
    heartbeatTimer.stop()
    // The server knows its network, the network its host, and the host its server.
    selfReference.value = nil
  }

  func deliver(
    _ request: AnyMessage, as question: Int, from peer: ServerID,
    then answer: @escaping @Sendable (AnyMessage) -> Void
  ) {
    let number = TrafficRecorder.messageID(question, from: peer, isReply: false)
    Task(executorPreference: loop) { [self] in
      do {
        try await server.handleRequest(request) { server in
          tracer?.observe(server.report)
          tracer?.delivered(request, number, from: peer)
        } then: { [self] server, reply in
          let call = NodeTracer.HandledRequest(
            request: request, reply: reply, peer: peer, number: number)
          tracer?.observe(server.report, after: call)
          outbox.send(afterPersisting: server.report.persistent) { answer(reply) }
        }
      } catch {
        storage.folder?.fail(error)
      }
    }
  }

  /// Starts the conversation of a timer that has elapsed.
  private func handleExpiry(_ timer: HostTimer, generation: Int) {
    Task(executorPreference: loop) { [self] in
      await server.elapse(timer.kind) { server in
        guard timer.isCurrent(generation) else { return false }
        traceExpiry(timer.kind, at: server)
        return true
      }
    }
  }

  func triggerElection(then tell: @escaping @Sendable (Bool) -> Void) {
    Task(executorPreference: loop) { [self] in
      await server.elapse(.election) { server in
        // Not before this visit: a heartbeat that is already on its way to the server would restart
        // the timer.
        let runs = electionTimer.expireEarly()
        if runs { traceExpiry(.election, at: server) }
        outbox.send(afterPersisting: server.report.persistent) { tell(runs) }
        return runs
      }
    }
  }

  func fetchReport(then tell: @escaping @Sendable (ServerReport) -> Void) {
    Task(executorPreference: loop) { [self] in
      await server.visit { server in
        let report = server.report
        outbox.send(afterPersisting: report.persistent) { tell(report) }
      }
    }
  }

  /// Saves, and then puts the question to the peer.
  private func dispatch(_ question: PendingRPC) async {
    await server.visit { server in
      tracer?.observe(server.report)
      outbox.send(afterPersisting: server.report.persistent) { [self] in sendRPC(question) }
    }
  }

  func submit(
    _ command: Command, bypassingLog: Bool, then tell: @escaping @Sendable (Outcome) -> Void
  ) {
    guard let carryOut = bypassingLog ? commands?.serve : commands?.submit else { return }
    Task(executorPreference: loop) { [self] in
      let client = tracer?.submitted(command)
      if client != nil { scheduleTraceUpdate() }
      await server.executeCommand(command, by: carryOut) { [self] server, outcome in
        if let tracer, let client {
          tracer.observe(server.report)
          tracer.answered(command, outcome, to: client)
        }
        outbox.send(afterPersisting: server.report.persistent) { tell(outcome) }
      }
    }
  }
}

// MARK: - For a trace

extension ServerHost {
  private func traceExpiry(_ kind: TimerKind, at server: isolated Server) {
    guard let tracer else { return }
    tracer.observe(server.report)
    tracer.timer(.timerElapsed, kind)
    scheduleTraceUpdate()
  }

  /// Adds to the trace, if there is one, what a conversation will have done in a moment.
  private func scheduleTraceUpdate() {
    guard let tracer else { return }
    loop.perform { [self] in
      guard !isTraceUpdateScheduled else { return }
      isTraceUpdateScheduled = true
      // The conversation needs a few turns of the loop to call a rule with the reply that it got.
      loop.after(500_000) { [self] in
        isTraceUpdateScheduled = false
        Task(executorPreference: loop) { [self] in
          await server.visit { tracer.observe($0.report) }
        }
      }
    }
  }
}

extension RaftServer {
  /// Hands a request to the server, which may save by itself what the reply promises; and hands on
  /// the reply, if there is one, in the step in which it is there.
  fileprivate func handleRequest(
    _ request: AnyMessage,
    after prepare: @Sendable (isolated Self) -> Void,
    then tell: @Sendable (isolated Self, AnyMessage) -> Void
  ) async throws {
    prepare(self)
    if let reply = try await route(request) { tell(self, reply) }
  }

  /// Hands on the answer in the step in which the conversation ends.
  fileprivate func executeCommand(
    _ command: Command, by carryOut: @Sendable (isolated Self, Command) async -> Outcome,
    then tell: @Sendable (isolated Self, Outcome) -> Void
  ) async {
    let outcome = await carryOut(self, command)
    tell(self, outcome)
  }
}
