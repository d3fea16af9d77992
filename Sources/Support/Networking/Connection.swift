internal import Foundation
public import Platform

/// A nonblocking TCP connection owned by an event loop.
///
/// Outgoing bytes are buffered until the end of the loop's turn and then written together. The
/// buffer is unbounded, so check `unsentByteCount` before sending more. Use a connection only on
/// its loop's thread.
public final class Connection: Pollable, @unchecked Sendable {
  private enum Phase { case connecting, open, closing, closed }

  /// Called when an outgoing connection has been established.
  public var onOpen: (() -> Void)?
  /// Called with received bytes, which are valid only for the duration of the call.
  public var onBytes: ((UnsafeRawBufferPointer) -> Void)?
  /// Called when the connection ends for any reason other than `close()`.
  ///
  /// The error is nil if the peer has finished sending. The peer may still be reading, so the
  /// connection stays open until you call `closeAfterSending()` or `close()`.
  public var onEnd: ((SystemError?) -> Void)?
  /// Called once, the next time that all the buffered bytes have been written.
  public var onDrain: (() -> Void)?

  let descriptor: Int32
  var pollIndex: Int?
  public unowned let loop: EventLoop
  private var phase: Phase
  private var outputBuffer: [UInt8] = []
  private var writeOffset = 0
  private var isWriteScheduled = false
  private var isBlocked = false
  private var hasReachedEOF = false

  /// Whether the other machine has yet to accept the connection.
  public var isConnecting: Bool { phase == .connecting }

  /// The number of buffered bytes that haven't been written to the socket.
  public var unsentByteCount: Int { outputBuffer.count - writeOffset }
  /// The number of bytes that `send` has accepted since the connection opened.
  public private(set) var queuedByteCount: Int = 0
  /// How many of those bytes have reached the other machine. Reading this makes a system call.
  public var deliveredByteCount: Int {
    guard phase != .closed else { return 0 }
    return queuedByteCount - unsentByteCount - Socket.unacknowledgedByteCount(of: descriptor)
  }
  /// The `MonotonicClock` time when a write last succeeded or the buffer was last empty.
  private var lastProgressTime = MonotonicClock.nanoseconds

  /// Whether to read incoming bytes. Turning this off applies backpressure to the peer.
  public var isReading = true {
    didSet { if isReading != oldValue { loop.update(self) } }
  }

  var wantsToRead: Bool { !hasReachedEOF && (phase == .closing || (phase == .open && isReading)) }
  var wantsToWrite: Bool { phase == .connecting || isBlocked }

  /// Starts connecting, or throws if the attempt can't be started.
  init(address: SocketAddress.Resolved, loop: EventLoop) throws(SystemError) {
    descriptor = try Socket.startConnecting(to: address)
    self.loop = loop
    phase = .connecting
    loop.register(self)
  }

  init(acceptedDescriptor descriptor: Int32, loop: EventLoop) {
    self.descriptor = descriptor
    self.loop = loop
    phase = .open
    Socket.configure(descriptor)
    Socket.disableNagle(descriptor)
    loop.register(self)
  }

  deinit { if phase != .closed { Foundation.close(descriptor) } }

  /// Returns whether sending has made no progress for more than `timeout` nanoseconds.
  public func isStalled(timeout: Int64, now: Int64) -> Bool {
    unsentByteCount > 0 && now - lastProgressTime > timeout
  }

  /// Ends the connection with an error if the other machine is silent for `timeout` nanoseconds.
  ///
  /// Otherwise, TCP would retry for many minutes, with pauses that keep doubling. A process that's
  /// paused or slow doesn't count while its system has room for what it's sent.
  public func limitSilence(to timeout: Int64) {
    guard phase != .closed else { return }
    Socket.limitSilence(descriptor, seconds: Int((timeout + 999_999_999) / 1_000_000_000))
  }

  /// Queues `bytes` to be sent at the end of the turn.
  public func send(_ bytes: [UInt8]) {
    loop.assertInLoop()
    guard phase == .open, !bytes.isEmpty else { return }
    queuedByteCount += bytes.count
    if outputBuffer.isEmpty {
      outputBuffer = bytes
      lastProgressTime = MonotonicClock.nanoseconds
    } else {
      outputBuffer.append(contentsOf: bytes)
    }
    scheduleWrite()
  }

  /// Flushes the buffer, then waits up to one second for the peer to hang up before closing.
  ///
  /// Incoming bytes are read and discarded in the meantime. Closing with unread bytes would reset
  /// the connection, and the peer could lose the last bytes sent to it.
  public func closeAfterSending() {
    loop.assertInLoop()
    guard phase == .open else { return close() }
    phase = .closing
    onBytes = nil
    loop.update(self)
    scheduleWrite()
    loop.after(1_000_000_000) { [weak self] in self?.close() }
  }

  /// Closes the connection immediately, without calling `onEnd`.
  public func close() {
    guard phase != .closed else { return }
    phase = .closed
    loop.unregister(self)
    Foundation.close(descriptor)
    (onOpen, onBytes, onEnd, onDrain) = (nil, nil, nil, nil)
    (outputBuffer, writeOffset) = ([], 0)
  }

  private func scheduleWrite() {
    guard !isWriteScheduled else { return }
    isWriteScheduled = true
    loop.scheduleWrite(self)
  }

  private func fail(with error: SystemError) {
    let callback = onEnd
    close()
    callback?(error)
  }
}

extension Connection {
  func handleReadiness(readable: Bool, writable: Bool, hasFailed: Bool) {
    if phase == .connecting { return finishConnecting() }
    if writable { write() }
    guard readable, phase != .closed else { return }
    if wantsToRead { return read() }
    // Input alone is no error: a callback may have turned reading off since `poll` returned.
    if hasFailed { fail(with: SystemError("reading", code: ECONNRESET)) }
  }

  private func finishConnecting() {
    if let error = Socket.connectError(of: descriptor) { return fail(with: error) }
    phase = .open
    Socket.disableNagle(descriptor)
    loop.update(self)
    onOpen?()
  }

  private func read() {
    let buffer = loop.readBuffer
    do {
      let count = try Socket.performIO("reading") {
        Foundation.read(descriptor, buffer.baseAddress!, buffer.count)
      }
      guard let count else { return }
      if count == 0 { return handleEOF() }
      onBytes?(UnsafeRawBufferPointer(rebasing: buffer[..<count]))
    } catch {
      fail(with: error)
    }
  }

  private func handleEOF() {
    hasReachedEOF = true
    if phase == .closing { return close() }
    loop.update(self)
    onEnd?(nil)
  }

  /// Writes as much of the buffer as the socket will accept.
  func write() {
    isWriteScheduled = false
    guard phase == .open || phase == .closing else { return }
    let wasBlocked = isBlocked
    do {
      while unsentByteCount > 0,
        let count = try Socket.write(outputBuffer, from: writeOffset, to: descriptor)
      {
        writeOffset += count
        lastProgressTime = MonotonicClock.nanoseconds
      }
    } catch {
      return fail(with: error)
    }
    isBlocked = unsentByteCount > 0
    if unsentByteCount == 0 {
      outputBuffer.removeAll(keepingCapacity: outputBuffer.capacity <= 64 << 10)
      writeOffset = 0
      if phase == .closing { shutdown(descriptor, Int32(SHUT_WR)) }
    } else if writeOffset > 1 << 20, writeOffset > outputBuffer.count / 2 {
      outputBuffer.removeFirst(writeOffset)
      writeOffset = 0
    }
    if isBlocked != wasBlocked { loop.update(self) }
    if !isBlocked { onDrain.take()?() }
  }
}
