internal import Foundation
internal import Synchronization

/// Makes another thread trap at an instruction from which its stack can be traced.
///
/// The runtime's backtrace follows frame pointers, which glibc doesn't keep on x86-64. A loop that
/// prints spends most of its time in glibc, and a trap there would show none of its callers.
enum TrapSignal {
  #if os(Linux) && arch(x86_64)
    /// The CPU time after which a thread traps wherever it is, if no sample found it outside glibc.
    private static let maxSamplingSeconds: Double = 0.5
    /// The word of a `ucontext_t` that holds `REG_RIP`, which the kernel's ABI fixes.
    ///
    /// Swift attributes that type's members to a private module, so they can't be named.
    private static let instructionPointerIndex: Int = 21
    private static let isSent: Atomic<Bool> = Atomic(false)

    /// The addresses of glibc's code.
    private static let libc: Range<Int64> = {
      let maps: String = (try? String(contentsOfFile: "/proc/self/maps", encoding: .utf8)) ?? ""
      let line: Substring? = maps.split(separator: "\n").first {
        $0.contains(" r-xp ") && $0.hasSuffix("/libc.so.6")
      }
      let bounds: [Int64] = (line ?? "").prefix { $0 != " " }.split(separator: "-")
        .compactMap { Int64($0, radix: 16) }
      return bounds.count == 2 ? bounds[0]..<bounds[1] : 0..<0
    }()

    static func send(to thread: WatchedThread) {
      // The runtime may allocate in a function's first call, which a signal handler mustn't do.
      _ = isTraceable([Int64](repeating: 0, count: instructionPointerIndex + 1))
      var action = sigaction()
      action.sa_flags = SA_SIGINFO | SA_RESTART
      // This holds the trap back until the handler has returned to the interrupted instruction.
      sigaddset(&action.sa_mask, SIGTRAP)
      action.__sigaction_handler.sa_sigaction = { _, _, context in
        guard let context, TrapSignal.isTraceable(context) else { return }
        TrapSignal.sendOnce(to: pthread_self())
      }
      sigaction(SIGPROF, &action, nil)
      let deadline: Double = thread.cpuSeconds + maxSamplingSeconds
      if startSampling(thread) {
        // A thread that's waiting stays where it is, and uses no CPU time.
        while !isSent.load(ordering: .acquiring), !thread.isBlocked, thread.cpuSeconds < deadline {
          usleep(1_000)
        }
      }
      sendOnce(to: thread.handle)
    }

    /// Starts a timer that sends `SIGPROF` to the thread as it runs, and returns whether it could.
    ///
    /// `pthread_kill` won't do. A thread on another core notices that signal at the end of its next
    /// system call, which a loop that prints nearly always reaches before the interrupt arrives. A
    /// CPU timer expires on the thread's own core, at an arbitrary instruction.
    private static func startSampling(_ thread: WatchedThread) -> Bool {
      guard let clock = thread.cpuClock, let id = thread.kernelID else { return false }
      var event = sigevent()
      event.sigev_notify = Int32(SIGEV_THREAD_ID)
      event.sigev_signo = SIGPROF
      event._sigev_un._tid = id
      var timer: timer_t?
      guard timer_create(clock, &event, &timer) == 0 else { return false }
      let interval = timespec(tv_sec: 0, tv_nsec: 1_000_000)
      var schedule = itimerspec(it_interval: interval, it_value: interval)
      return timer_settime(timer, 0, &schedule, nil) == 0
    }

    private static func isTraceable(_ context: UnsafeRawPointer) -> Bool {
      let address: Int64 = context.assumingMemoryBound(to: Int64.self)[instructionPointerIndex]
      return address < libc.lowerBound || address >= libc.upperBound
    }

    private static func sendOnce(to thread: pthread_t) {
      if !isSent.exchange(true, ordering: .acquiringAndReleasing) { pthread_kill(thread, SIGTRAP) }
    }
  #else
    static func send(to thread: WatchedThread) { pthread_kill(thread.handle, SIGTRAP) }
  #endif
}
