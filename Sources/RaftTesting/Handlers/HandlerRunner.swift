internal import Contracts
internal import Raft
internal import Simulator
internal import Synchronization

/// The learner's server, one turn at a time.
///
/// Each turn is judged from the situation that the server itself reports. So where Raft permits a
/// difference in one call, the next call is judged from there, and whole histories are never
/// compared.
struct HandlerRunner<Server: RaftServer>: Sendable {
  let specification: Specification<Server>
  /// The step that is judged: where only the rules of later steps demand something, it is no
  /// mistake yet.
  let step: Int

  /// Goes `path`, and returns the first divergence, if there is one.
  func run(_ path: EventPath) async -> Divergence? { await confirmedDivergence(execute(path)) }

  /// What comes of `event` after a path that is known to be right: many events are tried after one
  /// path.
  func run(_ event: HandlerEvent, after way: ExecutionPrefix) async -> Divergence? {
    var begun = way
    guard let call = begun.begin(event) else { return nil }
    let timers = RecordedTimers()
    let played: ExecutionPrefix? = await server(for: way, timers).visit { [begun] server in
      for turn in way.transitions { replay(turn.call, on: server) }
      var played = begun
      return server.report == way.report && perform(call, on: server, timers, in: &played)
        ? played : nil
    }
    guard let played else { return nil }
    return await confirmedDivergence(played, after: way.transitions.count)
  }

  /// Goes `path`. Nil where the learner's server rightly does not get to its end, or breaks a rule
  /// on the way: then a case with a shorter path reports that.
  func validPrefix(for path: EventPath) async -> ExecutionPrefix? {
    let played = await execute(path)
    // What this step adds to earlier rules is judged by its own checks, and not demanded on the
    // way.
    let onTheWay = Self(specification: specification, step: step - 1)
    guard played.transitions.count == path.events.count else { return nil }
    return await onTheWay.confirmedDivergence(played) == nil ? played : nil
  }

  /// Goes `path`, and judges nothing.
  ///
  /// It ends early where one of its events cannot happen to the learner's server, which may rightly
  /// differ from the model.
  func execute(_ path: EventPath) async -> ExecutionPrefix {
    await execute(path.start) { path.events.dropFirst($0.transitions.count).first }
  }

  /// Makes one call after the other on a fresh server, all in one visit.
  func execute(_ start: InitialState, _ next: @Sendable (ExecutionPrefix) -> HandlerEvent?) async
    -> ExecutionPrefix
  {
    let (beginning, timers) = (ExecutionPrefix(start), RecordedTimers())
    return await server(for: beginning, timers).visit { server in
      var played = beginning
      played.report = server.report
      while let event = next(played), let call = played.begin(event),
        perform(call, on: server, timers, in: &played)
      {}
      return played
    }
  }

  /// A fresh server, as it was where `played` begins.
  private func server(
    for played: ExecutionPrefix, _ timers: RecordedTimers, _ network: any Network = NoNetwork()
  ) -> Server {
    Server(
      timers.setup(played.history.serverID, played.history.peers, network, saved: played.saved))
  }

  /// Makes a call, and notes what came of it; false where the chapter has no rule for it.
  private func perform(
    _ call: some HandlerCall, on server: isolated Server, _ timers: RecordedTimers,
    in played: inout ExecutionPrefix
  ) -> Bool {
    guard let part = specification.handler(for: call) else { return false }
    timers.clearEffects()
    let said = part.invoke(call, server)
    played.record(
      call, of: part, output: said, after: server.report, election: timers.election.takeEffect(),
      heartbeat: timers.heartbeat.takeEffect())
    return true
  }

  private func replay(_ call: some HandlerCall, on server: isolated Server) {
    _ = specification.handler(for: call)?.invoke(call, server)
  }

  private func firstDivergence(in played: ExecutionPrefix, after count: Int) -> Divergence? {
    for index in played.transitions.indices.dropFirst(count) {
      guard let breach = played.transitions[index].breach(step) else { continue }
      let path = EventPath(start: played.path.start, events: Array(played.path.events[...index]))
      return Divergence(
        path: path, transitions: Array(played.transitions[...index]), breach: breach)
    }
    return nil
  }

  /// The same divergence, without the events that it does not need.
  func shrink(_ found: Divergence) async -> Divergence {
    var shortest = found
    var index = found.path.events.count - 2
    while index >= 0 {
      var path = shortest.path
      path.events.remove(at: index)
      if let again = await run(path), again.breach.rule == found.breach.rule { shortest = again }
      index = min(index, shortest.path.events.count - 1) - 1
    }
    return shortest
  }
}

/// A rule may leave a part of its work to a task: that part belongs to its turn.
extension HandlerRunner {
  /// The first turn that no right server takes, if it still is one when the tasks have run that the
  /// rules started.
  ///
  /// A server may apply what is committed in a task, or send its first heartbeats in one. To wait
  /// for that costs time, so it is done only where something seems to be wrong.
  func confirmedDivergence(_ played: ExecutionPrefix, after count: Int = 0) async -> Divergence? {
    guard let found = firstDivergence(in: played, after: count) else { return nil }
    let (timers, network) = (RecordedTimers(), SilentNetwork())
    var again = ExecutionPrefix(found.path.start)
    let server = server(for: again, timers, network)
    again.report = await server.report
    for event in found.path.events {
      guard let call = again.begin(event) else { break }
      await perform(call, on: server, timers, network, in: &again)
    }
    return firstDivergence(in: again, after: found.transitions.count - 1)
  }

  /// Makes one call, and waits for the tasks that it starts.
  private func perform(
    _ call: some HandlerCall, on server: Server, _ timers: RecordedTimers, _ network: SilentNetwork,
    in played: inout ExecutionPrefix
  ) async {
    guard let part = specification.handler(for: call) else { return }
    timers.clearEffects()
    let said = await server.visit { part.invoke(call, $0) }
    // A task may start another, and wait for it.
    for _ in 1...10 { await Task.yield() }
    // One that applies what is committed may suspend after each entry.
    for _ in 1...50 {
      let report = await server.report
      if report.lastApplied == report.commitIndex { break }
      await Task.yield()
    }
    var heartbeat = timers.heartbeat.takeEffect()
    // Sending heartbeats at once is as good as firing their timer.
    let peers = played.history.peers
    if !peers.isEmpty, network.take() == Set(peers) { heartbeat = .fired }
    played.record(
      call, of: part, output: said, after: await server.report,
      election: timers.election.takeEffect(),
      heartbeat: heartbeat)
  }
}

/// A network whose peers never answer. It notes which of them were sent a leader's message.
private final class SilentNetwork: Network {
  private let recipients = Mutex<Set<ServerID>>([])

  /// The peers that were sent one since `take` was called before.
  func take() -> Set<ServerID> {
    recipients.withLock { told in
      defer { told = [] }
      return told
    }
  }

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    if request is AppendEntries { recipients.withLock { _ = $0.insert(peer) } }
    return await withUnsafeContinuation { (_: UnsafeContinuation<R.Reply, Never>) in }
  }
}
