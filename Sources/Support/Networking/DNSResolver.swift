internal import Foundation
public import Platform
internal import Synchronization

/// Resolves host names in the background.
///
/// A lookup can take half a minute (if a container is down, for example), so each name gets its own
/// thread. Concurrent requests for one name share a lookup, so there's at most one thread per name.
///
/// A name's last address is used while it's looked up again. Otherwise, a lookup that began during
/// a partition would keep the peers apart long after the network has healed.
final class DNSResolver: Sendable {
  typealias Resolution = Result<SocketAddress.Resolved, SystemError>

  private let pendingCallbacks = Mutex<[SocketAddress: [@Sendable (Resolution) -> Void]]>([:])
  private let lastAddresses: Mutex<[SocketAddress: SocketAddress.Resolved]> = Mutex([:])
  private let lookup: @Sendable (SocketAddress) -> Resolution

  /// Creates a resolver that uses `lookup`, which may block for a long time.
  init(
    lookup: @escaping @Sendable (SocketAddress) -> Resolution = { address in
      Result { () throws(SystemError) in try address.resolved(allowingDNS: true) }
    }
  ) { self.lookup = lookup }

  /// Resolves `address` and calls `completion`, on any thread.
  func resolve(_ address: SocketAddress, completion: @escaping @Sendable (Resolution) -> Void) {
    let last: SocketAddress.Resolved? = lastAddresses.withLock { $0[address] }
    if let last { completion(.success(last)) }
    let isFirst = pendingCallbacks.withLock { callbacks in
      defer { callbacks[address, default: []] += last == nil ? [completion] : [] }
      return callbacks[address] == nil
    }
    guard isFirst else { return }
    Thread { [self] in
      let resolution = lookup(address)
      switch resolution {
      case .success(let resolved): lastAddresses.withLock { $0[address] = resolved }
      // The name server didn't answer, so the name may still be valid.
      case .failure(let error) where error.code == EAGAIN: break
      case .failure: lastAddresses.withLock { $0[address] = nil }
      }
      for completion in pendingCallbacks.withLock({ $0.removeValue(forKey: address) }) ?? [] {
        completion(resolution)
      }
    }.start()
  }

  /// Makes the next request for `address` wait for a lookup.
  func forget(_ address: SocketAddress) { lastAddresses.withLock { $0[address] = nil } }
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

  /// Stops using a host name's last IP address, which has turned out to be someone else's.
  ///
  /// A failed lookup isn't enough to tell, because some name servers report an unknown name as a
  /// temporary failure.
  public static func forgetAddress(of address: SocketAddress) { resolver.forget(address) }

  private static func startConnecting(
    _ resolved: SocketAddress.Resolved, _ loop: EventLoop
  ) -> Result<Connection, SystemError> {
    Result { () throws(SystemError) in try Connection(address: resolved, loop: loop) }
  }
}
