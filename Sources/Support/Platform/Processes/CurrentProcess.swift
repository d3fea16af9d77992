public import Foundation

public enum CurrentProcess {
  /// The CPU time, user plus system, of all the child processes that have exited.
  package static var childCPUTime: Duration {
    var usage: rusage = rusage()
    #if canImport(Glibc)
      getrusage(RUSAGE_CHILDREN.rawValue, &usage)
    #else
      getrusage(RUSAGE_CHILDREN, &usage)
    #endif
    return Duration(usage.ru_utime) + Duration(usage.ru_stime)
  }

  /// Replaces this process with another program, keeping the terminal, directory, and environment.
  ///
  /// - Throws: `SystemError` if the program can't be started.
  public static func exec(_ program: URL, _ arguments: [String]) throws -> Never {
    Keyboard.stop()
    let argv = ([program.path] + arguments).map { strdup($0) } + [nil]
    // Threads that run tasks block all signals, and the new program would inherit that mask.
    var emptyMask = sigset_t()
    sigemptyset(&emptyMask)
    pthread_sigmask(SIG_SETMASK, &emptyMask, nil)
    execv(program.path, argv)
    throw SystemError.last("starting \(program.lastPathComponent)")
  }
}
