import Contracts
import Networking
import Platform
import Raft
import Simulator
import Testing

@testable import Server

/// Tests what is sent to a peer that's slow to reply.
@Suite(.concurrent) struct OutgoingLinkTests {
  private let logLines: Locked<[String]> = Locked([])

  @Test func `a peer that's installing a snapshot gets heartbeats instead of more snapshots`()
    async throws
  {
    let scratch = try ScratchFolder()
    let loop = try EventLoop()
    let listener = try Listener(address: SocketAddress("127.0.0.1:0")!, loop: loop)
    let peer = SlowPeer(listener)
    let link = try makeLink(to: listener.address, loop, scratch)
    loop.perform {
      listener.start()
      link.connect()
    }
    loop.start(threadName: "S1 and S2")
    defer { loop.stop() }
    func send(_ request: some RaftRequest) {
      loop.perform { link.sendRPC(PendingRPC(AnyMessage(request), peer: 2)) }
    }
    func snapshot(upTo lastIndex: LogIndex) -> InstallSnapshot {
      let snapshot = Snapshot(
        lastIncludedIndex: lastIndex, lastIncludedTerm: 1, configuration: [1, 2], data: [1, 2, 3])
      return InstallSnapshot(term: 1, leaderID: 1, snapshot: snapshot)
    }
    try await eventually("a connection") { peer.isEstablished.withLock { $0 } ? true : nil }
    for lastIndex in [1, 2, 3] as [LogIndex] { send(snapshot(upTo: lastIndex)) }
    try await eventually("two heartbeats") { peer.kinds.count == 3 ? true : nil }
    #expect(peer.kinds == ["InstallSnapshot", "AppendEntries", "AppendEntries"])
    loop.perform { peer.replyToSnapshot() }
    try await eventually("the next snapshot") {
      send(snapshot(upTo: 4))
      return peer.kinds.count(where: { $0 == "InstallSnapshot" }) > 1 ? true : nil
    }
  }

  @Test func `a snapshot that's too large is reported, and a heartbeat is sent instead`()
    async throws
  {
    let scratch = try ScratchFolder()
    let loop = try EventLoop()
    let listener = try Listener(address: SocketAddress("127.0.0.1:0")!, loop: loop)
    let peer = SlowPeer(listener)
    let link = try makeLink(to: listener.address, loop, scratch)
    loop.perform {
      listener.start()
      link.connect()
    }
    loop.start(threadName: "S1 and S2")
    defer { loop.stop() }
    let snapshot = Snapshot(
      lastIncludedIndex: 1, lastIncludedTerm: 1, configuration: [1, 2], data: [1, 2, 3, 4])
    let request = AnyMessage(InstallSnapshot(term: 1, leaderID: 1, snapshot: snapshot))
    let firstKind = try await eventually("a message") {
      loop.perform { link.sendRPC(PendingRPC(request, peer: 2)) }
      return peer.kinds.first
    }
    #expect(firstKind == "AppendEntries")
    #expect(logLines.value.contains { $0.contains("Can't send a snapshot to S2.") })
  }

  private func makeLink(
    to address: SocketAddress, _ loop: EventLoop, _ scratch: ScratchFolder
  ) throws -> OutgoingLink {
    let settings = NodeSettings(
      id: 1, servers: [1: .init(peer: address), 2: .init(peer: address)],
      client: address, folder: scratch.folder)
    var limits = NodeLimits.relaxed
    limits.maxSnapshotSize = 3
    let environment = try HostEnvironment(
      settings, limits, loop: loop, chapter: 9, rng: SeededGenerator(seed: 1),
      log: { [logLines] line in logLines.withLock { $0.append(line) } },
      onFailure: { _ in })
    return OutgoingLink(peer: 2, address: address, environment: environment)
  }
}

/// A fake S2 that records requests and replies only when the test calls `replyToSnapshot`. Its
/// connection is used only on the event loop's thread.
private final class SlowPeer: @unchecked Sendable {
  let isEstablished = Locked(false)
  private let requests = Locked<[(requestID: Int, AnyMessage)]>([])
  private var connection: Connection?
  private var reader = FrameReader()

  init(_ listener: Listener) {
    listener.onConnection = { [self] connection in
      self.connection = connection
      connection.onBytes = { [self] in
        reader.add($0)
        while let message = try? reader.next() { handle(message) }
      }
    }
  }

  var kinds: [String] { requests.withLock { $0.map { "\($0.1.kind)" } } }

  private func handle(_ message: PeerMessage) {
    if case .raft(let requestID, let request) = message {
      return requests.withLock { $0.append((requestID, request)) }
    }
    connection?.send(PeerMessage.welcome(FolderIDs()).frame ?? [])
    isEstablished.withLock { $0 = true }
  }

  func replyToSnapshot() {
    guard let requestID = requests.withLock({ $0.first?.requestID }) else { return }
    let reply = AnyMessage(InstallSnapshot.Reply(term: 1))
    connection?.send(PeerMessage.raft(requestID: requestID, reply).frame ?? [])
  }
}
