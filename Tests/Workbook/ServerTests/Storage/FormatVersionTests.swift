import Foundation
import Raft
import TestSupport
import Testing

@testable import Server

/// Chapter 7's servers keep their logs from servers that would skip the session marker.
@Suite(.concurrent) struct FormatVersionTests {
  private let scratch: ScratchFolder

  init() throws { scratch = try ScratchFolder() }

  @Test func `only chapter 7 has the new version`() {
    #expect((3...10).map { FormatVersion(chapter: $0).rawValue } == [3, 3, 3, 3, 4, 3, 3, 3])
  }

  @Test(
    arguments: [
      ("chapter-7", false), ("release-0.9/chapter-7", true), ("release-0.10/chapter-7", true),
    ], 1...3)
  func `a released log opens whole, and then the old version is refused`(
    stored: (folder: String, hasMarker: Bool), server: Int
  ) throws {
    let id = ServerID(server)
    let file: URL = .repositoryRoot.appending(
      path: "Tests/Workbook/Stored/\(stored.folder)/\(id)/log")
    let released: [UInt8] = Array(try Data(contentsOf: file))
    let state: PersistentState = try ParsedLog(
      released, server: id, version: .sessionMarker, path: file.path
    ).state
    #expect(state.log.entries.contains { $0.command == "sessions v2" } == stored.hasMarker)
    try scratch.write(released)
    for _ in 1...2 {
      #expect(try WriteAheadLog(scratch.folder, server: id, version: .sessionMarker).state == state)
    }
    #expect(throws: StorageError.unknownVersion(file: scratch.log.path, version: 4)) {
      try WriteAheadLog(scratch.folder, server: id, version: .original)
    }
    #expect(
      try scratch.bytes()
        == ParsedLog.header(server: id, version: 4) + released.dropFirst(ParsedLog.headerSize))
  }

  @Test func `a new log keeps its version after every save`() throws {
    let log = try WriteAheadLog(scratch.folder, server: 1, version: .sessionMarker)
    for state in StateHistory.small.states {
      try log.save(state)
      #expect(try scratch.bytes().starts(with: ParsedLog.header(server: 1, version: 4)))
    }
  }

  @Test(arguments: [
    (7, 6, true), (7, 5, false), (7, 4, false), (4, 5, true), (4, 6, false), (4, 3, false),
  ])
  func `a server accepts only peers of its own version`(
    chapter: Int, version: Int, isAccepted: Bool
  ) async throws {
    let cluster: TestCluster = try .replication(2, chapter: chapter)
    try cluster.start([1])
    let peer = try await RawClient(#require(cluster.settings[1]?.servers[1]?.peer))
    let hello = Hello(version: version, from: 2, to: 1, serverCount: 2)
    peer.send(try #require(PeerMessage.hello(hello).frame))
    let own: Int = FormatVersion(chapter: chapter).protocolVersion
    let rejection: PeerMessage = .rejection(
      "the receiver uses protocol version \(own), not \(version).")
    let message: PeerMessage = try #require(try await peer.messages(1).first)
    #expect(isAccepted ? message.isWelcome : message == rejection)
    withExtendedLifetime(cluster) {}
  }

  @Test func `chapter 7's servers connect to each other`() async throws {
    let cluster: TestCluster = try .replication(2, chapter: 7)
    try cluster.start()
    #expect(cluster.ids.contains(try await cluster.leader()))
  }
}
