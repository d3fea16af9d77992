import Foundation
import Networking
import Testing

@testable import Server

/// What clients bring at once is bounded, so that a leader has time for its heartbeats.
@Suite(.concurrent) struct AdmissionLimiterTests {
  @Test func `while a large value is under way, other clients wait`() async throws {
    let loop = try EventLoop()
    let listener = try Listener(at: #require(SocketAddress("127.0.0.1:0")), on: loop)
    let gate = AdmissionLimiter(maxCount: 1_000)
    let accepted = Locked<[(Connection, RedisClient)]>([])
    let taken = Locked<[RedisClient.ResponseHandler]>([])
    listener.onConnection = { connection in
      let client = RedisClient(connection, .relaxed, gate) { _, _, answer in
        taken.withLock { $0.append(answer) }
      }
      accepted.withLock { $0.append((connection, client)) }
      client.onEnd = {}
      client.start()
    }
    listener.start()
    loop.start("a port of Redis")
    defer { loop.stop() }
    let command = RedisValue.command([[1], [UInt8](repeating: 0, count: 1 << 20)]).bytes
    let first = try await RawClient(listener.address)
    first.send(command)
    try await eventually("the first command") { taken.withLock { $0.count == 1 ? true : nil } }
    let second = try await RawClient(listener.address)
    second.send(command)
    // What waits in line is not read any more. Neither is what is taken.
    try await eventually("the second client is not read") {
      await withCheckedContinuation { answer in
        loop.execute {
          let isRead = accepted.withLock { $0.count < 2 || $0[1].0.isReading }
          answer.resume(returning: isRead ? nil : true)
        }
      }
    }
    #expect(taken.withLock { $0.count } == 1)
    loop.execute { taken.withLock { $0[0] }(.ok) }
    #expect(try await first.nextValue() == .ok)
    try await eventually("the second command") { taken.withLock { $0.count == 2 ? true : nil } }
  }
}
