import Contracts
import Raft
import RaftTesting
import Simulator
import Synchronization
import Testing

/// A network that delivers every message immediately to servers in this process.
private final class DirectNetwork<Server: ServerContract>: Network {
  private let servers = Mutex<[ServerID: Server]>([:])

  func add(_ id: ServerID, _ server: Server) { servers.withLock { $0[id] = server } }

  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    guard let server = servers.withLock({ $0[peer] }) else { throw RPCTimeout(peer) }
    guard let request = request as? any RaftRequest,
      let reply = await server.deliver(AnyMessage(request))?.base as? R.Reply
    else { throw RPCTimeout(peer) }
    return reply
  }
}

/// A timer that records the calls made to it and never fires.
private final class RecordingTimer: RestartableTimer {
  private let log = Mutex<[String]>([])

  var calls: [String] { log.withLock { $0 } }
  func restart() { log.withLock { $0.append("restart") } }
  func stop() { log.withLock { $0.append("stop") } }
  func fire() { log.withLock { $0.append("fire") } }
}

/// A cluster of `count` servers connected by a `DirectNetwork`.
private struct Cluster<Server: ServerContract> {
  let servers: [Server]
  let electionTimers: [RecordingTimer]
  let heartbeatTimers: [RecordingTimer]

  init(_: Server.Type, _ count: Int) {
    let network = DirectNetwork<Server>()
    let ids = (1...count).map { ServerID($0) }
    let electionTimers = ids.map { _ in RecordingTimer() }
    let heartbeatTimers = ids.map { _ in RecordingTimer() }
    servers = ids.enumerated().map { index, id in
      let server = Server(
        ServerSetup(
          id: id, peers: ids.filter { $0 != id }, network: network,
          electionTimer: electionTimers[index], heartbeatTimer: heartbeatTimers[index]))
      network.add(id, server)
      return server
    }
    self.electionTimers = electionTimers
    self.heartbeatTimers = heartbeatTimers
  }
}

/// Creates a standalone server.
///
/// This calls the initializer through the protocol. If another file in the module calls it by the
/// actor's name, Swift 6.3.1 may report "'nonisolated' on an actor's synchronous initializer".
private func makeServer<Server: ServerContract>(
  _: Server.Type, restoring saved: PersistentState = PersistentState()
) -> Server {
  Server(
    ServerSetup(
      id: 1, peers: [2, 3], network: DirectNetwork<Server>(), electionTimer: RecordingTimer(),
      heartbeatTimer: RecordingTimer(), persistedState: saved))
}

/// Tests that a conforming server behaves the way the contracts describe.
@Suite(.concurrent) struct ContractTests {
  @Test(arguments: 1...5)
  func `a single election timeout elects a leader in a cluster of any size`(_ count: Int) async {
    let cluster = Cluster(ModelNode.self, count)
    await cluster.servers[0].electionTimeoutElapsed()
    let report = await cluster.servers[0].report
    #expect(report.role == .leader)
    #expect(report.persistent.currentTerm == 1)
    #expect(report.votes.count > count / 2)
    #expect(cluster.heartbeatTimers[0].calls == ["fire"])
  }

  @Test func `a single call to visit captures the reply, side effects, and server report`() async {
    let cluster = Cluster(ModelNode.self, 3)
    let timer = cluster.electionTimers[0]
    let (reply, report, effects) = await cluster.servers[0].withIsolation { server in
      let reply = server.receive(RequestVote(term: 4, candidateID: 2))
      return (reply, server.report, timer.calls)
    }
    #expect(reply == RequestVote.Reply(term: 4, voteGranted: true))
    #expect(report.persistent.votedFor == 2)
    #expect(effects == ["restart"])
  }

  @Test func `a server restores the state that its host persisted`() async {
    let saved = PersistentState(currentTerm: 7, votedFor: 3)
    let server = makeServer(ModelNode.self, restoring: saved)
    #expect(await server.report.persistent == saved)
    #expect(await server.receive(RequestVote(term: 7, candidateID: 2)).voteGranted == false)
  }

  @Test func `a committed command appears in every server's commit stream`() async {
    let cluster = Cluster(ModelNode.self, 3)
    await cluster.servers[0].electionTimeoutElapsed()
    let proposal = await cluster.servers[0].propose("x = 4")
    #expect(proposal == .accepted(index: 1, term: 1))
    // The first heartbeat carries the entry, and the second carries the new commit index.
    await cluster.servers[0].heartbeatIntervalElapsed()
    await cluster.servers[0].heartbeatIntervalElapsed()
    for server in cluster.servers {
      #expect(await server.report.commitIndex == 1)
      var commits = server.commits.makeAsyncIterator()
      #expect(await commits.next() == CommittedEntry(index: 1, term: 1, command: "x = 4"))
    }
  }

  @Test func `a follower rejects a command and identifies the leader`() async {
    let cluster = Cluster(ModelNode.self, 3)
    await cluster.servers[0].electionTimeoutElapsed()
    await cluster.servers[0].heartbeatIntervalElapsed()
    #expect(await cluster.servers[1].propose("x = 4") == .refused(leader: 1))
  }
}
