internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// What chapter 1's `State` is given: files, a disk and threads, all in virtual time.
final class TasksEnvironment: Sendable {
  let simulation: Simulation
  private let durations: [String: Duration]
  private let missing: Locked<Set<String>>
  private let cleanupTime: Duration
  private let throwsCustomError: Bool
  private let log = Locked<[FileRead]>([])
  /// For how long the body that now runs on one of the threads has blocked it; nil if none runs.
  private let blockedTime = Locked<Duration?>(nil)

  /// - Parameters:
  ///   - durations: how long each file takes; files not named take one second.
  ///   - missing: the names without a file. Finding that out takes as long as reading a file.
  ///   - windingDown: how long a reading goes on after it was cancelled.
  ///   - saysInOwnWords: whether a cancelled reading throws something else than CancellationError.
  init(
    _ simulation: Simulation, durations: [String: Duration] = [:], missing: Set<String> = [],
    cleanupTime: Duration = .zero, throwsCustomError: Bool = false
  ) {
    self.simulation = simulation
    self.durations = durations
    self.missing = Locked(missing)
    self.cleanupTime = cleanupTime
    self.throwsCustomError = throwsCustomError
  }

  /// - Parameter clock: what the state sleeps by, where that is not the simulation's clock itself.
  func makeState<State: TasksChapter>(
    _: State.Type, clock: (any Clock<Duration>)? = nil
  ) -> State {
    State(clock: clock ?? simulation.clock, files: self, disk: self, threads: self)
  }
}

/// Files arrive after a while, and there is a record of when each was read.
extension TasksEnvironment: Files {
  /// One reading of one file.
  struct FileRead: Sendable {
    let name: String
    let start: Duration
    /// When it was over, however it ended; nil while it is under way.
    var end: Duration?
    var wasCancelled = false
    var wasMissing = false
  }

  /// Every reading so far, in the order in which they began.
  var reads: [FileRead] { log.value }

  /// The names of the files that are being read right now.
  var readsInFlight: [String] { reads.filter { $0.end == nil }.map(\.name) }

  func read(_ name: String) async throws -> String {
    let number = reads.count
    log.value.append(FileRead(name: name, start: now))
    defer { log.value[number].end = now }
    record(name, "asked for")
    do {
      try await clock.sleep(for: durations[name] ?? .seconds(1))
    } catch {
      log.value[number].wasCancelled = true
      record(name, "cancelled")
      if cleanupTime > .zero {
        await sleepIgnoringCancellation(cleanupTime)
        record(name, "closed")
      }
      throw throwsCustomError ? WorkbookError.interrupted : error
    }
    let isMissing = missing.value.contains(name)
    log.value[number].wasMissing = isMissing
    record(name, isMissing ? "is missing" : "there")
    if isMissing { throw WorkbookError.noSuchFile(name) }
    return Self.fileContents(name)
  }

  static func fileContents(_ name: String) -> String { "contents of \(name)" }
}

/// The disk blocks the thread that reads from it.
extension TasksEnvironment: Disk {
  func readBlocking(_ name: String) throws -> String {
    record("disk", "reads \(name)")
    let isOnThread = block(for: durations[name] ?? .seconds(1))
    if !isOnThread { record("disk", "has \(name)") }
    if missing.value.contains(name) { throw WorkbookError.noSuchFile(name) }
    return Self.diskContents(name)
  }

  /// From now on there is a file of that name.
  func createFile(_ name: String) { missing.value.remove(name) }

  /// Differs from what `Files` has under that name: they are two places.
  static func diskContents(_ name: String) -> String { "\(name) from the disk" }
}

/// In virtual time, code that runs on these threads blocks no other task.
extension TasksEnvironment: Threads {
  /// Runs `body` at once and takes as long as it blocked. A thread cannot be cancelled.
  func run<Value: Sendable>(
    _ body: @escaping @Sendable () throws -> Value
  ) async throws -> Value {
    blockedTime.value = .zero
    let result = Result { try body() }
    let duration = blockedTime.value ?? .zero
    blockedTime.value = nil
    await sleepIgnoringCancellation(duration)
    return try result.get()
  }

  /// Lets a blocking call take its time: on these threads if one runs it, else on the pool, where
  /// no other task runs meanwhile.
  ///
  /// - Returns: whether it was on one of these threads.
  func block(for duration: Duration) -> Bool {
    guard let before = blockedTime.value else {
      simulation.block(for: duration)
      return false
    }
    blockedTime.value = before + duration
    return true
  }
}

/// The errors of this world, in the words that a verdict shows.
extension WorkbookError {
  static func noSuchFile(_ name: String) -> WorkbookError {
    WorkbookError("NoSuchFile(\"\(name)\")")
  }

  /// The error of something cancelled that does not throw CancellationError.
  static var interrupted: WorkbookError { WorkbookError("Interrupted()") }
}

// MARK: - Time

extension TasksEnvironment {
  var now: Duration { simulation.now }
  var clock: VirtualClock { simulation.clock }

  func record(_ lane: String, _ text: String) { simulation.record(lane, text) }

  /// Lets every task run that is ready at this instant, and the tasks that these wake.
  func settle() async { try? await clock.sleep(for: .nanoseconds(1)) }

  /// Sleeps whether the task is cancelled or not, like an operation that cannot be interrupted.
  func sleepIgnoringCancellation(_ duration: Duration) async {
    await Task { try? await clock.sleep(for: duration) }.value
  }

  /// Runs `body`, and returns its result or error, with the time.
  func outcome<Value: Sendable>(of body: () async throws -> Value) async -> CallOutcome<Value> {
    do {
      return CallOutcome(result: .success(try await body()), time: now)
    } catch {
      return CallOutcome(result: .failure(error), time: now)
    }
  }

  /// Runs `body` in a task of its own, the caller, which it cancels after `delay` and waits for.
  func cancel<Value: Sendable>(
    after delay: Duration, recording text: String = "cancelled",
    _ body: @escaping @Sendable () async -> Value
  ) async throws -> Value {
    let caller = Task(operation: body)
    try await clock.sleep(for: delay)
    record("caller", text)
    caller.cancel()
    return await caller.value
  }
}

/// What a call returned or threw, and the virtual time at which it did.
struct CallOutcome<Value: Sendable>: Sendable {
  let result: Result<Value, any Error>
  let time: Duration

  var error: (any Error)? { if case .failure(let error) = result { error } else { nil } }

  func threw(_ trouble: WorkbookError) -> Bool { error as? WorkbookError == trouble }

  /// As a fact under a finding.
  var fact: Fact {
    switch result {
    case .success(let value):
      Fact("it returned", "\(String(reflecting: value)) at \(ResultFormatter.describe(time))")
    case .failure(let error): Fact("it threw", "\(error) at \(ResultFormatter.describe(time))")
    }
  }
}

/// What arrived, and when: values that were handed over, numbers of a stream, firings of a timer.
final class TimedValues<Value: Sendable>: Sendable {
  private let world: TasksEnvironment
  private let log = Locked<[(value: Value, time: Duration)]>([])

  init(_ world: TasksEnvironment) { self.world = world }

  var first: (value: Value, time: Duration)? { log.value.first }
  var values: [Value] { log.value.map(\.value) }
  var times: [Duration] { log.value.map(\.time) }

  func add(_ value: Value) { log.value.append((value, world.now)) }
}
