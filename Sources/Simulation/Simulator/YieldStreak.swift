/// Tells a loop that polls with `Task.yield()` from any other loop that never ends.
struct YieldStreak {
  /// The most jobs that one pass of such a loop is taken to need.
  private static let maxGap: Int = 100
  /// The number of passes after which a loop counts as polling.
  private static let minLength: Int = 1_000

  private var length: Int = 0
  private var lastStep: Int = 0
  private var lastTime: Int64 = 0

  mutating func recordYield(atStep step: Int, time: Int64) {
    length = continues(atStep: step, time: time) ? length + 1 : 1
    lastStep = step
    lastTime = time
  }

  /// Returns whether tasks are still yielding again and again while the clock stands still.
  func isPolling(atStep step: Int, time: Int64) -> Bool {
    length >= Self.minLength && continues(atStep: step, time: time)
  }

  private func continues(atStep step: Int, time: Int64) -> Bool {
    time == lastTime && step - lastStep <= Self.maxGap
  }
}
