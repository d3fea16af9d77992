import Foundation
import Networking
import Platform
import Testing

@testable import Server

/// Tests backpressure, which keeps a leader from being too busy to send heartbeats.
@Suite(.concurrent) struct AdmissionLimiterTests {
  @Test func `other clients wait while a large value is in flight`() async throws {
    let loop = try EventLoop()
    let listener = try Listener(address: #require(SocketAddress("127.0.0.1:0")), loop: loop)
    let limiter = AdmissionLimiter(.relaxed)
    let acceptedClients = Locked<[(Connection, RedisClient)]>([])
    let pendingResponses = Locked<[RedisClient.ResponseHandler]>([])
    listener.onConnection = { connection in
      let client = RedisClient(connection, .relaxed, limiter) { _, _, respond in
        pendingResponses.withLock { $0.append(respond) }
      }
      acceptedClients.withLock { $0.append((connection, client)) }
      client.onEnd = {}
      client.start()
    }
    listener.start()
    loop.start(threadName: "Redis port")
    defer { loop.stop() }
    let command = RedisValue.command([[1], [UInt8](repeating: 0, count: 1 << 20)]).bytes
    let first = try await RawClient(listener.address)
    first.send(command)
    try await eventually("the first command") {
      pendingResponses.withLock { $0.count == 1 ? true : nil }
    }
    let second = try await RawClient(listener.address)
    second.send(command)
    // The server stops reading from a client that's waiting for admission.
    try await eventually("reading to pause for the second client") {
      await withCheckedContinuation { continuation in
        loop.execute {
          let isReading = acceptedClients.withLock { $0.count < 2 || $0[1].0.isReading }
          continuation.resume(returning: isReading ? nil : true)
        }
      }
    }
    #expect(pendingResponses.withLock { $0.count } == 1)
    loop.execute { pendingResponses.withLock { $0[0] }(.ok) }
    #expect(try await first.nextValue() == .ok)
    try await eventually("the second command") {
      pendingResponses.withLock { $0.count == 2 ? true : nil }
    }
  }
}
