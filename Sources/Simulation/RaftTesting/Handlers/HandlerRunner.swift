internal import Contracts
internal import Raft
internal import Simulator
internal import Synchronization

/// Calls the learner's handlers one at a time and checks each transition.
///
/// A transition is checked against the state that the server itself reported, never against a
/// reference run. A server that makes a different but legal choice therefore still passes.
struct HandlerRunner<Server: ServerContract>: Sendable {
  let specification: Specification<Server>
  /// The step being graded. The rules of later steps aren't enforced yet.
  let step: Int

  func run(_ path: EventPath) async -> Divergence? { await confirmedDivergence(execute(path)) }

  /// Checks only `event`. The prefix is shared by many cases and has already been validated.
  func run(_ event: HandlerEvent, after prefix: ExecutionPrefix) async -> Divergence? {
    var extended = prefix
    guard let call = extended.begin(event) else { return nil }
    let timers = RecordedTimers()
    let server = makeServer(for: prefix, timers)
    let execution: ExecutionPrefix? = await server.withIsolation { [extended] server in
      for transition in prefix.transitions {
        prefix.narrate(transition.call, hasLog: specification.hasLog)
        replay(transition.call, on: server)
      }
      var execution = extended
      return server.report == prefix.report && perform(call, on: server, timers, in: &execution)
        ? execution : nil
    }
    guard let execution else { return nil }
    return await confirmedDivergence(execution, prefixLength: prefix.transitions.count)
  }

  /// Runs `path`. Returns nil if the server legitimately takes a different path, or if it violates
  /// a rule along the way, since a shorter test case already reports that violation.
  func validPrefix(for path: EventPath) async -> ExecutionPrefix? {
    let execution = await execute(path)
    // Separate checks cover this step's rules, so don't enforce them on the prefix.
    let previousStep = Self(specification: specification, step: step - 1)
    guard execution.transitions.count == path.events.count else { return nil }
    return await previousStep.confirmedDivergence(execution) == nil ? execution : nil
  }

  /// Runs `path` without checking it.
  ///
  /// Stops early at an event that's impossible for the learner's server, which may legitimately
  /// differ from the model.
  func execute(_ path: EventPath) async -> ExecutionPrefix {
    await execute(path.start) { path.events.dropFirst($0.transitions.count).first }
  }

  /// Creates a server and runs the events from `next`, all in a single hop to the server's actor.
  func execute(_ start: InitialState, _ next: @Sendable (ExecutionPrefix) -> HandlerEvent?) async
    -> ExecutionPrefix
  {
    let (initial, timers) = (ExecutionPrefix(start), RecordedTimers())
    return await makeServer(for: initial, timers).withIsolation { server in
      var execution = initial
      execution.report = server.report
      while let event = next(execution), let call = execution.begin(event),
        perform(call, on: server, timers, in: &execution)
      {}
      return execution
    }
  }

  /// Creates the server for a test case, which counts as a run of its own.
  private func makeServer(
    for prefix: ExecutionPrefix, _ timers: RecordedTimers, _ network: any Network = NoNetwork()
  ) -> Server {
    let id = prefix.history.serverID
    RunLog.beginRun()
    RunLog.narrate("\(id)", "starts as \(ServerReport(persistent: prefix.saved).shortDescription)")
    let setup = timers.setup(id, prefix.history.peers, network, saved: prefix.saved)
    let server = RunLog.withLabel("\(id)") { Server(setup) }
    RunLog.label(server, as: "\(id)")
    return server
  }

  /// Makes a call and records the transition. Returns false if the chapter has no such handler.
  private func perform(
    _ call: some HandlerCall, on server: isolated Server, _ timers: RecordedTimers,
    in execution: inout ExecutionPrefix
  ) -> Bool {
    guard let handler = specification.handler(for: call) else { return false }
    timers.clearEffects()
    execution.narrate(call, hasLog: specification.hasLog)
    CallMonitor.beginCall()
    let output = handler.invoke(call, server)
    execution.record(
      call, handler: handler, output: output, after: server.report,
      election: timers.election.takeEffect(), heartbeat: timers.heartbeat.takeEffect())
    return true
  }

  private func replay(_ call: some HandlerCall, on server: isolated Server) {
    _ = specification.handler(for: call)?.invoke(call, server)
  }

  private func firstDivergence(in execution: ExecutionPrefix, prefixLength count: Int)
    -> Divergence?
  {
    for index in execution.transitions.indices.dropFirst(count) {
      CallMonitor.beginCall()
      guard let failure = execution.transitions[index].firstFailure(step) else { continue }
      let path = EventPath(
        start: execution.path.start, events: Array(execution.path.events[...index]))
      return Divergence(
        path: path, transitions: Array(execution.transitions[...index]), failure: failure,
        hasLog: specification.hasLog)
    }
    return nil
  }

  func shrink(_ divergence: Divergence) async -> Divergence {
    var shortest = divergence
    var index = divergence.path.events.count - 2
    while index >= 0 {
      var path = shortest.path
      path.events.remove(at: index)
      if let rerun = await run(path), rerun.failure.rule == divergence.failure.rule {
        shortest = rerun
      }
      index = min(index, shortest.path.events.count - 1) - 1
    }
    return shortest
  }
}

// A handler can start a task to finish its work. That task is part of the same transition.
extension HandlerRunner {
  /// Returns the first divergence, provided that it persists after the handlers' tasks have run.
  ///
  /// A server may use a task to apply committed entries or send its first heartbeats. Waiting for
  /// tasks is slow, so the runner waits only when it reruns a path that appears to fail.
  func confirmedDivergence(_ execution: ExecutionPrefix, prefixLength count: Int = 0) async
    -> Divergence?
  {
    guard let divergence = firstDivergence(in: execution, prefixLength: count) else { return nil }
    // Tasks that earlier cases left behind shouldn't print in this run.
    await Simulation.finishLeftoverTasks()
    let (timers, network) = (RecordedTimers(), SilentNetwork())
    var rerun = ExecutionPrefix(divergence.path.start)
    let server = makeServer(for: rerun, timers, network)
    rerun.report = await server.report
    for event in divergence.path.events {
      guard let call = rerun.begin(event) else { break }
      await perform(call, on: server, timers, network, in: &rerun)
    }
    return firstDivergence(in: rerun, prefixLength: divergence.transitions.count - 1)
  }

  /// Makes one call and waits for the tasks that it starts.
  private func perform(
    _ call: some HandlerCall, on server: Server, _ timers: RecordedTimers, _ network: SilentNetwork,
    in execution: inout ExecutionPrefix
  ) async {
    guard let handler = specification.handler(for: call) else { return }
    timers.clearEffects()
    execution.narrate(call, hasLog: specification.hasLog)
    let output = await server.withIsolation { handler.invoke(call, $0) }
    // A task may start another task and wait for it.
    for _ in 1...10 { await Simulation.takeTurns() }
    // A task that applies committed entries may suspend after each one.
    for _ in 1...50 {
      let report = await server.report
      if report.lastApplied == report.commitIndex { break }
      await Simulation.takeTurns()
    }
    var heartbeat = timers.heartbeat.takeEffect()
    // Sending heartbeats directly is equivalent to firing the heartbeat timer.
    let peers = execution.history.peers
    if !peers.isEmpty, network.takeRecipients() == Set(peers) { heartbeat = .fired }
    execution.record(
      call, handler: handler, output: output, after: await server.report,
      election: timers.election.takeEffect(), heartbeat: heartbeat)
    execution.narrateLastOutcome()
  }
}

extension ExecutionPrefix {
  fileprivate func narrate(_ call: some HandlerCall, hasLog: Bool) {
    RunLog.narrate("\(history.serverID)", "handles \(call.description(hasLog: hasLog))")
  }

  fileprivate func narrateLastOutcome() {
    guard RunLog.isNarrating, let last = transitions.last else { return }
    let lane = "\(history.serverID)"
    if let output = last.outputDescription { RunLog.narrate(lane, "returns \(output)") }
    let changes = last.after.describeChanges(since: last.before)
    if !changes.isEmpty { RunLog.narrate(lane, "→ \(changes)") }
  }
}

/// A network that never replies. It records the recipients of AppendEntries requests.
final class SilentNetwork: Network {
  private let recipients = Mutex<Set<ServerID>>([])

  func takeRecipients() -> Set<ServerID> {
    recipients.withLock { recipients in
      defer { recipients = [] }
      return recipients
    }
  }

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    if request is AppendEntries { recipients.withLock { _ = $0.insert(peer) } }
    // Only cancellation ends this stream.
    for await _ in AsyncStream<Void>.makeStream().stream {}
    throw CancellationError()
  }
}
