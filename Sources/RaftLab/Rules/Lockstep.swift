internal import Contracts
internal import Lab
internal import Raft
internal import Simulator

/// The learner's server, one turn at a time.
///
/// Each turn is judged from the situation that the server itself reports. So where Raft permits a
/// difference in one call, the next call is judged from there, and whole histories are never
/// compared.
struct Lockstep<Server: RaftServer>: Sendable {
  /// A turn that no right server takes.
  struct Divergence: Error, Sendable {
    let path: Path
    let turns: [any JudgedTurn]
    let breach: Breach
  }

  let specification: Specification<Server>
  /// The step that is judged: where only the rules of later steps demand something, it is no
  /// mistake yet.
  let step: Int

  /// What a server made of one event after the other.
  struct Played: Sendable {
    let start: Start
    /// The cluster as it was when the server started.
    fileprivate let beginning: ModelCluster
    /// Where the last call left the server.
    fileprivate(set) var server: ServerReport
    /// What is known of the cluster by now.
    fileprivate(set) var history: History
    fileprivate(set) var events: [any Event] = []
    fileprivate(set) var turns: [any JudgedTurn] = []
    /// The calls alone, to bring another server as far.
    fileprivate var calls: [@Sendable (isolated Server) -> Void] = []
  }

  /// Goes `path`, and returns the first divergence, if there is one.
  func run(_ path: Path) async -> Divergence? { await lasting(judge(await go(path))) }

  /// What comes of `event` after a path that is known to be right: many events are tried after one
  /// path.
  func run(_ event: any Event, after way: Played) async -> Divergence? {
    guard event.isPossible(at: way.server, in: way.history) else { return nil }
    let played: Played? = await visit(way.beginning) { server, timers in
      for call in way.calls { call(server) }
      var played = way
      let isThere = server.report == way.server
      return isThere && make(event, on: server, timers, in: &played) ? played : nil
    }
    return await lasting(played.flatMap { judge($0, after: way.turns.count) })
  }

  /// Goes `path`. Nil where the learner's server rightly does not get to its end, or breaks a rule
  /// on the way: then a case with a shorter path reports that.
  func arrive(at path: Path) async -> Played? {
    let played = await go(path)
    // What this step adds to earlier rules is judged by its own checks, and not demanded on the
    // way.
    let onTheWay = Self(specification: specification, step: step - 1)
    guard played.turns.count == path.events.count else { return nil }
    return await onTheWay.lasting(onTheWay.judge(played)) == nil ? played : nil
  }

  /// Goes on from `path` with `count` more events, as `next` draws them.
  func walk(
    from path: Path, _ count: Int,
    _ next: @Sendable (History, ServerReport, _ index: Int) -> (any Event)?
  ) async -> Played {
    await play(path.start) { history, server, index in
      if index < path.events.count { return path.events[index] }
      return index < path.events.count + count ? next(history, server, index) : nil
    }
  }

  /// Goes `path`, and judges nothing.
  ///
  /// It ends early where one of its events cannot happen to the learner's server, which may rightly
  /// differ from the model.
  func go(_ path: Path) async -> Played {
    await play(path.start) { _, _, index in
      index < path.events.count ? path.events[index] : nil
    }
  }

  /// Makes one call after the other on a fresh server, all in one visit.
  private func play(
    _ start: Start, _ next: @Sendable (History, ServerReport, Int) -> (any Event)?
  ) async -> Played {
    let beginning = start.cluster
    return await visit(beginning) { server, timers in
      var played = Played(start: start, beginning: beginning, server: server.report)
      while let event = next(played.history, played.server, played.events.count),
        make(event, on: server, timers, in: &played)
      {}
      return played
    }
  }

  private func visit<Result: Sendable>(
    _ cluster: ModelCluster, _ body: @Sendable (isolated Server, RuleTimers) -> Result
  ) async -> Result {
    let timers = RuleTimers()
    return await Self.server(of: cluster, timers, NoNetwork()).visit { body($0, timers) }
  }

  static func server(
    of cluster: ModelCluster, _ timers: RuleTimers, _ network: any Network
  ) -> Server {
    Server(
      ServerSetup(
        id: cluster.me, peers: cluster.peers, network: network, electionTimer: timers.election,
        heartbeatTimer: timers.heartbeat, saved: cluster[cluster.me].report.persistent))
  }

  /// Makes the call that `event` comes to; false where there is none.
  private func make<Happening: Event>(
    _ event: Happening, on server: isolated Server, _ timers: RuleTimers, in played: inout Played
  ) -> Bool {
    var known = played.history
    guard let part = specification.part(for: Happening.Got.self),
      let got = event.call(at: played.server, in: &known)
    else { return false }
    timers.forget()
    let said = part.make(got, server)
    let turn = Turn(
      me: played.start.me, had: played.server, got: got, said: said, has: server.report,
      electionTimer: timers.election.take(), heartbeatTimer: timers.heartbeat.take(), known: known)
    played.add(turn, of: part, after: event)
    return true
  }

  /// The first turn that no right server takes, if there is one.
  func judge(_ played: Played, after count: Int = 0) -> Divergence? {
    for index in played.turns.indices.dropFirst(count) {
      guard let breach = played.turns[index].breach(in: step) else { continue }
      let path = Path(start: played.start, events: Array(played.events[...index]))
      return Divergence(path: path, turns: Array(played.turns[...index]), breach: breach)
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

extension Lockstep.Played {
  /// - Parameter beginning: the cluster as it was when the server started.
  init(start: Start, beginning: ModelCluster, server: ServerReport) {
    self.init(
      start: start, beginning: beginning, server: server, history: History(beginning))
  }

  mutating func add<Got: Call>(
    _ turn: Turn<Got>, of part: Specification<Server>.Part<Got>, after event: any Event
  ) {
    history = turn.known
    history.note(turn)
    server = turn.has
    events.append(event)
    calls.append { _ = part.make(turn.got, $0) }
    turns.append(Specification.Judged(turn: turn, part: part))
  }
}

extension Event {
  /// Whether a cluster can lead to it.
  func isPossible(at server: ServerReport, in history: History) -> Bool {
    var history = history
    return call(at: server, in: &history) != nil
  }
}

/// A server's two timers.
package struct RuleTimers: Sendable {
  package let election = RecordedTimer()
  package let heartbeat = RecordedTimer()

  func forget() {
    _ = election.take()
    _ = heartbeat.take()
  }
}
