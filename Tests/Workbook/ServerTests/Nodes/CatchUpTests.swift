import Contracts
import Networking
import Platform
import Raft
import Testing

@testable import Server

/// Tests that a leader which backs up one entry at a time doesn't wait a heartbeat for each.
@Suite(.concurrent) struct CatchUpTests {
  @Test func `a leader finds the end of an empty log within one heartbeat interval`() async throws {
    let cluster = try TestCluster.replication(2)
    cluster.settings[1]?.heartbeatInterval = 600_000
    cluster.settings[1]?.electionTimeout = 600_000...900_000
    let settings: NodeSettings = try #require(cluster.settings[1])
    var state = PersistentState(currentTerm: 1)
    for _ in 1...100 { state.log.append(LogEntry(term: 1, command: "put x 1")) }
    try WriteAheadLog(settings.folder, server: 1).save(state)

    let loop = try EventLoop()
    let listener = try Listener(address: #require(settings.servers[2]).peer, loop: loop)
    let peer = EmptyFollower(listener)
    listener.start()
    loop.start(threadName: "S2")
    defer { loop.stop() }
    try cluster.start([1])
    try await waitUntil { try await cluster.linkState(from: 1, to: 2) == "connected" }
    #expect(try await cluster.elect(1).status == 200)
    try await waitUntil { peer.positions.value.last == 0 }
    #expect(Set(peer.positions.value) == Set(0...100))
  }
}

/// A fake S2 with an empty log, whose rejections have no hint. Its connection is used only on the
/// event loop's thread.
private final class EmptyFollower: @unchecked Sendable {
  /// The `prevLogIndex` of each request.
  let positions: Locked<[Int]> = Locked([])
  private var connection: Connection?
  private var reader: FrameReader = FrameReader()

  init(_ listener: Listener) {
    listener.onConnection = { [self] connection in
      self.connection = connection
      connection.onBytes = { [self] in
        reader.add($0)
        while let message = try? reader.next() { connection.send(reply(to: message).frame ?? []) }
      }
    }
  }

  private func reply(to message: PeerMessage) -> PeerMessage {
    guard case .raft(let requestID, let request) = message else { return .welcome(FolderIDs()) }
    guard let append = request.base as? AppendEntries else {
      let grant = RequestVote.Reply(term: request.term, voteGranted: true)
      return .raft(requestID: requestID, AnyMessage(grant))
    }
    positions.withLock { $0.append(append.prevLogIndex.number) }
    let reply = AppendEntries.Reply(term: append.term, success: append.prevLogIndex == 0)
    return .raft(requestID: requestID, AnyMessage(reply))
  }
}
