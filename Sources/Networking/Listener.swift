internal import Foundation
public import Platform

/// A port at which an event loop takes connections. Used on the loop's thread, once it is made.
public final class Listener: Pollable, @unchecked Sendable {
  /// Where it listens, with the port that it has been given where 0 was asked for.
  public let address: SocketAddress
  public var onConnection: ((Connection) -> Void)?
  let descriptor: Int32
  var pollIndex: Int?
  private let loop: EventLoop
  private var isPaused = false
  private var isClosed = false

  var wantsToRead: Bool { !isPaused }
  let wantsToWrite = false

  /// Takes the port; connections wait until `start`.
  ///
  /// - Throws: where the port is taken, or the address is none of this machine's.
  public init(at address: SocketAddress, on loop: EventLoop) throws(SystemError) {
    let (descriptor, port) = try Socket.listening(at: address)
    self.descriptor = descriptor
    self.loop = loop
    var address = address
    address.port = port
    self.address = address
  }

  deinit {
    if !isClosed { Foundation.close(descriptor) }
  }

  public func start() { loop.register(self) }

  public func close() {
    guard !isClosed else { return }
    isClosed = true
    loop.unregister(self)
    onConnection = nil
    Foundation.close(descriptor)
  }

  /// Accepts some of the waiting connections; the loop calls again for the others.
  func handleReadiness(readable: Bool, writable: Bool) {
    do {
      for _ in 0..<128 where !isClosed {
        let accepted = try Socket.performIO("accepting") { Int(accept(descriptor, nil, nil)) }
        guard let accepted else { return }
        let connection = Connection(accepted: Int32(accepted), on: loop)
        if let onConnection { onConnection(connection) } else { connection.close() }
      }
    } catch {
      pauseAccepting()
    }
  }

  /// Accepting failed, for example because no descriptors are left: tries again a little later.
  private func pauseAccepting() {
    isPaused = true
    loop.update(self)
    loop.after(100_000_000) { [weak self] in
      guard let self, !isClosed else { return }
      isPaused = false
      loop.update(self)
    }
  }
}
