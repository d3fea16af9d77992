internal import Platform
internal import Synchronization

/// Runs ordinary Swift concurrency on one thread, in virtual time, and exactly again by schedule.
///
/// Tasks, actors, groups, streams and sleeps inside `run` become jobs in one list. Where several
/// are ready, the schedule chooses. Nothing waits for real: when no job is ready, the clock jumps
/// to the next sleeper. So a run depends on its schedule alone, and a failure replays.
///
/// Confined to the thread that calls `run`: jobs run there and nowhere else, which is why the
/// class can be `Sendable` without locks. What a foreign thread wakes goes through `inbox`.
public final class Simulation: @unchecked Sendable {
  /// Draws the decisions of a seeded schedule; nil for any other.
  private var scheduleRNG: SeededGenerator?
  /// The decisions that are still to be replayed.
  private var remainingPicks: ArraySlice<Int> = []
  private let limits: SimulationLimits
  private let inbox = Mutex<[ReadyJob]>([])
  private let hasForeignJobs = Atomic(false)
  private var ready: ContiguousArray<ReadyJob> = []
  private(set) var taskExecutor: SimulatedTaskExecutor!
  private(set) var mainExecutor: SimulatedSerialExecutor!

  var sleepers = SleepQueue()
  package internal(set) var nanoseconds: Int64 = 0
  var isInsideJob = false
  /// Whether the run is over and only its remaining tasks are being ended: that is no part of the
  /// trace.
  private var isShuttingDown = false

  /// Chance for whatever is handed in, such as network delays. Apart from the schedule's own, so
  /// that a recorded schedule replays with the same delays.
  public var rng: SeededGenerator

  /// The jobs run so far.
  public private(set) var steps = 0

  /// Every decision taken while the body ran, in order. `Schedule.replay` takes their picks.
  public private(set) var decisions: [Decision] = []

  /// What left the simulation, or would have: each once, as a sentence to show.
  public private(set) var leaks: [SimulationLeak] = []

  /// What happened, as recorded by the objects that the simulated code was handed.
  public private(set) var trace: [TaskEvent] = []

  /// Events of servers, for a picture, where a check noted them. `Lab` knows their type.
  public private(set) var attachments: [any Sendable] = []

  public init(schedule: Schedule, seed: UInt64 = 0, limits: SimulationLimits = SimulationLimits()) {
    if case .seeded(let seed) = schedule { scheduleRNG = SeededGenerator(seed: seed) }
    if case .replay(let picks) = schedule { remainingPicks = picks[...] }
    rng = SeededGenerator(seed: seed ^ 0x5DEE_CE66D)
    self.limits = limits
    taskExecutor = SimulatedTaskExecutor(self)
    mainExecutor = SimulatedSerialExecutor(self)
  }

  /// Virtual time since the run began.
  public var now: Duration { .nanoseconds(nanoseconds) }

  /// The clock to hand to the code that runs here.
  public var clock: VirtualClock { VirtualClock(self) }

  /// How many tasks sleep on the virtual clock right now.
  public var sleepingTaskCount: Int { sleepers.count }

  /// The earliest virtual time at which another task can run: now, if one is ready.
  package var nextActivity: Duration { ready.isEmpty ? .nanoseconds(sleepers.nextDue) : now }

  /// Adds an event to the trace; `lane` is whose event it is, such as "task 1" or "S2".
  public func record(_ lane: String, _ text: String) {
    guard !isShuttingDown else { return }
    trace.append(TaskEvent(time: now, lane: lane, text: text))
  }

  /// Begins the events of servers anew: one run may play several scenes.
  public func clearAttachments() { attachments = [] }

  /// Frees the records of a finished run. A task that never ends keeps its simulation alive.
  func discardRecords() { (decisions, trace, attachments) = ([], [], []) }

  /// Adds an event of servers, for a picture.
  public func attach(_ event: any Sendable) {
    guard !isShuttingDown else { return }
    attachments.append(event)
  }

  /// Notes something that a simulation cannot hold; one of each kind is enough.
  func recordLeak(_ leak: SimulationLeak) {
    if !leaks.contains(leak) { leaks.append(leak) }
  }

  /// Calls `wake` at a time to come. Where the run is over before, `isCancelled` is true.
  package func wake(at nanoseconds: Int64, _ wake: @escaping (_ isCancelled: Bool) -> Void) {
    _ = sleepers.add(due: nanoseconds, wake: wake)
  }

  /// Lets `duration` pass with no other job running, as a call does that blocks its thread.
  public func block(for duration: Duration) {
    nanoseconds += duration.nanoseconds
  }
}

// MARK: - Running

extension Simulation {
  /// Runs `body` to its end and returns what it returns.
  ///
  /// Afterwards every task that still sleeps is cancelled, and runs to its end.
  ///
  /// - Throws: what `body` throws, or a `SimulationError` where it cannot end.
  public func run<Value: Sendable>(
    _ body: @escaping @Sendable (Simulation) async throws -> Value
  ) throws -> Value {
    RuntimeHooks.install()
    let outer = Simulation.running.value
    Simulation.running.value = self
    defer { Simulation.running.value = outer }
    let box = ResultBox<Value>()
    let root = Task(executorPreference: taskExecutor) {
      do { box.result = .success(try await body(self)) } catch {
        box.result = .failure(error)
      }
    }
    defer { shutDown(root) }
    let watchdog = limits.jobTimeout.map { Watchdog(watching: self, timeout: $0) }
    defer { watchdog?.stop() }
    try withExtendedLifetime(box) {
      while box.result == nil { try step() }
    }
    if let result = box.result { return try result.get() }
    throw SimulationError.deadlock(after: now)
  }

  /// Starts a task of its own. The schedule orders its jobs among all others, as it does those of
  /// a task group.
  @discardableResult
  public func spawn(_ body: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
    Task(executorPreference: taskExecutor, operation: body)
  }

  /// The simulation that the calling thread is running, if any.
  static let running = ThreadLocal<Simulation>()

  /// Takes a job that is ready to run. From a foreign thread it goes through the inbox.
  func enqueue(_ job: UnownedJob, on serial: SimulatedSerialExecutor? = nil) {
    guard Simulation.running.value === self else {
      inbox.withLock { $0.append(ReadyJob(job: job, serial: serial)) }
      hasForeignJobs.store(true, ordering: .releasing)
      return
    }
    if steps >= limits.maxSteps, isInsideJob, limits.trapsAtStepLimit {
      fatalError(SimulationError.stepLimitExceeded(after: steps).description)
    }
    ready.append(ReadyJob(job: job, serial: serial))
  }

  /// Runs one job, or moves the clock to the next sleeper.
  private func step() throws {
    if hasForeignJobs.load(ordering: .acquiring) { drainInbox() }
    if sleepers.nextDue <= nanoseconds { wakeSleepers() }
    if !ready.isEmpty {
      if steps >= limits.maxSteps, !limits.trapsAtStepLimit || steps >= limits.maxSteps + 10_000 {
        throw SimulationError.stepLimitExceeded(after: steps)
      }
      runNext(recording: true)
    } else if sleepers.nextDue < .max {
      nanoseconds = max(nanoseconds, sleepers.nextDue)
      wakeSleepers()
    } else {
      throw SimulationError.deadlock(after: now)
    }
  }

  private func runNext(recording: Bool) {
    var pick = 0
    if ready.count > 1 {
      // A recorded decision that no longer fits is taken as far as it goes.
      pick =
        scheduleRNG?.pick(from: ready.count)
        ?? min(max(remainingPicks.popFirst() ?? 0, 0), ready.count - 1)
      if recording { decisions.append(Decision(pick: pick, count: ready.count)) }
    }
    let next = ready.remove(at: pick)
    steps &+= 1
    isInsideJob = true
    if let serial = next.serial {
      next.job.runSynchronously(
        isolatedTo: serial.asUnownedSerialExecutor(),
        taskExecutor: taskExecutor.asUnownedTaskExecutor())
    } else {
      next.job.runSynchronously(on: taskExecutor.asUnownedTaskExecutor())
    }
    isInsideJob = false
  }

  private func wakeSleepers() {
    while sleepers.nextDue <= nanoseconds, let sleeper = sleepers.popFirst() {
      sleeper.wake(false)
    }
  }

  private func drainInbox() {
    hasForeignJobs.store(false, ordering: .relaxed)
    let jobs = inbox.withLock { inbox in
      defer { inbox = [] }
      return inbox
    }
    if !jobs.isEmpty { recordLeak(.realThread) }
    ready.append(contentsOf: jobs)
  }

  /// Cancels what is left and lets it end, so that one run leaves nothing to the next.
  private func shutDown(_ root: Task<Void, Never>) {
    isShuttingDown = true
    root.cancel()
    var budget = 100_000
    while budget > 0, !ready.isEmpty || sleepers.count > 0 {
      budget -= 1
      if ready.isEmpty { sleepers.popFirst()?.wake(true) } else { runNext(recording: false) }
    }
  }
}

/// A job, and the serial executor that it asked for; nil for the rest.
struct ReadyJob {
  let job: UnownedJob
  let serial: SimulatedSerialExecutor?
}

/// Where the body's result is put by its task and found by the loop, both on one thread.
private final class ResultBox<Value>: @unchecked Sendable {
  var result: Result<Value, any Error>?
}

/// Where the tasks of a simulation run: default actors and code without isolation.
///
/// Apart from the serial executor, since the runtime's main-actor checks compare executors by
/// identity. `simulation` is weak: a foreign thread may wake a task when the run is over and the
/// simulation gone.
final class SimulatedTaskExecutor: TaskExecutor, @unchecked Sendable {
  private weak var simulation: Simulation?

  init(_ simulation: Simulation) { self.simulation = simulation }

  func enqueue(_ job: consuming ExecutorJob) {
    // The running simulation is found faster than a weak reference is read, and is nearly always
    // this executor's own.
    if let running = Simulation.running.value, running.taskExecutor === self {
      running.enqueue(UnownedJob(job))
    } else {
      simulation?.enqueue(UnownedJob(job))
    }
  }
}

/// The main actor of a simulation.
final class SimulatedSerialExecutor: SerialExecutor, @unchecked Sendable {
  private weak var simulation: Simulation?

  init(_ simulation: Simulation) { self.simulation = simulation }

  func enqueue(_ job: consuming ExecutorJob) { simulation?.enqueue(UnownedJob(job), on: self) }
}
