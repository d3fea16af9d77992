/// Tells a loop that polls with `Task.yield()` from any other loop that never ends.
struct YieldStreak {
  /// The most jobs that one pass of such a loop is taken to need.
  private static let maxGap: Int = 100
  /// The number of passes after which a loop may be polling.
  private static let minLength: Int = 1_000

  /// The number of tasks that have yielded and haven't resumed yet.
  var suspendedCount: Int = 0
  /// The step at which the streak began.
  private(set) var firstStep: Int = 0
  private var length: Int = 0
  private var lastStep: Int = 0
  private var lastTime: Int64 = 0

  mutating func recordYield(atStep step: Int, time: Int64) {
    length = continues(atStep: step, time: time) ? length + 1 : 1
    if length == 1 { firstStep = step }
    lastStep = step
    lastTime = time
  }

  mutating func end() { length = 0 }

  /// Returns whether tasks are still yielding again and again while the clock stands still.
  func isPolling(atStep step: Int, time: Int64) -> Bool {
    length >= Self.minLength && continues(atStep: step, time: time)
  }

  private func continues(atStep step: Int, time: Int64) -> Bool {
    // Many tasks can each take a job to get back to their actor before any yields again.
    time == lastTime && step - lastStep <= Self.maxGap * (suspendedCount + 1)
  }
}
