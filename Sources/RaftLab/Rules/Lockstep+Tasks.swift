internal import Contracts
internal import Lab
internal import Raft
internal import Simulator
internal import Synchronization

/// A rule may leave a part of its work to a task: that part belongs to its turn.
extension Lockstep {
  /// The divergence, if there still is one when the tasks have run that the rules started.
  ///
  /// A server may apply what is committed in a task, or send its first heartbeats in one. To wait
  /// for that costs time, so it is done only where something seems to be wrong.
  func lasting(_ found: Divergence?) async -> Divergence? {
    guard let found else { return nil }
    let timers = RuleTimers()
    let network = SilentNetwork()
    let beginning = found.path.start.cluster
    let server = Self.server(of: beginning, timers, network)
    var played = Played(
      start: found.path.start, beginning: beginning, server: await server.report)
    for event in found.path.events {
      guard let next = await make(event, on: server, timers, network, after: played) else { break }
      played = next
    }
    return judge(played, after: found.turns.count - 1)
  }

  /// Makes one call, and waits for the tasks that it starts; nil where there is none to make.
  private func make<Happening: Event>(
    _ event: Happening, on server: Server, _ timers: RuleTimers, _ network: SilentNetwork,
    after played: Played
  ) async -> Played? {
    var known = played.history
    guard let part = specification.part(for: Happening.Got.self),
      let got = event.call(at: played.server, in: &known)
    else { return nil }
    timers.forget()
    let said = await server.visit { part.make(got, $0) }
    // A task may start another, and wait for it.
    for _ in 1...10 { await Task.yield() }
    // One that applies what is committed may suspend after each entry.
    for _ in 1...50 {
      let report = await server.report
      if report.lastApplied == report.commitIndex { break }
      await Task.yield()
    }
    var heartbeat = timers.heartbeat.take()
    // Sending heartbeats at once is as good as firing their timer.
    if !known.peers.isEmpty, network.take() == Set(known.peers) { heartbeat = .fired }
    var next = played
    next.add(
      Turn(
        me: played.start.me, had: played.server, got: got, said: said, has: await server.report,
        electionTimer: timers.election.take(), heartbeatTimer: heartbeat, known: known),
      of: part, after: event)
    return next
  }
}

/// A network whose peers never answer. It notes which of them were sent a leader's message.
private final class SilentNetwork: Network {
  private let told = Mutex<Set<ServerID>>([])

  /// The peers that were sent one since `take` was called before.
  func take() -> Set<ServerID> {
    told.withLock { told in
      defer { told = [] }
      return told
    }
  }

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    if request is AppendEntries { told.withLock { _ = $0.insert(peer) } }
    return await withUnsafeContinuation { (_: UnsafeContinuation<R.Reply, Never>) in }
  }
}
