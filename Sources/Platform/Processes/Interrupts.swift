internal import Dispatch
internal import Foundation
internal import Synchronization

/// Ctrl-C, and a polite request to end.
public enum Interrupts {
  /// What the next request to end does instead of ending the process.
  private static let nextSignalHandler = Mutex<(@Sendable () -> Void)?>(nil)

  /// Has the next request to end call `leave` alone, where something is to be finished first. The
  /// one after it ends the process at once. Nil takes that back.
  public static func interceptNext(_ leave: (@Sendable () -> Void)?) {
    nextSignalHandler.withLock { $0 = leave }
  }

  /// What is to be called now, if something is: once.
  static func takeInterceptor() -> (@Sendable () -> Void)? {
    nextSignalHandler.withLock { $0.take() }
  }

  /// Runs `leave` on the first SIGINT, SIGTERM or SIGHUP, with no children left behind, and ends
  /// the process; unless `first` has something to do instead.
  ///
  /// - Parameter code: the exit code; 130 says to a shell that a command was interrupted.
  public static func exitOnSignal(
    code: Int32 = 130, cleanup leave: @escaping @Sendable () -> Void
  ) {
    // With this handler, writing to a pipe without a reader fails with an error instead of ending
    // the process. SIG_IGN would do the same, but children would inherit it.
    signal(SIGPIPE) { _ in }
    for number in [SIGINT, SIGTERM, SIGHUP] {
      signal(number) { _ in }
      let source = DispatchSource.makeSignalSource(
        signal: number, queue: DispatchQueue(label: "interrupts"))
      source.setEventHandler {
        if let first = takeInterceptor() { return first() }
        ChildRegistry.terminateAll()
        leave()
        // Only this handler keeps the source alive.
        withExtendedLifetime(source) { _exit(code) }
      }
      source.resume()
    }
  }
}
