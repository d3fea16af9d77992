internal import Foundation
public import Platform

/// A listening socket owned by an event loop. After creating it, use it only on the loop's thread.
public final class Listener: Pollable, @unchecked Sendable {
  /// The bound address. If port 0 was requested, the system chooses the actual port.
  public let address: SocketAddress
  public var onConnection: ((Connection) -> Void)?
  let descriptor: Int32
  var pollIndex: Int?
  public let loop: EventLoop
  private var isPaused = false
  private var isClosed = false

  var wantsToRead: Bool { !isPaused }
  let wantsToWrite = false

  /// Binds to the address. Incoming connections wait in the backlog until `start()`.
  ///
  /// - Throws: An error if the port is in use or the address doesn't belong to this machine.
  public init(address: SocketAddress, loop: EventLoop) throws(SystemError) {
    let (descriptor, port) = try Socket.makeListener(address: address)
    self.descriptor = descriptor
    self.loop = loop
    var bound = address
    bound.port = port
    self.address = bound
  }

  deinit { if !isClosed { Foundation.close(descriptor) } }

  public func start() { loop.register(self) }

  public func close() {
    guard !isClosed else { return }
    isClosed = true
    loop.unregister(self)
    onConnection = nil
    Foundation.close(descriptor)
  }

  /// Accepts a batch of pending connections. The loop calls this method again if any remain.
  func handleReadiness(readable: Bool, writable: Bool, hasFailed: Bool) {
    do {
      for _ in 0..<128 where !isClosed {
        let accepted = try Socket.performIO("accepting") { Int(accept(descriptor, nil, nil)) }
        guard let accepted else { return }
        let connection = Connection(acceptedDescriptor: Int32(accepted), loop: loop)
        if let onConnection { onConnection(connection) } else { connection.close() }
      }
    } catch {
      pauseAccepting()
    }
  }

  /// Backs off briefly after `accept` fails, such as when the process is out of descriptors.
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
