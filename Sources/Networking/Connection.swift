internal import Foundation
public import Platform

/// A connection of TCP that belongs to an event loop.
///
/// What is sent gathers until the end of the loop's turn and leaves in one piece. It may gather
/// without bound, so the caller looks at `unsent` before it sends more. Used on the loop's thread
/// only.
public final class Connection: Pollable, @unchecked Sendable {
  private enum Phase { case connecting, open, closing, closed }

  /// Called once the connection is open, where this side has asked for it.
  public var onOpen: (() -> Void)?
  /// Called with bytes that have arrived. They are valid only until it returns.
  public var onBytes: ((UnsafeRawBufferPointer) -> Void)?
  /// Called when the connection ends, unless `close` ended it.
  ///
  /// Nil where the other side will send nothing more. It may still read, so the connection stays
  /// open until this side calls `end` or `close`.
  public var onEnd: ((SystemError?) -> Void)?

  let descriptor: Int32
  var pollIndex: Int?
  private unowned let loop: EventLoop
  private var phase: Phase
  private var outputBuffer: [UInt8] = []
  private var writeOffset = 0
  private var isWriteScheduled = false
  private var isBlocked = false
  private var hasReachedEOF = false

  /// How many bytes the other side has not taken yet.
  public var unsentByteCount: Int { outputBuffer.count - writeOffset }
  /// When the other side last took something, or there was nothing for it to take; as
  /// `MonotonicClock` counts.
  private var lastProgressTime = MonotonicClock.nanoseconds

  /// Whether what comes is read. Otherwise it waits on the other side, which sees itself slowed.
  public var isReading = true {
    didSet { if isReading != oldValue { loop.update(self) } }
  }

  var wantsToRead: Bool {
    !hasReachedEOF && (phase == .closing || (phase == .open && isReading))
  }
  var wantsToWrite: Bool { phase == .connecting || isBlocked }

  /// Begins to connect.
  ///
  /// - Throws: where that cannot even be tried.
  init(to address: SocketAddress.Resolved, on loop: EventLoop) throws(SystemError) {
    descriptor = try Socket.connecting(to: address)
    self.loop = loop
    phase = .connecting
    loop.register(self)
  }

  /// A connection that has been accepted.
  init(accepted descriptor: Int32, on loop: EventLoop) {
    self.descriptor = descriptor
    self.loop = loop
    phase = .open
    Socket.configure(descriptor)
    Socket.disableNagle(descriptor)
    loop.register(self)
  }

  deinit {
    if phase != .closed { Foundation.close(descriptor) }
  }

  /// Whether the other side has taken nothing of what waits for longer than so many nanoseconds.
  public func isStalled(for time: Int64, at now: Int64) -> Bool {
    unsentByteCount > 0 && now - lastProgressTime > time
  }

  /// Sends `bytes` at the end of the turn, behind what waits already.
  public func send(_ bytes: [UInt8]) {
    guard phase == .open, !bytes.isEmpty else { return }
    if outputBuffer.isEmpty {
      outputBuffer = bytes
      lastProgressTime = MonotonicClock.nanoseconds
    } else {
      outputBuffer.append(contentsOf: bytes)
    }
    scheduleWrite()
  }

  /// Sends what waits, and closes when the other side has it, or a second later.
  ///
  /// What still arrives is read and dropped: closing with unread bytes would reset the connection,
  /// and the other side could lose the last bytes sent to it.
  public func closeAfterSending() {
    guard phase == .open else { return close() }
    phase = .closing
    onBytes = nil
    loop.update(self)
    scheduleWrite()
    loop.after(1_000_000_000) { [weak self] in self?.close() }
  }

  /// Closes at once, without calling `onEnd`.
  public func close() {
    guard phase != .closed else { return }
    phase = .closed
    loop.unregister(self)
    Foundation.close(descriptor)
    (onOpen, onBytes, onEnd) = (nil, nil, nil)
    (outputBuffer, writeOffset) = ([], 0)
  }

  private func scheduleWrite() {
    guard !isWriteScheduled else { return }
    isWriteScheduled = true
    loop.scheduleWrite(self)
  }

  private func fail(with error: SystemError) {
    let tell = onEnd
    close()
    tell?(error)
  }
}

// MARK: - What the loop calls

extension Connection {
  func handleReadiness(readable: Bool, writable: Bool) {
    if phase == .connecting { return finishConnecting() }
    if writable { write() }
    guard readable, phase != .closed else { return }
    // There is nothing to read and yet an event: the other side has closed the connection
    // altogether.
    if wantsToRead { read() } else { fail(with: SystemError("reading", code: ECONNRESET)) }
  }

  private func finishConnecting() {
    if let problem = Socket.connectError(of: descriptor) { return fail(with: problem) }
    phase = .open
    Socket.disableNagle(descriptor)
    loop.update(self)
    onOpen?()
  }

  private func read() {
    let scratch = loop.readBuffer
    do {
      let count = try Socket.performIO("reading") {
        Foundation.read(descriptor, scratch.baseAddress!, scratch.count)
      }
      guard let count else { return }
      if count == 0 { return handleEOF() }
      onBytes?(UnsafeRawBufferPointer(rebasing: scratch[..<count]))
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

  /// Writes as much of what waits as the system takes.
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
      // A buffer that was large once is not kept for ever.
      outputBuffer.removeAll(keepingCapacity: outputBuffer.capacity <= 64 << 10)
      writeOffset = 0
      if phase == .closing { shutdown(descriptor, Int32(SHUT_WR)) }
    } else if writeOffset > 1 << 20, writeOffset > outputBuffer.count / 2 {
      outputBuffer.removeFirst(writeOffset)
      writeOffset = 0
    }
    if isBlocked != wasBlocked { loop.update(self) }
  }
}
