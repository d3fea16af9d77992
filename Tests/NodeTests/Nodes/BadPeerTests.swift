import Contracts
import Foundation
import Raft
import Testing

@testable import Server

/// A program that connects to the servers' port is let in, refused with the reason, or cut off; and
/// the other servers notice nothing.
@Suite(.concurrent) struct BadPeerTests {
  /// A cluster of two of which only S1 runs, and a connection to its port for peers.
  private func connectToPeerPort(_ limits: NodeLimits = .relaxed) async throws -> (
    TestCluster, RawClient
  ) {
    let cluster = try TestCluster.replication(2, limits)
    try cluster.start([1])
    return (cluster, try await client(of: cluster))
  }

  private func client(of cluster: TestCluster) async throws -> RawClient {
    try await RawClient(cluster.settings[1]!.servers[1]!.peer)
  }

  private static let hello = PeerMessage.hello(Hello(from: 2, to: 1, servers: 2)).frame!

  private func expectHealthy(_ cluster: TestCluster) async throws {
    #expect(try await cluster.status(1)["server"] as? Int == 1)
    try await eventually("a welcome") {
      let friend = try await client(of: cluster)
      friend.send(Self.hello)
      return try await friend.messages(1) == [.welcome] ? true : nil
    }
  }

  private static let rejectedHellos: [(Hello, String)] = [
    (
      Hello(version: 9, from: 2, to: 1, servers: 2),
      "it speaks version 3 of the protocol, and you speak version 9."
    ),
    (Hello(from: 2, to: 3, servers: 2), "it is S1, and you look for S3."),
    (Hello(from: 2, to: 1, servers: 5), "its cluster has 2 servers, and yours 5."),
    (Hello(from: 1, to: 1, servers: 2), "it is itself S1, and so you are not."),
    (Hello(from: 7, to: 1, servers: 2), "no S7 is in its cluster."),
  ]

  @Test(arguments: rejectedHellos.indices)
  func `a server that does not belong here is refused with the reason`(_ number: Int) async throws {
    let (hello, reason) = Self.rejectedHellos[number]
    let (cluster, stranger) = try await connectToPeerPort()
    stranger.send(PeerMessage.hello(hello).frame!)
    let bytes = await stranger.readToEnd()
    #expect(bytes == PeerMessage.rejection(reason).frame)
    try await expectHealthy(cluster)
  }

  private static let vote = PeerMessage.raft(
    number: 1, AnyMessage(RequestVote(term: 1, candidateID: 2))
  ).frame!
  private static let invalidHandshakes: [(String, [UInt8])] = [
    ("random bytes", (0..<200).map { UInt8($0 * 73 % 251) }),
    ("HTTP", Array("GET / HTTP/1.1\r\nHost: a\r\n\r\n".utf8)),
    ("a frame that is too long for a hello", [0, 2, 0, 0, 1]),
    ("a question before the hello", vote),
    ("a welcome", PeerMessage.welcome.frame!),
    ("an empty frame", [0, 0, 0, 0]),
  ]

  @Test(arguments: invalidHandshakes.indices)
  func `who says what has no place there is shown out`(_ number: Int) async throws {
    let (cluster, stranger) = try await connectToPeerPort()
    stranger.send(Self.invalidHandshakes[number].1)
    #expect(await stranger.readToEnd().isEmpty, "\(Self.invalidHandshakes[number].0)")
    try await expectHealthy(cluster)
  }

  private static let invalidMessages: [([UInt8], String)] = [
    (hello, "it said what has no place there."),
    (
      [0xFF, 0xFF, 0xFF, 0x7F],
      "a message of 2147483647 bytes, and 268435456 are allowed."
    ),
    ([1, 0, 0, 0, 99], "a message of an unknown kind."),
    (
      PeerMessage.raft(number: 1, AnyMessage(RequestVote(term: 1, candidateID: 1))).frame!,
      "it sent a message in the name of S1."
    ),
    (
      PeerMessage.raft(number: 1, AnyMessage(AppendEntries(term: 1, leaderID: 5))).frame!,
      "it sent a message in the name of S5."
    ),
  ]

  @Test(arguments: invalidMessages.indices)
  func `a peer that sends something wrong is refused with the reason`(_ number: Int) async throws {
    let (bytes, complaint) = Self.invalidMessages[number]
    let (cluster, peer) = try await connectToPeerPort()
    peer.send(Self.hello + bytes)
    let answer = await peer.readToEnd()
    #expect(answer == PeerMessage.welcome.frame! + PeerMessage.rejection(complaint).frame!)
    #expect(
      cluster.notices.withLock { $0 } == ["S2 was shown the door: \(complaint)"])
    try await expectHealthy(cluster)
  }

  @Test func `a peer's questions are answered, and its numbers come back`() async throws {
    let (cluster, peer) = try await connectToPeerPort()
    peer.send(Self.hello + Self.vote)
    let messages = try await peer.messages(2)
    try #require(messages.count == 2)
    guard case .raft(number: 1, let reply) = messages[1], reply.base is RequestVote.Reply else {
      return #expect(Bool(false), "\(messages[1])")
    }
    #expect(reply.term >= 1)
    try await expectHealthy(cluster)
  }

  @Test func `extreme numbers are numbers`() async throws {
    let (cluster, peer) = try await connectToPeerPort()
    let most = ByteReader.maxMagnitude
    let request = AppendEntries(
      term: 0, leaderID: 2, prevLogIndex: LogIndex(most), prevLogTerm: Term(most),
      leaderCommit: LogIndex(most))
    peer.send(Self.hello + PeerMessage.raft(number: most, AnyMessage(request)).frame!)
    #expect(try await peer.messages(2).count == 2)
    try await expectHealthy(cluster)
  }

  @Test func `who connects and says nothing is shown out, and does not keep others out`()
    async throws
  {
    var limits = NodeLimits.relaxed
    limits.handshakeTimeout = 300_000_000
    let (cluster, silent) = try await connectToPeerPort(limits)
    let half = try await client(of: cluster)
    half.send(Array(Self.hello.prefix(6)))
    #expect(await silent.readToEnd().isEmpty)
    #expect(await half.readToEnd().isEmpty)
    try await expectHealthy(cluster)
  }

  @Test func `more strangers than may wait are not let in`() async throws {
    var limits = NodeLimits.relaxed
    limits.maxPendingHandshakes = 3
    let (cluster, first) = try await connectToPeerPort(limits)
    let others = [try await client(of: cluster), try await client(of: cluster)]
    let late = try await client(of: cluster)
    #expect(await late.readToEnd().isEmpty)
    first.send(Self.hello)
    #expect(try await first.messages(1) == [.welcome])
    for other in others { other.close() }
    try await eventually("room at the door") {
      let friend = try await client(of: cluster)
      friend.send(Self.hello)
      return try await friend.messages(1) == [.welcome] ? true : nil
    }
  }

  @Test func `a peer that connects again takes the place of its earlier connection`() async throws {
    let (cluster, first) = try await connectToPeerPort()
    first.send(Self.hello)
    #expect(try await first.messages(1) == [.welcome])
    try await expectHealthy(cluster)
    #expect(await first.readToEnd().isEmpty)
  }

  @Test func `a peer that reads no replies is shown out, and memory stays where it was`()
    async throws
  {
    var limits = NodeLimits.relaxed
    limits.stallTimeout = 500_000_000
    limits.maxUnsentBytes = 10_000
    let (cluster, peer) = try await connectToPeerPort(limits)
    peer.send(Self.hello)
    #expect(try await peer.messages(1) == [.welcome])
    peer.stopReading()
    // Each reply has eleven bytes and more; together more than the system and the node keep.
    let requests = Array(repeating: Self.vote, count: 5_000).flatMap { $0 }
    for _ in 0..<400 { peer.send(requests) }
    try await eventually("the end of the connection") {
      cluster.notices.withLock { $0.contains { $0.contains("does not read its replies") } }
        ? true : nil
    }
    try await expectHealthy(cluster)
  }
}
