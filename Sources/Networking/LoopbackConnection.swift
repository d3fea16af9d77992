internal import Foundation
internal import Platform
internal import Synchronization

/// A connection to a port of this machine whose calls wait, but never for longer than they may.
///
/// For one thread that asks and waits for the answer. What serves many at once is an event loop.
public final class LoopbackConnection: Sendable {
  /// How an attempt failed, as far as it matters to the caller.
  public enum Failure: Error, Hashable {
    /// No program listens at that port: nothing has been sent.
    case refused
    /// The other side did not answer in time, or is gone; it may have received the request.
    case lost
  }

  private let descriptor: Int32

  /// Has sending to a closed connection fail with an error, instead of ending the process.
  private static let ignoreSIGPIPE: Void = { _ = signal(SIGPIPE) { _ in } }()

  /// - Parameter deadline: when to give up, in the monotonic clock's nanoseconds.
  public init(port: Int, until deadline: Int64) throws(Failure) {
    guard let address = SocketAddress("127.0.0.1:\(port)"),
      let resolved = try? address.resolved(allowingDNS: false),
      let descriptor = try? Socket.connecting(to: resolved)
    else { throw .refused }
    self.descriptor = descriptor
    Self.ignoreSIGPIPE
    guard Self.wait(descriptor, for: Int16(POLLOUT), until: deadline),
      Socket.connectError(of: descriptor) == nil
    else { throw .refused }
    Socket.disableNagle(descriptor)
  }

  deinit { close(descriptor) }

  /// Whether another request may be sent: the other side has not closed it, and owes no answer.
  public var isIdle: Bool { !Self.wait(descriptor, for: Int16(POLLIN), until: 0) }

  /// Sends all of `bytes`.
  public func send(_ bytes: [UInt8], until deadline: Int64) throws(Failure) {
    var sent = 0
    while sent < bytes.count {
      sent += try retry(when: POLLOUT, until: deadline) {
        try Socket.write(bytes, from: sent, to: descriptor)
      }
    }
  }

  /// What has come in, once something has; empty where the other side has ended.
  public func receive(atMost count: Int, until deadline: Int64) throws(Failure) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    let received = try retry(when: POLLIN, until: deadline) {
      try Socket.performIO("reading") { read(descriptor, &bytes, count) }
    }
    return Array(bytes.prefix(received))
  }

  /// Repeats `attempt` whenever `events` come, until it has read or written something.
  private func retry(
    when events: Int32, until deadline: Int64, _ attempt: () throws -> Int?
  ) throws(Failure) -> Int {
    repeat {
      do { if let count = try attempt() { return count } } catch { throw .lost }
    } while Self.wait(descriptor, for: Int16(events), until: deadline)
    throw .lost
  }

  /// Whether `events`, or an end, came before the deadline.
  private static func wait(_ descriptor: Int32, for events: Int16, until deadline: Int64) -> Bool {
    while true {
      let left = max(0, (deadline - MonotonicClock.nanoseconds + 999_999) / 1_000_000)
      var entry = pollfd(fd: descriptor, events: events, revents: 0)
      let count = poll(&entry, 1, Int32(min(left, 60_000)))
      if count > 0 { return true }
      if count < 0, errno != EINTR { return false }
      if count == 0, left == 0 { return false }
    }
  }
}

/// Ports of this machine for programs that it starts.
public enum LoopbackPort {
  /// Ports that this process has handed out: the program that gets one may not have opened it yet.
  private static let allocated = Mutex<Set<Int>>([])

  /// So many free ports, the first ones at or after a place that chance chooses; never the same
  /// twice.
  ///
  /// They lie below the ports that the system gives to outgoing connections. Otherwise a server
  /// that restarts could find its port taken, and a client that connects to a server that is down
  /// could be given that server's port, and connect to itself.
  ///
  /// - Returns: nil where there are not so many.
  public static func allocate(_ count: Int, using generator: inout some RandomNumberGenerator)
    -> [Int]?
  {
    let range = 20_000..<32_000
    let start = Int.random(in: range, using: &generator)
    return allocated.withLock { given in
      var found: [Int] = []
      for port in Array(start..<range.upperBound) + Array(range.lowerBound..<start)
      where !given.contains(port) {
        if found.count == count { break }
        if isFree(port) { found.append(port) }
      }
      guard found.count == count else { return nil }
      given.formUnion(found)
      return found
    }
  }

  private static func isFree(_ port: Int) -> Bool {
    guard let address = SocketAddress("127.0.0.1:\(port)"),
      let (descriptor, _) = try? Socket.listening(at: address)
    else { return false }
    close(descriptor)
    return true
  }
}
