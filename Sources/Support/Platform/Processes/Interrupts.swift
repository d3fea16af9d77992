internal import Dispatch
internal import Foundation
internal import Synchronization

/// Handles Ctrl-C and other termination signals.
public enum Interrupts {
  private static let nextSignalHandler = Mutex<(@Sendable () -> Void)?>(nil)

  /// Makes the next signal call `handler` instead of exiting, so that work can finish first.
  ///
  /// A second signal ends the process immediately. Pass nil to remove the handler.
  public static func interceptNext(_ handler: (@Sendable () -> Void)?) {
    nextSignalHandler.withLock { $0 = handler }
  }

  /// Removes and returns the handler installed by `interceptNext`, if there is one.
  static func takeInterceptor() -> (@Sendable () -> Void)? {
    nextSignalHandler.withLock { $0.take() }
  }

  /// Arranges for SIGINT, SIGTERM, or SIGHUP to kill all children, call `cleanup`, and exit.
  ///
  /// A handler installed by `interceptNext` takes precedence. The default exit code, 130, is the
  /// shell's convention for an interrupted command.
  public static func exitOnSignal(code: Int32 = 130, cleanup: @escaping @Sendable () -> Void) {
    // With this handler, writing to a closed pipe fails with an error instead of killing the
    // process. SIG_IGN would do the same, but children would inherit it.
    signal(SIGPIPE) { _ in }
    for number in [SIGINT, SIGTERM, SIGHUP] {
      signal(number) { _ in }
      let source = DispatchSource.makeSignalSource(
        signal: number, queue: DispatchQueue(label: "interrupts"))
      source.setEventHandler {
        if let interceptor = takeInterceptor() { return interceptor() }
        // Nothing else retains the source, so capture it here to keep it alive.
        withExtendedLifetime(source) { exit(code: code, cleanup: cleanup) }
      }
      source.resume()
    }
  }

  /// Kills all children, restores the terminal, and exits without waiting for any task.
  package static func exit(code: Int32, cleanup: () -> Void) -> Never {
    Keyboard.stop()
    ChildRegistry.terminateAll()
    cleanup()
    _exit(code)
  }
}
