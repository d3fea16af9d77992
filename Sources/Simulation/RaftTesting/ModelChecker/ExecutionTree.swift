package import Contracts
internal import Raft
internal import Simulator

/// One step that the model checker can take: a handler call or a crash.
enum SearchMove: Hashable, Sendable {
  /// The election timer fires, and the server requests votes from its peers.
  case timeout(ServerID)
  /// The heartbeat timer fires, and the leader sends AppendEntries to its peers.
  case heartbeat(ServerID)
  case propose(ServerID, Command)
  /// The message with this number arrives. A reply's handler also gets the original request.
  case receive(ServerID, Int)
  case restart(ServerID)

  var server: ServerID {
    switch self {
    case .timeout(let id), .heartbeat(let id), .restart(let id): id
    case .propose(let id, _), .receive(let id, _): id
    }
  }
}

/// The chapter-specific handlers that the model checker calls.
package struct SearchHandlers<Server: ServerContract>: Sendable {
  /// Builds the request that a leader sends to a peer when its heartbeat timer fires.
  let entries: @Sendable (isolated Server, _ id: ServerID, _ peer: ServerID) -> AppendEntries
  /// Nil if the chapter's servers don't accept commands.
  let propose: (@Sendable (isolated Server, Command) -> ProposalResult)?
}

extension SearchHandlers where Server: ElectionsContract {
  /// Chapter 3 has no handler that builds a heartbeat, because there's only one correct heartbeat.
  package static var elections: Self {
    Self(
      entries: { server, id, _ in
        AppendEntries(term: server.report.persistent.currentTerm, leaderID: id)
      }, propose: nil)
  }
}

extension SearchHandlers where Server: ReplicationContract {
  package static var replication: Self {
    Self(
      entries: { server, _, peer in server.makeAppendEntries(for: peer) },
      propose: { $0.propose($1) })
  }
}

/// One server's state after a particular sequence of calls. Confined to the simulation's thread.
final class ExecutionNode: @unchecked Sendable {
  let server: ServerID
  let disk: PersistentState
  let restarts: Int
  let state: ServerState
  let isElectionTimerRunning: Bool
  /// A hash of all the observable state that can affect what happens next.
  let stateHash: Int
  /// An order-independent hash of the calls so far. It stands in for the server's private state.
  fileprivate(set) var callsHash = 0
  /// The numbers of the messages that the last call sent.
  fileprivate(set) var sentMessages: [Int] = []
  /// The last call and its result, for traces and invariants.
  fileprivate(set) var hostCall: HostCall?
  /// The move that led here from `parent`. Both are nil at a root.
  fileprivate var move: SearchMove?
  fileprivate unowned var parent: ExecutionNode?
  fileprivate var children: [SearchMove: ExecutionNode] = [:]

  fileprivate init(
    _ id: ServerID, disk: PersistentState, restarts: Int, report: ServerReport,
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

/// A cache of each server's state after every sequence of calls tried so far.
///
/// A server is an actor, so it can't be copied or rewound. Instead, each sequence is run once and
/// shared by all the runs that contain it. Most steps are cache hits, which makes the search fast.
/// Confined to the simulation's thread.
final class ExecutionTree<Server: ServerContract>: @unchecked Sendable {
  /// A message sent in some run.
  ///
  /// A sent message can be delivered at any later time, any number of times, or never. That models
  /// loss, duplication and reordering without separate moves.
  struct SentMessage: Hashable {
    let from: ServerID
    let to: ServerID
    let message: AnyMessage
    /// The requester's restart count, so that replies to an earlier incarnation can be dropped.
    let restarts: Int
    /// For a reply, the number of the request that it answers. Otherwise nil.
    let requestNumber: Int?
  }

  private let clusterSize: Int
  private let handlers: SearchHandlers<Server>
  /// The nodes for newly started servers, grouped by persistent state.
  private var roots: [PersistentState: [ExecutionNode]] = [:]
  private(set) var messages: [SentMessage] = []
  private var numbers: [SentMessage: Int] = [:]

  init(servers: Int, handlers: SearchHandlers<Server>) {
    (self.clusterSize, self.handlers) = (servers, handlers)
  }

  var acceptsCommands: Bool { handlers.propose != nil }

  func root(_ id: ServerID, from disk: PersistentState, restarts: Int) async -> ExecutionNode {
    let cached = roots[disk]?.first { $0.server == id && $0.restarts == restarts }
    if let cached { return cached }
    RunLog.beginRun()
    let report = await makeServer(id, disk: disk, RecordedTimers()).withIsolation { $0.report }
    let node = ExecutionNode(
      id, disk: disk, restarts: restarts, report: report, isElectionTimerRunning: true)
    roots[disk, default: []].append(node)
    return node
  }

  func child(of parent: ExecutionNode, _ move: SearchMove) async -> ExecutionNode {
    if case .restart(let id) = move {
      return await root(id, from: parent.state.persistent, restarts: parent.restarts + 1)
    }
    if let cached = parent.children[move] { return cached }
    let earlierMoves = sequence(first: parent) { $0.parent }.compactMap { $0.move }.reversed()
    let timers = RecordedTimers()
    RunLog.beginRun()
    let node = await makeServer(parent.server, disk: parent.disk, timers).withIsolation { server in
      for move in earlierMoves { _ = perform(move, on: server, timers, restarts: parent.restarts) }
      let (sent, hostCall) = perform(move, on: server, timers, restarts: parent.restarts)
      let node = ExecutionNode(
        parent.server, disk: parent.disk, restarts: parent.restarts, report: server.report,
        isElectionTimerRunning: timers.election.isRunning)
      (node.sentMessages, node.hostCall) = (sent.map(number), hostCall)
      return node
    }
    (node.parent, node.move) = (parent, move)
    node.callsHash = parent.callsHash &+ move.hashValue
    parent.children[move] = node
    return node
  }

  /// Makes a path's calls in order, as one run that a learner can debug.
  ///
  /// The search never does that, because it runs each server's calls separately.
  func rerun(_ moves: [SearchMove], from roots: [ExecutionNode]) async {
    guard RunLog.currentRun != nil else { return }
    await Simulation.finishLeftoverTasks()
    RunLog.beginRun()
    let timers = RecordedTimers()
    var servers = roots.map { makeServer($0.server, disk: $0.disk, timers) }
    for move in moves {
      let index = move.server.number - 1
      if case .restart(let id) = move {
        servers[index] = makeServer(id, disk: await servers[index].report.persistent, timers)
      } else {
        await servers[index].withIsolation { _ = perform(move, on: $0, timers, restarts: 0) }
      }
    }
  }

  func envelope(_ number: Int) -> Envelope {
    let sent = messages[number]
    return Envelope(
      number: number, from: sent.from, to: sent.to, message: sent.message,
      requestNumber: sent.requestNumber, request: sent.requestNumber.map { messages[$0].message })
  }

  /// Returns a message's number. A resent message keeps the same number.
  private func number(of sent: SentMessage) -> Int {
    if let number = numbers[sent] { return number }
    numbers[sent] = messages.count
    messages.append(sent)
    return messages.count - 1
  }

  private func makeServer(_ id: ServerID, disk: PersistentState, _ timers: RecordedTimers)
    -> Server
  {
    RunLog.narrate("\(id)", "starts as \(ServerReport(persistent: disk).shortDescription)")
    let setup = timers.setup(id, peers(of: id, clusterSize: clusterSize), NoNetwork(), saved: disk)
    let server = RunLog.withLabel("\(id)") { Server(setup) }
    RunLog.label(server, as: "\(id)")
    return server
  }

  private func describe(_ move: SearchMove) -> String {
    switch move {
    case .timeout: "election timer fires"
    case .heartbeat: "heartbeat timer fires"
    case .propose(_, let command): "receives “\(command.text)” from a client"
    case .receive(_, let number):
      "receives from \(messages[number].from): \(messages[number].message.shortDescription)"
    case .restart: "restarts"
    }
  }

  private func perform(
    _ move: SearchMove, on server: isolated Server, _ timers: RecordedTimers, restarts: Int
  ) -> ([SentMessage], HostCall?) {
    let id = move.server
    RunLog.narrate("\(id)", describe(move))
    func request(_ message: AnyMessage, to peer: ServerID) -> SentMessage {
      SentMessage(from: id, to: peer, message: message, restarts: restarts, requestNumber: nil)
    }
    switch move {
    case .timeout:
      timers.election.expire()
      let message = AnyMessage(server.becomeCandidate())
      return (peers(of: id, clusterSize: clusterSize).map { request(message, to: $0) }, nil)
    case .heartbeat:
      let peers = peers(of: id, clusterSize: clusterSize)
      return (peers.map { request(AnyMessage(handlers.entries(server, id, $0)), to: $0) }, nil)
    case .propose(_, let command):
      guard let propose = handlers.propose else { return ([], nil) }
      return ([], .propose(command, propose(server, command)))
    case .receive(_, let number):
      let received = messages[number]
      if let request = received.requestNumber {
        server.deliver(received.message, from: received.from, to: messages[request].message)
        return ([], nil)
      }
      guard let reply = server.deliver(received.message) else { return ([], nil) }
      let sent = SentMessage(
        from: id, to: received.from, message: reply, restarts: received.restarts,
        requestNumber: number)
      return ([sent], .deliver(received.message, from: received.from, reply: reply))
    case .restart: return ([], nil)
    }
  }
}
