package import Contracts
internal import Raft
internal import Simulator

/// One step of a cluster that is searched: a call of one rule with what a host does around it, or a
/// crash.
enum SearchMove: Hashable, Sendable {
  /// The election timer elapses, and the server asks all for their votes.
  case timeout(ServerID)
  /// The heartbeat timer elapses, and the leader sends to all.
  case heartbeat(ServerID)
  case propose(ServerID, Command)
  /// The message of this number arrives, a reply with the conversation that waits for it.
  case receive(ServerID, Int)
  /// The server crashes, and starts again from its disk.
  case restart(ServerID)

  var server: ServerID {
    switch self {
    case .timeout(let id), .heartbeat(let id), .restart(let id): id
    case .propose(let id, _), .receive(let id, _): id
    }
  }
}

/// How a search calls what only a server of one chapter has.
package struct SearchHandlers<Server: RaftServer>: Sendable {
  /// What the leader of that id sends to a peer when the heartbeat timer elapses.
  let entries: @Sendable (isolated Server, _ id: ServerID, _ peer: ServerID) -> AppendEntries
  /// Nil where servers take no commands.
  let propose: (@Sendable (isolated Server, Command) -> Proposal)?
}

extension SearchHandlers where Server: ElectionsChapter {
  /// Heartbeats have no rule of their own in chapter 3: there is but one way to write them.
  package static var elections: Self {
    Self(
      entries: { server, id, _ in
        AppendEntries(term: server.report.persistent.currentTerm, leaderID: id)
      }, propose: nil)
  }
}

extension SearchHandlers where Server: ReplicationChapter {
  package static var replication: Self {
    Self(entries: { server, _, peer in server.entries(for: peer) }, propose: { $0.propose($1) })
  }
}

/// A server from its start up to one of its calls. One thread alone touches it: the simulation's.
final class ExecutionNode: @unchecked Sendable {
  let server: ServerID
  /// What it started from.
  let disk: PersistentState
  /// How often this server has started again.
  let restarts: Int
  let state: ServerState
  let isElectionTimerRunning: Bool
  /// What the server shows: whatever differs in it may go on differently.
  let stateHash: Int
  /// The calls so far, whatever their order: a server may remember what it does not report.
  fileprivate(set) var callsHash = 0
  /// The messages that the call sent, by number.
  fileprivate(set) var sent: [Int] = []
  /// What the call said, as stories tell it.
  fileprivate(set) var hostCall: HostCall?
  /// The call, and the life before it; nil where the life begins.
  fileprivate var move: SearchMove?
  fileprivate unowned var parent: ExecutionNode?
  /// How it goes on, as far as that has been tried.
  fileprivate var children: [SearchMove: ExecutionNode] = [:]

  fileprivate init(
    _ id: ServerID, from disk: PersistentState, restarts: Int, _ report: ServerReport,
    isElectionTimerRunning: Bool
  ) {
    (server, self.disk, self.restarts) = (id, disk, restarts)
    (state, self.isElectionTimerRunning) = (ServerState(report), isElectionTimerRunning)
    var hasher = Hasher()
    hasher.combine(report)
    hasher.combine(isElectionTimerRunning)
    hasher.combine(restarts)
    stateHash = hasher.finalize()
  }
}

/// What servers have gone through in a search, and what they reported after each call.
///
/// A server is an actor: it cannot be copied, and only its own calls change it. So each sequence of
/// calls is made once, and all runs with the same sequence share its result. That makes a search
/// fast: most steps of most runs are known already.
final class ExecutionTree<Server: RaftServer>: @unchecked Sendable {
  /// A message that some run has sent.
  ///
  /// A search does not lose, repeat or reorder messages. It keeps all that were sent, and
  /// delivers any of them at any time, as often as it likes, or never: a network can do no more.
  struct SentMessage: Hashable {
    let from: ServerID
    let to: ServerID
    let message: AnyMessage
    /// How often the asking server had started again when it began the conversation. A reply to a
    /// conversation of an earlier life is dropped.
    let restarts: Int
    /// The number of the request that this answers; nil for a request.
    let requestNumber: Int?
  }

  private let servers: Int
  private let handlers: SearchHandlers<Server>
  /// The lives without a call yet, by their disks.
  private var roots: [PersistentState: [ExecutionNode]] = [:]
  private(set) var messages: [SentMessage] = []
  private var numbers: [SentMessage: Int] = [:]

  init(servers: Int, rules: SearchHandlers<Server>) {
    (self.servers, self.handlers) = (servers, rules)
  }

  var acceptsCommands: Bool { handlers.propose != nil }

  /// The beginning of a life from what is on the disk.
  func root(_ id: ServerID, from disk: PersistentState, restarts: Int) async -> ExecutionNode {
    let known = roots[disk]?.first { $0.server == id && $0.restarts == restarts }
    if let known { return known }
    let report = await server(id, from: disk, RecordedTimers()).visit { $0.report }
    let life = ExecutionNode(
      id, from: disk, restarts: restarts, report, isElectionTimerRunning: true)
    roots[disk, default: []].append(life)
    return life
  }

  /// The life that goes on from `past` with `move`.
  func child(of past: ExecutionNode, _ move: SearchMove) async -> ExecutionNode {
    if case .restart(let id) = move {
      return await root(id, from: past.state.persistent, restarts: past.restarts + 1)
    }
    if let known = past.children[move] { return known }
    let way = sequence(first: past) { $0.parent }.compactMap { $0.move }.reversed()
    let timers = RecordedTimers()
    let life = await server(past.server, from: past.disk, timers).visit { server in
      for move in way { _ = perform(move, on: server, timers, restarts: past.restarts) }
      let (sent, said) = perform(move, on: server, timers, restarts: past.restarts)
      let life = ExecutionNode(
        past.server, from: past.disk, restarts: past.restarts, server.report,
        isElectionTimerRunning: timers.election.isRunning)
      (life.sent, life.hostCall) = (sent.map(number), said)
      return life
    }
    (life.parent, life.move) = (past, move)
    life.callsHash = past.callsHash &+ move.hashValue
    past.children[move] = life
    return life
  }

  func envelope(_ number: Int) -> Envelope {
    let parcel = messages[number]
    return Envelope(
      number: number, from: parcel.from, to: parcel.to, message: parcel.message,
      requestNumber: parcel.requestNumber,
      request: parcel.requestNumber.map { messages[$0].message })
  }

  /// The number of a parcel. Equal parcels have the same number, also if one is sent again.
  private func number(of parcel: SentMessage) -> Int {
    if let number = numbers[parcel] { return number }
    numbers[parcel] = messages.count
    messages.append(parcel)
    return messages.count - 1
  }

  private func server(_ id: ServerID, from disk: PersistentState, _ timers: RecordedTimers)
    -> Server
  {
    Server(timers.setup(id, peers(of: id, in: servers), NoNetwork(), saved: disk))
  }

  /// Calls the rule, and says what leaves the server for it.
  private func perform(
    _ move: SearchMove, on server: isolated Server, _ timers: RecordedTimers, restarts: Int
  ) -> ([SentMessage], HostCall?) {
    let id = move.server
    func request(_ message: AnyMessage, to peer: ServerID) -> SentMessage {
      SentMessage(from: id, to: peer, message: message, restarts: restarts, requestNumber: nil)
    }
    switch move {
    case .timeout:
      timers.election.expire()
      let message = AnyMessage(server.becomeCandidate())
      return (peers(of: id, in: servers).map { request(message, to: $0) }, nil)
    case .heartbeat:
      let peers = peers(of: id, in: servers)
      return (peers.map { request(AnyMessage(handlers.entries(server, id, $0)), to: $0) }, nil)
    case .propose(_, let command):
      guard let propose = handlers.propose else { return ([], nil) }
      return ([], .propose(command, propose(server, command)))
    case .receive(_, let number):
      let got = messages[number]
      if let request = got.requestNumber {
        server.deliver(got.message, from: got.from, to: messages[request].message)
        return ([], nil)
      }
      guard let reply = server.deliver(got.message) else { return ([], nil) }
      let parcel = SentMessage(
        from: id, to: got.from, message: reply, restarts: got.restarts, requestNumber: number)
      return ([parcel], .deliver(got.message, from: got.from, reply: reply))
    case .restart: return ([], nil)
    }
  }
}
