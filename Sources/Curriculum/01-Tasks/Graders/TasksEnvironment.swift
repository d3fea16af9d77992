internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// The simulated files, disk, and threads that are injected into chapter 1's `State`.
final class TasksEnvironment: Sendable {
  let simulation: Simulation
  /// The clock that the learner's code gets.
  let recordingClock: RecordingClock
  private let durations: [String: Duration]
  private let missingFiles: SharedVariable<Set<String>>
  private let cleanupTime: Duration
  private let throwsCustomError: Bool
  private let log = SharedVariable<[FileRead]>([])
  /// How long the current `BlockingExecutor.run` body has blocked, or nil if none is running.
  private let blockedTime = SharedVariable<Duration?>(nil)

  /// - Parameters:
  ///   - durations: How long each file takes to read. The default is one second.
  ///   - missing: The files that don't exist. Reading one takes the usual time and then fails.
  ///   - cleanupTime: How long a read keeps running after it's canceled.
  ///   - throwsCustomError: Whether a canceled read throws `WorkbookError.interrupted`.
  init(
    _ simulation: Simulation, durations: [String: Duration] = [:], missing: Set<String> = [],
    cleanupTime: Duration = .zero, throwsCustomError: Bool = false
  ) {
    self.simulation = simulation
    recordingClock = RecordingClock(simulation)
    self.durations = durations
    self.missingFiles = SharedVariable(missing)
    self.cleanupTime = cleanupTime
    self.throwsCustomError = throwsCustomError
  }

  /// Creates a `State` that uses this environment.
  func makeState<State: TasksContract>(_: State.Type) -> State {
    State(clock: recordingClock, files: self, disk: self, threads: self)
  }
}

extension TasksEnvironment: AsyncFileSystem {
  struct FileRead: Sendable {
    let name: String
    let start: Duration
    /// When the read returned or threw, or nil while it's in flight.
    var end: Duration?
    var wasCanceled = false
    var wasMissing = false
  }

  /// Every read so far, in order of start time.
  var reads: [FileRead] { log.value }

  var readsInFlight: [String] { reads.filter { $0.end == nil }.map(\.name) }

  func read(_ name: String) async throws -> String {
    let index = reads.count
    log.value.append(FileRead(name: name, start: now))
    defer { log.value[index].end = now }
    record(name, "read starts")
    do {
      try await clock.sleep(for: durations[name] ?? .seconds(1))
    } catch {
      log.value[index].wasCanceled = true
      record(name, "canceled")
      if cleanupTime > .zero {
        await sleepIgnoringCancellation(cleanupTime)
        record(name, "closed")
      }
      throw throwsCustomError ? WorkbookError.interrupted : error
    }
    let isMissing = missingFiles.value.contains(name)
    log.value[index].wasMissing = isMissing
    record(name, isMissing ? "not found" : "read finishes")
    if isMissing { throw WorkbookError.noSuchFile(name) }
    return Self.fileContents(name)
  }

  /// Returns a file's contents. The file "empty" has none, and "copy" has the same as "a".
  static func fileContents(_ name: String) -> String {
    switch name {
    case "empty": ""
    case "copy": "contents of a"
    default: "contents of \(name)"
    }
  }
}

extension TasksEnvironment: BlockingDisk {
  func readBlocking(_ name: String) throws -> String {
    record("disk", "reads \(name)")
    let isOnThread = block(for: durations[name] ?? .seconds(1))
    if !isOnThread { record("disk", "returns \(name)") }
    if missingFiles.value.contains(name) { throw WorkbookError.noSuchFile(name) }
    return Self.diskContents(name)
  }

  func createFile(_ name: String) { missingFiles.value.remove(name) }

  /// Differs from `fileContents`, to catch code that reads from `files` instead of `disk`.
  static func diskContents(_ name: String) -> String {
    name == "empty" ? "" : "\(name) from the disk"
  }
}

extension TasksEnvironment: BlockingExecutor {
  /// Runs `body` immediately, then sleeps for the time that `body` would have blocked.
  ///
  /// Other tasks run during the sleep. Like work on a real thread, the sleep can't be canceled.
  func run<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
    blockedTime.value = .zero
    let result = Result { try body() }
    let duration = blockedTime.value ?? .zero
    blockedTime.value = nil
    await sleepIgnoringCancellation(duration)
    return try result.get()
  }

  /// Simulates a blocking call, and returns whether it ran on a dedicated thread.
  ///
  /// Outside `run`, the call blocks the cooperative pool, so no other task runs in the meantime.
  func block(for duration: Duration) -> Bool {
    guard let elapsed = blockedTime.value else {
      simulation.block(for: duration)
      return false
    }
    blockedTime.value = elapsed + duration
    return true
  }
}

/// The simulated errors, worded the way they appear in failure messages.
extension WorkbookError {
  static func noSuchFile(_ name: String) -> WorkbookError {
    WorkbookError("NoSuchFile(\"\(name)\")")
  }

  /// The error that some canceled operations throw instead of `CancellationError`.
  static var interrupted: WorkbookError { WorkbookError("Interrupted()") }
}

extension TasksEnvironment {
  var now: Duration { simulation.now }
  var clock: VirtualClock { simulation.clock }

  func record(_ lane: String, _ text: String) { simulation.record(lane, text) }

  /// Sleeps even if the task is canceled, like an operation that can't be interrupted.
  func sleepIgnoringCancellation(_ duration: Duration) async {
    await Task { try? await clock.sleep(for: duration) }.value
  }

  func outcome<Value: Sendable>(of body: () async throws -> Value) async -> CallOutcome<Value> {
    do {
      return CallOutcome(result: .success(try await body()), time: now)
    } catch {
      return CallOutcome(result: .failure(error), time: now)
    }
  }
}

/// The result or error of a call, and the virtual time when it finished.
struct CallOutcome<Value: Sendable>: Sendable {
  let result: Result<Value, any Error>
  let time: Duration

  var error: (any Error)? { if case .failure(let error) = result { error } else { nil } }

  /// A description such as "returns 7" or "throws CancellationError()".
  var summary: String {
    switch result {
    case .success(let value): "returns \(String(reflecting: value))"
    case .failure(let error): "throws \(error)"
    }
  }

  var timedSummary: String { "\(summary) at \(ResultFormatter.describe(time))" }

  var fact: Fact { Fact("call", timedSummary) }
}

/// A record of values and the virtual times when they arrived.
final class TimedValues<Value: Sendable>: Sendable {
  private let env: TasksEnvironment
  private let log = SharedVariable<[(value: Value, time: Duration)]>([])

  init(_ env: TasksEnvironment) { self.env = env }

  var first: (value: Value, time: Duration)? { log.value.first }
  var values: [Value] { log.value.map(\.value) }
  var times: [Duration] { log.value.map(\.time) }

  func add(_ value: Value) { log.value.append((value, env.now)) }
}
