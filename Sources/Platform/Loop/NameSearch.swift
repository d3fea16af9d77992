internal import Foundation
internal import Synchronization

/// Looks up the names of servers.
///
/// One may take half a minute, such as that of a container that is down, and no other must wait for
/// it: so each has a thread of its own. Who asks for a name that is being looked up gets that
/// answer, and there are never more threads than names.
final class NameSearch: Sendable {
  typealias Answer = Result<SocketAddress.Resolved, SystemError>

  private let waiting = Mutex<[SocketAddress: [@Sendable (Answer) -> Void]]>([:])
  private let find: @Sendable (SocketAddress) -> Answer

  /// - Parameter find: asks the system, and may take long.
  init(
    by find: @escaping @Sendable (SocketAddress) -> Answer = { address in
      Result { () throws(SystemError) in try address.resolved(asking: true) }
    }
  ) { self.find = find }

  /// Calls `then` on another thread.
  func start(
    _ address: SocketAddress, then: @escaping @Sendable (Answer) -> Void
  ) {
    let isFirst = waiting.withLock { waiting in
      waiting[address, default: []].append(then)
      return waiting[address]?.count == 1
    }
    guard isFirst else { return }
    Thread { [self] in
      let answer = find(address)
      for then in waiting.withLock({ $0.removeValue(forKey: address) }) ?? [] { then(answer) }
    }.start()
  }
}

extension Connection {
  private static let names = NameSearch()

  /// Begins to connect to a server that may be known by a name, and calls `then` on the loop's
  /// thread. The connection is not open yet: `onOpen` or `onEnd` follows.
  public static func begin(
    to address: SocketAddress, on loop: EventLoop,
    then: @escaping @Sendable (Result<Connection, SystemError>) -> Void
  ) {
    if let resolved = try? address.resolved(asking: false) {
      return then(attempt(resolved, loop))
    }
    // Looking up a name may take long, and the loop's other connections must not wait for it.
    names.start(address) { answer in
      loop.execute { then(answer.flatMap { attempt($0, loop) }) }
    }
  }

  private static func attempt(
    _ resolved: SocketAddress.Resolved, _ loop: EventLoop
  ) -> Result<Connection, SystemError> {
    Result { () throws(SystemError) in try Connection(to: resolved, on: loop) }
  }
}
