internal import Platform

/// The cancelable wakeups scheduled in virtual time, earliest first.
struct SleepQueue {
  typealias Sleeper = (_ isCancelled: Bool) -> Void

  private var heap = TimerHeap<Sleeper>()
  /// The IDs of canceled sleepers, which stay in the heap until they reach the top.
  private var canceledIDs: Set<Int> = []

  /// The number of sleepers that haven't been canceled.
  var count: Int { heap.count - canceledIDs.count }

  /// When the next sleeper is due, or `Int64.max` if the queue is empty.
  private(set) var nextDue = Int64.max

  /// Adds a sleeper and returns an ID for canceling it.
  mutating func add(due: Int64, wake: @escaping Sleeper) -> Int {
    nextDue = min(nextDue, due)
    return heap.insert(wake, due: due)
  }

  mutating func popFirst() -> Sleeper? {
    defer { updateNextDue() }
    return heap.popFirst()?.action
  }

  /// Removes a sleeper and returns it for the caller to wake, or returns nil if it already woke.
  mutating func cancel(_ id: Int) -> Sleeper? {
    guard !canceledIDs.contains(id), let element = heap.element(withID: id) else { return nil }
    canceledIDs.insert(id)
    updateNextDue()
    return element.action
  }

  /// Discards canceled sleepers at the top of the heap, so the clock skips their deadlines.
  private mutating func updateNextDue() {
    while let top = heap.first, canceledIDs.remove(top.id) != nil { _ = heap.popFirst() }
    nextDue = heap.first?.due ?? .max
  }
}
