public import Contracts
internal import Platform

/// Redirects jobs from `Task {}`, `Task.detached`, and the main actor into the simulation.
///
/// These jobs bypass the task executor, but the runtime enqueues them through exported function
/// pointers called hooks. Each replacement hook captures the job if the current thread is running a
/// simulation, and calls the original function otherwise. Hooks are looked up by name at run time.
/// If a hook is missing, an escaped job is reported as a leak when it reenters the simulation.
enum RuntimeHooks {
  private typealias Enqueue = @convention(thin) (UnownedJob) -> Void
  private typealias EnqueueHook = @convention(thin) (UnownedJob, Enqueue) -> Void
  private typealias GetMain = @convention(thin) () -> UnownedSerialExecutor
  private typealias GetMainHook = @convention(thin) (GetMain) -> UnownedSerialExecutor
  private typealias GetTaskID = @convention(c) (UnsafeRawPointer) -> UInt64

  /// Installs the hooks, once per process.
  static func install() { _ = installed }

  private static let installed: Void = {
    TaskHosts.setResolver { Simulation.running.value }
    installEnqueueHooks()
  }()

  private static func installEnqueueHooks() {
    hook("swift_task_enqueueGlobal_hook", EnqueueHook.self)?.pointee = { job, original in
      guard let simulation = Simulation.running.value else { return original(job) }
      simulation.enqueue(job)
    }
    hook("swift_task_enqueueMainExecutor_hook", EnqueueHook.self)?.pointee = { job, original in
      guard let simulation = Simulation.running.value else { return original(job) }
      simulation.enqueue(job, on: simulation.mainExecutor)
    }
    hook("swift_task_getMainExecutor_hook", GetMainHook.self)?.pointee = { original in
      guard let simulation = Simulation.running.value else { return original() }
      return simulation.mainExecutor.asUnownedSerialExecutor()
    }
  }

  /// Calls `hook` after each `print` and `debugPrint`, in the task that printed.
  ///
  /// This is the hook that playgrounds use. As a mutable global, it can't be named in Swift 6.
  static func afterEachPrint(_ hook: @escaping (String) -> Void) {
    typealias Setter = @convention(thin) (__owned ((String) -> Void)?) -> Void
    guard let setter = RuntimeSymbol.address(of: "$ss20_playgroundPrintHookySScSgvs") else {
      return
    }
    unsafeBitCast(setter, to: Setter.self)(hook)
  }

  /// Identifies the calling task, or returns nil outside of any.
  ///
  /// Don't store the task itself: that of an `async let` is freed along with its parent's frame.
  static var currentTaskID: UInt64? {
    withUnsafeCurrentTask { task in
      guard let task else { return nil }
      // Unlike an ID, an address can be reused by a later task.
      guard let getTaskID else { return UInt64(truncatingIfNeeded: task.hashValue) }
      return getTaskID(unsafeBitCast(task, to: UnsafeRawPointer.self))
    }
  }

  private static let getTaskID: GetTaskID? = RuntimeSymbol.address(of: "swift_task_getJobTaskId")
    .map { unsafeBitCast($0, to: GetTaskID.self) }

  private static func hook<Hook>(_ name: String, _: Hook.Type) -> UnsafeMutablePointer<Hook?>? {
    RuntimeSymbol.address(of: name)?.assumingMemoryBound(to: Hook?.self)
  }
}

/// `Task.yield` and `Task.sleep` have no hooks, so `Contracts` forwards them to these methods.
extension Simulation: TaskHost {
  nonisolated(nonsending) public func yield() async {
    if let task = RuntimeHooks.currentTaskID, pollers.shouldPark(task) { return await park(task) }
    await requeue()
  }

  /// Moves the calling task to the back of the ready queue.
  nonisolated(nonsending) func requeue() async {
    await withUnsafeContinuation { continuation in
      _ = sleepers.add(due: nanoseconds) { _ in continuation.resume() }
    }
  }

  /// Turns a sleep on a real clock into a virtual sleep, and records the leak.
  nonisolated(nonsending) public func sleep(for duration: Duration) async throws {
    recordLeak(.realSleep)
    try await clock.outcome(ofSleepUntil: clock.now.advanced(by: duration)).get()
  }
}
