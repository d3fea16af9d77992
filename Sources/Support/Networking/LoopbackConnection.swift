internal import Foundation
internal import Platform
internal import Synchronization

/// A blocking connection to a local port, with a deadline on every call.
///
/// Use it when a thread sends a request and waits for the response. To serve many connections
/// at once, use an `EventLoop`.
public final class LoopbackConnection: Sendable {
  /// A failure, classified by whether the request could have been delivered.
  public enum Failure: Error, Hashable {
    /// Nothing is listening on the port, so nothing was sent.
    case refused
    /// The peer timed out or disconnected. It might have received the request.
    case lost
  }

  private let descriptor: Int32

  /// Makes a write to a closed connection fail with an error instead of killing the process.
  private static let ignoreSIGPIPE: Void = { _ = signal(SIGPIPE) { _ in } }()

  /// Connects to a port, giving up at `deadline` on the `MonotonicClock`.
  public init(port: Int, deadline: Int64) throws(Failure) {
    guard let address = SocketAddress("127.0.0.1:\(port)"),
      let resolved = try? address.resolved(allowingDNS: false),
      let descriptor = try? Socket.startConnecting(to: resolved)
    else { throw .refused }
    self.descriptor = descriptor
    Self.ignoreSIGPIPE
    guard Self.wait(descriptor, for: Int16(POLLOUT), until: deadline),
      Socket.connectError(of: descriptor) == nil
    else { throw .refused }
    Socket.disableNagle(descriptor)
  }

  deinit { close(descriptor) }

  /// Whether the connection can be reused: it's still open and has no unread bytes.
  public var isIdle: Bool { !Self.wait(descriptor, for: Int16(POLLIN), until: 0) }

  public func send(_ bytes: [UInt8], until deadline: Int64) throws(Failure) {
    var sent = 0
    while sent < bytes.count {
      sent += try retry(events: POLLOUT, until: deadline) {
        try Socket.write(bytes, from: sent, to: descriptor)
      }
    }
  }

  /// Waits for bytes to arrive and returns them, or returns an empty array at end of file.
  public func receive(atMost count: Int, until deadline: Int64) throws(Failure) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    let received = try retry(events: POLLIN, until: deadline) {
      try Socket.performIO("reading") { read(descriptor, &bytes, count) }
    }
    return Array(bytes.prefix(received))
  }

  /// Retries `attempt` each time `events` occur, until it reads or writes something.
  private func retry(
    events: Int32, until deadline: Int64, _ attempt: () throws -> Int?
  ) throws(Failure) -> Int {
    repeat {
      do { if let count = try attempt() { return count } } catch { throw .lost }
    } while Self.wait(descriptor, for: Int16(events), until: deadline)
    throw .lost
  }

  /// Returns whether `events` or a disconnection occurred before the deadline.
  private static func wait(_ descriptor: Int32, for events: Int16, until deadline: Int64) -> Bool {
    while true {
      let millisecondsLeft = max(0, (deadline - MonotonicClock.nanoseconds + 999_999) / 1_000_000)
      var entry = pollfd(fd: descriptor, events: events, revents: 0)
      let count = poll(&entry, 1, Int32(min(millisecondsLeft, 60_000)))
      if count > 0 { return true }
      if count < 0, errno != EINTR { return false }
      if count == 0, millisecondsLeft == 0 { return false }
    }
  }
}

/// Allocates local ports for child processes.
public enum LoopbackPort {
  /// The ports returned so far. Each one still looks free until a child process binds it.
  private static let allocated = Mutex<Set<Int>>([])

  /// Returns `count` free ports, or nil if there aren't enough. The search starts at a random port.
  ///
  /// No port is returned twice. All ports are below the ephemeral range, so the system never gives
  /// one to an outgoing connection. If a client got the port of a server that's down, the server
  /// couldn't restart, and the client could end up connecting to itself.
  public static func allocate(_ count: Int, using rng: inout some RandomNumberGenerator) -> [Int]? {
    let range = 20_000..<32_000
    let start = Int.random(in: range, using: &rng)
    return allocated.withLock { allocated in
      var found: [Int] = []
      for port in Array(start..<range.upperBound) + Array(range.lowerBound..<start)
      where !allocated.contains(port) {
        if found.count == count { break }
        if isFree(port) { found.append(port) }
      }
      guard found.count == count else { return nil }
      allocated.formUnion(found)
      return found
    }
  }

  private static func isFree(_ port: Int) -> Bool {
    guard let address = SocketAddress("127.0.0.1:\(port)"),
      let (descriptor, _) = try? Socket.makeListener(address: address)
    else { return false }
    close(descriptor)
    return true
  }
}
