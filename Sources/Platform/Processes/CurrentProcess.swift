public import Foundation

/// The process that this code runs in.
public enum CurrentProcess {
  /// Goes on as another program: with the same terminal, folder and environment.
  ///
  /// - Throws: `SystemError` where that program cannot be started.
  public static func exec(_ program: URL, _ arguments: [String]) throws -> Never {
    let words = ([program.path] + arguments).map { strdup($0) } + [nil]
    // The threads that run tasks let no signal in. The other program would inherit that.
    var none = sigset_t()
    sigemptyset(&none)
    pthread_sigmask(SIG_SETMASK, &none, nil)
    execv(program.path, words)
    throw SystemError.last("starting \(program.lastPathComponent)")
  }
}
