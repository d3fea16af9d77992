internal import Foundation
public import Platform
internal import Synchronization

/// A single-threaded event loop for sockets, timers, and work submitted by other threads.
///
/// Everything except `inbox` is confined to the loop's thread and needs no lock. The loop is also a
/// task executor: tasks that prefer it run on its thread between polls.
///
/// Each turn runs the ready work, then the end-of-turn callbacks, and then flushes the connections.
/// This lets all the requests that arrive in one turn share one write and one fsync.
public final class EventLoop: TaskExecutor, @unchecked Sendable {
  private enum Work: Sendable {
    case job(UnownedJob)
    case closure(@Sendable () -> Void)
  }

  private static let threadLoop = ThreadLocal<EventLoop>()

  /// The loop that the calling thread is running, if any.
  public static var current: EventLoop? { threadLoop.value }

  /// The work submitted by other threads, or nil once the loop has finished.
  private let inbox = Mutex<[Work]?>([])
  private var readyWork: [Work] = []
  private var endOfTurnCallbacks: [() -> Void] = []
  private var pendingWriters: [Connection] = []
  private var timers = TimerHeap<() -> Void>()
  private var poller = Poller()
  private let wakePipe: WakePipe
  private var isRunning = false
  /// Whether a thread is inside `run()`.
  private let hasThread: Atomic<Bool> = Atomic(false)
  /// A scratch buffer that all the loop's connections read into.
  let readBuffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 256 << 10, alignment: 16)

  /// Creates a loop, or throws if the process is out of file descriptors.
  public init() throws(SystemError) {
    // Make a write to a closed connection fail with an error instead of killing the process.
    signal(SIGPIPE) { _ in }
    wakePipe = try WakePipe()
    poller.add(wakePipe)
  }

  deinit { readBuffer.deallocate() }

  /// Whether the caller is running on this loop's thread.
  public var isCurrent: Bool { Self.threadLoop.value === self }

  /// Traps in a debug build if the loop is running on a thread other than the caller's.
  ///
  /// Any thread may set the loop up before it runs, or clean up after it has finished.
  public func assertInLoop(file: StaticString = #fileID, line: UInt = #line) {
    assert(
      isCurrent || !hasThread.load(ordering: .relaxed), "Not on the event loop's thread",
      file: file, line: line)
  }

  /// Runs the loop on the calling thread until `stop()` is called.
  public func run() {
    Self.threadLoop.value = self
    hasThread.store(true, ordering: .relaxed)
    isRunning = true
    while isRunning { runTurn() }
    // Run one last turn for the work that's already queued. Any work left after that is dropped.
    runTurn()
    // Any remaining sockets and timers refer to this loop and would keep it alive forever.
    poller.removeAll()
    (timers, endOfTurnCallbacks, pendingWriters, readyWork) = (TimerHeap(), [], [], [])
    hasThread.store(false, ordering: .relaxed)
    Self.threadLoop.value = nil
    // Release the work outside the lock, because a deinitializer may call back into this loop.
    _ = inbox.withLock { $0.take() }
  }

  public func start(threadName name: String) {
    let thread = Thread { self.run() }
    thread.name = name
    // Leave room for deep recursion in a learner's code, including recursive deallocation.
    thread.stackSize = 8 << 20
    thread.start()
  }

  /// Makes `run()` return after the work that's already queued.
  public func stop() { execute { [self] in isRunning = false } }

  /// Queues `body` to run on the loop's thread. You can call this from any thread.
  public func execute(_ body: @escaping @Sendable () -> Void) { add(.closure(body)) }

  /// Runs `body` immediately if called on the loop's thread, and queues it otherwise.
  public func perform(_ body: @escaping @Sendable () -> Void) {
    if isCurrent { body() } else { add(.closure(body)) }
  }

  public func enqueue(_ job: consuming ExecutorJob) { add(.job(UnownedJob(job))) }

  private func add(_ work: Work) {
    if isCurrent { return readyWork.append(work) }
    let needsWakeup = inbox.withLock { inbox in
      // A finished loop drops new work. Retaining it would keep the loop and its files alive.
      inbox?.append(work)
      // Only the first item needs to wake the loop.
      return inbox?.count == 1
    }
    if needsWakeup { wakePipe.write() }
  }

  /// Runs `body` after a delay. Call this only on the loop's thread.
  public func after(_ nanoseconds: Int64, _ body: @escaping () -> Void) {
    assertInLoop()
    timers.insert(body, due: MonotonicClock.nanoseconds + nanoseconds)
  }

  /// Runs `body` repeatedly until the loop stops. Call this only on the loop's thread.
  public func every(_ nanoseconds: Int64, _ body: @escaping () -> Void) {
    after(nanoseconds) { [self] in
      body()
      every(nanoseconds, body)
    }
  }

  /// Runs `body` once at the end of the current turn. Call this only on the loop's thread.
  public func atEndOfTurn(_ body: @escaping () -> Void) {
    assertInLoop()
    endOfTurnCallbacks.append(body)
  }
}

// MARK: - Socket registration

extension EventLoop {
  func register(_ pollable: any Pollable) {
    assertInLoop()
    poller.add(pollable)
  }

  func unregister(_ pollable: any Pollable) {
    assertInLoop()
    poller.remove(pollable)
  }

  func update(_ pollable: any Pollable) {
    assertInLoop()
    poller.update(pollable)
  }

  func scheduleWrite(_ connection: Connection) { pendingWriters.append(connection) }
}

// MARK: - Running a turn

extension EventLoop {
  /// A limit that stops work from starving socket I/O by endlessly scheduling more work.
  private static let maxBatchesPerTurn = 64

  private func runTurn() {
    drainInbox()
    runReadyWork()
    runEndOfTurnCallbacks()
    flushWrites()
    let isIdle = readyWork.isEmpty && endOfTurnCallbacks.isEmpty && pendingWriters.isEmpty
    let readySockets = poller.wait(nanoseconds: isRunning && isIdle ? pollTimeout : 0)
    for (pollable, events) in readySockets { Poller.dispatch(pollable, events) }
    runDueTimers()
  }

  private func runDueTimers() {
    // Collect the due timers first, so that a timer added by a callback waits for the next turn.
    let now = MonotonicClock.nanoseconds
    var due: [() -> Void] = []
    while let timer = timers.first, timer.due <= now {
      due.append(timer.action)
      _ = timers.popFirst()
    }
    for body in due { body() }
  }

  private var pollTimeout: Int64? {
    timers.first.map { max(0, $0.due - MonotonicClock.nanoseconds) }
  }

  private func drainInbox() {
    readyWork += inbox.withLock { inbox in
      defer { inbox?.removeAll() }
      return inbox ?? []
    }
  }

  private func runReadyWork() {
    var batch: [Work] = []
    for _ in 0..<Self.maxBatchesPerTurn where !readyWork.isEmpty {
      swap(&batch, &readyWork)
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
    for body in exchange(&endOfTurnCallbacks, with: []) { body() }
  }

  private func flushWrites() {
    guard !pendingWriters.isEmpty else { return }
    for connection in exchange(&pendingWriters, with: []) { connection.write() }
  }
}
