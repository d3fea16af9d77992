public import Contracts
internal import Platform

/// Brings the jobs of `Task {}`, `Task.detached` and the main actor into the simulation.
///
/// Such jobs do not go to the task's executor: the runtime enqueues them through function pointers
/// that it exports, its hooks. On a thread that runs a simulation, the functions here keep the job;
/// on any other, they call the original. The hooks are looked up by name when this runs. One that
/// is not there is skipped, and a job that then escapes is reported as a leak when it comes back.
enum RuntimeHooks {
  private typealias Enqueue = @convention(thin) (UnownedJob) -> Void
  private typealias EnqueueHook = @convention(thin) (UnownedJob, Enqueue) -> Void
  private typealias GetMain = @convention(thin) () -> UnownedSerialExecutor
  private typealias GetMainHook = @convention(thin) (GetMain) -> UnownedSerialExecutor

  /// Sets the hooks, once in a process.
  static func install() { _ = installed }

  private static let installed: Void = {
    TaskHosts.find { Simulation.running.value }
    installEnqueueHooks()
  }()

  private static func installEnqueueHooks() {
    hook("swift_task_enqueueGlobal_hook", EnqueueHook.self)?.pointee = { job, original in
      if let simulation = Simulation.running.value {
        simulation.enqueue(job)
      } else {
        original(job)
      }
    }
    hook("swift_task_enqueueMainExecutor_hook", EnqueueHook.self)?.pointee = { job, original in
      if let simulation = Simulation.running.value {
        simulation.enqueue(job, on: simulation.mainExecutor)
      } else {
        original(job)
      }
    }
    hook("swift_task_getMainExecutor_hook", GetMainHook.self)?.pointee = { original in
      if let simulation = Simulation.running.value {
        simulation.mainExecutor.asUnownedSerialExecutor()
      } else {
        original()
      }
    }
  }

  private static func hook<Hook>(_ name: String, _: Hook.Type) -> UnsafeMutablePointer<Hook?>? {
    RuntimeSymbol.address(of: name)?.assumingMemoryBound(to: Hook?.self)
  }
}

/// `Task.yield` and `Task.sleep` have no hooks: `Contracts` declares them again, and asks here.
extension Simulation: TaskHost {
  nonisolated(nonsending) public func yield() async {
    await withUnsafeContinuation { continuation in
      _ = sleepers.add(due: nanoseconds) { _ in continuation.resume() }
    }
  }

  /// Turns a sleep on a real clock into a virtual one, and notes the leak.
  ///
  /// Rounded up to whole milliseconds, because the real clock has moved on since the sleep was
  /// asked for, by an amount that differs from run to run.
  nonisolated(nonsending) public func sleep(for duration: Duration) async throws {
    recordLeak(.realSleep)
    let milliseconds = (max(0, duration.nanoseconds) + 999_999) / 1_000_000
    try await clock.sleep(for: .milliseconds(milliseconds))
  }
}
