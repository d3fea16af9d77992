/// Keeps a leader from accepting commands much faster than its own disk can save them.
///
/// Followers can commit a command without the leader's disk. Its client then sends the next one,
/// while the tasks that save the first are still queued and using memory. So the host requests a
/// save after each window of commands, and lets only one more window through until it's done.
///
/// Use this only on the event loop's thread.
final class DiskBackpressure {
  private let windowSize: Int
  private let startSave: () -> Void
  private var countInWindow: Int = 0
  private var isPersisting: Bool = false
  /// The commands that are held back. `NodeLimits.maxPendingCommands` limits their number.
  private var queue: ArraySlice<() -> Void> = []

  /// Creates a limit that calls `startSave`, and expects `saveDidFinish()` some time later.
  init(windowSize: Int = 1_024, startSave: @escaping () -> Void) {
    self.windowSize = windowSize
    self.startSave = startSave
  }

  /// Calls `submit` as soon as there's room, in the order of the calls to this method.
  func admit(_ submit: @escaping () -> Void) {
    queue.append(submit)
    drain()
  }

  func saveDidFinish() {
    isPersisting = false
    drain()
  }

  private func drain() {
    while !queue.isEmpty {
      if countInWindow == windowSize {
        guard !isPersisting else { return }
        isPersisting = true
        countInWindow = 0
        startSave()
      }
      countInWindow += 1
      queue.removeFirst()()
    }
    // A slice retains the elements that were removed from it.
    queue = []
  }
}
