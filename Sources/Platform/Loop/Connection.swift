internal import Foundation

/// A connection of TCP that belongs to an event loop.
///
/// What is sent gathers until the end of the loop's turn and leaves in one piece. It may gather
/// without bound, so the caller looks at `unsent` before it sends more. Used on the loop's thread
/// only.
public final class Connection: Watched, @unchecked Sendable {
  private enum Phase { case connecting, open, ending, closed }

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
  var place: Int?
  private unowned let loop: EventLoop
  private var phase: Phase
  private var gathered: [UInt8] = []
  private var written = 0
  private var isAwaitingTurn = false
  private var isBlocked = false
  private var hasHeardAll = false

  /// How many bytes the other side has not taken yet.
  public var unsent: Int { gathered.count - written }
  /// When the other side last took something, or there was nothing for it to take; as
  /// `MonotonicClock` counts.
  private var lastTaken = MonotonicClock.nanoseconds

  /// Whether what comes is read. Otherwise it waits on the other side, which sees itself slowed.
  public var isReading = true {
    didSet { if isReading != oldValue { loop.update(self) } }
  }

  var wantsToRead: Bool {
    !hasHeardAll && (phase == .ending || (phase == .open && isReading))
  }
  var wantsToWrite: Bool { phase == .connecting || isBlocked }

  /// Begins to connect.
  ///
  /// - Throws: where that cannot even be tried.
  init(to address: SocketAddress.Resolved, on loop: EventLoop) throws(SystemError) {
    descriptor = try Socket.connecting(to: address)
    self.loop = loop
    phase = .connecting
    loop.watch(self)
  }

  /// A connection that has been accepted.
  init(accepted descriptor: Int32, on loop: EventLoop) {
    self.descriptor = descriptor
    self.loop = loop
    phase = .open
    Socket.prepare(descriptor)
    Socket.sendAtOnce(descriptor)
    loop.watch(self)
  }

  deinit {
    if phase != .closed { Foundation.close(descriptor) }
  }

  /// Whether the other side has taken nothing of what waits for longer than so many nanoseconds.
  public func isStuck(for time: Int64, at now: Int64) -> Bool {
    unsent > 0 && now - lastTaken > time
  }

  /// Sends `bytes` at the end of the turn, behind what waits already.
  public func send(_ bytes: [UInt8]) {
    guard phase == .open, !bytes.isEmpty else { return }
    if gathered.isEmpty {
      gathered = bytes
      lastTaken = MonotonicClock.nanoseconds
    } else {
      gathered.append(contentsOf: bytes)
    }
    awaitTurn()
  }

  /// Sends what waits, and closes when the other side has it, or a second later.
  ///
  /// What still arrives is read and dropped: closing with unread bytes would reset the connection,
  /// and the other side could lose the last bytes sent to it.
  public func end() {
    guard phase == .open else { return close() }
    phase = .ending
    onBytes = nil
    loop.update(self)
    awaitTurn()
    loop.after(1_000_000_000) { [weak self] in self?.close() }
  }

  /// Closes at once, without calling `onEnd`.
  public func close() {
    guard phase != .closed else { return }
    phase = .closed
    loop.forget(self)
    Foundation.close(descriptor)
    (onOpen, onBytes, onEnd) = (nil, nil, nil)
    (gathered, written) = ([], 0)
  }

  private func awaitTurn() {
    guard !isAwaitingTurn else { return }
    isAwaitingTurn = true
    loop.writeLater(self)
  }

  private func end(with error: SystemError) {
    let tell = onEnd
    close()
    tell?(error)
  }
}

// MARK: - What the loop calls

extension Connection {
  func isReady(toRead: Bool, toWrite: Bool) {
    if phase == .connecting { return finishConnecting() }
    if toWrite { write() }
    guard toRead, phase != .closed else { return }
    // There is nothing to read and yet an event: the other side has closed the connection
    // altogether.
    if wantsToRead { read() } else { end(with: SystemError("reading", code: ECONNRESET)) }
  }

  private func finishConnecting() {
    if let problem = Socket.problem(of: descriptor) { return end(with: problem) }
    phase = .open
    Socket.sendAtOnce(descriptor)
    loop.update(self)
    onOpen?()
  }

  private func read() {
    let scratch = loop.scratch
    do {
      let count = try Socket.attempt("reading") {
        Foundation.read(descriptor, scratch.baseAddress!, scratch.count)
      }
      guard let count else { return }
      if count == 0 { return hearEnd() }
      onBytes?(UnsafeRawBufferPointer(rebasing: scratch[..<count]))
    } catch {
      end(with: error)
    }
  }

  private func hearEnd() {
    hasHeardAll = true
    if phase == .ending { return close() }
    loop.update(self)
    onEnd?(nil)
  }

  /// Writes as much of what waits as the system takes.
  func write() {
    isAwaitingTurn = false
    guard phase == .open || phase == .ending else { return }
    let wasBlocked = isBlocked
    do {
      while unsent > 0, let count = try Socket.write(gathered, from: written, to: descriptor) {
        written += count
        lastTaken = MonotonicClock.nanoseconds
      }
    } catch {
      return end(with: error)
    }
    isBlocked = unsent > 0
    if unsent == 0 {
      // A buffer that was large once is not kept for ever.
      gathered.removeAll(keepingCapacity: gathered.capacity <= 64 << 10)
      written = 0
      if phase == .ending { shutdown(descriptor, Int32(SHUT_WR)) }
    } else if written > 1 << 20, written > gathered.count / 2 {
      gathered.removeFirst(written)
      written = 0
    }
    if isBlocked != wasBlocked { loop.update(self) }
  }
}
