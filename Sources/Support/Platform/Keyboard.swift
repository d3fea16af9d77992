internal import Foundation
internal import Synchronization

/// Reads keys as they're pressed, whenever this process is its terminal's foreground job.
///
/// A background job that read from the terminal, or changed its settings, would be stopped.
package enum Keyboard {
  private struct State {
    var isStarted: Bool = false
    /// The settings to restore, or nil while the terminal is someone else's.
    var original: termios?
    var marksPastes: Bool = false
    var filter = KeyFilter()
  }

  private static let state: Mutex<State> = Mutex(State())
  private static let wasAskedToSuspend: Atomic<Bool> = Atomic(false)

  /// Whether a key that's pressed now will be read.
  package static var isReading: Bool { state.withLock { $0.original != nil } }

  private static var isInForeground: Bool { tcgetpgrp(STDIN_FILENO) == getpgrp() }

  /// Starts reading, unless the input or the output is redirected.
  ///
  /// Call `stop()` when you're done. `Interrupts.exit` and `CurrentProcess.exec` do so themselves.
  ///
  /// - Parameters:
  ///   - marksPastes: Whether the terminal can be asked to mark pasted text.
  ///   - onKey: Called with each key, in lowercase. Pasted text is ignored.
  ///   - onForeground: Called when the job comes to the foreground.
  package static func start(
    marksPastes: Bool,
    onKey: @escaping @Sendable (Character) -> Void, onForeground: @escaping @Sendable () -> Void
  ) {
    // In a pipeline, the keys may be meant for a pager.
    guard isatty(STDIN_FILENO) == 1, Terminal.standardOutput.isInteractive else { return }
    state.withLock { $0 = State(isStarted: true, marksPastes: marksPastes) }
    catchSuspension()
    _ = takeTerminal()
    Thread {
      // This thread inherits the mask of one that runs tasks, which blocks every signal.
      var signals = sigset_t()
      sigemptyset(&signals)
      sigaddset(&signals, SIGTSTP)
      pthread_sigmask(SIG_UNBLOCK, &signals, nil)
      while state.withLock({ $0.isStarted }) {
        if wasAskedToSuspend.exchange(false, ordering: .relaxed) { suspend() }
        if takeTerminal() { onForeground() }
        if let key = nextKey() { onKey(key) }
      }
    }.start()
  }

  /// Stops reading, and restores the terminal's settings.
  ///
  /// - Parameter afterKey: Whether a key asked for this. It may be the start of a word, such as
  ///   "quit", so the input is discarded until the typing stops.
  package static func stop(afterKey: Bool = false) {
    state.withLock { state in
      guard state.isStarted else { return }
      state.isStarted = false
      restore(&state, afterKey: afterKey)
      signal(SIGTSTP, SIG_DFL)
    }
  }

  /// Turns off echo and line editing if that's allowed and needed, and returns whether it did.
  private static func takeTerminal() -> Bool {
    state.withLock { state in
      var settings = termios()
      guard state.isStarted, isInForeground, tcgetattr(STDIN_FILENO, &settings) == 0 else {
        state.original = nil
        return false
      }
      // After SIGSTOP, which can't be caught, the shell may have put its own settings back.
      guard state.original == nil || settings.c_lflag & tcflag_t(ICANON) != 0 else { return false }
      state.original = settings
      settings.c_lflag &= ~tcflag_t(ICANON | ECHO)
      withUnsafeMutableBytes(of: &settings.c_cc) { characters in
        characters[Int(VMIN)] = 1
        characters[Int(VTIME)] = 0
      }
      state.filter = KeyFilter()
      if state.marksPastes { Terminal.standardOutput.write("\u{1B}[?2004h") }
      return tcsetattr(STDIN_FILENO, TCSANOW, &settings) == 0
    }
  }

  private static func restore(_ state: inout State, afterKey: Bool = false) {
    guard var original = state.original.take(), isInForeground else { return }
    // The shell would run the rest of a paste or a word. Anything later is the next command.
    if afterKey || state.filter.isInText || hasInput(within: 10) {
      let deadline: ContinuousClock.Instant = .now + .seconds(5)
      while .now < deadline, hasInput(within: 300), !readInput().isEmpty {}
      tcflush(STDIN_FILENO, TCIFLUSH)
    }
    if state.marksPastes { Terminal.standardOutput.write("\u{1B}[?2004l") }
    tcsetattr(STDIN_FILENO, TCSANOW, &original)
  }

  /// Waits briefly for input, and returns a key if that completes one.
  private static func nextKey() -> Character? {
    let timeout: Int32 = state.withLock { $0.filter.pauseInMilliseconds } ?? 100
    guard isReading, hasInput(within: timeout) else {
      if !isReading { Thread.sleep(forTimeInterval: 0.1) }
      return state.withLock { $0.original == nil ? nil : $0.filter.pause() }
    }
    state.withLock { state in
      // Another thread may have given the terminal back by now.
      if state.original != nil, hasInput(within: 0) { state.filter.add(readInput()) }
    }
    return nil
  }

  private static func hasInput(within milliseconds: Int32) -> Bool {
    var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
    guard poll(&input, 1, milliseconds) > 0 else { return false }
    if input.revents == Int16(POLLIN) { return true }
    // A terminal that has been closed is always ready, which would make the caller spin.
    Thread.sleep(forTimeInterval: Double(milliseconds) / 1000)
    return false
  }

  private static func readInput() -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: 4096)
    let count: Int = read(STDIN_FILENO, &bytes, bytes.count)
    return Array(bytes.prefix(max(0, count)))
  }

  private static func catchSuspension() {
    wasAskedToSuspend.store(false, ordering: .relaxed)
    signal(SIGTSTP) { _ in Keyboard.wasAskedToSuspend.store(true, ordering: .relaxed) }
  }

  /// Does what Ctrl-Z normally does, and returns when the job continues.
  private static func suspend() {
    state.withLock { restore(&$0) }
    signal(SIGTSTP, SIG_DFL)
    raise(SIGTSTP)
    catchSuspension()
  }
}
