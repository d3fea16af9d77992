/// The requirements for your `State` in chapter 1.
///
/// The clock, files, disk, and threads are injected so that the grader can simulate them. A
/// three-second wait then takes no real time, and every run is repeatable.
public protocol TasksContract: Actor {
  init(
    clock: any Clock<Duration>, files: any AsyncFileSystem, disk: any BlockingDisk,
    threads: any BlockingExecutor)

  // MARK: - Reading files

  /// Reads the files one at a time, stopping at the first error (step 1.1).
  func readSequentially(_ names: [String]) async throws -> [String]

  /// Reads three files concurrently and returns their contents in argument order (step 1.2).
  ///
  /// No reads are still in flight when this method returns or throws.
  func readConcurrently(_ first: String, _ second: String, _ third: String) async throws -> [String]

  /// Reads all the files concurrently and returns their contents in order (step 1.3).
  ///
  /// If a read fails, this method cancels the others, waits for them, and throws the first error.
  func readAll(_ names: [String]) async throws -> [String]

  // MARK: - Sharing the thread pool

  /// Reads a file from the disk without blocking a thread in the cooperative pool (step 1.4).
  func load(_ name: String) async throws -> String

  /// Returns the sum of the chunks, computing at most five chunks between suspensions (step 1.5).
  ///
  /// If the task is canceled, this method throws `CancellationError` within five more chunks.
  func sum(_ chunks: [any Chunk]) async throws -> Int

  // MARK: - Passing values between tasks

  /// Sets the value and returns true, or returns false if it's already set (step 1.6).
  func fulfill(with value: Int) -> Bool

  /// Returns the value, suspending until it's set (step 1.6). Cancellation doesn't end the wait.
  func value() async -> Int

  /// Returns a stream that counts down from `start` to 0, one number per `interval` (step 1.7).
  ///
  /// The first number arrives immediately, and the stream finishes right after 0. If `start` is
  /// negative, the stream is empty.
  func countdown(from start: Int, every interval: Duration) -> AsyncStream<Int>

  // MARK: - Timeouts and timers

  /// Runs `operation`, throwing `TimeoutError` if it takes longer than `timeout` (step 1.8).
  ///
  /// Errors from the operation propagate. The operation has always finished by the time this method
  /// returns or throws. If it finishes exactly at the deadline, either result is acceptable.
  func withTimeout<Value: Sendable>(
    _ timeout: Duration, _ operation: @escaping @Sendable () async throws -> Value
  ) async throws -> Value

  /// Runs `action` once on this actor after `timeout`, replacing any current timer (step 1.9).
  ///
  /// The action is allowed to start the timer again.
  func startTimer(_ timeout: Duration, _ action: @escaping @Sendable () -> Void)

  /// Restarts the countdown, so the action doesn't run until a full timeout has passed (step 1.9).
  ///
  /// It also starts a timer that has stopped or already fired.
  func restartTimer()

  /// Stops the timer (step 1.9). After this method returns, the action can't run unless the timer
  /// is restarted.
  func stopTimer()

  // MARK: - Speedup

  /// Returns the speedup from `workers` if `fraction` of a job can run in parallel (step 1.10).
  func speedup(parallel fraction: Double, workers: Int) -> Double

  /// Returns the job's time with one worker, divided by its time with `workers` (step 1.10).
  func measuredSpeedup(of job: any Job, workers: Int) async throws -> Double
}

/// A file system with asynchronous reads, which don't block a thread.
public protocol AsyncFileSystem: Sendable {
  /// Returns the contents of a file, suspending the calling task until they're available.
  func read(_ name: String) async throws -> String
}

/// A disk with a blocking API.
public protocol BlockingDisk: Sendable {
  /// Returns the contents of a file. This **blocks** the calling thread until the read finishes.
  func readBlocking(_ name: String) throws -> String
}

/// Dedicated threads for running blocking code.
public protocol BlockingExecutor: Sendable {
  /// Runs `body` on its own thread, suspending the calling task until `body` finishes.
  func run<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value
}

/// One part of a long computation. It takes time and never suspends.
public protocol Chunk: Sendable {
  /// Does this chunk's work, and returns its result.
  func compute() -> Int
}

/// A job with one serial part and several pieces that can run in parallel.
public protocol Job: Sendable {
  /// The number of pieces that can run in parallel.
  var pieces: Int { get }

  /// Runs the part that can't be parallelized. It must finish before any piece starts.
  func serialPart() async throws

  /// Runs one piece. Each run of the job must call this once for every number in `0..<pieces`.
  func piece(_ number: Int) async throws
}

/// An error indicating that an operation didn't finish within its timeout.
public struct TimeoutError: Error, Hashable, Sendable {
  /// Creates the error.
  public init() {}
}
