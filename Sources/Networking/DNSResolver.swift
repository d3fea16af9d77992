internal import Foundation
public import Platform
internal import Synchronization

/// Looks up the names of servers.
///
/// One may take half a minute, such as that of a container that is down, and no other must wait for
/// it: so each has a thread of its own. Who asks for a name that is being looked up gets that
/// answer, and there are never more threads than names.
final class DNSResolver: Sendable {
  typealias Resolution = Result<SocketAddress.Resolved, SystemError>

  private let waiting = Mutex<[SocketAddress: [@Sendable (Resolution) -> Void]]>([:])
  private let lookup: @Sendable (SocketAddress) -> Resolution

  /// - Parameter find: asks the system, and may take long.
  init(
    lookup find: @escaping @Sendable (SocketAddress) -> Resolution = { address in
      Result { () throws(SystemError) in try address.resolved(allowingDNS: true) }
    }
  ) { self.lookup = find }

  /// Calls `then` on another thread.
  func resolve(
    _ address: SocketAddress, completion: @escaping @Sendable (Resolution) -> Void
  ) {
    let isFirst = waiting.withLock { waiting in
      waiting[address, default: []].append(completion)
      return waiting[address]?.count == 1
    }
    guard isFirst else { return }
    Thread { [self] in
      let answer = lookup(address)
      for completion in waiting.withLock({ $0.removeValue(forKey: address) }) ?? [] {
        completion(answer)
      }
    }.start()
  }
}

extension Connection {
  private static let resolver = DNSResolver()

  /// Begins to connect to a server that may be known by a name, and calls `then` on the loop's
  /// thread. The connection is not open yet: `onOpen` or `onEnd` follows.
  public static func connect(
    to address: SocketAddress, on loop: EventLoop,
    completion: @escaping @Sendable (Result<Connection, SystemError>) -> Void
  ) {
    if let resolved = try? address.resolved(allowingDNS: false) {
      return completion(startConnecting(resolved, loop))
    }
    // Looking up a name may take long, and the loop's other connections must not wait for it.
    resolver.resolve(address) { answer in
      loop.execute { completion(answer.flatMap { startConnecting($0, loop) }) }
    }
  }

  private static func startConnecting(
    _ resolved: SocketAddress.Resolved, _ loop: EventLoop
  ) -> Result<Connection, SystemError> {
    Result { () throws(SystemError) in try Connection(to: resolved, on: loop) }
  }
}
