internal import Foundation
public import Platform
internal import Synchronization

/// One thread that waits for sockets, for the time, and for what other threads hand over.
///
/// It does one thing at a time, so what belongs to the loop needs no lock. It is a task executor as
/// well: tasks that prefer it run on its thread, between two looks at the sockets.
///
/// A turn runs what is ready, then what was left for the turn's end, then writes what has gathered
/// in connections: much that happens at once costs one write and one fsync.
public final class EventLoop: TaskExecutor, @unchecked Sendable {
  private enum Work: Sendable {
    case job(UnownedJob)
    case closure(@Sendable () -> Void)
  }

  private static let current = ThreadLocal<EventLoop>()

  /// What other threads have handed over; nil once the loop has run to its end.
  private let inbox = Mutex<[Work]?>([])
  private var ready: [Work] = []
  private var endOfTurnCallbacks: [() -> Void] = []
  private var pendingWriters: [Connection] = []
  private var timers = TimerHeap()
  private var poller = Poller()
  private let wakePipe: WakePipe
  private var isRunning = false
  /// The buffer into which connections read, before they hand the bytes on.
  let readBuffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 256 << 10, alignment: 16)

  /// - Throws: where the system has no more descriptors.
  public init() throws(SystemError) {
    // Writing to a connection that the other side has closed then fails with an error, and does not
    // end the process.
    signal(SIGPIPE) { _ in }
    wakePipe = try WakePipe()
    poller.add(wakePipe)
  }

  deinit { readBuffer.deallocate() }

  /// Whether the calling thread is this loop's.
  public var isCurrent: Bool { Self.current.value === self }

  /// Runs on the calling thread until `stop` is called.
  public func run() {
    Self.current.value = self
    isRunning = true
    while isRunning { turn(mayWait: true) }
    // Runs or releases, in order, what had arrived by now. What arrives later is dropped.
    turn(mayWait: false)
    // Sockets and timers that still wait here refer to this loop, and would keep it alive for ever.
    poller.removeAll()
    (timers, endOfTurnCallbacks, pendingWriters, ready) = (TimerHeap(), [], [], [])
    Self.current.value = nil
    let late = inbox.withLock { $0.take() }
    // Released outside of the lock: a deinit may call this loop.
    _ = late
  }

  /// Runs on a thread of its own.
  public func start(_ name: String) {
    let thread = Thread { self.run() }
    thread.name = name
    // A learner's recursion, and the release of what it built, need room.
    thread.stackSize = 8 << 20
    thread.start()
  }

  /// Lets `run` return, after what is ready by now.
  public func stop() { execute { [self] in isRunning = false } }

  /// Runs `body` on the loop's thread, after what is ready by now. From any thread.
  public func execute(_ body: @escaping @Sendable () -> Void) { add(.closure(body)) }

  /// Runs `body` on the loop's thread: now, where this is it.
  public func perform(_ body: @escaping @Sendable () -> Void) {
    if isCurrent { body() } else { add(.closure(body)) }
  }

  public func enqueue(_ job: consuming ExecutorJob) { add(.job(UnownedJob(job))) }

  private func add(_ work: Work) {
    if isCurrent { return ready.append(work) }
    let mustTell = inbox.withLock { arrivals in
      // A loop that has ended must keep nothing: it would stay alive itself, with any file it had
      // open.
      arrivals?.append(work)
      // The first arrival wakes the loop for all that follow.
      return arrivals?.count == 1
    }
    if mustTell { wakePipe.write() }
  }

  /// Runs `body` after so many nanoseconds. On the loop's thread only.
  public func after(_ nanoseconds: Int64, _ body: @escaping () -> Void) {
    timers.add(due: MonotonicClock.nanoseconds + nanoseconds, body)
  }

  /// Runs `body` again and again, until the loop ends. On the loop's thread only.
  public func every(_ nanoseconds: Int64, _ body: @escaping () -> Void) {
    after(nanoseconds) { [self] in
      body()
      every(nanoseconds, body)
    }
  }

  /// Runs `body` once at the end of this turn. On the loop's thread only.
  public func atEndOfTurn(_ body: @escaping () -> Void) { endOfTurnCallbacks.append(body) }
}

// MARK: - What connections need

extension EventLoop {
  func register(_ watched: any Pollable) { poller.add(watched) }
  func unregister(_ watched: any Pollable) { poller.remove(watched) }
  func update(_ watched: any Pollable) { poller.update(watched) }
  func scheduleWrite(_ connection: Connection) { pendingWriters.append(connection) }
}

// MARK: - A turn

extension EventLoop {
  /// So many times what is ready may bring about more before the sockets have their turn.
  private static let maxBatchesPerTurn = 64

  private func turn(mayWait: Bool) {
    drainInbox()
    runReady()
    runEndOfTurnCallbacks()
    flushWrites()
    let isIdle = ready.isEmpty && endOfTurnCallbacks.isEmpty && pendingWriters.isEmpty
    let found = poller.wait(nanoseconds: mayWait && isRunning && isIdle ? pollTimeout : 0)
    for (watched, events) in found { Poller.dispatch(watched, events) }
    for body in timers.removeDue(at: MonotonicClock.nanoseconds) { body() }
  }

  private var pollTimeout: Int64? {
    timers.nextDue.map { max(0, $0 - MonotonicClock.nanoseconds) }
  }

  private func drainInbox() {
    ready += inbox.withLock { arrivals in
      defer { arrivals?.removeAll() }
      return arrivals ?? []
    }
  }

  private func runReady() {
    var batch: [Work] = []
    for _ in 0..<Self.maxBatchesPerTurn where !ready.isEmpty {
      swap(&batch, &ready)
      for work in batch {
        switch work {
        case .job(let job): job.runSynchronously(on: asUnownedTaskExecutor())
        case .closure(let body): body()
        }
      }
      batch.removeAll(keepingCapacity: true)
    }
  }

  private func runEndOfTurnCallbacks() {
    guard !endOfTurnCallbacks.isEmpty else { return }
    let due = endOfTurnCallbacks
    endOfTurnCallbacks = []
    for body in due { body() }
  }

  private func flushWrites() {
    guard !pendingWriters.isEmpty else { return }
    let due = pendingWriters
    pendingWriters = []
    for connection in due { connection.write() }
  }
}
