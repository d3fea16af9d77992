internal import Foundation
internal import Platform

/// Divides a grading process into numbered runs, so that one run can be examined by itself.
///
/// A run is one test case: a simulation, or one of the cases that share a simulation. Grading is
/// deterministic, so a second process finds the same run under the same number. That process
/// narrates the run, and exits when it ends.
///
/// Standard output is the log, and `CapturedOutput` reads it back. A log belongs to the thread that
/// started it. On any other thread, and outside grading, the static methods record nothing.
package final class RunLog {
  package enum Mode: Equatable, Sendable {
    /// Marks where each run's output begins.
    case grading
    /// Also records one run's events, and the time and source of each `print` in it.
    case replaying(run: Int)
    /// Shows one run's events and output as they happen, and enables breakpoints only in that run.
    case debugging(run: Int)
    /// Passes each `print` to the running simulation's `onPrint`, and doesn't number the runs.
    case simulating
  }

  private static let threadLog: ThreadLocal<RunLog> = ThreadLocal()
  /// The size at which the output of earlier runs is dropped, to leave room for the next run's.
  private static let maxEarlierOutput: off_t = 8 << 20

  private let mode: Mode
  private var run: Int = 0
  private var isInSideRun: Bool = false
  /// Where the current run's marker is in the log.
  private var markerRange: Range<off_t> = 0..<0
  private var lanes: LaneNames = LaneNames()
  /// The original standard output, while a debugging session has it redirected.
  private var console: Int32 = -1

  private init(mode: Mode) { self.mode = mode }

  /// Starts a log that lasts until the process exits.
  package static func start(_ mode: Mode) {
    let log = Unmanaged.passRetained(RunLog(mode: mode)).takeUnretainedValue()
    threadLog.value = log
    switch mode {
    case .grading: break
    case .replaying: RuntimeHooks.afterEachPrint { _ in threadLog.value?.labelPrint() }
    case .simulating: RuntimeHooks.afterEachPrint { threadLog.value?.forwardPrint($0) }
    case .debugging:
      log.console = dup(STDOUT_FILENO)
      hideFromDebugger()
    }
  }

  /// The number of the run that's in progress, or that ended last.
  package static var currentRun: Int? { threadLog.value?.run }

  /// Whether the current run is the one being examined.
  package static var isNarrating: Bool { threadLog.value?.isNarrating ?? false }

  /// Ends the current run and starts the next. `Simulation.run` calls this.
  package static func beginRun() { threadLog.value?.beginRun() }

  /// Runs code that only serves to inspect the current run, such as a trial recovery from its disk.
  ///
  /// Its output is discarded unless it crashes, and it doesn't stop at breakpoints.
  package static func withSideRun<Value>(_ body: () throws -> Value) rethrows -> Value {
    guard let log = threadLog.value, !log.isInSideRun else { return try body() }
    let start = log.beginSideRun()
    defer { log.endSideRun(discardingFrom: start) }
    return try body()
  }

  /// Records an event if the current run is the one being examined.
  package static func narrate(_ lane: @autoclosure () -> String, _ text: @autoclosure () -> String)
  {
    guard let log = threadLog.value, log.isNarrating else { return }
    log.narrate(lane(), text())
  }

  /// Labels what an actor prints with `lane`, such as "S2".
  package static func label(_ actor: any Actor, as lane: @autoclosure () -> String) {
    guard let log = threadLog.value, log.labelsPrints else { return }
    log.lanes.add(actor, lane: lane())
  }

  /// Labels what `body` prints with `lane`. Tasks that it starts inherit the label.
  package static func withLabel<Value>(_ lane: @autoclosure () -> String, _ body: () -> Value)
    -> Value
  {
    guard threadLog.value?.labelsPrints == true else { return body() }
    return LaneNames.$inherited.withValue(lane(), operation: body)
  }
}

extension RunLog {
  private var isNarrating: Bool {
    !isInSideRun && (mode == .replaying(run: run) || mode == .debugging(run: run))
  }

  private var labelsPrints: Bool { isNarrating || mode == .simulating }
  private var isDebugging: Bool { console >= 0 }
  private var now: Int64 { Simulation.running.value?.nanoseconds ?? 0 }

  private func beginRun() {
    guard !isInSideRun else { return }
    CallMonitor.beginCall()
    guard mode != .simulating else {
      lanes = LaneNames()
      return
    }
    if isNarrating { exit(0) }
    run += 1
    if isDebugging {
      if isNarrating { showToDebugger(console: console) }
      return
    }
    guard var start = flushedOffset() else { return }
    if start > Self.maxEarlierOutput {
      start = 0
      truncate(to: 0)
    } else if start == markerRange.upperBound {
      // The last run printed nothing, so its marker can be overwritten. This one is no shorter.
      start = lseek(STDOUT_FILENO, markerRange.lowerBound, SEEK_SET)
    }
    markerRange = start..<start + off_t(write(OutputMarker.marker(run: run)))
  }

  private func beginSideRun() -> off_t? {
    if isDebugging, isNarrating { hideFromDebugger() }
    isInSideRun = true
    return isDebugging ? nil : flushedOffset()
  }

  private func endSideRun(discardingFrom start: off_t?) {
    isInSideRun = false
    if isDebugging, isNarrating { showToDebugger(console: console) }
    if let start, let end = flushedOffset(), end != start { truncate(to: start) }
  }

  private func narrate(_ lane: String, _ text: String) {
    lanes.noteEvent(in: lane)
    fflush(nil)
    let event = TranscriptLine(time: .nanoseconds(now), lane: lane, text: text, isOutput: false)
    write(isDebugging ? event.liveDescription + "\n" : OutputMarker.marker(event: event))
  }

  private func labelPrint() {
    guard isNarrating else { return }
    fflush(nil)
    write(OutputMarker.marker(printedBy: lanes.current(), at: now))
  }

  /// Forwards text that has also gone to standard output, where it survives a crash.
  private func forwardPrint(_ text: String) {
    let lines = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    if !isInSideRun {
      guard let onPrint = Simulation.running.value?.onPrint else { return }
      let lane = lanes.current()
      for line in lines.dropLast(lines.last?.isEmpty == true ? 1 : 0) {
        let text = String(decoding: line, as: UTF8.self)
        onPrint(TranscriptLine(time: .nanoseconds(now), lane: lane, text: text, isOutput: true))
      }
    }
    fflush(nil)
    write(OutputMarker.marker(forwardedLines: lines.count - 1))
  }

  /// Returns the end of the log, or nil if the log can't be edited.
  ///
  /// That's so if standard output isn't a file. It's also so after a trap, since the thread keeps
  /// running for a moment, and could erase the watchdog's message and the backtrace.
  private func flushedOffset() -> off_t? {
    fflush(nil)
    let offset = lseek(STDOUT_FILENO, 0, SEEK_CUR)
    return offset < 0 || WatchedThread.hasTrapped ? nil : offset
  }

  private func truncate(to offset: off_t) {
    if ftruncate(STDOUT_FILENO, offset) == 0 { lseek(STDOUT_FILENO, offset, SEEK_SET) }
  }

  @discardableResult private func write(_ text: String) -> Int {
    writeToStandardOutput(text)
  }
}

/// Writes without `print`, which would call the print hook. Returns the number of bytes written.
private func writeToStandardOutput(_ text: String) -> Int {
  max(0, write(STDOUT_FILENO, text, text.utf8.count))
}

// The debugger has breakpoints on these two functions, which toggle all of its other breakpoints.
// The attributes keep the optimizer from inlining or renaming them.

@_silgen_name("workbook_hide_from_debugger") @inline(never) @_optimize(none)
package func hideFromDebugger() {
  fflush(nil)
  let null = open("/dev/null", O_WRONLY)
  dup2(null, STDOUT_FILENO)
  close(null)
  syncWithDebugger()
}

@_silgen_name("workbook_show_to_debugger") @inline(never) @_optimize(none)
package func showToDebugger(console: Int32) {
  fflush(nil)
  dup2(console, STDOUT_FILENO)
  syncWithDebugger()
}

/// A place for the debugger to stop and continue once more after it has toggled breakpoints.
///
/// Without that, lldb-dap in Swift 6.3 often shows the toggle's stack at the next real stop.
@_silgen_name("workbook_sync_with_debugger") @inline(never) @_optimize(none)
package func syncWithDebugger() { sched_yield() }
