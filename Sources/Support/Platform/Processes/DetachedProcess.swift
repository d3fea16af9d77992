internal import Foundation

/// Starts programs that should outlive this process, such as a browser.
public enum DetachedProcess {
  /// Starts a program from the `PATH` in `environment`, and gives it a moment to report a failure.
  ///
  /// The program is never killed, not even by Ctrl-C, and it inherits no open files.
  ///
  /// - Returns: Whether the program exited successfully, or was still running after `gracePeriod`.
  public static func launch(
    _ command: [String], environment: [String: String], gracePeriod: Duration
  ) async -> Bool {
    guard let pid = spawn(["/usr/bin/env"] + command, environment: environment) else {
      return false
    }
    let (results, continuation) = AsyncStream<Bool>.makeStream()
    Thread {
      var status: Int32 = 0
      while waitpid(pid, &status, 0) < 0, errno == EINTR {}
      continuation.yield(status == 0)
    }.start()
    let timer = Task {
      try await Task.sleep(for: gracePeriod)
      continuation.yield(true)
    }
    defer { timer.cancel() }
    return await results.first { _ in true } ?? false
  }

  /// Calls `posix_spawn` directly, because on Linux, `Process` doesn't notice that a program has
  /// exited until all of that program's children have exited too.
  private static func spawn(_ command: [String], environment: [String: String]) -> pid_t? {
    #if canImport(Darwin)
      var actions: posix_spawn_file_actions_t?
      var attributes: posix_spawnattr_t?
    #else
      var actions = posix_spawn_file_actions_t()
      var attributes = posix_spawnattr_t()
    #endif
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }

    var flags = POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK
    #if canImport(Darwin)
      flags |= POSIX_SPAWN_CLOEXEC_DEFAULT
    #else
      let openFiles = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")) ?? []
      for descriptor in openFiles.compactMap({ Int32($0) }) where descriptor > STDERR_FILENO {
        posix_spawn_file_actions_addclose(&actions, descriptor)
      }
    #endif
    for descriptor in [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO] {
      posix_spawn_file_actions_addopen(&actions, descriptor, "/dev/null", O_RDWR, 0)
    }
    // Threads that run tasks block all signals, and the program would inherit that mask.
    var emptyMask = sigset_t()
    sigemptyset(&emptyMask)
    posix_spawnattr_setsigmask(&attributes, &emptyMask)
    posix_spawnattr_setflags(&attributes, Int16(flags))

    let arguments = command.map { strdup($0) } + [nil]
    let variables = environment.map { strdup("\($0.key)=\($0.value)") } + [nil]
    defer { for string in arguments + variables { free(string) } }
    var pid: pid_t = 0
    let error = posix_spawn(&pid, command[0], &actions, &attributes, arguments, variables)
    return error == 0 ? pid : nil
  }
}
