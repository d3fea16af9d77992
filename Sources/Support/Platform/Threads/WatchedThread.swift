internal import Foundation
internal import Synchronization

#if canImport(Darwin)
  internal import Darwin
#endif

/// A handle that lets one thread monitor another and make it trap.
///
/// The handle is immutable. `Sendable` is unchecked only because `pthread_t` is a pointer on macOS.
public struct WatchedThread: @unchecked Sendable {
  let handle: pthread_t = pthread_self()

  private static let trapFlag: Atomic<Bool> = Atomic(false)

  public static var current: WatchedThread { WatchedThread() }

  /// Whether `trap(_:)` has been called, so that the process is about to be killed.
  public static var hasTrapped: Bool { trapFlag.load(ordering: .acquiring) }

  #if os(Linux)
    /// The thread's folder, relative to `/proc`.
    private let folder: String? =
      try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/thread-self")

    /// The kernel's ID for the thread, which is its folder's name.
    var kernelID: pid_t? { folder?.split(separator: "/").last.flatMap { pid_t($0) } }

    var cpuClock: clockid_t? {
      var clock = clockid_t()
      return pthread_getcpuclockid(handle, &clock) == 0 ? clock : nil
    }
  #else
    private var info: thread_basic_info? {
      var info = thread_basic_info()
      var size = mach_msg_type_number_t(
        MemoryLayout<thread_basic_info>.size / MemoryLayout<integer_t>.size)
      let result = withUnsafeMutablePointer(to: &info) {
        $0.withMemoryRebound(to: integer_t.self, capacity: Int(size)) {
          thread_info(pthread_mach_thread_np(handle), thread_flavor_t(THREAD_BASIC_INFO), $0, &size)
        }
      }
      return result == KERN_SUCCESS ? info : nil
    }
  #endif

  /// The thread's CPU time in seconds. Unlike wall-clock time, it's unaffected by load or sleep.
  public var cpuSeconds: Double {
    #if os(Linux)
      var time = timespec()
      guard let cpuClock, clock_gettime(cpuClock, &time) == 0 else { return 0 }
      return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
    #else
      guard let info else { return 0 }
      return Double(info.user_time.seconds + info.system_time.seconds)
        + Double(info.user_time.microseconds + info.system_time.microseconds) / 1e6
    #endif
  }

  /// Whether the thread is sleeping, or waiting for something like a lock or a semaphore.
  ///
  /// A thread that's suspended, or waiting for a free core or for the disk, isn't blocked.
  public var isBlocked: Bool {
    #if os(Linux)
      // The state follows the thread's name, which is in parentheses and may contain any bytes.
      guard let folder, let status = FileManager.default.contents(atPath: "/proc/\(folder)/stat"),
        let nameEnd = status.lastIndex(of: UInt8(ascii: ")"))
      else { return false }
      return status[nameEnd...].starts(with: ") S".utf8)
    #else
      return info?.run_state == TH_STATE_WAITING
    #endif
  }

  /// Prints `message` to standard error, and terminates the process with a trap on this thread, so
  /// that the backtrace shows what it was running.
  ///
  /// The runtime's signal handler suspends the other threads, prints the backtrace, and then lets
  /// every thread continue. The process is killed after this one has run or waited for a while.
  public func trap(_ message: String) {
    Self.trapFlag.store(true, ordering: .releasing)
    ProcessGuard.makeRoomForCrashReport()
    Terminal.standardError.write(message + "\n")
    TrapSignal.send(to: self)
    let initialCPUSeconds = cpuSeconds
    var blockedCount = 0
    while cpuSeconds - initialCPUSeconds < 0.15, blockedCount < 30 {
      usleep(100_000)
      if isBlocked { blockedCount += 1 }
    }
    kill(getpid(), SIGKILL)
  }
}
