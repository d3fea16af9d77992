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
    // TODO: 1.1 Read each file in turn, and return the contents in the same order.
    todo("1.1 Sequential awaits")
  }

  /// Reads three files concurrently, so the call takes only as long as the slowest read.
  public func readConcurrently(
    _ first: String, _ second: String, _ third: String
  ) async throws -> [String] {
    // TODO: 1.2 Have all three reads in flight at once, and return the contents in argument order.
    todo("1.2 Concurrent reads")
  }

  /// Reads any number of files concurrently. The first error cancels the rest and propagates.
  public func readAll(_ names: [String]) async throws -> [String] {
    // TODO: 1.3 Read every file at once, and keep the results in order. Stop at the first error.
    todo("1.3 Task groups")
  }

  // MARK: - Sharing the thread pool

  /// Reads a file through the disk's blocking API without holding up other tasks.
  public func load(_ name: String) async throws -> String {
    // TODO: 1.4 Read the file from `disk` without blocking a thread that other tasks need.
    todo("1.4 Wrapping blocking calls")
  }

  /// Returns the sum of the chunks, yielding to other tasks and stopping if it's canceled.
  public func sum(_ chunks: [any Chunk]) async throws -> Int {
    // TODO: 1.5 Add up the chunks. Let other tasks run along the way, and stop if you're canceled.
    todo("1.5 Yielding")
  }

  // MARK: - Passing values between tasks

  /// Sets the value and resumes every waiting task. Returns false if the value was already set.
  public func fulfill(with value: Int) -> Bool {
    // TODO: 1.6 Set the value, only once, and deliver it to every task that's waiting.
    todo("1.6 Continuations")
  }

  /// Returns the value, suspending until it's set.
  public func value() async -> Int {
    // TODO: 1.6 Return the value. If it isn't set yet, wait for it without polling.
    todo("1.6 Continuations")
  }

  /// Counts down to 0, yielding `start` immediately and then one number per `interval`.
  public func countdown(from start: Int, every interval: Duration) -> AsyncStream<Int> {
    // TODO: 1.7 Optional: produce the numbers on schedule, and stop working if the consumer goes
    // away.
    todo("1.7 Async streams")
  }

  // MARK: - Timeouts and timers

  /// Returns the result of `operation`, or throws `TimeoutError` if `timeout` passes first.
  ///
  /// The task that loses the race is canceled, and finishes before this method returns.
  public func withTimeout<Value: Sendable>(
    _ timeout: Duration, _ operation: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    // TODO: 1.8 Optional: race the operation against the clock, and leave nothing running
    // afterward.
    todo("1.8 Timeouts")
  }

  /// Starts the timer. Unless it's stopped or restarted, `action` runs once after `timeout`.
  public func startTimer(_ timeout: Duration, _ action: @escaping @Sendable () -> Void) {
    // TODO: 1.9 Replace any current timer with one that runs `action` after `timeout`.
    todo("1.9 A restartable timer")
  }

  /// Restarts the timer for a full timeout from now, even if it had stopped or fired.
  public func restartTimer() {
    // TODO: 1.9 Begin a new countdown. The previous one must never fire.
    todo("1.9 A restartable timer")
  }

  /// Stops the timer. After this method returns, the action can't run unless the timer is
  /// restarted.
  public func stopTimer() {
    // TODO: 1.9 Make sure that the action doesn't run, even if it was just about to.
    todo("1.9 A restartable timer")
  }

  // MARK: - Speedup

  /// Returns the speedup that Amdahl's law predicts if `fraction` of a job can run in parallel.
  public func speedup(parallel fraction: Double, workers: Int) -> Double {
    // TODO: 1.10 Optional: compute the speedup that Amdahl's law predicts.
    todo("1.10 Amdahl's law")
  }

  /// Measures how many times faster `job` runs with `workers` workers than with one.
  public func measuredSpeedup(of job: any Job, workers: Int) async throws -> Double {
    // TODO: 1.10 Optional: compare the job's duration with one worker and with `workers`.
    todo("1.10 Amdahl's law")
  }

  /// Returns how long `job` takes with at most `workers` pieces running at a time.
  func duration(of job: any Job, workers: Int) async throws -> Duration {
    // TODO: 1.10 Optional: time one run of the job, keeping every worker busy while pieces remain.
    todo("1.10 Amdahl's law")
  }
}
