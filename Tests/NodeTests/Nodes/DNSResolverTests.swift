import Foundation
import Synchronization
import Testing

@testable import Networking
@testable import Platform

@Suite(.concurrent) struct DNSResolverTests {
  @Test func `a name that takes long holds up no other, and is looked up once`() async throws {
    let (slow, quick) = (SocketAddress("slow:1")!, SocketAddress("quick:1")!)
    let gate = DispatchSemaphore(value: 0)
    let asked = Mutex<[SocketAddress]>([])
    let search = DNSResolver { address in
      asked.withLock { $0.append(address) }
      if address == slow { gate.wait() }
      return .failure(SystemError("finding \(address)", code: 7))
    }
    let (answers, telling) = AsyncStream<SocketAddress>.makeStream()
    for _ in 1...50 { search.resolve(slow) { _ in telling.yield(slow) } }
    search.resolve(quick) { _ in telling.yield(quick) }
    var iterator = answers.makeAsyncIterator()
    #expect(await iterator.next() == quick)
    gate.signal()
    for _ in 1...50 { #expect(await iterator.next() == slow) }
    #expect(asked.withLock { $0.count } == 2)
    // Later it is looked up anew: the container may be up by then.
    gate.signal()
    search.resolve(slow) { _ in telling.yield(slow) }
    #expect(await iterator.next() == slow)
    #expect(asked.withLock { $0.count } == 3)
  }
}
