internal import Platform
internal import Synchronization

/// A deterministic simulation that runs ordinary Swift concurrency on one thread, in virtual time.
///
/// Tasks, actors, groups, streams, and sleeps inside `run` all become jobs in one queue, and the
/// schedule picks among the ready jobs. When no job is ready, the clock jumps to the next deadline
/// instead of waiting. A run depends only on its schedule, so any failure can be replayed.
///
/// The mutable state is confined to the thread that calls `run`, which is where every job runs.
/// Other threads touch only `inbox` and the atomics.
public final class Simulation: @unchecked Sendable {
  /// The source of decisions for a seeded schedule, or nil for any other schedule.
  private var scheduleRNG: SeededGenerator?
  private var remainingPicks: ArraySlice<Int> = []
  let limits: SimulationLimits
  /// The number of jobs at which the run is abandoned, unless the clock advances first.
  private(set) var stepLimit: Int
  private let inbox = Mutex<[ReadyJob]>([])
  private let hasExternalJobs = Atomic(false)
  /// The number of jobs run so far. It's atomic because the watchdog reads it from another thread.
  private let stepCount = Atomic(0)
  private(set) var readyJobs: ContiguousArray<ReadyJob> = []
  private(set) var taskExecutor: SimulatedTaskExecutor!
  private(set) var mainExecutor: SimulatedSerialExecutor!

  var sleepers = SleepQueue()
  package internal(set) var nanoseconds: Int64 = 0 {
    didSet { if nanoseconds != oldValue { pollers.beginInstant() } }
  }
  var isInsideJob = false
  var pollers: Pollers = Pollers()
  /// Whether the run has ended and its leftover tasks are being canceled. Tracing is off by then.
  private(set) var isShuttingDown = false

  /// Called between jobs: before each job runs, and before each advance of the clock.
  package var willStep: (() -> Void)?

  /// Returns whether an actor has done any work since the last call, even if that woke no task.
  ///
  /// It's called on the actor, to tell a loop that works between its yields from one that waits.
  package var hasProgressed: ((any Actor) -> Bool)?

  /// Called with each line that the code prints, if the `RunLog` is in its `simulating` mode.
  package var onPrint: ((TranscriptLine) -> Void)?

  /// The source of randomness for injected dependencies, such as network delays.
  ///
  /// It's separate from the schedule's generator, so a replayed schedule gets the same delays.
  public var rng: SeededGenerator

  /// The number of jobs run so far.
  public internal(set) var steps: Int {
    get { stepCount.load(ordering: .relaxed) }
    set { stepCount.store(newValue, ordering: .relaxed) }
  }

  /// The scheduling decisions so far. To repeat the run, pass each `pick` to `Schedule.replay`.
  public private(set) var decisions: [Decision] = []

  /// The distinct ways in which the code escaped, or tried to escape, the simulation.
  public private(set) var leaks: [SimulationLeak] = []

  /// The events recorded by the simulated code's dependencies.
  public private(set) var trace: [TaskEvent] = []

  /// The server events recorded for diagrams. The `Tracing` module declares their concrete type.
  public private(set) var attachments: [any Sendable] = []

  public init(schedule: Schedule, seed: UInt64 = 0, limits: SimulationLimits = SimulationLimits()) {
    if case .seeded(let seed) = schedule { scheduleRNG = SeededGenerator(seed: seed) }
    if case .replay(let picks) = schedule { remainingPicks = picks[...] }
    rng = SeededGenerator(seed: seed ^ 0x5DEE_CE66D)
    self.limits = limits
    stepLimit = limits.stepLimit(forInstantAfter: 0)
    taskExecutor = SimulatedTaskExecutor(self)
    mainExecutor = SimulatedSerialExecutor(self)
  }

  /// The virtual time since the run started.
  public var now: Duration { .nanoseconds(readClock()) }

  /// The clock to inject into the simulated code.
  public var clock: VirtualClock { VirtualClock(self) }

  /// The number of tasks that are sleeping or polling.
  public var sleepingTaskCount: Int { sleepers.count + pollingTaskCount }

  /// Returns the earliest virtual time at which another task can run, or `now` if a task is ready.
  nonisolated(nonsending) package func nextActivityTime() async -> Duration {
    await waitForPollers()
    return readyJobs.isEmpty ? .nanoseconds(min(sleepers.nextDue, pollers.nextTick)) : now
  }

  /// Adds an event to the trace. `lane` names the event's owner, such as "task 1" or "S2".
  public func record(_ lane: String, _ text: String) {
    guard !isShuttingDown else { return }
    trace.append(TaskEvent(time: now, lane: lane, text: text))
    RunLog.narrate(lane, text)
  }

  /// Discards the recorded server events, so that the next scenario gets its own diagram.
  public func clearAttachments() { attachments = [] }

  /// Frees a finished run's records, which would leak if a stuck task kept the simulation alive.
  func discardRecords() { (decisions, trace, attachments) = ([], [], []) }

  /// Records a server event for a diagram.
  public func attach(_ event: any Sendable) {
    if !isShuttingDown { attachments.append(event) }
  }

  func recordLeak(_ leak: SimulationLeak) {
    if !leaks.contains(leak) { leaks.append(leak) }
  }

  /// Calls `wake(false)` at the given virtual time, or `wake(true)` if the run ends first.
  package func wake(at nanoseconds: Int64, _ wake: @escaping (_ isCancelled: Bool) -> Void) {
    _ = sleepers.add(due: nanoseconds, wake: wake)
  }

  /// Advances the clock without running any other job, to simulate a call that blocks its thread.
  public func block(for duration: Duration) { nanoseconds += duration.nanoseconds }
}

// MARK: - Running

extension Simulation {
  /// Runs `body` to completion and returns its result.
  ///
  /// Any tasks that are still sleeping afterward are canceled and allowed to finish.
  ///
  /// - Throws: The error from `body`, or a `SimulationError` if it can't finish.
  public func run<Value: Sendable>(
    _ body: @escaping @Sendable (Simulation) async throws -> Value
  ) throws -> Value {
    guard Simulation.running.value == nil else {
      return try RunLog.withSideRun { try execute(body) }
    }
    RunLog.beginRun()
    return try execute(body)
  }

  private func execute<Value: Sendable>(
    _ body: @escaping @Sendable (Simulation) async throws -> Value
  ) throws -> Value {
    RuntimeHooks.install()
    let outer = Simulation.running.value
    Simulation.running.value = self
    defer { Simulation.running.value = outer }
    if outer?.pollers.hasPolled == true { pollers.hasPolled = true }
    if limits.sharesPollingRecord, PollingRecord.current.value?.hasPolled == true {
      pollers.hasPolled = true
    }
    let box = ResultBox<Value>()
    let root = Task(executorPreference: taskExecutor) {
      do { box.result = .success(try await body(self)) } catch { box.result = .failure(error) }
    }
    let monitor = CallMonitor.installed.value
    if let limit = limits.jobTimeout { monitor?.begin(self, timeout: limit) }
    defer {
      // Canceled tasks still run the learner's code, so they have to be monitored too.
      shutDown(root)
      monitor?.end(self)
    }
    try withExtendedLifetime(box) { while box.result == nil { try step() } }
    if let result = box.result { return try result.get() }
    throw SimulationError.deadlock(after: now)
  }

  /// Starts an unstructured task whose jobs are scheduled by this simulation.
  @discardableResult
  public func spawn(_ body: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
    Task(executorPreference: taskExecutor, operation: body)
  }

  /// Lets the running simulation's other tasks run until none is ready, for at most 100 rounds.
  package static func settle() async {
    guard let simulation = running.value else { return }
    for _ in 0..<100 {
      if simulation.readyJobs.isEmpty, simulation.sleepers.nextDue > simulation.nanoseconds {
        break
      }
      await simulation.requeue()
    }
    await simulation.waitForPollers()
  }

  /// Gives the other tasks a turn. Checks call this, because `Task.yield()` can count as polling.
  nonisolated(nonsending) package static func takeTurns() async {
    await running.value?.requeue()
    await running.value?.waitForPollers()
  }

  /// The simulation that the calling thread is running, if any.
  static let running = ThreadLocal<Simulation>()

  /// Adds a job to the ready queue, or to the inbox if it comes from another thread.
  func enqueue(_ job: UnownedJob, on serial: SimulatedSerialExecutor? = nil) {
    guard Simulation.running.value === self else {
      inbox.withLock { $0.append(ReadyJob(job: job, serial: serial)) }
      hasExternalJobs.store(true, ordering: .releasing)
      return
    }
    if steps >= stepLimit, isInsideJob, limits.trapsAtStepLimit {
      fatalError(stepLimitError.description)
    }
    readyJobs.append(ReadyJob(job: job, serial: serial))
  }

  private var stepLimitError: SimulationError {
    pollers.busyPasses >= 1_000 ? .endlessPolling(after: steps) : .stepLimitExceeded(after: steps)
  }

  /// Runs one job. If no job is ready and the tasks that poll are idle, advances the clock.
  private func step() throws {
    willStep?()
    if hasExternalJobs.load(ordering: .acquiring) { drainInbox() }
    if sleepers.nextDue <= nanoseconds { wakeSleepers() }
    if steps >= stepLimit, !readyJobs.isEmpty || !pollers.parked.isEmpty,
      !limits.trapsAtStepLimit || steps >= stepLimit + 10_000
    {
      throw stepLimitError
    }
    if wakePollerEarly() { return }
    if !readyJobs.isEmpty { return runNextJob() }
    if runPollers() { return }
    let due: Int64 = min(sleepers.nextDue, pollers.nextTick)
    guard due < .max else {
      throw pollers.parked.isEmpty ? SimulationError.deadlock(after: now) : .livelock(after: now)
    }
    nanoseconds = max(nanoseconds, due)
    stepLimit = limits.stepLimit(forInstantAfter: steps)
    wakeSleepers()
  }

  /// Returns the schedule's choice in `0..<count`. All are made here, so they can be replayed.
  func decide(among count: Int) -> Int {
    guard count > 1 else { return 0 }
    // Clamp a recorded choice that's out of range for this run.
    let pick: Int =
      scheduleRNG?.nextIndex(below: count) ?? min(max(remainingPicks.popFirst() ?? 0, 0), count - 1)
    if !isShuttingDown { decisions.append(Decision(pick: pick, count: count)) }
    return pick
  }

  func runNextJob() {
    let next = readyJobs.remove(at: decide(among: readyJobs.count))
    // Only this thread writes the count, so it doesn't need an atomic increment.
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
    while sleepers.nextDue <= nanoseconds, let wake = sleepers.popFirst() { wake(false) }
  }

  private func drainInbox() {
    hasExternalJobs.store(false, ordering: .relaxed)
    let jobs = inbox.withLock { inbox in
      defer { inbox = [] }
      return inbox
    }
    if !jobs.isEmpty { recordLeak(.realThread) }
    readyJobs.append(contentsOf: jobs)
  }

  /// Cancels the remaining tasks and lets them finish, so that nothing leaks into the next run.
  private func shutDown(_ root: Task<Void, Never>) {
    isShuttingDown = true
    if !readyJobs.isEmpty || sleepers.count > 0 {
      RunLog.narrate("", "the run ends, and any remaining tasks are canceled")
    }
    root.cancel()
    // A loop that ignores cancellation uses the whole budget, in each of a check's many runs.
    var budget: Int = min(1_000 + steps, 100_000)
    pollers.parked += pollers.abandoned
    pollers.abandoned = []
    while budget > 0 {
      budget -= 1
      if !readyJobs.isEmpty {
        runNextJob()
      } else if let wake = sleepers.popFirst() {
        wake(true)
      } else if !runPollers() {
        break
      }
    }
  }
}

/// A job and the serial executor it must run on, if any.
struct ReadyJob {
  let job: UnownedJob
  let serial: SimulatedSerialExecutor?
}

/// Passes the root task's result to the run loop. It's confined to the simulation's thread.
private final class ResultBox<Value>: @unchecked Sendable {
  var result: Result<Value, any Error>?
}

/// The executor for a simulation's default actors and nonisolated code.
///
/// It's separate from the serial executor because the runtime's main-actor checks compare executors
/// by identity. `simulation` is weak because another thread may wake a task after the simulation
/// has been deallocated.
final class SimulatedTaskExecutor: TaskExecutor {
  private weak let simulation: Simulation?

  init(_ simulation: Simulation) { self.simulation = simulation }

  func enqueue(_ job: consuming ExecutorJob) {
    // The thread-local lookup is faster than reading a weak reference, and it almost always finds
    // this executor's simulation.
    if let running = Simulation.running.value, running.taskExecutor === self {
      running.enqueue(UnownedJob(job))
    } else {
      simulation?.enqueue(UnownedJob(job))
    }
  }
}

/// The executor for a simulation's main actor.
final class SimulatedSerialExecutor: SerialExecutor {
  private weak let simulation: Simulation?

  init(_ simulation: Simulation) { self.simulation = simulation }

  func enqueue(_ job: consuming ExecutorJob) { simulation?.enqueue(UnownedJob(job), on: self) }
}
