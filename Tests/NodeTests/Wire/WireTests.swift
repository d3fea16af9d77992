import Contracts
import Foundation
import Raft
import Testing

@testable import Server

/// A message arrives as it was sent, and bytes that are no message are refused.
@Suite(.concurrent) struct WireTests {
  static let messages: [PeerMessage] = [
    .hello(Hello(from: 1, to: 2, servers: 3)), .welcome, .rejection("S2 is not S3."),
    .raft(
      number: 7,
      AnyMessage(RequestVote(term: 3, candidateID: 2, lastLogIndex: 900, lastLogTerm: 2))),
    .raft(number: 7, AnyMessage(RequestVote.Reply(term: 3, voteGranted: true))),
    .raft(number: 8, AnyMessage(AppendEntries(term: 3, leaderID: 2))),
    .raft(
      number: 123_456_789,
      AnyMessage(
        AppendEntries(
          term: 3, leaderID: 2, prevLogIndex: -1, prevLogTerm: 2,
          entries: entries(2, "put x 1", "", "zwölf 日本語") + entries(3, "delete x"),
          leaderCommit: 1_000_000_000_000))),
    .raft(number: 9, AnyMessage(AppendEntries.Reply(term: 4, success: true))),
    .raft(
      number: 9,
      AnyMessage(
        AppendEntries.Reply(
          term: 4, success: false, conflict: AppendEntries.Conflict(term: nil, firstIndex: 5)))),
    .raft(
      number: 9,
      AnyMessage(
        AppendEntries.Reply(
          term: 4, success: false, conflict: AppendEntries.Conflict(term: 2, firstIndex: 5)))),
    .raft(number: 10, snapshot(Array(0...255))), .raft(number: 10, snapshot([])),
    .raft(number: 10, AnyMessage(InstallSnapshot.Reply(term: 4))),
  ]

  private static func snapshot(_ contents: [UInt8]) -> AnyMessage {
    AnyMessage(
      InstallSnapshot(
        term: 4, leaderID: 2,
        snapshot: Snapshot(
          lastIncludedIndex: 1_000_000, lastIncludedTerm: 3, servers: [1, 2, 3], contents: contents)
      ))
  }

  static let stream = messages.flatMap { $0.frame ?? [] }

  @Test(arguments: 1...64)
  func `messages arrive whole, in whatever pieces they come`(_ size: Int) throws {
    var reader = FrameReader()
    var arrived: [PeerMessage] = []
    for start in stride(from: 0, to: Self.stream.count, by: size) {
      reader.add(Self.stream[start..<min(start + size, Self.stream.count)])
      while let message = try reader.next() { arrived.append(message) }
    }
    #expect(arrived == Self.messages)
    #expect(reader.count == 0)
  }

  /// What a later chapter may put into a message.
  private struct SampleMessage: Codable, Equatable {
    struct Inner: Codable, Equatable { var servers: [ServerID] }
    var number: Int?, flag: Bool?, text: String?, term: Term?
    var lists: [[Inner]]
  }

  @Test(arguments: [nil, 7]) func `whatever a message is made of arrives`(_ number: Int?) throws {
    let parts = SampleMessage(
      number: number, flag: number.map { $0 > 3 }, text: number.map { "\($0)" },
      term: number.map { Term($0) },
      lists: [[], [SampleMessage.Inner(servers: [1, 2]), SampleMessage.Inner(servers: [])]])
    let encoder = BinaryEncoder()
    try parts.encode(to: encoder)
    let bytes = encoder.writer.bytes
    let decoder = BinaryDecoder(ByteReader(bytes[...]))
    #expect(try SampleMessage(from: decoder) == parts)
    #expect(decoder.reader.count == 0)
    for count in bytes.indices {
      #expect(throws: MalformedDataError.self) {
        try SampleMessage(from: BinaryDecoder(ByteReader(bytes[..<count])))
      }
    }
  }

  @Test func `small messages are small`() {
    let heartbeat = AppendEntries(
      term: 3, leaderID: 2, prevLogIndex: 40, prevLogTerm: 3, leaderCommit: 40)
    #expect(PeerMessage.raft(number: 60, AnyMessage(heartbeat)).frame?.count == 12)
    let reply = AppendEntries.Reply(term: 3, success: true)
    #expect(PeerMessage.raft(number: 60, AnyMessage(reply)).frame?.count == 9)
  }

  @Test func `every message that is cut short is refused`() {
    for message in Self.messages {
      let body = message.frame!.dropFirst(PeerMessage.lengthSize)
      for count in 0..<body.count {
        #expect(throws: MalformedDataError.self) { try PeerMessage(body.prefix(count)) }
      }
      #expect(throws: MalformedDataError("1 bytes too many")) { try PeerMessage(body + [0]) }
    }
  }

  @Test func `a length that is too large is refused before the message comes`() throws {
    var reader = FrameReader(limit: PeerMessage.maxHelloSize)
    reader.add([1, 1, 0])
    let unfinished = try reader.next()
    #expect(unfinished == nil)
    reader.add([0])
    #expect(throws: MalformedDataError("a message of 257 bytes, and 256 are allowed")) {
      try reader.next()
    }
  }

  @Test func `a message that is too long has no frame`() {
    let long = Self.snapshot([UInt8](repeating: 7, count: PeerMessage.maxSize))
    #expect(PeerMessage.raft(number: 1, long).frame == nil)
  }

  @Test func `a snapshot has as many bytes on the wire as it has contents, and a few`() throws {
    let message = PeerMessage.raft(
      number: 1, Self.snapshot([UInt8](repeating: 200, count: 10_000_000)))
    let frame = try #require(message.frame)
    #expect(frame.count < 10_000_100)
    var reader = FrameReader()
    for start in stride(from: 0, to: frame.count, by: 1 << 16) {
      reader.add(frame[start..<min(start + 1 << 16, frame.count)])
    }
    #expect(try reader.next() == message)
  }

  @Test func `of another version only the version is read`() throws {
    var frame = PeerMessage.hello(Hello(version: 9, from: 1, to: 2, servers: 3)).frame!
    frame += [1, 2, 3]
    #expect(
      try PeerMessage(frame[PeerMessage.lengthSize...])
        == .hello(Hello(version: 9, from: 0, to: 0, servers: 0)))
    #expect(throws: MalformedDataError("it is no server of this workbook")) {
      try PeerMessage([1] + Array("raff".utf8) + [2, 2, 4, 6])
    }
  }

  @Test func `more entries than there are bytes are refused before there is room for them`() {
    // The kind, five small numbers, and a count of two to the sixtieth.
    let claim: [UInt8] = [6, 0, 0, 0, 0, 0] + [UInt8](repeating: 0x80, count: 8) + [0x10]
    #expect(throws: MalformedDataError("it says that more follows than there is")) {
      try PeerMessage(claim[...])
    }
  }

  /// Random bytes, cut frames, flipped bits, wrong lengths: refused, or read as some message.
  @Test(arguments: 1...8 as ClosedRange<UInt64>)
  func `no bytes make the reader trap, or take more room than they have`(_ seed: UInt64) {
    var chance = SplitMix64(seed)
    for _ in 0..<Fuzz.inputs / 8 {
      var reader = FrameReader()
      for _ in 0...chance.int(below: 3) {
        reader.add(Fuzz.frame(Self.messages, &chance))
        while let message = try? reader.next() { #expect(message.frame != nil) }
      }
      #expect(reader.count <= 2_000)
    }
  }
}

/// Bytes that are nearly a message.
enum Fuzz {
  /// How many inputs each decoder is given: 50,000, or as many as the environment's FUZZ says.
  static let inputs =
    ProcessInfo.processInfo.environment["FUZZ"].flatMap(Int.init) ?? 50_000

  static func frame(_ messages: [PeerMessage], _ chance: inout SplitMix64) -> [UInt8] {
    var bytes = messages[chance.int(below: messages.count)].frame ?? []
    switch chance.int(below: 5) {
    case 0: bytes = (0..<chance.int(below: 64)).map { _ in UInt8(chance.int(below: 256)) }
    case 1: bytes.removeLast(chance.int(below: bytes.count))
    case 2: bytes[chance.int(below: 4)] = UInt8(chance.int(below: 256))
    case 3: bytes.insert(UInt8(chance.int(below: 256)), at: chance.int(below: bytes.count))
    default:
      for _ in 0...chance.int(below: 4) {
        bytes[chance.int(below: bytes.count)] ^= 1 << chance.int(below: 8)
      }
    }
    return bytes
  }
}
