import Contracts

/// Chapter 1: tasks. The clock, files, disk, and threads are injected.
public actor State: TasksChapter {
  let clock: any Clock<Duration>
  let files: any Files
  let disk: any Disk
  let threads: any Threads

  // 1.6: the value once it's set, and the tasks waiting for it.
  var fulfilled: Int?
  var waiters: [CheckedContinuation<Int, Never>] = []

  // 1.9: the timer's period and action, and the task that waits to run the action.
  var period: Duration = .zero
  var action: @Sendable () -> Void = {}
  var timer: Task<Void, Never>?

  public init(
    clock: any Clock<Duration>, files: any Files, disk: any Disk, threads: any Threads
  ) {
    self.clock = clock
    self.files = files
    self.disk = disk
    self.threads = threads
  }

  // MARK: - Reading files

  /// Reads the files one at a time, in order, and returns their contents.
  public func readInTurn(_ names: [String]) async throws -> [String] {
    // BEGIN 1.1 Sequential awaits
    var contents: [String] = []
    for name in names {
      contents.append(try await files.read(name))
    }
    return contents
    // END 1.1
  }

  /// Reads three files concurrently, so the call takes only as long as the slowest read.
  public func readAtOnce(
    _ first: String, _ second: String, _ third: String
  ) async throws -> [String] {
    // BEGIN 1.2 Concurrent reads
    async let one = files.read(first)
    async let two = files.read(second)
    async let three = files.read(third)
    return try await [one, two, three]
    // END 1.2
  }

  /// Reads any number of files concurrently. The first error cancels the rest and propagates.
  public func readAll(_ names: [String]) async throws -> [String] {
    // BEGIN 1.3 Task groups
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
    // END 1.3
  }

  // MARK: - Sharing the thread pool

  /// Reads a file through the disk's blocking API without holding up other tasks.
  public func load(_ name: String) async throws -> String {
    // BEGIN 1.4 Wrapping blocking calls
    let disk = disk
    return try await threads.run { try disk.readBlocking(name) }
    // END 1.4
  }

  /// Returns the sum of the chunks, yielding to other tasks and stopping if it's canceled.
  public func sum(_ chunks: [any Chunk]) async throws -> Int {
    // BEGIN 1.5 Yielding
    var total = 0
    for chunk in chunks {
      try Task.checkCancellation()
      total += chunk.compute()
      await Task.yield()
    }
    return total
    // END 1.5
  }

  // MARK: - Passing values between tasks

  /// Sets the value and resumes every waiting task. Returns false if the value was already set.
  public func fulfill(with value: Int) -> Bool {
    // BEGIN 1.6 Continuations
    guard fulfilled == nil else { return false }
    fulfilled = value
    for waiter in waiters { waiter.resume(returning: value) }
    waiters = []
    return true
    // END 1.6
  }

  /// Returns the value, suspending until it's set.
  public func value() async -> Int {
    // BEGIN 1.6 Continuations
    if let fulfilled { return fulfilled }
    return await withCheckedContinuation { waiters.append($0) }
    // END 1.6
  }

  /// Counts down to 0, yielding `start` immediately and then one number per `interval`.
  public func countdown(from start: Int, every interval: Duration) -> AsyncStream<Int> {
    // BEGIN 1.7 Async streams
    let clock = clock
    return AsyncStream { continuation in
      let counting = Task {
        for number in stride(from: start, through: 0, by: -1) {
          continuation.yield(number)
          guard number > 0 else { break }
          do { try await clock.sleep(for: interval) } catch { break }
        }
        continuation.finish()
      }
      continuation.onTermination = { _ in counting.cancel() }
    }
    // END 1.7
  }

  // MARK: - Deadlines and timers

  /// Returns the result of `operation`, or throws `DeadlineExceeded` if `limit` passes first.
  ///
  /// The task that loses the race is canceled, and finishes before this method returns.
  public func withDeadline<Value: Sendable>(
    _ limit: Duration, _ operation: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    // BEGIN 1.8 Deadlines
    try await withThrowingTaskGroup(of: Value.self) { group in
      let clock = clock
      group.addTask { try await operation() }
      group.addTask {
        try await clock.sleep(for: limit)
        throw DeadlineExceeded()
      }
      defer { group.cancelAll() }
      guard let winner = try await group.next() else { throw DeadlineExceeded() }
      return winner
    }
    // END 1.8
  }

  /// Starts the timer. Unless it's stopped or reset, `action` runs once after `period`.
  public func startTimer(_ period: Duration, _ action: @escaping @Sendable () -> Void) {
    // BEGIN 1.9 A restartable timer
    self.period = period
    self.action = action
    resetTimer()
    // END 1.9
  }

  /// Restarts the timer for a full period from now, even if it had stopped or fired.
  public func resetTimer() {
    // BEGIN 1.9 A restartable timer
    timer?.cancel()
    timer = Task {
      do { try await clock.sleep(for: period) } catch { return }
      // The task may have been canceled after the sleep ended but before it resumed on the actor.
      guard !Task.isCancelled else { return }
      action()
    }
    // END 1.9
  }

  /// Stops the timer. After this method returns, the action can't run unless the timer is
  /// restarted.
  public func stopTimer() {
    // BEGIN 1.9 A restartable timer
    timer?.cancel()
    timer = nil
    // END 1.9
  }

  // MARK: - Speedup

  /// Returns the speedup that Amdahl's law predicts if `fraction` of a job can run in parallel.
  public func speedup(parallel fraction: Double, workers: Int) -> Double {
    // BEGIN 1.10 Amdahl's law
    1 / ((1 - fraction) + fraction / Double(workers))
    // END 1.10
  }

  /// Measures how many times faster `job` runs with `workers` workers than with one.
  public func measuredSpeedup(of job: any Job, workers: Int) async throws -> Double {
    // BEGIN 1.10 Amdahl's law
    let alone = try await time(job, workers: 1)
    let together = try await time(job, workers: workers)
    return alone / together
    // END 1.10
  }

  /// Returns how long `job` takes with at most `workers` pieces running at a time.
  func time(_ job: any Job, workers: Int) async throws -> Duration {
    // BEGIN 1.10 Amdahl's law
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
    // END 1.10
  }
}
