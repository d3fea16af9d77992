/// The tasks that may be waiting in a loop such as `while !isDone { await Task.yield() }`.
///
/// Such a loop is always ready to run, so it would hold the clock still. A task that keeps yielding
/// at one instant is therefore parked. Whenever nothing else is ready, the parked tasks take turns.
/// A turn is idle if the task only yields again, and the clock advances once all are.
struct Pollers {
  /// A task's recent yields.
  struct Streak {
    /// How many more of them only move it to the back of the ready queue.
    var yieldsLeft: Int = Pollers.ordinaryYields
    /// The passes of its loop that have counted toward the limit on steps.
    var passes: Int = 0
    /// The number of idle turns that it has had in a row.
    var idleTurns: Int = 0
  }

  struct Poller {
    let task: UInt64
    /// The actor on which the task yielded, if any.
    let actor: ObjectIdentifier?
    let continuation: UnsafeContinuation<Void, Never>
    var streak: Streak
  }

  /// What a parked task has done since it was resumed.
  struct Turn {
    let task: UInt64
    /// Whether to ask if the task's actor has made progress, which is slow.
    let inspectsActor: Bool
    var hasProgressed: Bool = false
    var hasReadClock: Bool = false
    /// The earliest future time with which the task compared the clock.
    var deadline: Int64?
    /// The task, once it has yielded again.
    var poller: Poller?
  }

  /// How often a task can yield at one instant before it's parked.
  static let ordinaryYields: Int = 10
  /// How often the schedule can put a parked task back among the ready ones, at each instant.
  static let earlyWakeups: Int = 2
  /// The idle turns that a task gets at first, so that a short loop ends before time passes.
  static let firstTurns: Int = 50
  /// The idle turns that each task gets whenever anything has happened. One wouldn't be enough,
  /// because a task can leave one loop, unblock another task, and enter a second loop.
  static let rounds: Int = 3
  /// The idle turns after which a loop is taken to be endless.
  static let lastTurns: Int = 100_000
  /// The most jobs that one pass of a loop is taken to need.
  static let maxJobsPerTurn: Int = 20
  /// How far the clock can jump while a task reads it with no known deadline, in nanoseconds.
  static let tick: Int64 = 1_000_000

  /// Whether any task has been parked.
  var hasParked: Bool = false
  /// Whether the code is known to poll, so that a parked task is unlikely to be just a long loop.
  var hasPolled: Bool = false
  /// The streaks of the tasks that have yielded at this instant and aren't parked, by task.
  var streaks: [UInt64: Streak] = [:]
  /// The number of passes at this instant that aren't known to have been idle.
  var busyPasses: Int = 0
  var earlyWakeupsLeft: Int = Pollers.earlyWakeups
  /// The parked tasks, oldest first.
  var parked: [Poller] = []
  /// The tasks of actors that are gone, which get no turns until the run ends.
  var abandoned: [Poller] = []
  /// Those actors. Holding one keeps a later actor from reusing its address.
  var goneActors: [ObjectIdentifier: any Actor] = [:]
  /// The checks that are waiting for every parked task to be idle.
  var observers: [UnsafeContinuation<Void, Never>] = []
  var turn: Turn?
  /// When a task that watches the clock needs its next turn, or `Int64.max` if none does.
  var nextTick: Int64 = .max

  /// Counts a yield, and returns whether the task has to be parked instead of requeued.
  mutating func shouldPark(_ task: UInt64) -> Bool {
    if turn?.task == task { return true }
    var streak: Streak = streaks[task] ?? Streak()
    streak.yieldsLeft -= 1
    streak.passes += 1
    streaks[task] = streak
    busyPasses += 1
    return streak.yieldsLeft < 0
  }

  /// Parks a task, or ends its turn if it has one.
  mutating func park(
    _ task: UInt64, on actor: (any Actor)?, _ continuation: UnsafeContinuation<Void, Never>
  ) {
    hasParked = true
    let poller = Poller(
      task: task, actor: actor.map { ObjectIdentifier($0) }, continuation: continuation,
      streak: streaks.removeValue(forKey: task) ?? Streak())
    if turn?.task == task {
      turn?.poller = poller
    } else if let actor = poller.actor, goneActors[actor] != nil {
      abandoned.append(poller)
    } else {
      parked.append(poller)
    }
  }

  mutating func beginInstant() {
    if !streaks.isEmpty { streaks = [:] }
    busyPasses = 0
    earlyWakeupsLeft = Self.earlyWakeups
  }
}
