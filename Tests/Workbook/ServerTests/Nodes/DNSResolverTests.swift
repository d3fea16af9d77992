import Foundation
import Synchronization
import Testing

@testable import Networking
@testable import Platform

@Suite(.concurrent) struct DNSResolverTests {
  @Test func `callers share a slow lookup, which doesn't block other lookups`() async throws {
    let (slowAddress, fastAddress) = (SocketAddress("slow:1")!, SocketAddress("quick:1")!)
    let gate = DispatchSemaphore(value: 0)
    let lookups = Mutex<[SocketAddress]>([])
    let resolver = DNSResolver { address in
      lookups.withLock { $0.append(address) }
      if address == slowAddress { gate.wait() }
      return .failure(SystemError("finding \(address)", code: 7))
    }
    let (results, continuation) = AsyncStream<SocketAddress>.makeStream()
    for _ in 1...50 { resolver.resolve(slowAddress) { _ in continuation.yield(slowAddress) } }
    resolver.resolve(fastAddress) { _ in continuation.yield(fastAddress) }
    var iterator = results.makeAsyncIterator()
    #expect(await iterator.next() == fastAddress)
    gate.signal()
    for _ in 1...50 { #expect(await iterator.next() == slowAddress) }
    #expect(lookups.withLock { $0.count } == 2)
    // Failures aren't cached, because a host that was down may have come up in the meantime.
    gate.signal()
    resolver.resolve(slowAddress) { _ in continuation.yield(slowAddress) }
    #expect(await iterator.next() == slowAddress)
    #expect(lookups.withLock { $0.count } == 3)
  }

  @Test func `the last address is used while a name server is silent, until the name changes`()
    async throws
  {
    let (old, new) = (try resolved("127.0.0.1:1"), try resolved("127.0.0.2:1"))
    let reply = Locked<DNSResolver.Resolution>(.success(old))
    let lookupCount = Locked(0)
    let resolver = DNSResolver { _ in
      lookupCount.withLock { $0 += 1 }
      return reply.value
    }
    func resolve() async -> [UInt8]? {
      await withCheckedContinuation { continuation in
        resolver.resolve(SocketAddress("node1:1")!) {
          continuation.resume(returning: try? $0.get().bytes)
        }
      }
    }
    #expect(await resolve() == old.bytes)
    reply.withLock { $0 = .failure(SystemError("resolving", code: EAGAIN)) }
    try await waitUntil {
      #expect(await resolve() == old.bytes)
      return lookupCount.value > 3
    }
    resolver.forget(try #require(SocketAddress("node1:1")))
    #expect(await resolve() == nil)
    reply.withLock { $0 = .success(new) }
    try await waitUntil { await resolve() == new.bytes }
    reply.withLock { $0 = .failure(SystemError("resolving", code: EADDRNOTAVAIL)) }
    try await waitUntil { await resolve() == nil }
  }

  @Test(arguments: [
    "127.0.0.1:7100", "[::1]:7100", "192.0.2.1:7100", "localhost:7100", "LOCALHOST:7100",
  ])
  func `an IP address or a loopback name isn't widened to every interface`(_ text: String) throws {
    let address = try #require(SocketAddress(text))
    #expect(try address.followingAddressChanges() == address)
  }

  private func resolved(_ text: String) throws -> SocketAddress.Resolved {
    try #require(SocketAddress(text)).resolved(allowingDNS: false)
  }
}
