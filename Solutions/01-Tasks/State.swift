// If your code doesn't compile, run `swift run workbook check 1`, which explains the error.

import Contracts

/// Chapter 1: tasks. The clock, files, disk, and threads are injected.
public actor State: TasksContract {
  /// The clock for every sleep and measurement.
  let clock: any Clock<Duration>
  /// The file system with asynchronous reads (1.1 to 1.3).
  let files: any AsyncFileSystem
  /// The disk with blocking reads (1.4).
  let disk: any BlockingDisk
  /// The threads that are allowed to block (1.4).
  let threads: any BlockingExecutor

  // A value that's set once (1.6).

  /// The value, or `nil` until it's set.
  var fulfilledValue: Int?
  /// The tasks that are waiting for the value.
  var waiters: [CheckedContinuation<Int, Never>] = []

  // The timer (1.9).

  /// How long the timer runs before it fires.
  var timeout: Duration = .zero
  /// What to do when the timer fires.
  var action: @Sendable () -> Void = {}
  /// The task that's waiting to run the action.
  var timer: Task<Void, Never>?

  public init(
    clock: any Clock<Duration>, files: any AsyncFileSystem, disk: any BlockingDisk,
    threads: any BlockingExecutor
  ) {
    self.clock = clock
    self.files = files
    self.disk = disk
    self.threads = threads
  }

  // MARK: - Reading files

  /// Reads the files one at a time, in order, and returns their contents.
  public func readSequentially(_ names: [String]) async throws -> [String] {
    var contents: [String] = []
    for name in names {
      contents.append(try await files.read(name))
    }
    return contents
  }

  /// Reads three files concurrently, so the call takes only as long as the slowest read.
  public func readConcurrently(
    _ first: String, _ second: String, _ third: String
  ) async throws -> [String] {
    async let firstContents = files.read(first)
    async let secondContents = files.read(second)
    async let thirdContents = files.read(third)
    return try await [firstContents, secondContents, thirdContents]
  }

  /// Reads any number of files concurrently. The first error cancels the rest and propagates.
  public func readAll(_ names: [String]) async throws -> [String] {
    try await withThrowingTaskGroup(of: (Int, String).self) { group in
      for (index, name) in names.enumerated() {
        group.addTask { (index, try await self.files.read(name)) }
      }
      var contents = Array(repeating: "", count: names.count)
      for try await (index, text) in group {
        contents[index] = text
      }
      return contents
    }
  }

  // MARK: - Sharing the thread pool

  /// Reads a file through the disk's blocking API without holding up other tasks.
  public func load(_ name: String) async throws -> String {
    let disk = disk
    return try await threads.run { try disk.readBlocking(name) }
  }

  /// Returns the sum of the chunks, yielding to other tasks and stopping if it's canceled.
  public func sum(_ chunks: [any Chunk]) async throws -> Int {
    var total = 0
    for chunk in chunks {
      try Task.checkCancellation()
      total += chunk.compute()
      await Task.yield()
    }
    return total
  }

  // MARK: - Passing values between tasks

  /// Sets the value and resumes every waiting task. Returns false if the value was already set.
  public func fulfill(with value: Int) -> Bool {
    guard fulfilledValue == nil else { return false }
    fulfilledValue = value
    for waiter in waiters { waiter.resume(returning: value) }
    waiters = []
    return true
  }

  /// Returns the value, suspending until it's set.
  public func value() async -> Int {
    if let fulfilledValue { return fulfilledValue }
    return await withCheckedContinuation { waiters.append($0) }
  }

  /// Counts down to 0, yielding `start` immediately and then one number per `interval`.
  public func countdown(from start: Int, every interval: Duration) -> AsyncStream<Int> {
    let clock = clock
    return AsyncStream { continuation in
      let producer = Task {
        for number in stride(from: start, through: 0, by: -1) {
          continuation.yield(number)
          guard number > 0 else { break }
          do { try await clock.sleep(for: interval) } catch { break }
        }
        continuation.finish()
      }
      continuation.onTermination = { _ in producer.cancel() }
    }
  }

  // MARK: - Timeouts and timers

  /// Returns the result of `operation`, or throws `TimeoutError` if `timeout` passes first.
  ///
  /// The task that loses the race is canceled, and finishes before this method returns.
  public func withTimeout<Value: Sendable>(
    _ timeout: Duration, _ operation: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    try await withThrowingTaskGroup(of: Value.self) { group in
      let clock = clock
      group.addTask { try await operation() }
      group.addTask {
        try await clock.sleep(for: timeout)
        throw TimeoutError()
      }
      defer { group.cancelAll() }
      guard let winner = try await group.next() else { throw TimeoutError() }
      return winner
    }
  }

  /// Starts the timer. Unless it's stopped or restarted, `action` runs once after `timeout`.
  public func startTimer(_ timeout: Duration, _ action: @escaping @Sendable () -> Void) {
    self.timeout = timeout
    self.action = action
    restartTimer()
  }

  /// Restarts the timer for a full timeout from now, even if it had stopped or fired.
  public func restartTimer() {
    timer?.cancel()
    timer = Task {
      do { try await clock.sleep(for: timeout) } catch { return }
      // The task may have been canceled after the sleep ended but before it resumed on the actor.
      guard !Task.isCancelled else { return }
      action()
    }
  }

  /// Stops the timer. After this method returns, the action can't run unless the timer is
  /// restarted.
  public func stopTimer() {
    timer?.cancel()
    timer = nil
  }

  // MARK: - Speedup

  /// Returns the speedup that Amdahl's law predicts if `fraction` of a job can run in parallel.
  public func speedup(parallel fraction: Double, workers: Int) -> Double {
    1 / ((1 - fraction) + fraction / Double(workers))
  }

  /// Measures how many times faster `job` runs with `workers` workers than with one.
  public func measuredSpeedup(of job: any Job, workers: Int) async throws -> Double {
    let serialTime = try await duration(of: job, workers: 1)
    let parallelTime = try await duration(of: job, workers: workers)
    return serialTime / parallelTime
  }

  /// Returns how long `job` takes with at most `workers` pieces running at a time.
  func duration(of job: any Job, workers: Int) async throws -> Duration {
    try await clock.measure {
      try await job.serialPart()
      try await withThrowingTaskGroup(of: Void.self) { group in
        for piece in 0..<job.pieces {
          if piece >= workers { try await group.next() }
          group.addTask { try await job.piece(piece) }
        }
        try await group.waitForAll()
      }
    }
  }
}
