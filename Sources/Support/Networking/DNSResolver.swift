internal import Foundation
public import Platform
internal import Synchronization

/// Resolves host names in the background.
///
/// A lookup can take half a minute (if a container is down, for example), so each name gets its own
/// thread. Concurrent requests for one name share a lookup, so there's at most one thread per name.
final class DNSResolver: Sendable {
  typealias Resolution = Result<SocketAddress.Resolved, SystemError>

  private let pendingCallbacks = Mutex<[SocketAddress: [@Sendable (Resolution) -> Void]]>([:])
  private let lookup: @Sendable (SocketAddress) -> Resolution

  /// Creates a resolver that uses `lookup`, which may block for a long time.
  init(
    lookup: @escaping @Sendable (SocketAddress) -> Resolution = { address in
      Result { () throws(SystemError) in try address.resolved(allowingDNS: true) }
    }
  ) { self.lookup = lookup }

  /// Resolves `address` and calls `completion` on another thread.
  func resolve(_ address: SocketAddress, completion: @escaping @Sendable (Resolution) -> Void) {
    let isFirst = pendingCallbacks.withLock { callbacks in
      callbacks[address, default: []].append(completion)
      return callbacks[address]?.count == 1
    }
    guard isFirst else { return }
    Thread { [self] in
      let resolution = lookup(address)
      for completion in pendingCallbacks.withLock({ $0.removeValue(forKey: address) }) ?? [] {
        completion(resolution)
      }
    }.start()
  }
}

extension Connection {
  private static let resolver = DNSResolver()

  /// Starts connecting to an IP address or host name, and calls `completion` on the loop's thread.
  ///
  /// The connection isn't open yet at that point. Either `onOpen` or `onEnd` will follow.
  public static func connect(
    to address: SocketAddress, on loop: EventLoop,
    completion: @escaping @Sendable (Result<Connection, SystemError>) -> Void
  ) {
    if let resolved = try? address.resolved(allowingDNS: false) {
      return completion(startConnecting(resolved, loop))
    }
    // A DNS lookup can be slow, and it must not hold up the loop's other connections.
    resolver.resolve(address) { resolution in
      loop.execute { completion(resolution.flatMap { startConnecting($0, loop) }) }
    }
  }

  private static func startConnecting(
    _ resolved: SocketAddress.Resolved, _ loop: EventLoop
  ) -> Result<Connection, SystemError> {
    Result { () throws(SystemError) in try Connection(address: resolved, loop: loop) }
  }
}
