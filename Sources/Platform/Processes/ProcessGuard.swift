internal import Foundation

#if canImport(Darwin)
  internal import Darwin
#endif

/// Bounds for a process that runs code that has not been reviewed, such as a learner's.
public enum ProcessGuard {
  /// What this process writes to its standard error before it ends for its memory.
  public static let memoryLimitMessage = "watchdog: this process takes more memory than it may"

  /// Memory that the process may take, and bytes that it may write to one file.
  ///
  /// The memory is looked at again and again: macOS has no limit that it would keep by itself. A
  /// process that has taken more ends by a trap in the thread that called this, so that the
  /// backtrace shows which code took it.
  public static func limit(memory: Int, fileSize: Int) {
    let thread = WatchedThread.current
    Thread {
      while peakMemory <= memory { usleep(50_000) }
      FileHandle.standardError.write(Data((memoryLimitMessage + "\n").utf8))
      thread.trap()
    }.start()
    #if canImport(Glibc)
      limit(__rlimit_resource_t(RLIMIT_CORE.rawValue), to: 0)
      limit(__rlimit_resource_t(RLIMIT_FSIZE.rawValue), to: fileSize)
    #else
      limit(RLIMIT_CORE, to: 0)
      limit(RLIMIT_FSIZE, to: fileSize)
    #endif
    signal(SIGXFSZ, SIG_IGN)
  }

  #if canImport(Glibc)
    private typealias Resource = __rlimit_resource_t
  #else
    private typealias Resource = Int32
  #endif

  private static func limit(_ resource: Resource, to bytes: Int) {
    var limit = rlimit(rlim_cur: rlim_t(bytes), rlim_max: rlim_t(bytes))
    setrlimit(resource, &limit)
  }

  /// Ends this process as soon as its standard input closes.
  /// The parent hands in a pipe and keeps the other end open. That end closes when the parent ends,
  /// however it ends.
  public static func exitWhenStdinCloses() {
    Thread {
      var byte: UInt8 = 0
      while true {
        let count = read(STDIN_FILENO, &byte, 1)
        if count == 0 || (count < 0 && errno != EINTR) { _exit(75) }
      }
    }.start()
  }

  /// Ends this process soon after its parent, whatever its standard input is: that of a server may
  /// be closed from the beginning.
  ///
  /// On a thread of its own, so that a process that computes without end is ended as well.
  public static func exitWhenOrphaned() {
    let parent = getppid()
    Thread {
      while getppid() == parent { usleep(200_000) }
      _exit(75)
    }.start()
  }

  /// Lets this process open as many files and connections as the system allows it to.
  public static func raiseOpenFileLimit() {
    var limit = rlimit()
    #if canImport(Glibc)
      getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
      limit.rlim_cur = min(limit.rlim_max, 65_536)
      setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
    #elseif os(Linux)
      getrlimit(RLIMIT_NOFILE, &limit)
      limit.rlim_cur = min(limit.rlim_max, 65_536)
      setrlimit(RLIMIT_NOFILE, &limit)
    #else
      getrlimit(RLIMIT_NOFILE, &limit)
      // macOS says "without limit" and means this.
      limit.rlim_cur = min(limit.rlim_max, rlim_t(OPEN_MAX))
      setrlimit(RLIMIT_NOFILE, &limit)
    #endif
  }

  /// The most memory that this process has had at once, in bytes.
  public static var peakMemory: Int {
    #if os(Linux)
      // What `getrusage` gives here may be the peak of the process that started this one.
      let status = (try? String(contentsOfFile: "/proc/self/status", encoding: .utf8)) ?? ""
      let peak = status.split(separator: "\n").first { $0.hasPrefix("VmHWM:") }
      let kilobytes = peak?.split(whereSeparator: \.isWhitespace).dropFirst().first
      return kilobytes.flatMap { Int($0) }.map { $0 * 1024 } ?? 0
    #else
      var usage = rusage()
      getrusage(RUSAGE_SELF, &usage)
      return usage.ru_maxrss
    #endif
  }
}
