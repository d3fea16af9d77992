import Foundation
import Networking
import Platform
import Raft
import Testing

@testable import Server

/// Tests clients that send a whole pipeline before they read any of its responses.
@Suite(.concurrent) struct LongPipelineTests {
  private static let text: String = String(repeating: "v", count: 100_000)

  private func start(_ limits: NodeLimits = .relaxed) async throws -> TestCluster {
    let cluster = try TestCluster.replication(1, limits)
    try cluster.start()
    try await cluster.put("x", "1")
    return cluster
  }

  /// Sends all the commands, and only then reads their responses.
  private func pipeline(_ commands: [String], to cluster: TestCluster) async throws -> [RedisValue]
  {
    let client = try await RawClient(cluster.address(1))
    client.stopReading()
    for command in commands { client.send(RedisValue.command(words: command)) }
    try await waitUntil { await client.unsentByteCount == 0 }
    client.resumeReading()
    return try await client.nextValues(commands.count)
  }

  @Test func `a pipeline of 30 MB each way finishes`() async throws {
    let cluster: TestCluster = try await start()
    let commands: [String] = (1...300).flatMap { ["SET \($0) \(Self.text)", "GET \($0)"] }
    let responses: [RedisValue] = try await pipeline(commands, to: cluster)
    #expect(responses.count { $0 == .ok } == 300)
    #expect(responses.count { $0 == .text(Self.text) } == 300)
  }

  @Test func `past the limit, each dropped command gets an error, and a transaction stays inert`()
    async throws
  {
    var limits: NodeLimits = .relaxed
    limits.maxBufferedBytes = 1 << 20
    limits.readerPatience = 1_000_000
    let cluster: TestCluster = try await start(limits)
    let filler: [String] = Array(repeating: "ECHO \(Self.text)", count: 400)
    let commands: [String] = filler + ["MULTI"] + filler + ["DEL x", "DISCARD", "GET x"]
    let responses: [RedisValue] = try await pipeline(commands, to: cluster)
    #expect(responses.first == .text(Self.text))
    #expect(responses[400].errorText?.hasSuffix("Send shorter pipelines.") == true)
    #expect(responses.suffix(2) == [.ok, .text("1")])
  }

  @Test func `large values aren't copied for a client that isn't reading them`() {
    var pipeline = Pipeline()
    for sequence in 0..<256 {
      _ = pipeline.append([], version: 2)
      _ = pipeline.answer(sequence, with: .stored(Self.text))
    }
    let response: [UInt8] = RedisValue.text(Self.text).bytes
    #expect(pipeline.removeResponses(byteLimit: 150_000) == response + response)
    #expect(pipeline.removeResponses(byteLimit: 0).isEmpty)
    #expect(pipeline.count == 254)
  }

  @Test func `a client that neither reads nor sends is disconnected`() async throws {
    var limits: NodeLimits = .relaxed
    limits.stallTimeout = 200_000_000
    let cluster: TestCluster = try await start(limits)
    try await cluster.put("large", Self.text)
    let client = try await RawClient(cluster.address(1))
    #expect(try await client.execute("PING") == .simpleString("PONG"))
    client.stopReading()
    client.send((1...1_000).flatMap { _ in RedisValue.command(words: "GET large") })
    // The only other client is the one that asks.
    try await waitUntil { try await cluster.status(1)["clients"] as? Int == 1 }
    client.resumeReading()
    #expect(await client.readToEnd().count < 1_000 * Self.text.count)
  }
}
