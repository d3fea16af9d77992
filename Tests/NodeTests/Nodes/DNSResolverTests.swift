import Foundation
import Synchronization
import Testing

@testable import Networking
@testable import Platform

@Suite(.concurrent) struct DNSResolverTests {
  @Test func `a slow lookup blocks no others and is shared by its callers`() async throws {
    let (slow, quick) = (SocketAddress("slow:1")!, SocketAddress("quick:1")!)
    let gate = DispatchSemaphore(value: 0)
    let lookups = Mutex<[SocketAddress]>([])
    let resolver = DNSResolver { address in
      lookups.withLock { $0.append(address) }
      if address == slow { gate.wait() }
      return .failure(SystemError("finding \(address)", code: 7))
    }
    let (results, continuation) = AsyncStream<SocketAddress>.makeStream()
    for _ in 1...50 { resolver.resolve(slow) { _ in continuation.yield(slow) } }
    resolver.resolve(quick) { _ in continuation.yield(quick) }
    var iterator = results.makeAsyncIterator()
    #expect(await iterator.next() == quick)
    gate.signal()
    for _ in 1...50 { #expect(await iterator.next() == slow) }
    #expect(lookups.withLock { $0.count } == 2)
    // Results aren't cached, because the container may have come up in the meantime.
    gate.signal()
    resolver.resolve(slow) { _ in continuation.yield(slow) }
    #expect(await iterator.next() == slow)
    #expect(lookups.withLock { $0.count } == 3)
  }
}
